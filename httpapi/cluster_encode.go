package httpapi

import (
	"fmt"
	"time"

	"github.com/parterre/parterre/cluster"
)

// This file writes the answers of the operators' routes (cluster.go): the cluster's status and its members.

func encodeCluster(w *writer, s *cluster.Status, level cluster.FeatureLevel) {
	w.BeginObject()
	w.Text("cluster", s.Cluster)
	w.Integer("feature_level", int64(level.Level))
	w.TextOrNull("feature_level_waits", level.Waits)

	w.BeginArray("nodes")
	for i := range s.Nodes {
		n := &s.Nodes[i]
		w.BeginObject()
		w.Text("node", n.Node)
		w.Text("http", n.HTTP)
		w.Text("peer", n.Peer)
		w.Text("version", n.Version)
		w.Boolean("reachable", n.Reachable)
		w.Integer("clock_offset_ms", n.ClockOffset.Milliseconds())
		w.TextOrNull("auth", string(n.Auth))
		w.Boolean("certificate_renews", n.CertificateRenews)
		if !n.CertificateEnds.IsZero() {
			w.Text("certificate_ends_at", n.CertificateEnds.UTC().Format(time.RFC3339))
		}
		w.EndObject()
	}
	w.EndArray()

	w.BeginArray("partitions")
	for i := range s.Partitions {
		encodePartition(w, &s.Partitions[i])
	}
	w.EndArray()

	w.Texts("preferred_leaders", s.PreferredLeaders)
	encodeRoundTrips(w, s.RoundTrips)
	encodeWarnings(w, "warnings", s.Warnings)
	encodeWarnings(w, "notes", s.Notes)
	w.EndObject()
}

func encodeRoundTrips(w *writer, trips []cluster.RoundTrip) {
	w.BeginArray("round_trips")
	for _, trip := range trips {
		w.BeginObject()
		w.Text("from", trip.From)
		w.Text("to", trip.To)
		w.Integer("ms", trip.Time.Milliseconds())
		w.EndObject()
	}
	w.EndArray()
}

func encodeWarnings(w *writer, name string, warnings []cluster.Warning) {
	w.BeginArray(name)
	for _, warning := range warnings {
		w.BeginObject()
		w.Text("node", warning.Node)
		w.Text("check", warning.Check)
		w.Text("detail", warning.Detail)
		w.EndObject()
	}
	w.EndArray()
}

func encodePartition(w *writer, p *cluster.PartitionStatus) {
	w.BeginObject()
	w.Integer("partition", int64(p.Partition))
	w.TextOrNull("leader", p.Leader)
	w.Integer("term", int64(p.Term))
	if p.LogAhead > 0 {
		w.Integer("log_ahead_ms", p.LogAhead.Milliseconds())
	}

	w.BeginArray("replicas")
	for i := range p.Replicas {
		r := &p.Replicas[i]
		w.BeginObject()
		w.Text("node", r.Node)
		w.Integer("applied", int64(r.Applied))
		w.Integer("committed", int64(r.Committed))
		w.Integer("hash_index", int64(r.HashIndex))
		w.Text("state_hash", fmt.Sprintf("%016x", r.StateHash)) // JSON numbers lose precision above 2^53
		w.TextOrNull("halted", r.Halted)
		w.EndObject()
	}
	w.EndArray()
	w.EndObject()
}

func encodeMembers(w *writer, m *cluster.Membership) {
	w.BeginObject()
	w.Integer("version", int64(m.Version))

	w.BeginArray("members")
	for i := range m.Members {
		encodeMember(w, &m.Members[i])
	}
	w.EndArray()

	w.BeginArray("removed")
	for _, r := range m.Removed {
		w.BeginObject()
		w.Text("node", r.Node)
		w.Text("removed_at", r.At.Format(time.RFC3339))
		w.EndObject()
	}
	w.EndArray()
	w.EndObject()
}

func encodeMember(w *writer, m *cluster.MemberStatus) {
	w.BeginObject()
	w.Text("node", m.Node)
	w.Text("state", string(m.State))
	if m.State != cluster.MemberRemoved {
		w.Text("role", string(m.Role))
		w.Text("peer", m.Peer)
		w.Text("http", m.HTTP)
		w.Boolean("reachable", m.Reachable)
		w.Boolean("ready", m.Ready)

		w.BeginArray("partitions")
		for _, p := range m.Partitions {
			w.BeginObject()
			w.Integer("partition", int64(p.Partition))
			w.Text("suffrage", p.Suffrage)
			w.Integer("applied", int64(p.Applied))
			w.Integer("lag", int64(p.Lag))
			w.EndObject()
		}
		w.EndArray()
	}
	w.EndObject()
}
