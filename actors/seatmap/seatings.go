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
// similar seating, which only needs updating for the slots in which the two sets differ.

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

	cache := &m.allotments.seatings
	cache.requests++
	if cache.requests%idleRequests == 0 {
		cache.kept = slices.DeleteFunc(cache.kept, func(s reachedSeating) bool {
			return cache.requests-s.lastRequest > idleRequests
		})
	}

	at := slices.IndexFunc(cache.kept, func(s reachedSeating) bool { return s.set == r.set })
	if at < 0 {
		at = m.provideSeating(r)
	}
	cache.kept[at].lastRequest = cache.requests
	return cache.kept[at].seating
}

// provideSeating creates or takes over a seating for a reach that has none, and returns its index.
func (m *Map) provideSeating(r *reach) int {
	cache := &m.allotments.seatings
	nearest, differingSlots := m.nearestSeating(r.set)
	if differingSlots > fewSlots && len(cache.kept) < maxReachedSeatings {
		cache.kept = append(cache.kept, reachedSeating{set: r.set, seating: newSeating(m, r)})
		return len(cache.kept) - 1
	}

	m.takeOverSeating(&cache.kept[nearest], r.set)
	return nearest
}

// nearestSeating returns the index of the kept seating that differs from a set in the fewest slots, and the number of
// those slots. That number is math.MaxInt if no seating is kept.
func (m *Map) nearestSeating(set allotmentSet) (nearest, fewest int) {
	released := m.allotments.released()
	wanted := set.including(released)
	fewest = math.MaxInt
	for i, kept := range m.allotments.seatings.kept {
		slots := 0
		for allotment := range wanted.difference(kept.set.including(released)) {
			slots += m.extentOf(allotment).slots
		}
		if slots < fewest {
			nearest = i
			fewest = slots
		}
	}
	return nearest, fewest
}

// takeOverSeating makes a kept seating serve another set. It updates the allotments that only one of the sets reaches.
func (m *Map) takeOverSeating(s *reachedSeating, set allotmentSet) {
	released := m.allotments.released()
	for allotment := range set.including(released).difference(s.set.including(released)) {
		for _, run := range m.extentOf(allotment).runs {
			for slot := run.from; slot < run.to; slot++ {
				// takes recognises the unsold slots of released allotments by the status StatusFree.
				s.seating.set(slot, set.takes(*m.status.At(slot), allotment))
			}
		}
	}
	s.set = set
}

// extentOf returns the slots of an allotment. It lists the slots of all allotments anew if the lists are stale.
func (m *Map) extentOf(allotment uint8) *extent {
	a := m.allotments
	if len(a.seatings.extents) != len(a.list) {
		a.seatings.extents = make([]extent, len(a.list))
		for slot := range uint32(m.plan.slots) {
			a.seatings.extents[a.slots.At(slot).allotment].add(slot)
		}
	}
	return &a.seatings.extents[allotment]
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
	for number := range a.list {
		if a.list[number].Released {
			released.add(uint8(number))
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
