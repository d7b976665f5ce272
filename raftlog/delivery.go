package raftlog

import "github.com/parterre/parterre/actors/command"

// This file gives callers the results of their batches, or an error. A draft is the proposer's record of one entry,
// with commands from one or more batches. A segment is the part of one batch in it.

// deliver gives d's results or error to its batches, and completes every batch whose last command was in d.
func (p *proposer) deliver(d *draft) {
	offset := 0 // of the segment's first result in d.results
	for _, s := range d.segments {
		b := s.batch
		switch {
		case b.Err != nil: // an earlier part failed
		case d.outcome != nil:
			b.Err = d.outcome
		default:
			// Swap instead of copying, so that the next entry reuses the slices of the batch's previous results.
			for i := s.from; i < s.to; i++ {
				slot := &d.results[offset+i-s.from]
				p.metrics.decided(&b.Commands[i], slot)
				b.Results[i], *slot = *slot, b.Results[i]
			}
			b.Decided = s.to
		}

		offset += s.to - s.from
		if s.to == len(b.Commands) {
			b.Done(b)
		}
	}

	// The draft and its results are reused, unless the FSM may still write to them.
	if d.abandoned {
		return
	}
	if d.results != nil && len(p.spareResults) < maxSpareDrafts {
		p.spareResults = append(p.spareResults, d.results[:0])
	}
	p.mu.Lock()
	p.queue.recycle(d)
	p.mu.Unlock()
}

// failQueued fails all queued batches. They were not proposed. If the proposer has its own reason to refuse batches,
// such as ErrHalted or ErrClosed, they get that error in place of reason.
func (p *proposer) failQueued(reason error) {
	p.mu.Lock()
	if r := p.refusal(); r != nil {
		reason = r
	}
	var failed []*draft
	for d := p.queue.pop(); d != nil; d = p.queue.pop() {
		failed = append(failed, d)
	}
	p.mu.Unlock()

	// The lock is free by now, since a batch's Done may submit again.
	for _, d := range failed {
		d.outcome = reason
		p.deliver(d)
	}
}

// takeResults returns a slice for count results, if possible a spare slice.
func (p *proposer) takeResults(count int) []command.Result {
	if n := len(p.spareResults); n > 0 {
		r := p.spareResults[n-1]
		p.spareResults = p.spareResults[:n-1]
		if cap(r) >= count {
			return r[:count]
		}
	}

	// The extra capacity lets larger entries reuse the slice.
	return make([]command.Result, count, min(MaxEntryCommands, max(16, count+count/2)))
}
