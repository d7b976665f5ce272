package cluster

import (
	"context"
	"encoding/json"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/raftlog/archive"
)

// This file connects a node to the archive, its continuous backup. For each partition, an archive.Shipper uploads
// ("ships") the log. The file starts and stops the shippers, and describes the cluster for a later restore.

// shipLogs copies the partitions' logs to the archive, if there is one.
func (n *Node) shipLogs() {
	if n.cfg.Archive.Store == nil {
		return
	}

	ctx, end := context.WithCancel(n.ctx)
	n.shipping.end = end
	for _, part := range n.parts {
		s := &archive.Shipper{
			Options: n.cfg.Archive, Cluster: n.meta.Cluster, Partition: part.id, Replica: part.group,
			Ancestors: n.meta.Origin.ancestors(), NowMillis: n.clock.Millis, Logger: n.log, Registerer: n.cfg.Registerer,
		}
		if part.id == 0 { // one shipper describes the cluster
			s.Describe = func() archive.Cluster { return n.meta.archived(n.cfg.Version) }
			s.Replica = notingReplica{Replica: part.group, shipping: &n.shipping}
		}
		n.shipping.all = append(n.shipping.all, s)
		fatalOnPanic.GoIn(&n.shipping.running, func() { s.Run(ctx) })
	}

	if n.triesArchive() {
		fatalOnPanic.GoIn(&n.shipping.running, func() { n.watchArchive(ctx, n.shipping.all[0]) })
	}

	// Close waits only for n.loops, so one of those goroutines waits for the shippers.
	fatalOnPanic.GoIn(&n.loops, n.shipping.running.Wait)
}

// shipping holds the shippers of the logs. It is zero without an archive.
type shipping struct {
	all     []*archive.Shipper
	end     context.CancelFunc
	running sync.WaitGroup
	trial   atomic.Pointer[trialResult] // the newest; nil = none has ended yet
	shipped atomic.Uint64               // the newest entry of partition 0 that is known to be at this node's address
}

// noteShipped raises shipped to an index.
func (s *shipping) noteShipped(index uint64) {
	for known := s.shipped.Load(); known < index && !s.shipped.CompareAndSwap(known, index); {
		known = s.shipped.Load()
	}
}

// notingReplica notes what its shipper has found or written at this node's address.
type notingReplica struct {
	archive.Replica
	shipping *shipping
}

func (r notingReplica) SetArchived(index uint64) {
	r.shipping.noteShipped(index)
	r.Replica.SetArchived(index)
}

// shipRestLimit is how long a stopping node waits for the archive. It is short, since a process manager such as systemd
// kills a node that takes long to stop.
const shipRestLimit = 5 * time.Second

// ShipRest ships the last committed entries to the archive, if there is one. Call it after Drain, before Close.
func (n *Node) ShipRest() {
	if n.shipping.end == nil {
		return
	}

	// The running shippers end first, so that nothing else uploads beside Finish.
	n.shipping.end()
	n.shipping.running.Wait()

	ctx, cancel := context.WithTimeout(n.ctx, shipRestLimit)
	defer cancel()
	var all sync.WaitGroup
	for _, s := range n.shipping.all {
		fatalOnPanic.GoIn(&all, func() { s.Finish(ctx) })
	}
	all.Wait()
}

// noteArchived records up to which entry the archive has each log, according to a peer's report. Followers need to know
// that too, since every replica keeps the entries that are not archived yet.
func (n *Node) noteArchived(r *report) {
	for i, part := range n.parts {
		part.group.SetArchived(r.Partitions[i].Archived)
	}

	if r.Shipped > n.shipping.shipped.Load() && r.Archive == n.cfg.Facts().Archive { // for when this node leads
		n.shipping.noteShipped(r.Shipped)
	}
}

// ArchivedCluster returns the archive's description of the cluster to which a data directory belongs.
func ArchivedCluster(dir, version string) (archive.Cluster, error) {
	m, err := readMeta(dir)
	if err != nil {
		return archive.Cluster{}, err
	}
	if m == nil {
		return archive.Cluster{}, &StartError{Problem: dir + " is not the data directory of a node"}
	}
	return m.archived(version), nil
}

func (m *meta) archived(version string) archive.Cluster {
	c := archive.Cluster{ID: m.Cluster, Partitions: m.Partitions, Members: m.Members, Version: version}
	if m.Origin != nil {
		c.Origin, _ = json.Marshal(m.Origin) // strings always encode
	}
	return c
}

// PartitionDir returns the directory of a partition's replica in a data directory.
func PartitionDir(dir string, partition uint32) string { return groupDir(dir, int(partition)) }
