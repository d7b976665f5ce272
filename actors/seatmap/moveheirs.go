package seatmap

import "slices"

// How a move finds each old seat's heir, which is the same seat in the new chart, since feature.KeptCategories.
// Categories and allotments both follow that result.
//
// An entry of MoveRequest.Places renames an unsold seat. For a sold seat it has two readings: the seat is renamed, or
// only its buyer moves. Where the charts do not settle that, the move reads it as a new name, but first refuses or
// warns if the other reading has another result.

// findHeirs sets t.heirs, t.otherHeirs and t.addsSeats.
func (t *transfer) findHeirs() {
	// First read every entry for a sold seat as a move of its buyer. If the charts do not bear that out, it becomes the
	// other reading.
	t.heirs = t.heirsIf(t.isSold)
	if !t.onlyBuyersMove() {
		t.otherHeirs = t.heirs
		t.heirs = t.heirsIf(t.leavesRemovedSeat)
	}

	inherits := make([]bool, t.to.plan.slots)
	for _, heir := range t.heirs {
		if heir != none {
			inherits[heir] = true
		}
	}
	t.addsSeats = slices.Contains(inherits, false)
}

// heirsIf returns each old slot's slot in the new chart, given the entries that move only a buyer.
func (t *transfer) heirsIf(movesBuyer func(slot uint32) bool) []uint32 {
	heirs := slices.Repeat([]uint32{none}, t.from.plan.slots)
	inherits := make([]bool, t.to.plan.slots)
	inherit := func(slot, heir uint32) {
		if heir != none {
			heirs[slot] = heir
			inherits[heir] = true
		}
	}

	var unnamed, vacated []uint32
	for slot := range uint32(t.from.plan.slots) {
		switch target, named := t.target(slot); {
		case named && movesBuyer(slot):
			vacated = append(vacated, slot)
		case named, t.isSold(slot):
			inherit(slot, target)
		default:
			unnamed = append(unnamed, slot)
		}
	}

	// The other seats keep their labels, unless a renamed seat has taken them.
	for _, slot := range slices.Concat(unnamed, vacated) {
		if namesake := t.namesake(slot); namesake != none && !inherits[namesake] {
			inherit(slot, namesake)
		}
	}

	// A seat that cannot keep its label is renamed after all, if its buyer's new seat is no other old seat.
	for _, slot := range vacated {
		if target, _ := t.target(slot); heirs[slot] == none && target != none && !inherits[target] {
			inherit(slot, target)
		}
	}

	return heirs
}

func (t *transfer) isSold(slot uint32) bool { return *t.from.status.At(slot) == StatusSold }

// namesake returns the slot in the new chart that has an old slot's label, or none.
func (t *transfer) namesake(slot uint32) uint32 {
	from, to := t.from.plan, t.to.plan
	namesake, found := to.Slot(from.Label(slot))
	if !found || to.IsTable(namesake) != from.IsTable(slot) {
		return none
	}

	return namesake
}

// onlyBuyersMove reports whether both charts have the same labels, and t.heirs gives no seat another label.
func (t *transfer) onlyBuyersMove() bool {
	for slot := range uint32(t.from.plan.slots) {
		if namesake := t.namesake(slot); namesake == none || t.heirs[slot] != namesake {
			return false
		}
	}

	return t.from.plan.slots == t.to.plan.slots
}

// leavesRemovedSeat reports whether a buyer goes from a seat that the new chart lacks to an old seat that stays.
func (t *transfer) leavesRemovedSeat(slot uint32) bool {
	name := t.names[t.from.plan.Label(slot)]
	_, existed := t.from.plan.Slot(name)

	return t.isSold(slot) && t.namesake(slot) == none && existed && t.names[name] == ""
}
