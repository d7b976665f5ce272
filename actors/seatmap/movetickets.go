package seatmap

import "github.com/parterre/parterre/actors/feature"

// When an event moves to another chart, an order is reseated if one of its places is renamed or replaced. This file
// voids the old tickets for such places, and gives their check-ins and metadata to the new tickets.

// reseatedPlace is a place of an order in the old map, with its replacement in the new map. It stands for one seat or
// table, or for some places of an area, whose tickets have consecutive numbers.
type reseatedPlace struct {
	order   uint32       // number in the new map
	oldBook uint16       // the order's price list in the old map
	freed   statusChange // in the old map
	sold    statusChange // in the new map
}

// mapTickets enters the place's new ticket numbers into newTickets, by the old numbers.
func (r *reseatedPlace) mapTickets(newTickets map[uint32]uint32) {
	for i := range r.freed.quantity {
		newTickets[r.freed.ticket+i] = r.sold.ticket + i
	}
}

// reseat records that an order gets newSlot in place of oldSlot.
func (mv *chartMove) reseat(order carriedOrder, oldSlot, newSlot uint32) {
	if mv.from.level >= feature.FreshTickets {
		mv.avoidUsedTicket(order, oldSlot, newSlot)
	}

	freed := mv.from.slotChange(oldSlot, StatusSold, StatusFree)
	sold := mv.to.slotChange(newSlot, StatusFree, StatusSold)
	mv.replaceTickets(order, freed, sold)
}

// usedTicketCache has the ticket numbers that one order of the old map has, or once had.
type usedTicketCache struct {
	order  *hold
	isUsed map[uint32]bool
}

// avoidUsedTicket gives newSlot a new ticket number if the order has used the present number before. A ticket's name is
// its order and its number, so an earlier printout would open the door, also after its own ticket is refunded.
func (mv *chartMove) avoidUsedTicket(order carriedOrder, oldSlot, newSlot uint32) {
	ticket := mv.to.tickets[newSlot]
	if ticket == mv.from.ticketOf(oldSlot) { // the guest gets the same seat again
		return
	}

	if mv.usedTickets.order != order.old {
		mv.usedTickets = usedTicketCache{order: order.old, isUsed: mv.from.usedTickets(order.old)}
	}
	if mv.usedTickets.isUsed[ticket] {
		mv.to.tickets[newSlot] = mv.to.areaTicket(1) // the next number that no ticket has had
	}
}

// replaceTickets raises an order's epoch, puts the tickets for the freed place into its history, and lists the change
// in mv.reseated.
func (mv *chartMove) replaceTickets(order carriedOrder, freed, sold statusChange) {
	// All new places of an order are one change, and so share one epoch.
	if !mv.reseatedOrders[order.number] {
		mv.reseatedOrders[order.number] = true
		order.record.epoch++
	}

	place := mv.describeOldPlace(order, freed.place, freed.fare)
	fare := mv.to.fareNumber(place.fixedFare())
	for i := range freed.quantity {
		mv.appendHistory(order, cancelledTicket{
			atMillis: mv.now,
			place:    mv.formerPlace(&place),
			ticket:   freed.ticket + i,
			epoch:    order.record.epoch,
			fare:     fare,
			why:      RemovedChanged,
		})
	}

	mv.reseated = append(mv.reseated,
		reseatedPlace{order: order.number, oldBook: order.old.book, freed: freed, sold: sold})
}

// carryCheckIns keeps all guests checked in, under their new tickets.
func (mv *chartMove) carryCheckIns() {
	newTickets := map[uint32]uint32{}
	for i := range mv.reseated {
		mv.reseated[i].mapTickets(newTickets)
	}

	mv.from.eachCheckIn(func(_ uint64, number uint32) {
		c := mv.from.inside.records.at(number)
		ticket, reseated := newTickets[c.ticket]
		if !reseated {
			ticket = c.ticket
		}
		mv.to.letIn(ticket, mv.from.text.get(c.gate), c.atMillis)
	})
}

// carryMetadata copies the metadata of the orders and their tickets to the new map. The old map keeps none, since
// nothing could erase it there.
func (mv *chartMove) carryMetadata() {
	if mv.from.metadata.count == 0 {
		return
	}

	newTickets := map[uint32]map[uint32]uint32{} // by the orders' new numbers
	for i := range mv.reseated {
		r := &mv.reseated[i]
		if newTickets[r.order] == nil {
			newTickets[r.order] = map[uint32]uint32{}
		}
		r.mapTickets(newTickets[r.order])
	}

	for oldNumber, newNumber := range mv.newNumbers {
		if packed := mv.from.metadataOf(uint32(oldNumber)); packed != "" && newNumber != none {
			mv.to.setMetadata(newNumber, renumberMetadata(packed, newTickets[newNumber]))
		}
		mv.from.setMetadata(uint32(oldNumber), "")
	}
}
