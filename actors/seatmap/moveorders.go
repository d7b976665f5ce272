package seatmap

import "slices"

// When an event moves to another chart (move.go), this file copies its orders into the new map: their history, their
// seats and whole tables, and their places in areas.
//
// A place keeps its ticket, unless it is renamed or replaced (movetickets.go). It always keeps its price, because it
// gets a fare that fixes the price. So a seat that was bought for 40 still costs 40 if the new chart puts it into a
// category for 60.

// carriedOrder is an order that is being copied.
type carriedOrder struct {
	old    *hold  // in the old map
	record *hold  // in the new map, between Map.open and Map.close
	number uint32 // of record
}

// carryOrders creates the records of all orders. All get their new numbers first, since an order that was split refers
// to the other order by number.
func (mv *chartMove) carryOrders() {
	oldHolds := &mv.from.holds
	mv.newNumbers = make([]uint32, oldHolds.high)
	for oldNumber := range oldHolds.high {
		mv.newNumbers[oldNumber] = none
		if oldHolds.at(oldNumber).ordered() {
			mv.newNumbers[oldNumber] = mv.to.holds.take()
		}
	}

	for oldNumber, newNumber := range mv.newNumbers {
		if newNumber != none {
			mv.carryOrder(oldHolds.at(uint32(oldNumber)), newNumber)
		}
	}

	mv.to.carryPassed(mv.from) // the counts of places that buyers have passed on to others
	mv.to.lastConfirm = mv.from.lastConfirm
}

// carryOrder creates the record of one order in the new map, under the given number.
func (mv *chartMove) carryOrder(old *hold, number uint32) {
	from, to := mv.from, mv.to
	order := carriedOrder{old: old, record: to.open(number), number: number}
	*order.record = hold{
		id:         old.id,
		stamp:      old.confirmedMicros(),
		buyer:      to.joinBuyer(from.buyerID(old.buyer)),
		reference:  to.text.put(from.text.get(old.reference)),
		firstSlot:  none,
		firstClaim: none,
		past:       none,
		position:   none,
		epoch:      old.epoch,
		book:       mv.bookWithFees(from.books[old.book].fees),
		orderFees:  old.orderFees,
	}
	to.setState(order.record, old.state)

	// The old history comes first, since replaced places add their tickets to it.
	mv.carryHistory(order)
	mv.carrySeats(order)
	mv.carryAreas(order)

	to.close(number)
	to.holdIDs.Insert(hashID(old.id), number, to.eachHold)
}

// bookWithFees returns the number of a price list in the new map that has these fees, and adds one if there is none.
// Its prices do not matter, since every carried place has a price of its own.
func (mv *chartMove) bookWithFees(fees []Fee) uint16 {
	to := mv.to
	for i := range to.books {
		if slices.Equal(to.books[i].fees, fees) {
			return uint16(i)
		}
	}

	// The new list needs some prices, so it borrows those of the first ticket type from the first list.
	book := priceBook{prices: to.books[0].prices[:len(to.plan.categories)], fees: fees}
	to.sum += book.element(len(to.books))
	to.books = append(to.books, book)
	return uint16(len(to.books) - 1)
}

// carryHistory copies the tickets that an order has lost. Their places become former places, which keep their labels,
// since the new chart may lack them.
func (mv *chartMove) carryHistory(order carriedOrder) {
	for _, number := range mv.from.historyOldestFirst(order.old) {
		ticket := *mv.from.cancelled.at(number)
		place := mv.describeOldPlace(order, ticket.place, ticket.fare)
		ticket.fare = mv.to.fareNumber(place.fixedFare())
		ticket.place = mv.formerPlace(&place)
		if ticket.why == RemovedSplit { // into is the order that has the place now
			ticket.into = mv.newNumbers[ticket.into]
		}
		mv.appendHistory(order, ticket)
	}
}

// appendHistory makes a ticket the newest record of an order's history in the new map.
func (mv *chartMove) appendHistory(order carriedOrder, ticket cancelledTicket) {
	newest := &order.record.position // in an order, this field begins the history
	ticket.before = *newest
	*newest = mv.to.cancelled.take()
	*mv.to.cancelled.edit(*newest) = ticket
}

// carrySeats gives an order the slots that assignTargets has found for it. If some are missing, it adds the order to
// mv.unseated, for completeOrder.
func (mv *chartMove) carrySeats(order carriedOrder) {
	from, to := mv.from, mv.to
	var oldSlots, newSlots, found []uint32 // found is newSlots without the missing seats
	for oldSlot := order.old.firstSlot; oldSlot != none; oldSlot = *from.next.At(oldSlot) {
		newSlot := mv.newSlots[oldSlot]
		oldSlots = append(oldSlots, oldSlot)
		newSlots = append(newSlots, newSlot)
		if newSlot == none {
			continue
		}

		found = append(found, newSlot)
		mv.carrySeatFare(order, oldSlot, newSlot)
		if _, renamed := mv.newName(from.plan.Label(oldSlot)); renamed {
			mv.reseat(order, oldSlot, newSlot)
		}
	}

	// The order owns the seats that were found even if others are missing, so that no other order can get them.
	to.own(order.number, order.record, found, StatusSold)
	to.addPlaces(order.record, len(found))

	if len(found) < len(oldSlots) {
		mv.unseated = append(mv.unseated,
			unseatedOrder{old: order.old, number: order.number, oldSlots: oldSlots, newSlots: newSlots})
	}
}

// carrySeatFare gives an order's new slot the ticket type and price of its old slot. With live prices it also keeps the
// category that was bought, if the new chart has it.
func (mv *chartMove) carrySeatFare(order carriedOrder, oldSlot, newSlot uint32) {
	to := mv.to
	place := mv.describeOldPlace(order, oldSlot, mv.from.fareAt(oldSlot))
	fare := place.fixedFare()

	if to.live != nil { // the event has live prices
		if category := mv.categoryNumber(place.Category); category >= 0 {
			fare.category = to.plan.categoryMark(newSlot, category)
		}
	}
	to.setFare(newSlot, to.fareNumber(fare))
}

// carryAreas gives an order its places in areas, claim by claim. It adds an area that is missing or too full to
// mv.unplaced, which makes the move fail.
func (mv *chartMove) carryAreas(order carriedOrder) {
	from, to := mv.from, mv.to
	lastClaim := none // of the new record
	for i := order.old.firstClaim; i != none; i = from.claims.at(i).next {
		old := from.claims.at(i)
		place := mv.describeOldPlace(order, old.place, old.fare)
		fare := to.fareNumber(place.fixedFare())

		name, renamed := mv.newName(place.Label)
		area, ok := to.plan.Area(name)
		if !ok || to.areas.At(uint32(area)).Free < int32(old.quantity) {
			mv.unplaced = append(mv.unplaced, place.Label)
			continue
		}

		carried := *old
		carried.place = uint32(to.plan.slots + area) // areas are numbered after the slots
		carried.fare = fare
		carried.next = none
		if renamed { // tickets name their area, so it needs new ones
			carried.ticket = to.areaTicket(uint32(carried.quantity))
			freed := old.statusChange(StatusSold, StatusFree)
			freed.place = from.placeOf(freed.place) // the area itself, where the claim names an allotment's share
			mv.replaceTickets(order, freed, carried.statusChange(StatusFree, StatusSold))
		}

		to.moveArea(carried.statusChange(StatusFree, StatusSold))
		lastClaim = to.appendClaim(&order.record.firstClaim, lastClaim, carried)
		to.addPlaces(order.record, int(carried.quantity))
		mv.rememberAllotment(old, lastClaim, uint32(area))
	}
}

// describeOldPlace returns the label, category, ticket type and price that an order's place has in the old map.
func (mv *chartMove) describeOldPlace(order carriedOrder, number uint32, fare uint16) (place Place) {
	mv.from.describePlace(&place, number, order.old.book, fare)
	return place
}

// fixedFare returns a fare that fixes the place's ticket type and price, whatever the price list says.
func (p *Place) fixedFare() keptFare {
	return keptFare{Fare: Fare{Type: p.Type, Price: AmountOf(p.Price)}}
}
