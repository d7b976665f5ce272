package seatmap

import "slices"

// When an event moves to another chart, this file finds each old seat's heir: the same seat in the new chart, perhaps
// under another label. The heir gets the seat's category and allotment. Heirs do not decide where a buyer sits;
// targets (moveseats.go) do that. All this applies since feature.KeptCategories.
//
// An entry is one pair of labels in MoveRequest.Places. A seat's namesake is the new chart's seat with the same label.
//
// The entry "from A1 to B1" renames the seat A1 if it is unsold. If A1 is sold, the entry has two readings: A1 is now
// called B1, or only its buyer moves to the other seat B1. In these examples, A1 is sold and has the only entry:
//
//	old chart   new chart   entry      heir of A1   why
//	A1 A2       A1 A2       A1 to A2   A1           no label changes, so only the buyer moves
//	A1 A2       A2          A1 to A2   none         A1 is removed, and its buyer gets a seat that stays
//	A1 A2       B1 A2       A1 to B1   B1           A1 is gone and B1 is new, so it is a new name
//	A1 A2       A1 A2 B1    A1 to B1   B1           both readings are possible, and a new name is assumed
//
// mv.otherHeirs has the result of the reading that only buyers move. In the last example, its heir of A1 is A1. If the
// two results would give different categories, the move is refused unless the request accepts that (movecategories.go).
// The same holds for different allotments (moveallotments.go).

// findHeirs sets mv.heirs, mv.otherHeirs and mv.addsSeats.
func (mv *chartMove) findHeirs() {
	// If no label changes, every entry for a sold seat moves only its buyer. Otherwise that is only the other reading,
	// and entries count as new names, except where a buyer goes from a removed seat to one that stays.
	ifBuyersMove := mv.heirsIf(mv.isSold)
	if mv.keepsAllLabels(ifBuyersMove) {
		mv.heirs = ifBuyersMove
	} else {
		mv.heirs = mv.heirsIf(mv.leavesRemovedSeat)
		mv.otherHeirs = ifBuyersMove
	}

	// A slot that is nobody's heir is a seat that the new chart adds.
	isHeir := make([]bool, mv.to.plan.slots)
	for _, heir := range mv.heirs {
		if heir != none {
			isHeir[heir] = true
		}
	}
	mv.addsSeats = slices.Contains(isHeir, false)
}

// heirsIf returns each old slot's heir, or none, for one reading of the entries. movesBuyer is that reading: it says
// whether the entry for a slot moves only its buyer.
func (mv *chartMove) heirsIf(movesBuyer func(slot uint32) bool) []uint32 {
	heirs := slices.Repeat([]uint32{none}, mv.from.plan.slots)
	isHeir := make([]bool, mv.to.plan.slots)
	inherit := func(slot, heir uint32) {
		if heir != none {
			heirs[slot] = heir
			isHeir[heir] = true
		}
	}

	// Renamed seats, and sold seats without an entry, get their heirs first.
	var withoutEntry []uint32 // unsold seats without an entry
	var leftByBuyer []uint32  // seats whose entry moves only the buyer
	for slot := range uint32(mv.from.plan.slots) {
		switch target, hasEntry := mv.target(slot); {
		case hasEntry && movesBuyer(slot):
			leftByBuyer = append(leftByBuyer, slot)
		case hasEntry, mv.isSold(slot):
			inherit(slot, target)
		default:
			withoutEntry = append(withoutEntry, slot)
		}
	}

	// The other seats keep their labels, unless a renamed seat has taken them.
	for _, slot := range slices.Concat(withoutEntry, leftByBuyer) {
		if namesake := mv.namesake(slot); namesake != none && !isHeir[namesake] {
			inherit(slot, namesake)
		}
	}

	// If a buyer has left a seat that cannot keep its label, and the buyer's new seat is nobody's heir, then the entry
	// was a new name after all. Say A1 is sold and A2 is not, with the entries "A1 to B1" and "A2 to A1". The new A1 is
	// the heir of A2, so B1 becomes the heir of A1.
	for _, slot := range leftByBuyer {
		if target, _ := mv.target(slot); heirs[slot] == none && target != none && !isHeir[target] {
			inherit(slot, target)
		}
	}

	return heirs
}

func (mv *chartMove) isSold(slot uint32) bool { return *mv.from.status.At(slot) == StatusSold }

// namesake returns the slot in the new chart that has an old slot's label, or none.
func (mv *chartMove) namesake(slot uint32) uint32 {
	from, to := mv.from.plan, mv.to.plan
	namesake, found := to.Slot(from.Label(slot))
	if !found || to.IsTable(namesake) != from.IsTable(slot) {
		return none
	}

	return namesake
}

// keepsAllLabels reports whether both charts have the same labels, and heirs gives no seat another label.
func (mv *chartMove) keepsAllLabels(heirs []uint32) bool {
	for slot := range uint32(mv.from.plan.slots) {
		if namesake := mv.namesake(slot); namesake == none || heirs[slot] != namesake {
			return false
		}
	}

	return mv.from.plan.slots == mv.to.plan.slots
}

// leavesRemovedSeat reports whether a buyer goes from a seat that the new chart lacks to an old seat that stays.
func (mv *chartMove) leavesRemovedSeat(slot uint32) bool {
	newLabel := mv.newNames[mv.from.plan.Label(slot)]
	_, existed := mv.from.plan.Slot(newLabel)
	stays := existed && mv.newNames[newLabel] == "" // a seat without an entry of its own keeps its label
	return mv.isSold(slot) && mv.namesake(slot) == none && stays
}
