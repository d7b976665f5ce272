package seatmap

import "github.com/parterre/parterre/actors/feature"

// This file maintains claims and rosters. Claims form linked lists, called chains: a live hold has a chain for its
// places in areas, and a roster has one for all its places, with a claim for each slot, too. A claim's place is a slot,
// or m.plan.slots + area. If an event has allotments, it is m.plan.slots + share instead, where a share is one
// allotment's part of an area. placeOf turns that back into m.plan.slots + area.
//
// An opened hold is one between Map.open and Map.close, which keep its part of the state hash up to date. Claims do
// that themselves: each change subtracts the old element from m.sum, and adds the new one.

// appendClaim appends a new claim to a chain, after the claim last. If last is none, the chain is empty, and *first is
// set to the new claim.
func (m *Map) appendClaim(first *uint32, last uint32, c claim) (number uint32) {
	number = m.claims.take()
	*m.claims.edit(number) = c
	m.sum += m.claimElement(number)

	if last == none {
		*first = number
		return number
	}

	m.sum -= m.claimElement(last)
	m.claims.edit(last).next = number
	m.sum += m.claimElement(last)
	return number
}

// freeClaims frees a chain of claims.
func (m *Map) freeClaims(first uint32) {
	for number := first; number != none; {
		next := m.claims.at(number).next
		m.sum -= m.claimElement(number)
		m.claims.give(number) // returns the record to the slab
		number = next
	}
}

// claimed returns how many places of an area a live hold has, of a ticket type or of all ("").
func (m *Map) claimed(h *hold, area uint32, ticketType string) (places int32) {
	for number := h.firstClaim; number != none; number = m.claims.at(number).next {
		c := m.claims.at(number)
		if m.placeOf(c.place) == uint32(m.plan.slots)+area && m.isOfType(h, c, ticketType) {
			places += int32(c.quantity)
		}
	}
	return places
}

// isOfType reports whether the places of a hold's claim have a ticket type. "" matches every type.
func (m *Map) isOfType(h *hold, c *claim, ticketType string) bool {
	if ticketType == "" {
		return true
	}
	return m.ticketTypeIn(h.book, c.fare) == ticketType
}

// takeClaimed removes up to limit places of an area from the newest matching claim of an opened hold, and returns them.
// The hold must have such a claim.
func (m *Map) takeClaimed(h *hold, place uint32, ticketType string, limit int32) (taken claim) {
	last := none
	for number := h.firstClaim; number != none; number = m.claims.at(number).next {
		if c := m.claims.at(number); m.placeOf(c.place) == place && m.isOfType(h, c, ticketType) {
			last = number
		}
	}

	m.sum -= m.claimElement(last)
	c := m.claims.edit(last)
	taken = *c
	taken.quantity = uint16(min(limit, int32(c.quantity)))
	taken.next = none
	c.quantity -= taken.quantity
	m.sum += m.claimElement(last)

	if c.quantity == 0 {
		m.unlinkClaim(h, last)
	}
	return taken
}

// mergeClaim gives places of an area to a hold in the state held, and merges them with its places of the same fare
// there.
func (m *Map) mergeClaim(h *hold, c claim) {
	number := h.firstClaim
	for number != none && (m.claims.at(number).place != c.place || m.claims.at(number).fare != c.fare) {
		number = m.claims.at(number).next
	}
	if number == none {
		m.appendClaim(&h.firstClaim, m.lastClaim(h), c)
		return
	}

	m.sum -= m.claimElement(number)
	m.claims.edit(number).quantity += c.quantity
	m.sum += m.claimElement(number)
}

// cutPlaces takes places of an area out of a held hold's claims, and calls each with every part that it has cut off.
func (m *Map) cutPlaces(h *hold, a areaPick, each func(claim)) {
	for left := a.quantity; left > 0; {
		cut := m.takeClaimed(h, uint32(m.plan.slots)+a.area, a.named.Type, left)
		each(cut)
		left -= int32(cut.quantity)
	}
}

// growClaim gives free places of an area to a held hold.
func (m *Map) growClaim(h *hold, a areaPick) {
	c := claim{place: uint32(m.plan.slots) + a.area, quantity: uint16(a.quantity), fare: a.fare, next: none}
	m.moveArea(c.statusChange(StatusFree, StatusHeld))
	m.mergeClaim(h, c)
}

func (m *Map) lastClaim(h *hold) uint32 {
	last := none
	for number := h.firstClaim; number != none; number = m.claims.at(number).next {
		last = number
	}
	return last
}

// unlinkClaim takes an emptied claim out of an opened hold's chain and frees it. Such a claim's element is 0, so there
// is nothing to subtract for it.
func (m *Map) unlinkClaim(h *hold, number uint32) {
	next := m.claims.at(number).next
	if h.firstClaim == number {
		h.firstClaim = next
	} else {
		before := h.firstClaim
		for m.claims.at(before).next != number {
			before = m.claims.at(before).next
		}
		m.sum -= m.claimElement(before)
		m.claims.edit(before).next = next
		m.sum += m.claimElement(before)
	}

	m.claims.give(number)
}

// Rosters remember places that holds had once, for tombstones and for remembered answers.

// saveRoster begins a new epoch of an opened hold that is about to lose or change its places. If keep is set, it first
// saves the present places as a roster. Callers set it if a retry or a late payment may ask for those places.
func (m *Map) saveRoster(h *hold, keep bool) {
	if keep {
		number := m.rosters.take()
		*m.rosters.edit(number) = roster{epoch: h.epoch, places: uint32(h.places), first: m.copyPlaces(h), next: h.past}
		m.sum += m.rosterElement(number)
		h.past = number
	}
	h.epoch++
}

// keepsPast reports whether a request that changes an order must save the order's present places as a roster. It must
// if it has an idempotency key: a retry is answered with the amount due, which is computed from those places.
func (m *Map) keepsPast(d *decision) bool {
	return m.level >= feature.TicketTypes && d.req.Key != Key{}
}

// copyPlaces copies a hold's places into a chain of claims.
func (m *Map) copyPlaces(h *hold) (first uint32) {
	first = none
	last := none
	for slot := h.firstSlot; slot != none; slot = *m.next.At(slot) {
		// In a roster, a slot's ticket stores the allotment that it was taken from, which a retake needs.
		c := claim{
			place: slot, quantity: 1, fare: m.fareAt(slot), ticket: ticketFrom(slot, m.takenFrom(slot)), next: none,
		}
		last = m.appendClaim(&first, last, c)
	}

	for number := h.firstClaim; number != none; number = m.claims.at(number).next {
		copied := *m.claims.at(number)
		copied.next = none
		last = m.appendClaim(&first, last, copied)
	}
	return first
}

// rosterOf returns the number of a hold's roster for a past epoch. That roster must have been saved.
func (m *Map) rosterOf(h *hold, epoch uint32) uint32 {
	number := h.past
	for m.rosters.at(number).epoch != epoch {
		number = m.rosters.at(number).next
	}
	return number
}

// freeRosters frees the rosters of an opened hold.
func (m *Map) freeRosters(h *hold) {
	for h.past != none {
		number := h.past
		r := *m.rosters.at(number)
		m.freeClaims(r.first)
		m.sum -= m.rosterElement(number)
		m.rosters.give(number)
		h.past = r.next
	}
}
