package raftlog

// SetStalled suspends the replica while its disk hangs, or resumes it. Without this, a leader with a hanging disk would
// stay the leader and commit nothing: Raft's heartbeats do not touch the disk (hashicorp/raft issue 503), and handing
// the leadership over needs the disk. A stalled replica
//
//   - sends no entries and no heartbeats, so that the others elect a leader. To Raft these are lost messages;
//   - proposes nothing: the entry in flight ends with ErrOutcomeUnknown, and all other batches with ErrNotLeader;
//   - fails all waits for an entry to be applied (ErrStalled).
//
// Only one goroutine may call it. It must repeat the call while the disk hangs, since Raft may be restarted meanwhile
// with a new transport, which is not muted.
func (g *Group) SetStalled(stalled bool) {
	g.proposer.setStalled(stalled)
	g.waiters.setStalled(stalled)

	g.mu.RLock()
	defer g.mu.RUnlock()
	if g.instance != nil {
		g.instance.transport.Mute(stalled)
		g.instance.leadership.publish() // a stalled leader shows as not ready
	}
}

// setStalled stops or resumes the loop that proposes entries. Closing p.stall ends its wait for the entry in flight.
func (p *proposer) setStalled(stalled bool) {
	p.updateFlags(func() {
		switch {
		case stalled && !p.stalled:
			close(p.stall)
		case !stalled && p.stalled:
			p.stall = make(chan struct{})
		}
		p.stalled = stalled
	})
}

// stallSignal returns a channel that is closed when the group stalls.
func (p *proposer) stallSignal() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stall
}

// setStalled ends the waits of Group.WaitApplied, and refuses new ones while stalled is set.
func (w *waiters) setStalled(stalled bool) {
	w.mu.Lock()
	w.stalled = stalled
	w.mu.Unlock()
	if stalled {
		w.wake(func(*waiter) bool { return true }, ErrStalled)
	}
}
