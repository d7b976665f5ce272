package cluster

import (
	"slices"
	"time"
)

// This file measures how far the nodes are apart, for `parterre status`. Each node times its exchanges of status
// reports with each peer, twice a second, and puts the result into its own reports.

// RoundTrip is the time that a message from one node to another and its answer take.
type RoundTrip struct {
	From, To string
	Time     time.Duration
}

// keptRoundTrips is the number of exchanges in ten seconds.
const keptRoundTrips = 20

// recentTrips holds the durations of the newest exchanges with a peer.
type recentTrips struct {
	times [keptRoundTrips]time.Duration
	count uint64
}

func (r *recentTrips) add(d time.Duration) {
	r.times[r.count%keptRoundTrips] = d
	r.count++
}

// shortest returns the shortest recent exchange, since longer ones also measure busy processors and new connections.
func (r *recentTrips) shortest() time.Duration {
	filled := min(max(r.count, 1), keptRoundTrips) // before the first exchange, one zero
	return slices.Min(r.times[:filled])
}

// roundTripsMillis returns this node's round trips to the reachable peers.
func (n *Node) roundTripsMillis(now time.Time) map[string]int64 {
	trips := map[string]int64{}
	for _, p := range n.members().peers {
		if state, reachable := n.peerTable.lookup(p.member.Node, now); reachable {
			trips[p.member.Node] = state.trips.shortest().Milliseconds()
		}
	}
	return trips
}

// roundTrips returns a report's round trips in the order of the members.
func (r *report) roundTrips(members []memberEntry) (trips []RoundTrip) {
	for _, m := range members {
		if millis, known := r.RoundTripsMillis[m.Node]; known {
			trips = append(trips, RoundTrip{From: r.Node, To: m.Node, Time: time.Duration(millis) * time.Millisecond})
		}
	}
	return trips
}
