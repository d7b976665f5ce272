package seatmap

import (
	"slices"

	"github.com/parterre/parterre/actors/feature"
)

// If a change adds a place that the hold already has, it changes the place's fare. The same applies if a change removes
// places of one ticket type from an area and adds places of another type, or with a price. Such places are never free
// in between.

// swap is a place, or places of an area, that a hold keeps with a different fare.
type swap struct {
	place    uint32 // slot, or Slots + area
	quantity int32
	was      string // ticket type, of places of an area
	named    Fare
	fare     uint16
}

// swaps reports whether the added places of an area are the removed places with another fare.
func (m *Map) swaps(h *hold, add, remove *areaPick) bool {
	b := &m.books[m.offeredBook(h)]
	otherType := remove.named.Type != "" && b.typeNumber(remove.named.Type) != b.typeNumber(add.named.Type)
	ownPrice := add.named.Price.Said() && m.level >= feature.AreaPrices
	return add.area == remove.area && (otherType || ownPrice)
}

// setSwapsApart takes the places that only change their fare out of remove and add.
func (m *Map) setSwapsApart(number uint32, h *hold, remove, add *picks) {
	if len(add.named) == 0 && len(add.areas) == 0 {
		return
	}

	// The walk goes backwards, since drop shifts the later slots.
	for i := len(add.slots) - 1; i >= 0; i-- {
		if slot := add.slots[i]; *m.owner.At(slot) == number {
			add.swaps = append(add.swaps, swap{place: slot, quantity: 1, named: add.named[i]})
			add.drop(i)
		}
	}

	for i := range add.areas {
		for k := range remove.areas {
			a, r := &add.areas[i], &remove.areas[k]
			quantity := min(a.quantity, r.quantity)
			if quantity == 0 || !m.swaps(h, a, r) {
				continue
			}

			place := uint32(m.plan.slots) + a.area
			add.swaps = append(add.swaps, swap{place: place, quantity: quantity, was: r.named.Type, named: a.named})
			a.quantity -= quantity
			add.places -= int64(quantity)
			r.quantity -= quantity
			remove.places -= int64(quantity)
		}
	}

	nothing := func(a areaPick) bool { return a.quantity == 0 }
	add.areas = slices.DeleteFunc(add.areas, nothing)
	remove.areas = slices.DeleteFunc(remove.areas, nothing)
}

// drop takes a slot out.
func (p *picks) drop(i int) {
	if i < p.seats {
		p.seats--
	}
	p.slots = slices.Delete(p.slots, i, i+1)
	p.named = slices.Delete(p.named, i, i+1)
	p.places--
}

// swapFares changes the fares of an opened hold's places.
func (m *Map) swapFares(h *hold, swaps []swap) {
	var changed []claim // these join the hold last, so that no later swap takes them again
	for i := range swaps {
		s := &swaps[i]
		if s.place < uint32(m.plan.slots) {
			m.setFare(s.place, s.fare)
			m.noteMove(m.slotMove(s.place, StatusHeld, StatusHeld))
			continue
		}

		for left := s.quantity; left > 0; {
			c := m.takeClaimed(h, s.place, s.was, left)
			left -= int32(c.quantity)
			c.fare = s.fare
			m.noteMove(c.move(StatusHeld, StatusHeld))
			if m.level >= feature.AreaPrices {
				changed = append(changed, c)
			} else {
				m.mergeClaim(h, c)
			}
		}
	}

	for _, c := range changed {
		m.mergeClaim(h, c)
	}
}
