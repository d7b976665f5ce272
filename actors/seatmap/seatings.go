package seatmap

import (
	"iter"
	"math"
	"math/bits"
	"slices"
)

// This file caches seatings for requests that name allotments. A seating (seating.go) is best available's index of the
// seats that a request may take. It depends on the request's reach: the set of allotments that it may take from.
//
// There may be any number of such sets, so an event keeps only a few seatings. A further set takes over the most
// similar seating, which only needs updating for the slots in which the two sets differ. A variable called in is the
// number of an allotment.

const (
	// maxReachedSeatings bounds the memory, and the work for each slot that changes.
	maxReachedSeatings = 32
	// fewSlots is a difference between two sets that is not worth another seating.
	fewSlots = 256
	// idleRequests is how many requests for other sets may pass before an unused seating is dropped.
	idleRequests = 8_192
)

// reachedSeatings is the state of best available for requests that name allotments. It is only a cache, which can be
// built again from the seat map.
type reachedSeatings struct {
	kept     []reachedSeating
	requests uint64   // counts the requests, as a clock for dropping unused seatings
	extents  []extent // by allotment; nil after a slot has changed its allotment
}

type reachedSeating struct {
	set         allotmentSet
	seating     *seating
	lastRequest uint64
}

// extent lists the slots of an allotment.
type extent struct {
	runs  []slotRun
	slots int
}

// slotRun is the slots from..to-1.
type slotRun struct{ from, to uint32 }

// seatingOf returns the seating for a reach, and creates it if needed. A nil reach means the open places, which are
// those in no allotment or in a released one.
func (m *Map) seatingOf(r *reach) *seating {
	if r == nil {
		if m.seating == nil {
			m.seating = newSeating(m, nil)
		}
		return m.seating
	}

	all := &m.allotments.seatings
	all.requests++
	if all.requests%idleRequests == 0 {
		all.kept = slices.DeleteFunc(all.kept, func(s reachedSeating) bool {
			return all.requests-s.lastRequest > idleRequests
		})
	}

	at := slices.IndexFunc(all.kept, func(s reachedSeating) bool { return s.set == r.set })
	if at < 0 {
		at = m.provideSeating(r)
	}
	all.kept[at].lastRequest = all.requests
	return all.kept[at].seating
}

// provideSeating creates or takes over a seating for a reach that has none, and returns its index.
func (m *Map) provideSeating(r *reach) int {
	all := &m.allotments.seatings
	released := m.allotments.released()
	wanted := r.set.including(released)

	// Find the kept seating that differs in the fewest slots.
	nearest := 0
	least := math.MaxInt
	for i := range all.kept {
		slots := 0
		for in := range wanted.difference(all.kept[i].set.including(released)) {
			slots += m.extentOf(in).slots
		}
		if slots < least {
			nearest = i
			least = slots
		}
	}

	if least > fewSlots && len(all.kept) < maxReachedSeatings {
		all.kept = append(all.kept, reachedSeating{set: r.set, seating: newSeating(m, r)})
		return len(all.kept) - 1
	}

	// Take the nearest seating over: only the slots of the allotments in which the two sets differ can change. The
	// difference uses wanted, since a set with the open places also reaches the released allotments. The update can use
	// r.set, since takes recognises their unsold slots by the status StatusFree.
	s := &all.kept[nearest]
	for in := range wanted.difference(s.set.including(released)) {
		for _, run := range m.extentOf(in).runs {
			for slot := run.from; slot < run.to; slot++ {
				s.seating.set(slot, r.set.takes(*m.status.At(slot), in))
			}
		}
	}
	s.set = r.set
	return nearest
}

// extentOf returns the slots of an allotment. It lists the slots of all allotments anew if the lists are stale.
func (m *Map) extentOf(in uint8) *extent {
	a := m.allotments
	if len(a.seatings.extents) != len(a.list) {
		a.seatings.extents = make([]extent, len(a.list))
		for slot := range uint32(m.plan.slots) {
			a.seatings.extents[a.slots.At(slot).in].add(slot)
		}
	}
	return &a.seatings.extents[in]
}

func (e *extent) add(slot uint32) {
	e.slots++
	if last := len(e.runs) - 1; last >= 0 && e.runs[last].to == slot {
		e.runs[last].to++
		return
	}
	e.runs = append(e.runs, slotRun{from: slot, to: slot + 1})
}

// released returns the allotments whose unsold places have gone to general sale.
func (a *allotments) released() (released allotmentSet) {
	for in := range a.list {
		if a.list[in].Released {
			released.add(uint8(in))
		}
	}
	return released
}

// including adds the released allotments to a set that has the open places, since their places are on general sale,
// too.
func (s allotmentSet) including(released allotmentSet) allotmentSet {
	if s.has(openPlaces) {
		for i := range s {
			s[i] |= released[i]
		}
	}
	return s
}

// difference yields the allotments that only one of two sets has.
func (s allotmentSet) difference(other allotmentSet) iter.Seq[uint8] {
	return func(yield func(uint8) bool) {
		for i := range s {
			for word := s[i] ^ other[i]; word != 0; word &= word - 1 { // each turn clears the lowest set bit
				if !yield(uint8(i*64 + bits.TrailingZeros64(word))) {
					return
				}
			}
		}
	}
}
