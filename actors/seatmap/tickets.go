package seatmap

// The ticket of a seat or table has the number of its slot. Tickets in areas are numbered after the slots. An event
// that was moved to another chart uses a lookup table instead: places keep their old numbers, so an old ticket never
// admits to another buyer's seat.

// ticketOf returns the number of a slot's ticket.
func (m *Map) ticketOf(slot uint32) uint32 {
	if m.tickets == nil {
		return slot
	}
	return m.tickets[slot]
}

// slotWithTicket returns the slot of an order that a ticket is for, or none.
func (m *Map) slotWithTicket(number uint32, h *hold, ticket uint32) uint32 {
	if m.tickets == nil {
		if ticket < uint32(m.plan.slots) && *m.owner.At(ticket) == number {
			return ticket
		}
		return none
	}

	slot := h.firstSlot
	for slot != none && m.tickets[slot] != ticket {
		slot = *m.next.At(slot)
	}
	return slot
}

// keepTickets gives places the ticket numbers that they had in the previous chart, and gives new places new numbers.
func (m *Map) keepTickets(before *Map) {
	unused := uint32(before.plan.slots) + before.areaTickets
	m.tickets = make([]uint32, m.plan.slots)
	for slot := range uint32(m.plan.slots) {
		if old, ok := before.plan.Slot(m.plan.Label(slot)); ok && before.plan.IsTable(old) == m.plan.IsTable(slot) {
			m.tickets[slot] = before.ticketOf(old)
			continue
		}
		m.tickets[slot] = unused
		unused++
	}

	// areaTicket counts from the number of slots, and must go on after the last number that is in use.
	m.areaTickets = unused - uint32(m.plan.slots)
	m.sum += m.ticketsElement()
}

func (m *Map) ticketsElement() uint64 {
	x := uint64(seedTickets)
	for _, ticket := range m.tickets {
		x = fold(x, uint64(ticket))
	}
	return finish(x)
}
