package seatmap

import (
	"slices"
	"strconv"

	"github.com/parterre/parterre/actors/feature"
)

// When an event moves to another chart (move.go), this file keeps its places blocked, or in their allotments. It also
// finds the places that the move may open to everybody.
//
// Since feature.KeptCategories, a seat's allotment goes to its heir, which is the same seat in the new chart
// (moveheirs.go), even if the seat's buyer goes elsewhere. For example, both charts have the same seats. A1 is in the
// allotment "press" and was sold from it, and the move only gives its buyer the open seat B1. A1 stays in "press". B1
// stays an open seat, and only remembers that its buyer took a place from "press". At earlier levels, the allotment
// goes to the seat's target (moveseats.go).

// keepBlockedSeats blocks the seats that were blocked, unless an order has got them.
func (mv *chartMove) keepBlockedSeats() {
	from, to := mv.from, mv.to
	for oldSlot := range uint32(from.plan.slots) {
		if *from.status.At(oldSlot) != StatusBlocked {
			continue
		}

		newSlot, _ := mv.target(oldSlot)
		if from.level >= feature.KeptCategories {
			newSlot = mv.heirs[oldSlot]
		}
		if newSlot != none && *to.status.At(newSlot) == StatusFree {
			to.setSlot(newSlot, StatusBlocked, none, none) // a blocked slot has no owner, and no next slot
		}
	}
}

// keepBlockedAreas gives each area as many blocked places as it had, as far as it has free ones.
func (mv *chartMove) keepBlockedAreas() {
	from, to := mv.from, mv.to
	for oldArea := range uint32(len(from.plan.areas)) {
		newArea, ok := mv.targetArea(oldArea)
		if !ok {
			continue
		}

		// An area counts the unowned places of allotments as blocked, too. keepShares carries those over.
		blocked := from.areas.At(oldArea).Blocked
		if from.allotments != nil {
			blocked = from.allotments.unownedIn(oldArea, blockedPlaces)
		}
		if places := min(blocked, to.areas.At(uint32(newArea)).Free); places > 0 {
			to.moveArea(to.areaChange(uint32(newArea), StatusFree, StatusBlocked, places))
		}
	}
}

// keepAllotments gives the new map the old allotments, with their numbers, settings and places. All orders must have
// their places by now. Below feature.KeptCategories, sold places of areas become open when they are freed.
func (mv *chartMove) keepAllotments() {
	if mv.from.allotments == nil {
		return
	}

	mv.to.useAllotments()
	for number, settings := range mv.from.allotments.list {
		mv.to.setAllotment(uint8(number), settings)
	}

	if mv.from.level >= feature.KeptCategories {
		mv.allotHeirs()
		mv.keepTakenFrom()
		mv.allotClaims()
	} else {
		mv.allotTargets()
	}
	mv.keepShares()
}

// allotHeirs puts each heir into the allotment that its old seat was in.
func (mv *chartMove) allotHeirs() {
	for heir, allotment := range mv.carriedAllotments(mv.heirs) {
		if allotment != openPlaces {
			mv.to.allot(uint32(heir), allotment)
		}
	}
}

// carriedAllotments returns the allotment that each slot of the new map would get. heirs has the heir of each old slot,
// or none. If two old seats have the same heir, and only one of them is in an allotment, the heir is in that allotment.
func (mv *chartMove) carriedAllotments(heirs []uint32) []uint8 {
	carried := slices.Repeat([]uint8{openPlaces}, mv.to.plan.slots)
	for oldSlot, heir := range heirs {
		allotment := mv.from.allotments.slots.At(uint32(oldSlot)).allotment
		if allotment != openPlaces && heir != none {
			carried[heir] = allotment
		}
	}
	return carried
}

// allotTargets puts each target into the allotment that its old seat was in.
func (mv *chartMove) allotTargets() {
	for oldSlot := range uint32(mv.from.plan.slots) {
		allotment := mv.from.allotments.slots.At(oldSlot).allotment
		if target, _ := mv.target(oldSlot); target != none && mv.to.allotments.slots.At(target).allotment != allotment {
			mv.to.allot(target, allotment)
		}
	}
}

// keepTakenFrom makes each sold seat remember the allotment from which its buyer took the old seat.
func (mv *chartMove) keepTakenFrom() {
	keep := func(oldSlot, newSlot uint32) {
		if newSlot == none {
			return
		}
		seat := *mv.to.allotments.slots.At(newSlot)
		seat.takenFrom = mv.from.takenFrom(oldSlot)
		mv.to.setAllotted(newSlot, seat)
	}

	for oldSlot, newSlot := range mv.newSlots {
		keep(uint32(oldSlot), newSlot)
	}
	for _, u := range mv.unseated { // best available has found seats for these orders
		for i, oldSlot := range u.oldSlots {
			keep(oldSlot, u.newSlots[i])
		}
	}
}

// allottedClaim is a claim in the new map on places of an area that belong to an allotment.
type allottedClaim struct {
	number, area uint32 // the numbers of the claim and of its area, both in the new map
	allotment    uint8
}

// rememberAllotment saves the allotment of an old claim for allotClaims, since the new map has no allotments yet while
// the orders are copied. newClaim replaces that claim in the new map, in the area newArea.
func (mv *chartMove) rememberAllotment(old *claim, newClaim, newArea uint32) {
	if mv.from.allotments == nil {
		return
	}
	if allotment := mv.from.claimedShare(old).allotment; allotment != openPlaces {
		mv.allottedClaims = append(mv.allottedClaims,
			allottedClaim{number: newClaim, area: newArea, allotment: allotment})
	}
}

// allotClaims makes the sold places of areas return to their allotments when they are freed.
func (mv *chartMove) allotClaims() {
	for _, c := range mv.allottedClaims {
		mv.to.moveClaim(c.number, c.area, c.allotment)
	}
	mv.to.countAllotted()
}

// keepShares gives each allotment its unowned places in areas, as far as the new areas have them.
func (mv *chartMove) keepShares() {
	old := mv.from.allotments
	for number := range old.high {
		share := old.shares.At(number)
		area, ok := mv.targetArea(share.area)
		if !ok || share.allotment == openPlaces || share.allotment == blockedPlaces {
			continue // keepBlockedAreas has the blocked places
		}
		if places := min(share.unowned, mv.to.allotments.unownedIn(uint32(area), openPlaces)); places > 0 {
			mv.to.allotArea(uint32(area), openPlaces, share.allotment, places)
		}
	}
}

// acceptAllotmentLoss is the name of MoveRequest.AcceptAllotmentLoss in refusals.
const acceptAllotmentLoss = "accept_allotment_loss"

// refuseAllotmentLoss refuses a move, and lists the first of the endangered places.
func refuseAllotmentLoss(d *decision, endangered []string) Code {
	d.ans.Labels = append(d.ans.Labels, endangered[:min(len(endangered), maxListedUnknown)]...)
	return d.invalid(acceptAllotmentLoss, "must be true, since the places listed ("+strconv.Itoa(len(endangered))+
		" in all) are blocked or allotted, and may become open to everybody. If they have new names, give those in "+
		"places instead. If an entry of places only moves a buyer, leave it out and change the order")
}

// endangeredPlaces returns the labels of the blocked or allotted places that the move may open to everybody. It has the
// places that the move drops, if the new chart also has new places: those may be the same ones under other names. It
// also has the seats with unclear allotments.
//
// An allotted place without an owner has the status blocked, too, so only that status is looked for.
func (mv *chartMove) endangeredPlaces() (labels []string) {
	from := mv.from
	isUnclear := mv.hasUnclearAllotments()
	for slot := range uint32(from.plan.slots) {
		isDropped := mv.addsSeats && mv.heirs[slot] == none && *from.status.At(slot) == StatusBlocked
		hasTwoHeirs := isUnclear && mv.heirs[slot] != mv.otherHeirs[slot] &&
			from.allotments.slots.At(slot).allotment != openPlaces
		if isDropped || hasTwoHeirs {
			labels = append(labels, from.plan.Label(slot))
		}
	}

	if !mv.addsArea() {
		return labels
	}
	for area := range uint32(len(from.plan.areas)) {
		if _, found := mv.targetArea(area); !found && from.areas.At(area).Blocked > 0 {
			labels = append(labels, from.plan.areas[area].Key)
		}
	}
	return labels
}

// hasUnclearAllotments reports whether the allotments depend on how the request is understood. "From A to B" for a sold
// seat may rename the seat (mv.heirs), or only move its buyer (mv.otherHeirs).
func (mv *chartMove) hasUnclearAllotments() bool {
	return mv.from.allotments != nil && mv.otherHeirs != nil &&
		!slices.Equal(mv.carriedAllotments(mv.heirs), mv.carriedAllotments(mv.otherHeirs))
}

// addsArea reports whether the new chart has an area that continues no old area.
func (mv *chartMove) addsArea() bool {
	isTarget := make([]bool, len(mv.to.plan.areas))
	for oldArea := range uint32(len(mv.from.plan.areas)) {
		if target, found := mv.targetArea(oldArea); found {
			isTarget[target] = true
		}
	}
	return slices.Contains(isTarget, false)
}
