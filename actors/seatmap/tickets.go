package seatmap

// This file numbers tickets. The ticket of a seat or table has the number of its slot, and tickets in areas are
// numbered after the slots. Another chart has other slots, so an event that was moved uses the table m.tickets instead.
// There, places keep their old numbers, so that an old ticket never admits to another buyer's seat.

// ticketOf returns the number of a slot's ticket.
func (m *Map) ticketOf(slot uint32) uint32 {
	if m.tickets == nil {
		return slot
	}
	return m.tickets[slot]
}

// slotWithTicket returns the slot that a ticket is for, or none if the order h has no such seat or table. orderNumber
// is the number of the record h.
func (m *Map) slotWithTicket(orderNumber uint32, h *hold, ticket uint32) uint32 {
	if m.tickets == nil {
		if ticket < uint32(m.plan.slots) && *m.owner.At(ticket) == orderNumber {
			return ticket
		}
		return none
	}

	// The table only leads from slots to tickets, so the order's slots are searched one by one.
	slot := h.firstSlot
	for slot != none && m.tickets[slot] != ticket {
		slot = *m.next.At(slot)
	}
	return slot
}

// keepTickets gives places the ticket numbers that they had in the previous chart, and gives new places new numbers.
// The move may renew some of them later, so the caller adds the table to the state hash.
func (m *Map) keepTickets(before *Map) {
	nextNumber := uint32(before.plan.slots) + before.areaTickets
	m.tickets = make([]uint32, m.plan.slots)
	for slot := range uint32(m.plan.slots) {
		// A place is the same if both charts have its label, unless a seat has become a table or a table a seat.
		if old, ok := before.plan.Slot(m.plan.Label(slot)); ok && before.plan.IsTable(old) == m.plan.IsTable(slot) {
			m.tickets[slot] = before.ticketOf(old)
			continue
		}
		m.tickets[slot] = nextNumber
		nextNumber++
	}

	// The next ticket in an area gets the number plan.slots + areaTickets (see areaTicket). That must be nextNumber.
	m.areaTickets = nextNumber - uint32(m.plan.slots)
}

// usedTickets returns the numbers of the tickets that an order has, or once had.
func (m *Map) usedTickets(order *hold) map[uint32]bool {
	used := map[uint32]bool{}
	m.eachTicket(order, func(_, ticket uint32) { used[ticket] = true })
	for i := order.lastCancelled(); i != none; i = m.cancelled.at(i).before {
		used[m.cancelled.at(i).ticket] = true
	}
	return used
}

// ticketsElement returns what the table adds to the state hash. fold and finish are the steps of the hash function
// (hash.go).
func (m *Map) ticketsElement() uint64 {
	x := uint64(seedTickets)
	for _, ticket := range m.tickets {
		x = fold(x, uint64(ticket))
	}
	return finish(x)
}
