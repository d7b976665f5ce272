package seatmap

import (
	"slices"

	"github.com/parterre/parterre/actors/feature"
)

// When an event moves to another chart, this file decides which seat each buyer gets there.
//
//  1. assignTargets gives each sold seat its target: the seat that the request names, or else the one with the same
//     label.
//  2. carryOrders (moveorders.go) copies the orders with those seats.
//  3. completeOrder lets best available find seats for an order that still lacks some.

// target returns the slot in the new chart that has an old slot's label, or the label that the request assigns. It
// returns none if there is no such slot, or if only one of the two is a whole table.
func (mv *chartMove) target(slot uint32) (target uint32, renamed bool) {
	from, to := mv.from.plan, mv.to.plan
	name, renamed := mv.newName(from.Label(slot))
	if target, ok := to.Slot(name); ok && to.IsTable(target) == from.IsTable(slot) {
		return target, renamed
	}
	return none, renamed
}

// newName returns the name that the request gives a place, or else its old name.
func (mv *chartMove) newName(oldName string) (name string, renamed bool) {
	if name, renamed = mv.newNames[oldName]; renamed {
		return name, true
	}
	return oldName, false
}

// targetArea returns the area in the new chart that the request assigns, or else the one that has the same key.
func (mv *chartMove) targetArea(area uint32) (target int, ok bool) {
	key := mv.from.plan.areas[area].Key
	if name, renamed := mv.newNames[key]; renamed && mv.from.level >= feature.RenamedAreas {
		if target, ok = mv.to.plan.Area(name); ok {
			return target, true
		}
	}
	return mv.to.plan.Area(key)
}

// assignTargets fills newSlots with the targets of the sold seats. Seats that keep their labels come first. So if A1
// and A2 are sold, and the request renames only A2 to A1, then the buyer of A1 keeps that seat, and the buyer of A2 has
// none yet.
func (mv *chartMove) assignTargets() {
	mv.newSlots = slices.Repeat([]uint32{none}, mv.from.plan.slots)
	taken := make([]bool, mv.to.plan.slots)
	assign := func(slot, target uint32) {
		if mv.isSold(slot) && target != none && !taken[target] {
			mv.newSlots[slot] = target
			taken[target] = true
		}
	}

	for slot := range uint32(mv.from.plan.slots) {
		if target, renamed := mv.target(slot); !renamed {
			assign(slot, target)
		}
	}
	for slot := range uint32(mv.from.plan.slots) {
		if target, renamed := mv.target(slot); renamed {
			assign(slot, target)
		}
	}
}

// unseatedOrder is an order with seats that have no free target. If it had the slots 4, 5 and 6, and the new chart
// lacks the middle seat, then oldSlots is [4, 5, 6], and newSlots may be [4, none, 5].
type unseatedOrder struct {
	old      *hold  // its record in the old map
	number   uint32 // its number in the new map
	oldSlots []uint32
	newSlots []uint32
}

// completeOrder replaces an order's missing seats with the best free seats. If the request does not allow that, or too
// few seats are free, it adds to unplaced.
func (mv *chartMove) completeOrder(u *unseatedOrder) {
	var quantity int32
	for i, oldSlot := range u.oldSlots {
		if u.newSlots[i] != none {
			continue
		}
		if mv.req.BestAvailable && !mv.from.plan.IsTable(oldSlot) { // best available chooses no whole tables
			quantity++
		} else {
			mv.unplaced = append(mv.unplaced, mv.from.plan.Label(oldSlot))
		}
	}

	// The first missing seat decides the category for all of them.
	firstMissing := u.oldSlots[slices.Index(u.newSlots, none)]
	var chosen picks
	if quantity > 0 {
		if found := mv.chooseSeats(quantity, mv.boughtCategory(firstMissing), &chosen); !found {
			mv.unplaced = append(mv.unplaced, mv.from.plan.Label(firstMissing))
		}
	}

	if len(mv.unplaced) > 0 {
		return // the move will be refused
	}
	mv.fillGaps(u, chosen.slots)
}

// boughtCategory returns the key of the category in which an old slot was bought, as the new chart writes it.
func (mv *chartMove) boughtCategory(oldSlot uint32) string {
	from := mv.from
	key := from.plan.categories[from.takenIn(oldSlot, from.fareAt(oldSlot))].Key
	if from.level >= feature.UnicodeForms {
		return mv.spellCategory(key)
	}
	return key
}

// chooseSeats puts the best free seats of the new map into chosen: those of the preferred category, or else of any. It
// searches as for a buyer's request, but without the orphan rule.
func (mv *chartMove) chooseSeats(quantity int32, preferredCategory string, chosen *picks) (found bool) {
	chooseIn := func(categories []string) bool {
		req := &Request{BestAvailable: BestAvailable{Quantity: quantity, Categories: categories}}
		return mv.to.choose(&decision{req: req}, OrphansAllow, chosen)
	}

	if mv.to.plan.categoryNumber(preferredCategory) >= 0 && chooseIn([]string{preferredCategory}) {
		return true
	}
	return chooseIn(nil)
}

// fillGaps gives an order the chosen slots, one for each of its missing seats.
func (mv *chartMove) fillGaps(u *unseatedOrder, chosen []uint32) {
	to := mv.to
	order := carriedOrder{old: u.old, record: to.open(u.number), number: u.number}

	added := 0
	for i, oldSlot := range u.oldSlots {
		if u.newSlots[i] != none {
			continue
		}
		u.newSlots[i] = chosen[added]
		added++
		mv.carrySeatFare(order, oldSlot, u.newSlots[i])
		mv.reseat(order, oldSlot, u.newSlots[i])
	}

	to.own(order.number, order.record, u.newSlots, StatusSold)
	to.addPlaces(order.record, added)
	to.close(order.number)
}
