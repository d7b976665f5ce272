package seatmap

import (
	"encoding/binary"

	"github.com/parterre/parterre/actors/pages"
)

// This file expires holds. It keeps the holds that are still held in a min-heap by deadline, so the next one to expire
// is always at index 0. The children of index i are at 2i+1 and 2i+2. A hold's field position is its index.

// deadlines is a binary heap of the held holds, the one that is due first on top. Each hold knows its place in it.
// Holds that are due at the same moment expire in the order of their ids, which is their order of creation; so the
// order in which holds leave does not depend on the heap's layout.
type deadlines struct {
	heap  pages.Array[due]
	count uint32
}

// due is a held hold in the heap. It carries its sort key, so that a walk through the heap reads no records, which are
// scattered in memory.
type due struct {
	deadlineMillis int64
	idHead, idTail uint64 // the id, big endian
	number         uint32
}

func (m *Map) dueOf(number uint32) due {
	h := m.holds.at(number)
	return due{
		deadlineMillis: h.deadlineMillis(), number: number,
		idHead: binary.BigEndian.Uint64(h.id[:8]), idTail: binary.BigEndian.Uint64(h.id[8:]),
	}
}

// NextDeadlineMillis returns when the first hold expires or the first allotment is released, in log time. ok is false
// if neither is ahead.
func (m *Map) NextDeadlineMillis() (deadlineMillis int64, ok bool) {
	if m.allotments != nil {
		deadlineMillis = m.allotments.nextRelease() // 0 = none is to be released
	}
	if m.deadlines.count == 0 {
		return deadlineMillis, deadlineMillis != 0
	}

	first := m.deadlines.heap.At(0).deadlineMillis
	if deadlineMillis == 0 || first < deadlineMillis {
		return first, true
	}
	return deadlineMillis, true
}

// dueBefore orders holds by deadline, then by id.
func dueBefore(a, b *due) bool {
	if a.deadlineMillis != b.deadlineMillis {
		return a.deadlineMillis < b.deadlineMillis
	}
	if a.idHead != b.idHead {
		return a.idHead < b.idHead
	}
	return a.idTail < b.idTail
}

// schedule puts a hold's deadline into the heap.
func (m *Map) schedule(number uint32) {
	at := m.deadlines.count
	m.deadlines.heap.Grow(at)
	m.deadlines.count++
	m.rise(at, m.dueOf(number))
}

// unschedule takes a hold's deadline out.
func (m *Map) unschedule(number uint32) {
	at := m.holds.at(number).position
	m.holds.edit(number).position = none
	m.deadlines.count--

	// The heap's last entry fills the gap, and moves up or down from there.
	last := *m.deadlines.heap.At(m.deadlines.count)
	if last.number == number {
		return
	}
	if at > 0 && dueBefore(&last, m.deadlines.heap.At((at-1)/2)) {
		m.rise(at, last)
	} else {
		m.sink(at, last)
	}
}

// rise stores d at the index at, or higher up: it moves down each parent that is due after d.
func (m *Map) rise(at uint32, d due) {
	for at > 0 {
		parent := (at - 1) / 2
		above := m.deadlines.heap.At(parent)
		if !dueBefore(&d, above) {
			break
		}
		m.store(at, *above)
		at = parent
	}
	m.store(at, d)
}

// sink stores d at the index at, or further down: it moves up each child that is due before d.
func (m *Map) sink(at uint32, d due) {
	for {
		child := 2*at + 1
		if child >= m.deadlines.count {
			break
		}
		below := m.deadlines.heap.At(child)
		if child+1 < m.deadlines.count {
			if other := m.deadlines.heap.At(child + 1); dueBefore(other, below) {
				child++
				below = other
			}
		}

		if !dueBefore(below, &d) {
			break
		}
		m.store(at, *below)
		at = child
	}
	m.store(at, d)
}

// store writes an entry at an index of the heap, and tells its hold where it is.
func (m *Map) store(at uint32, d due) {
	*m.deadlines.heap.Edit(at) = d
	m.holds.edit(d.number).position = at
}

// expireDue expires up to limit holds that are due at now, in order of their deadlines. Each expiry has its own
// revision. It first opens to everybody the allotments whose release time has come.
func (m *Map) expireDue(now int64, limit int32) (expired int32) {
	if m.allotments != nil {
		m.releaseDue(now)
	}

	for expired < limit && m.deadlines.count > 0 && m.deadlines.heap.At(0).deadlineMillis <= now {
		m.expireFirst(now)
		expired++
	}
	return expired
}

// expireAll expires all held holds.
func (m *Map) expireAll(now int64) {
	for m.deadlines.count > 0 {
		m.expireFirst(now)
	}
}

// expireFirst expires the hold on top of the heap, as a change of its own.
func (m *Map) expireFirst(now int64) {
	number := m.deadlines.heap.At(0).number
	endedMillis := m.expiredMillis(now, m.holds.at(number)) // normally the deadline
	m.end(number, HoldExpired, endedMillis)

	m.revision++
	if m.recorder != nil {
		m.record(OpExpire, number, now, &Request{}, CodeOK) // for the feed of changes; no request has caused it
	}
}
