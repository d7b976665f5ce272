package raftlog

// SetStalled suspends the replica while its disk hangs, or resumes it. Raft's heartbeats do not touch the disk, so a
// leader would keep its leadership (raft#503), and a transfer needs the disk. A stalled replica
//
//   - sends no entries and no heartbeats, so that the others elect a leader. To Raft these are lost messages;
//   - proposes nothing: the entry in flight ends with ErrOutcomeUnknown, and all other batches with ErrNotLeader;
//   - fails all waits for an entry to be applied (ErrStalled).
//
// One goroutine must call it, and repeatedly while the disk hangs, since the group may be reopened.
func (g *Group) SetStalled(stalled bool) {
	g.proposer.setStalled(stalled)
	g.waiters.setStalled(stalled)

	g.mu.RLock()
	defer g.mu.RUnlock()
	if g.instance != nil {
		g.instance.transport.Mute(stalled)
		g.instance.leadership.show()
	}
}

func (p *proposer) setStalled(stalled bool) {
	p.change(func() {
		switch {
		case stalled && !p.stalled:
			close(p.stall)
		case !stalled && p.stalled:
			p.stall = make(chan struct{})
		}
		p.stalled = stalled
	})
}

// stalling returns a channel that is closed when the group stalls.
func (p *proposer) stalling() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stall
}

func (w *waiters) setStalled(stalled bool) {
	w.mu.Lock()
	w.stalled = stalled
	w.mu.Unlock()
	if stalled {
		w.wake(func(*waiter) bool { return true }, ErrStalled)
	}
}
