package seatmap

import (
	"slices"

	"github.com/parterre/parterre/actors/feature"
)

// This file changes the fares of places that a hold keeps, such as from an adult's ticket to a child's. A request asks
// for that by adding a seat that the hold already has. For an area, it removes places of one ticket type, and adds
// places of another type or with a price. Such places are never free in between.
//
// Below, remove and add are the places that the request gives back and takes. h is the hold's record, and number is its
// number.

// fareChange is a place, or places of an area, that a hold keeps with a different fare.
type fareChange struct {
	place    uint32 // slot, or Plan.Slots() plus an area's index
	quantity int32
	oldType  string // for places of an area
	named    Fare   // the new fare, as the request names it
	fare     uint16 // the new fare's number, set after all checks
}

// onlyFareDiffers reports whether the added places of an area are the removed places with another fare.
func (m *Map) onlyFareDiffers(h *hold, add, remove *areaPick) bool {
	prices := &m.books[m.offeredBook(h)]
	otherType := remove.named.Type != "" && prices.typeNumber(remove.named.Type) != prices.typeNumber(add.named.Type)
	ownPrice := add.named.Price.Said() && m.level >= feature.AreaPrices // Said: the request gives a price
	return add.area == remove.area && (otherType || ownPrice)
}

// separateFareChanges takes the places that only change their fare out of remove and add, and lists them in
// add.fareChanges.
func (m *Map) separateFareChanges(number uint32, h *hold, remove, add *picks) {
	if len(add.named) == 0 && len(add.areas) == 0 { // the request names no fare for a seat, and adds no area
		return
	}

	m.separateSlotFareChanges(number, add)
	m.separateAreaFareChanges(h, remove, add)
}

// separateSlotFareChanges makes a fareChange of each added slot that the hold has already.
func (m *Map) separateSlotFareChanges(number uint32, add *picks) {
	// The walk goes backwards, since drop shifts the later slots.
	for i := len(add.slots) - 1; i >= 0; i-- {
		if slot := add.slots[i]; *m.owner.At(slot) == number {
			add.fareChanges = append(add.fareChanges, fareChange{place: slot, quantity: 1, named: add.named[i]})
			add.drop(i)
		}
	}
}

// separateAreaFareChanges makes fareChanges of the places of areas that are removed, and added again with another fare.
func (m *Map) separateAreaFareChanges(h *hold, remove, add *picks) {
	for i := range add.areas {
		for k := range remove.areas {
			added, removed := &add.areas[i], &remove.areas[k]
			quantity := min(added.quantity, removed.quantity)
			if quantity == 0 || !m.onlyFareDiffers(h, added, removed) {
				continue
			}

			place := m.plan.areaPlace(added.area)
			add.fareChanges = append(add.fareChanges, fareChange{
				place: place, quantity: quantity, oldType: removed.named.Type, named: added.named,
			})
			added.quantity -= quantity
			add.places -= int64(quantity)
			removed.quantity -= quantity
			remove.places -= int64(quantity)
		}
	}

	isEmpty := func(a areaPick) bool { return a.quantity == 0 }
	add.areas = slices.DeleteFunc(add.areas, isEmpty)
	remove.areas = slices.DeleteFunc(remove.areas, isEmpty)
}

// drop removes the slot at index i of p.slots, with its named fare, and corrects the counts.
func (p *picks) drop(i int) {
	if i < p.seats {
		p.seats--
	}
	p.slots = slices.Delete(p.slots, i, i+1)
	p.named = slices.Delete(p.named, i, i+1)
	p.places--
}

// changeFares changes the fares of a hold's places. The caller has opened the hold's record for changes (Map.open).
func (m *Map) changeFares(h *hold, changes []fareChange) {
	var changed []claim // these join the hold last, so that no later change takes them again
	for i := range changes {
		change := &changes[i]
		if m.plan.isSlot(change.place) {
			m.setFare(change.place, change.fare)
			m.noteStatusChange(m.slotChange(change.place, StatusHeld, StatusHeld)) // for the journal
			continue
		}

		// The places may be in several claims. Each part is cut out of the hold, and added again with the new fare.
		for left := change.quantity; left > 0; {
			c := m.takeClaimed(h, change.place, change.oldType, left)
			left -= int32(c.quantity)
			c.fare = change.fare
			m.noteStatusChange(c.statusChange(StatusHeld, StatusHeld))
			if m.level >= feature.AreaPrices {
				changed = append(changed, c)
			} else {
				m.mergeClaim(h, c) // earlier levels add it at once, and must decide as they did
			}
		}
	}

	for _, c := range changed {
		m.mergeClaim(h, c)
	}
}
