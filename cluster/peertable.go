package cluster

import (
	"sync"
	"sync/atomic"
	"time"
)

// This file keeps what a node knows of its peers. Nodes exchange status reports twice a second (gossip.go), and the
// peerTable has each peer's newest. From them it derives who is reachable, and who leads each partition. A peer's
// report may claim that it leads.

// reachableFor is how long a peer counts as reachable after its last answer.
const reachableFor = 2 * time.Second

// reportedLeader is a peer's claim that it leads a partition and takes proposals.
type reportedLeader struct {
	node string
	term uint64
	http string // the peer's public address; "" = not reported
}

// peerState is the newest state that this node knows of a peer.
type peerState struct {
	report     report
	receivedAt time.Time // when a report came in, whichever side asked
	// answeredAt is when the peer last answered this node. It determines reachability.
	answeredAt time.Time
	// clock is the reading of the peer's own clock from that answer. A reading has the earliest and the latest time at
	// which this process may have begun, by that clock.
	clock reading
	// clusterTime is the same reading by the cluster's time, or nil if the peer did not know that time.
	clusterTime *reading
	trips       recentTrips // how long the newest exchanges with the peer took
	// applied has the highest index that the peer has reported for each partition as a voter. It is immutable. The newest
	// report does not do, since a restarted node applies its log again.
	applied []uint64
}

// peerTable holds the newest report of each peer (see gossip.go), and the leaders that follow from the reports.
type peerTable struct {
	mu         sync.Mutex
	peerStates map[string]*peerState
	wake       chan struct{} // closed when a claim changes, then replaced
	// reportedLeaders holds each partition's newest claim by a reachable peer, or nil. It is read without the lock.
	reportedLeaders []atomic.Pointer[reportedLeader]
}

func newPeerTable(partitions int) *peerTable {
	return &peerTable{
		peerStates: map[string]*peerState{}, wake: make(chan struct{}),
		reportedLeaders: make([]atomic.Pointer[reportedLeader], partitions),
	}
}

// leadersChanged returns a channel that is closed at the next change of any claim. Call it before reading the claims.
func (t *peerTable) leadersChanged() <-chan struct{} {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.wake
}

// reportedLeader returns the reachable peer that claims to lead the partition, or nil.
func (t *peerTable) reportedLeader(partition uint32) *reportedLeader {
	return t.reportedLeaders[partition].Load()
}

// noteReceived notes a peer's report that the peer sent by itself.
func (t *peerTable) noteReceived(r *report, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()

	state := t.stateOf(r.Node)
	state.report = *r
	state.receivedAt = now
	t.updateLeaders(now)
}

// noteAnswered notes a peer's answer, and the reading of its clock.
func (t *peerTable) noteAnswered(r *report, now time.Time, clock reading) {
	t.mu.Lock()
	defer t.mu.Unlock()

	state := t.stateOf(r.Node)
	state.report = *r
	state.receivedAt = now
	state.answeredAt = now
	state.clock = clock
	state.trips.add(max(0, clock.roundTrip()-readingSlack)) // without the margin that a reading has for rounding

	// The report has the peer's own clock and its view of the cluster's time at one moment. So their difference turns a
	// reading of the first into a reading of the second.
	state.clusterTime = nil
	if r.TimeMillis != 0 {
		offset := r.TimeMillis - r.ClockMillis
		state.clusterTime = &reading{earliest: clock.earliest + offset, latest: clock.latest + offset}
	}

	t.updateLeaders(now)
}

// noteApplied raises what a peer is known to have applied.
func (t *peerTable) noteApplied(r *report) {
	t.mu.Lock()
	defer t.mu.Unlock()

	state := t.stateOf(r.Node)
	applied := make([]uint64, len(r.Partitions))
	copy(applied, state.applied)
	for i, p := range r.Partitions {
		applied[i] = max(applied[i], p.Applied)
	}
	state.applied = applied
}

// appliedBy returns what noteApplied has noted of a peer, or nil.
func (t *peerTable) appliedBy(node string) []uint64 {
	state, _ := t.lookup(node, time.Time{})
	return state.applied
}

// noteUnreachable notes that a peer did not answer.
func (t *peerTable) noteUnreachable(node string, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	// The entry may be gone: if the peer was removed, its last exchange can fail after the call of forget.
	if state := t.peerStates[node]; state != nil {
		state.answeredAt = time.Time{}
	}
	t.updateLeaders(now)
}

// forget drops the state of a removed node.
func (t *peerTable) forget(node string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.peerStates, node)
	t.updateLeaders(time.Now())
}

// settledVersion returns the newest version of the member list that the partition's Raft configuration matches, as its
// leaders have reported.
func (t *peerTable) settledVersion(partition uint32) uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()

	version := uint64(0)
	for _, state := range t.peerStates {
		if int(partition) < len(state.report.Partitions) {
			version = max(version, state.report.Partitions[partition].Settled)
		}
	}
	return version
}

// lookup returns a copy of what is known of a peer, and whether it is reachable.
func (t *peerTable) lookup(node string, now time.Time) (state peerState, reachable bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if entry := t.peerStates[node]; entry != nil {
		state = *entry
	}
	return state, state.reachable(now)
}

func (state *peerState) reachable(now time.Time) bool {
	return !state.answeredAt.IsZero() && now.Sub(state.answeredAt) < reachableFor
}

// isFresh reports whether a report has just arrived from the peer. The peer then runs, even if it cannot be reached.
func (state *peerState) isFresh(now time.Time) bool {
	return !state.receivedAt.IsZero() && now.Sub(state.receivedAt) < reachableFor
}

// stateOf returns a peer's entry, and creates it if it is missing; t.mu is held.
func (t *peerTable) stateOf(node string) *peerState {
	state := t.peerStates[node]
	if state == nil {
		state = new(peerState)
		t.peerStates[node] = state
	}
	return state
}

// updateLeaders finds the newest claim of each partition, and wakes the waiters if a claim changed; t.mu is held.
func (t *peerTable) updateLeaders(now time.Time) {
	changed := false
	for p := range t.reportedLeaders {
		var best *reportedLeader
		for node, state := range t.peerStates {
			if !state.reachable(now) || p >= len(state.report.Partitions) {
				continue
			}
			if r := &state.report.Partitions[p]; r.Leads && (best == nil || r.Term > best.term) {
				best = &reportedLeader{node: node, term: r.Term, http: state.report.PublicHTTP}
			}
		}

		old := t.reportedLeaders[p].Load()
		bothNil := old == nil && best == nil
		same := bothNil || (old != nil && best != nil && *old == *best)
		if !same {
			t.reportedLeaders[p].Store(best)
			changed = true
		}
	}

	if changed {
		close(t.wake)
		t.wake = make(chan struct{})
	}
}
