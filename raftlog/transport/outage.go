package transport

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// outages tracks the unreachable peers for which entries wait. Raft (v1.7.3, replication.go, replicateTo) backs off
// after each failure to send entries, up to ten seconds, even if the peer has returned. But it retries heartbeats eight
// times a second. So the transport withholds a failure from Raft until a heartbeat reaches the peer.
type outages struct {
	mu      sync.Mutex
	waiting map[raft.ServerID]chan struct{} // closed at the end of an outage
	hurried map[raft.ServerID]bool          // entries for these peers do not wait, until a heartbeat reaches them
}

// Hurry stops delaying entries for a peer. A leadership transfer to the peer blocks all new entries until the peer's
// replication goroutine is free (package raftlog, handovers).
func (t *Transport) Hurry(id raft.ServerID) { t.outages.hurry(id) }

func (o *outages) hurry(id raft.ServerID) {
	o.end(id)
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.hurried == nil {
		o.hurried = map[raft.ServerID]bool{}
	}
	o.hurried[id] = true
}

// outageLimit bounds a wait, since this node may have lost the leadership or removed the peer.
const outageLimit = time.Minute

// await waits for the outage to end, and reports whether the peer may be back.
func (o *outages) await(id raft.ServerID, closing <-chan struct{}) bool {
	over := o.begin(id)
	if over == nil {
		return false
	}
	limit := time.NewTimer(outageLimit)
	defer limit.Stop()
	select {
	case <-over:
		return true
	case <-limit.C:
		o.end(id) // no heartbeat ends the outage of a removed peer
	case <-closing:
	}
	return false
}

// begin returns a channel that is closed at the end of the outage, or nil if entries must not wait.
func (o *outages) begin(id raft.ServerID) <-chan struct{} {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.hurried[id] {
		return nil
	}
	if o.waiting == nil {
		o.waiting = map[raft.ServerID]chan struct{}{}
	}
	if o.waiting[id] == nil {
		o.waiting[id] = make(chan struct{})
	}
	return o.waiting[id]
}

func (o *outages) end(id raft.ServerID) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.hurried, id)
	if over := o.waiting[id]; over != nil {
		close(over)
		delete(o.waiting, id)
	}
}

func (o *outages) endAll() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, over := range o.waiting {
		close(over)
	}
	clear(o.waiting)
	clear(o.hurried)
}
