package seatmap

import "slices"

// How a move keeps sold places in their allotments, and warns of lost allotments, since feature.KeptCategories. A
// seat's heir is the same seat in the new chart (moveheirs.go).

// allottedClaim is a claim in the new map on places of an area that belong to an allotment.
type allottedClaim struct {
	number, area uint32
	in           uint8
}

// keepAllottedSeats puts seats into the allotments that they were in.
func (t *transfer) keepAllottedSeats() {
	for heir, in := range t.carriedAllotments(t.heirs) {
		if in != openPlaces {
			t.to.allot(uint32(heir), in)
		}
	}

	// An order's seat also remembers from which allotment it was sold.
	for slot, seat := range t.seats {
		t.keepTakenFrom(uint32(slot), seat)
	}
	for _, u := range t.unseated {
		for i, slot := range u.old {
			t.keepTakenFrom(slot, u.slots[i])
		}
	}
}

// carriedAllotments returns the allotment of each slot in the new map. If two seats get one name, an open seat does not
// take the other seat out of its allotment.
func (t *transfer) carriedAllotments(heirs []uint32) []uint8 {
	carried := slices.Repeat([]uint8{openPlaces}, t.to.plan.slots)
	for slot, heir := range heirs {
		if in := t.from.allotments.slots.At(uint32(slot)).in; in != openPlaces && heir != none {
			carried[heir] = in
		}
	}

	return carried
}

// hasUnclearAllotments reports whether allotments end up elsewhere under the other reading of the request.
func (t *transfer) hasUnclearAllotments() bool {
	return t.from.allotments != nil && t.otherHeirs != nil &&
		!slices.Equal(t.carriedAllotments(t.heirs), t.carriedAllotments(t.otherHeirs))
}

// keepTakenFrom notes for an order's seat in the new map the allotment from which its old slot was taken.
func (t *transfer) keepTakenFrom(slot, seat uint32) {
	if seat != none {
		t.to.setAllotted(seat, allotted{in: t.to.allotments.slots.At(seat).in, from: t.from.takenFrom(slot)})
	}
}

// noteAllottedClaim remembers the allotment of an old claim on an area, for its claim in the new map.
func (t *transfer) noteAllottedClaim(old *claim, number, area uint32) {
	a := t.from.allotments
	if a == nil {
		return
	}
	if in := a.shares.At(old.place - uint32(t.from.plan.slots)).in; in != openPlaces {
		t.allottedClaims = append(t.allottedClaims, allottedClaim{number, area, in})
	}
}

// keepAllottedClaims makes the sold places of areas return to their allotments when they are freed.
func (t *transfer) keepAllottedClaims() {
	for _, c := range t.allottedClaims {
		t.to.moveClaim(c.number, c.area, c.in)
	}
	t.to.countAllotted()
}

// losesAllotments reports whether places that are off general sale have no counterpart in a chart with new places.
// These may be the same places, which would then be open to everybody.
func (t *transfer) losesAllotments() bool {
	from := t.from
	for slot := range uint32(from.plan.slots) {
		if t.addsSeats && *from.status.At(slot) == StatusBlocked && t.heirs[slot] == none {
			return true
		}
	}

	dropsArea := false
	inherits := make([]bool, len(t.to.plan.areas))
	for area := range uint32(len(from.plan.areas)) {
		if target, found := t.targetArea(area); found {
			inherits[target] = true
		} else if from.areas.At(area).Blocked > 0 {
			dropsArea = true
		}
	}
	return dropsArea && slices.Contains(inherits, false)
}
