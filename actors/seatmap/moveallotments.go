package seatmap

import "slices"

// How a move keeps sold places in their allotments, and warns of lost allotments, since feature.KeptCategories.

// allottedClaim is a claim in the new map on places of an area that belong to an allotment.
type allottedClaim struct {
	number, area uint32
	in           uint8
}

// keepAllottedSeats puts seats into the allotments that they were in. An open seat never takes another seat out of its
// allotment, and a sold seat's allotment does not follow its buyer to a seat that stays.
func (t *transfer) keepAllottedSeats() {
	for slot := range uint32(t.from.plan.slots) {
		target, _ := t.target(slot)
		if *t.from.status.At(slot) == StatusSold {
			target = t.heirs[slot]
		}
		if in := t.from.allotments.slots.At(slot).in; in != openPlaces && target != none {
			t.to.allot(target, in)
		}
		t.keepTakenFrom(slot, t.seats[slot])
	}

	for _, u := range t.unseated {
		for i, slot := range u.old {
			t.keepTakenFrom(slot, u.slots[i])
		}
	}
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
		if t.addsSeats && *from.status.At(slot) == StatusBlocked {
			if target, _ := t.target(slot); target == none {
				return true
			}
		}
	}

	dropsArea, inherits := false, make([]bool, len(t.to.plan.areas))
	for area := range uint32(len(from.plan.areas)) {
		if target, found := t.targetArea(area); found {
			inherits[target] = true
		} else if from.areas.At(area).Blocked > 0 {
			dropsArea = true
		}
	}
	return dropsArea && slices.Contains(inherits, false)
}
