package seatmap

import "github.com/parterre/parterre/actors/feature"

// This file ends holds that were not paid, and keeps their tombstones. A hold's record is opened while it is being
// changed: m.open takes it out of the state hash, and m.close adds it again.

// release decides OpRelease: the hold's places are freed, and the hold can never be confirmed. An expired hold also
// becomes released, since otherwise a late payment could still take its places.
func (m *Map) release(d *decision) Code {
	number, ok := m.findOwn(d.req)
	if !ok {
		return CodeUnknownHold
	}

	h := m.holds.at(number)
	switch {
	case h.ordered():
		return CodeHoldConfirmed
	case d.req.Group == GroupTry: // only the trial of a group's part, which changes nothing
		return CodeOK
	}

	switch h.state {
	case HoldHeld:
		m.end(number, HoldReleased, d.now)
		d.changed = true
	case HoldExpired:
		if m.level >= feature.ReleaseForGood {
			// The places are free already. The roster that was kept for a retake is not needed any more.
			m.setState(m.open(number), HoldReleased)
			m.close(number)
			m.freeUnneeded(number) // frees that roster, unless a receipt needs it
			d.changed = true
		}
	}
	d.hold = number
	return CodeOK
}

// end makes a held hold a tombstone and frees its places. An expired hold keeps its list of places, for a retake.
func (m *Map) end(number uint32, state HoldState, now int64) {
	m.unschedule(number) // takes it out of the heap of deadlines
	h := m.open(number)
	// A retry of a remembered key needs the roster for its answer, and a retake needs it to take the places again.
	keepRoster := h.receipts > 0 || state == HoldExpired
	m.saveRoster(h, keepRoster)
	m.vacate(h, StatusHeld) // frees the places, which were held until now
	m.bury(number, h, state, now)
	m.close(number)
	m.boundTombstones()
}

// bury makes an opened hold a tombstone. It adds the hold to m.tombstones, the queue of the holds that ended without
// being sold, in the order in which they ended.
func (m *Map) bury(number uint32, h *hold, state HoldState, now int64) {
	m.setState(h, state)
	h.stamp = now // in a tombstone, stamp is the time at which the hold ended
	h.position = uint32(m.tombstones.Push(number))
	m.buried++
}

// unbury takes an opened hold out of the tombstones. It leaves a hole in the queue, so that the others keep their
// positions.
func (m *Map) unbury(h *hold) {
	q := &m.tombstones
	// h.position has only the low 32 bits of the number in the queue. Its distance from the head is right all the
	// same, since the subtraction wraps around.
	fromHead := h.position - uint32(q.Head)
	*q.Edit(q.Head + uint64(fromHead)) = none
	m.buried--
	m.skipUnburied()
}

// skipUnburied drops the holes at the front of the queue, so that its head is the oldest tombstone.
func (m *Map) skipUnburied() {
	q := &m.tombstones
	for q.Count() > 0 && *q.At(q.Head) == none {
		q.Pop()
	}
}

// forgetTombstone forgets the oldest tombstone: its id is unknown from now on.
func (m *Map) forgetTombstone() {
	number := *m.tombstones.At(m.tombstones.Head)
	h := m.open(number)
	m.unbury(h)
	m.holdIDs.Remove(hashID(h.id), number, m.holdHash)
	m.setMetadata(number, "") // erases it

	// The record stays as long as a remembered idempotency key refers to it, and is freed below otherwise. Until then,
	// its state tells how the hold ended. Below feature.ReleaseForGood, a released hold counts as expired here.
	m.byState[h.state]--
	if h.state == HoldReleased && m.level >= feature.ReleaseForGood {
		h.state = forgottenReleased
	} else {
		h.state = forgottenExpired
	}
	m.close(number)
	m.freeUnneeded(number)
}

// boundTombstones forgets the oldest tombstones beyond the limit.
func (m *Map) boundTombstones() {
	for m.buried > m.limits.tombstones {
		m.forgetTombstone()
	}
}
