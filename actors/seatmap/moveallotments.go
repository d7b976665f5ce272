package seatmap

import "slices"

// When an event moves to another chart, this file keeps its seats and sold places in their allotments, and finds out
// whether to warn of lost allotments. It applies since feature.KeptCategories.
//
// A transfer (move.go) carries the old map, t.from, over to the new map, t.to. It uses this file in this order:
//
//  1. While it carries the orders over, the new map has no allotments yet. So noteAllottedClaim only remembers the
//     allotment of each claim, which is an order's places in one area.
//  2. Once all orders have their places, keepAllottedSeats and keepAllottedClaims put seats and claims into their
//     allotments.
//  3. losesAllotments and hasUnclearAllotments decide whether the answer gets the warning WarnLostAllotments.
//
// A seat's "heir" is the same seat in the new chart, perhaps under another label (moveheirs.go). The allotment goes to
// the heir, even if the seat's buyer goes elsewhere. For example, both charts have the same seats. A1 is in the
// allotment "press" and was sold from it, and the move only gives its buyer the open seat B1. A1 stays in "press". B1
// stays an open seat, and only remembers that its buyer took a place from "press".
//
// A variable called in is the number of an allotment, and openPlaces is the number for general sale.

// allottedClaim is a claim in the new map on places of an area that belong to an allotment.
type allottedClaim struct {
	number, area uint32 // the numbers of the claim and of its area, both in the new map
	in           uint8
}

// keepAllottedSeats puts each heir into the allotment that its old seat was in.
func (t *transfer) keepAllottedSeats() {
	for heir, in := range t.carriedAllotments(t.heirs) {
		if in != openPlaces {
			t.to.allot(uint32(heir), in)
		}
	}

	// An order's seat also remembers from which allotment it was sold. t.seats has the new slots by the old slots, and
	// t.unseated has the orders for which best available had to find seats.
	for slot, seat := range t.seats {
		t.keepTakenFrom(uint32(slot), seat)
	}
	for _, u := range t.unseated {
		for i, slot := range u.old {
			t.keepTakenFrom(slot, u.slots[i])
		}
	}
}

// carriedAllotments returns the allotment that each slot of the new map would get. heirs has the heir of each old slot,
// or none. If two old seats have the same heir, and only one of them is in an allotment, the heir is in that allotment.
func (t *transfer) carriedAllotments(heirs []uint32) []uint8 {
	carried := slices.Repeat([]uint8{openPlaces}, t.to.plan.slots)
	for slot, heir := range heirs {
		if in := t.from.allotments.slots.At(uint32(slot)).in; in != openPlaces && heir != none {
			carried[heir] = in
		}
	}

	return carried
}

// hasUnclearAllotments reports whether the allotments depend on how the request is understood. "From A to B" for a sold
// seat may rename the seat (t.heirs), or only move its buyer (t.otherHeirs).
func (t *transfer) hasUnclearAllotments() bool {
	return t.from.allotments != nil && t.otherHeirs != nil &&
		!slices.Equal(t.carriedAllotments(t.heirs), t.carriedAllotments(t.otherHeirs))
}

// keepTakenFrom notes for a sold seat the allotment from which its buyer took it. slot is the buyer's slot in the old
// map, and seat is the buyer's slot in the new map, or none.
func (t *transfer) keepTakenFrom(slot, seat uint32) {
	if seat != none {
		in := t.to.allotments.slots.At(seat).in // the allotment that the seat is in stays as it is
		t.to.setAllotted(seat, allotted{in: in, from: t.from.takenFrom(slot)})
	}
}

// noteAllottedClaim remembers the allotment of a claim of the old map, for keepAllottedClaims. number is the claim that
// replaces it in the new map, and area is its area there.
func (t *transfer) noteAllottedClaim(old *claim, number, area uint32) {
	a := t.from.allotments
	if a == nil {
		return
	}
	// A share is the places of one area in one allotment. A claim's place is the number of slots plus the number of its
	// share.
	share := a.shares.At(old.place - uint32(t.from.plan.slots))
	if in := share.in; in != openPlaces {
		t.allottedClaims = append(t.allottedClaims, allottedClaim{number: number, area: area, in: in})
	}
}

// keepAllottedClaims makes the sold places of areas return to their allotments when they are freed.
func (t *transfer) keepAllottedClaims() {
	for _, c := range t.allottedClaims {
		t.to.moveClaim(c.number, c.area, c.in)
	}
	t.to.countAllotted()
}

// losesAllotments reports whether the move drops blocked or allotted places while the new chart also has new places.
// The new places may be the dropped ones under other names, and would then be on sale to everybody. An allotted place
// without an owner has the status blocked, too, so the code looks only for that status.
func (t *transfer) losesAllotments() bool {
	// Look for a blocked seat without an heir, in a move that also adds seats.
	from := t.from
	for slot := range uint32(from.plan.slots) {
		if t.addsSeats && *from.status.At(slot) == StatusBlocked && t.heirs[slot] == none {
			return true
		}
	}

	// Look for a dropped area with blocked places, in a move that also adds an area. isOldArea marks the areas of the
	// new chart that continue an old one.
	dropsArea := false
	isOldArea := make([]bool, len(t.to.plan.areas))
	for area := range uint32(len(from.plan.areas)) {
		if target, found := t.targetArea(area); found {
			isOldArea[target] = true
		} else if from.areas.At(area).Blocked > 0 {
			dropsArea = true
		}
	}
	return dropsArea && slices.Contains(isOldArea, false)
}
