package raftlog

import "time"

// This file has the leader's loop, which takes drafts (entries that wait in the queue) and proposes them one at a time.
// The loop also writes checkpoints, which carry the state hash for the replicas to compare.
//
// An entry's results are delivered while the next entry is in flight, so that this work overlaps with the fsyncs. If
// many commands wait, applying overlaps too. For three entries A, B and C, the order is:
//
//	usually:     propose A, await A, propose B, deliver A, await B, propose C, deliver B, …
//	under load:  propose A, A is committed, propose B, await A, deliver A, B is committed, propose C, …
//
// To await an entry is to wait until it is applied here, or has failed (flight.go).

// overlapCommands is how many commands an entry must have, and how many must be queued behind it, for the next entry to
// be proposed at commit instead of after applying. Applying then overlaps with the next entry's fsyncs. With fewer
// commands, proposing early makes more and smaller entries, which is slower (docs/contributing/decisions/0006).
const overlapCommands = 256

// action is what the loop does next.
type action uint8

const (
	actSleep action = iota
	actPropose
	actFail
	actEnd
)

// step is the loop's next move.
type step struct {
	action action
	draft  *draft    // set for actPropose
	reason error     // set for actFail
	until  time.Time // for actSleep: when a checkpoint or a commitFlush falls due; zero = never
}

// run proposes entries until close, and returns when every batch is answered.
func (p *proposer) run() {
	defer close(p.done)

	var undelivered *draft // decided, not yet delivered
	for {
		p.turn.Lock()
		idle := undelivered == nil
		s := p.nextStep(idle)
		if s.action == actPropose {
			undelivered = p.takeTurn(s.draft, undelivered)
			p.turn.Unlock()
			continue
		}
		p.turn.Unlock()

		switch {
		case undelivered != nil: // delivering usually brings new commands, so the step is chosen again
			p.deliver(undelivered)
			undelivered = nil
		case s.action == actFail:
			p.failQueued(s.reason)
		case s.action == actSleep:
			p.sleep(s.until)
		case s.action == actEnd:
			return
		}
	}
}

// nextStep picks the loop's next step. idle means that no results are undelivered, so the loop may sleep.
func (p *proposer) nextStep(idle bool) step {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.draining && len(p.queue.drafts) == 0 && idle && !p.isDrained {
		p.isDrained = true
		close(p.drained)
	}

	if !p.mayPropose() {
		return p.standDown(idle)
	}
	if d := p.nextDraft(); d != nil {
		p.needsFirstEntry = false
		return step{action: actPropose, draft: d}
	}

	p.asleep = idle
	wakeAt := p.commitFlush.earlierOf(p.checkpoints.dueAt()) // whichever of the two is due first
	return step{action: actSleep, until: wakeAt}
}

// standDown drops what belongs to this node's leadership, and picks the next step of a loop that must not propose; p.mu
// is held.
func (p *proposer) standDown(idle bool) step {
	p.checkpoints.forget()
	p.commitFlush.forget()
	p.lastMillis = 0 // an entry that was never committed must not hold the next leadership's time ahead

	if len(p.queue.drafts) > 0 {
		return step{action: actFail, reason: p.refusal()}
	}
	if p.closed {
		return step{action: actEnd}
	}
	p.asleep = idle
	return step{action: actSleep}
}

// nextDraft returns the next entry, or nil; p.mu is held.
func (p *proposer) nextDraft() *draft {
	// A checkpoint goes first: its hash is valid only directly after the entry that was hashed.
	if c, ok := p.checkpoints.takePending(); ok {
		d := p.queue.emptyDraft()
		d.kind = kindCheckpoint
		d.data = sealCheckpoint(c, p.entryTime())
		return d
	}

	if d := p.queue.pop(); d != nil {
		return d
	}

	// No command waits. An empty entry opens a leadership, fetches the hash for a checkpoint, or tells the followers
	// that the last entry is committed.
	now := time.Now()
	wantHash := p.needsFirstEntry || p.checkpoints.due(now)
	if wantHash || p.commitFlush.due(now) {
		d := p.queue.emptyDraft()
		d.kind = kindCommands
		d.wantHash = wantHash
		d.data = make([]byte, entryHeaderBytes, entryHeaderBytes+entryTrailerBytes)
		return d
	}
	return nil
}

// takeTurn proposes d, and delivers the results of the previous entry (undelivered, which may be nil) while d is in
// flight. Under load, more entries follow in the same turn. It returns the last draft if its results are still
// undelivered. At any time there is at most one uncommitted entry, and at most one committed entry that is being
// applied.
func (p *proposer) takeTurn(d, undelivered *draft) *draft {
	newest := p.propose(d)
	if undelivered != nil {
		p.deliver(undelivered)
	}

	for {
		next := p.nextAtCommit(newest)
		if next == nil {
			return p.finish(newest)
		}

		committed := newest // but perhaps not applied yet
		newest = p.propose(next)
		p.await(committed)
		p.deliver(committed.draft)
	}
}

// finish waits for f's outcome. It returns the draft if its results are still undelivered.
func (p *proposer) finish(f *flight) *draft {
	p.await(f)
	d := f.draft
	if d.outcome == nil {
		return d
	}

	// The queued batches fail too: none of them may continue a batch whose earlier part has failed.
	p.deliver(d)
	p.failQueued(ErrNotLeader) // it gives ErrHalted or ErrClosed instead, if that applies
	<-f.ended                  // after a hanging disk, Raft may still have the entry; no second may follow
	return nil
}

// nextAtCommit waits until f is committed or has ended, and returns the draft that may follow it at once, or nil. An
// entry that requests the state's hash can be followed only by its checkpoint.
func (p *proposer) nextAtCommit(f *flight) *draft {
	if d := f.draft; d.kind != kindCommands || d.count < overlapCommands || d.wantHash {
		return nil
	}

	// The FSM takes the draft as soon as it is committed. A token in p.taken may be from an earlier draft, so the loop
	// checks p.awaited again.
	for stall := p.stallSignal(); p.awaited.Load() == f.draft; {
		select {
		case <-p.taken:
		case <-stall:
			return nil
		case <-f.ended:
			return nil
		}
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.mayPropose() || p.queue.commands < overlapCommands {
		return nil
	}
	return p.queue.pop()
}

// sleep returns when the loop is woken, or at the given time unless that is zero.
func (p *proposer) sleep(until time.Time) {
	if until.IsZero() {
		<-p.wake
		return
	}

	timer := time.NewTimer(time.Until(until))
	defer timer.Stop()
	select {
	case <-p.wake:
	case <-timer.C:
	}
}
