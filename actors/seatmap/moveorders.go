package seatmap

import (
	"slices"

	"github.com/parterre/parterre/actors/feature"
)

// When an event moves to another chart, a transfer (move.go) builds a new map, t.to, from the old map, t.from. This
// file copies the orders, with their tickets and prices. Before it runs, chooseSeats has put the new slot of each sold
// seat into t.seats, and t.names has the new labels that the request gives. carryOrders calls carry for each order,
// which copies three things:
//
//  1. carryCancelled copies the order's history, which is the tickets that it has lost.
//  2. carrySeats gives it its seats and whole tables. If some are missing, the order goes into t.unseated. findSeats
//     (move.go) completes it after all orders are copied, and calls carryFare and reseat for that.
//  3. carryAreas gives it its places in areas. An area that is missing or too full goes into t.unplaced, which makes
//     the move fail.
//
// If the request renames a place, or findSeats replaces it, note adds its old ticket to the history. All other places
// keep their tickets. Every place keeps its price, because its fare (its ticket type and price) is written out. So a
// seat that was bought for 40 still costs 40 if the new chart puts it into a category for 60.
//
// Below, was is an order's record in the old map, h is its record in the new map, and number is the number of h. A slot
// is in the old chart, and a seat in the new chart. h.position is the newest record of the order's history, and each
// record names the one before it.

// carryOrders creates the records of all orders. All get their new numbers first, since an order that was split refers
// to the other order by number.
func (t *transfer) carryOrders() {
	holds := &t.from.holds
	t.numbers = make([]uint32, holds.high)
	for number := range holds.high { // all numbers that were ever given out
		t.numbers[number] = none
		if holds.at(number).ordered() {
			t.numbers[number] = t.to.holds.take()
		}
	}

	for number, carried := range t.numbers {
		if carried != none {
			t.carry(holds.at(uint32(number)), carried)
		}
	}

	t.to.carryPassed(t.from) // the counts of places that buyers have passed on to others
	t.to.lastConfirm = t.from.lastConfirm
}

// carry creates the record of one order in the new map, under the given number.
func (t *transfer) carry(was *hold, number uint32) {
	to := t.to
	h := to.open(number) // open and close keep the state hash right across the change
	*h = hold{
		id:         was.id,
		stamp:      was.stamp, // the time of confirmation
		buyer:      to.joinBuyer(t.from.buyerID(was.buyer)),
		reference:  to.text.put(t.from.text.get(was.reference)),
		firstSlot:  none,
		firstClaim: none,
		past:       none,
		position:   none,
		epoch:      was.epoch,
		book:       t.book(was.book),
		orderFees:  was.orderFees,
	}
	to.setState(h, was.state)

	// The old history comes first, since new places add their records to it.
	t.carryCancelled(was, h)
	t.carrySeats(was, h, number)
	t.carryAreas(was, h, number)

	to.close(number)
	to.holdIDs.Insert(hashID(h.id), number, to.eachHold)
}

// book returns the number of a price list in the new map that has the same fees as the list old in the old map. It adds
// such a list if there is none. Only the fees matter, since every carried place gets a price of its own.
func (t *transfer) book(old uint16) uint16 {
	to := t.to
	fees := t.from.books[old].fees
	for i := range to.books {
		if slices.Equal(to.books[i].fees, fees) {
			return uint16(i)
		}
	}

	// The new list needs some prices, so it borrows those of the first ticket type from the first list.
	b := priceBook{prices: to.books[0].prices[:len(to.plan.categories)], fees: fees}
	to.sum += b.element(len(to.books))
	to.books = append(to.books, b)
	return uint16(len(to.books) - 1)
}

// fare translates the fare of an order's place. place and fare are numbers in the old map. It returns the description
// of that place, and the number of a fare in the new map that has the same ticket type and price.
func (t *transfer) fare(was *hold, place uint32, fare uint16) (Place, uint16) {
	p := Place{}
	t.from.describePlace(&p, place, was.book, fare)
	return p, t.to.fareNumber(p.fare())
}

// fare returns a fare that fixes the place's ticket type and price, whatever the price list says.
func (p *Place) fare() keptFare { return keptFare{Fare: Fare{Type: p.Type, Price: AmountOf(p.Price)}} }

// carryFare gives an order's seat in the new map the price of its old slot. With live prices it also keeps the category
// that was bought, if the new chart has it.
func (t *transfer) carryFare(was *hold, slot, seat uint32) {
	to := t.to
	var p Place
	t.from.describePlace(&p, slot, was.book, t.from.fareAt(slot))
	fare := p.fare()

	if to.live != nil { // the event has live prices
		if category := t.categoryNumber(p.Category); category >= 0 {
			fare.category = to.plan.categoryMark(seat, category)
		}
	}
	to.setFare(seat, to.fareNumber(fare))
}

// carrySeats gives an order the slots that chooseSeats has assigned. If some are missing, it leaves the order to
// findSeats.
func (t *transfer) carrySeats(was, h *hold, number uint32) {
	from, to := t.from, t.to
	u := unseated{was: was, order: number} // it is kept only if a seat is missing
	var found []uint32                     // u.slots without the missing seats

	// Follow the chain of the order's old slots, and give each new seat its price.
	for slot := was.firstSlot; slot != none; slot = *from.next.At(slot) {
		seat := t.seats[slot]
		u.old = append(u.old, slot)
		u.slots = append(u.slots, seat)
		if seat == none {
			continue
		}

		found = append(found, seat)
		t.carryFare(was, slot, seat)
		if _, named := t.names[from.plan.Label(slot)]; named { // the request gives this seat a new name
			t.reseat(was, h, number, slot, seat)
		}
	}

	// The order owns the seats that were found, even if others are missing. So findSeats cannot give them to another
	// order.
	to.own(number, h, found, StatusSold)
	to.addPlaces(h, len(found))
	if len(found) < len(u.slots) {
		t.unseated = append(t.unseated, u)
	}
}

// reseat calls note for an order that gets the new chart's seat in place of its old slot.
func (t *transfer) reseat(was, h *hold, number, slot, seat uint32) {
	if t.from.level >= feature.FreshTickets {
		t.avoidVoidTicket(was, seat)
	}

	freed := t.from.slotMove(slot, StatusSold, StatusFree)
	taken := t.to.slotMove(seat, StatusFree, StatusSold)
	t.note(was, h, number, freed, taken)
}

// avoidVoidTicket gives a seat a new ticket number if the order that gets the seat has a void ticket with the present
// number. A ticket's name is its order and its number, so the printout of a refunded ticket would open the door again.
func (t *transfer) avoidVoidTicket(was *hold, seat uint32) {
	if t.voidOf != was {
		t.void = t.from.voidTickets(was)
		t.voidOf = was
	}

	if t.void[t.to.tickets[seat]] {
		t.to.tickets[seat] = t.to.areaTicket(1) // the next number that no ticket has had
	}
}

// note records that an order has a different place. It raises the order's epoch, voids the tickets for the old place,
// and lists the change in t.reseated.
//
// The names differ from the rest of this file: had is the order's old record, was is the old place, and is is the new
// place. Their type, move, is the change of a place's status, and has nothing to do with the move to another chart.
func (t *transfer) note(had, h *hold, number uint32, was, is move) {
	// All new places of an order are one change, and so share one epoch.
	if !t.changed[number] {
		t.changed[number] = true
		h.epoch++
	}

	// Each old ticket becomes the newest record of the history. A seat has one ticket, and places in an area have
	// consecutive numbers. formerPlace stores the old label, which the new chart may lack.
	place, fare := t.fare(had, was.place, was.fare)
	for i := range was.quantity {
		void := t.to.cancelled.take()
		*t.to.cancelled.edit(void) = cancelledTicket{
			atMillis: t.now,
			place:    t.formerPlace(&place),
			ticket:   was.ticket + i,
			epoch:    h.epoch,
			before:   h.position,
			fare:     fare,
			why:      RemovedChanged,
		}
		h.position = void
	}

	t.reseated = append(t.reseated, reseated{order: number, book: had.book, was: was, is: is})
}

// carryAreas gives an order its places in areas, claim by claim. A claim is some places of one area with the same fare.
func (t *transfer) carryAreas(was, h *hold, number uint32) {
	from, to := t.from, t.to
	last := none // the number of the claim that was last added to h
	for i := was.firstClaim; i != none; i = from.claims.at(i).next {
		// Find the area in the new chart, under its new name if the request gives one. It must have enough free places.
		old := from.claims.at(i)
		place, fare := t.fare(was, old.place, old.fare)
		name, named := t.names[place.Label]
		if !named {
			name = place.Label
		}
		area, ok := to.plan.Area(name)
		if !ok || to.areas.At(uint32(area)).Free < int32(old.quantity) {
			t.unplaced = append(t.unplaced, place.Label)
			continue
		}

		// Copy the claim; records number the areas after the slots. Tickets name their area, so a renamed area gets new
		// tickets.
		c := *old
		c.place = uint32(to.plan.slots + area)
		c.fare = fare
		c.next = none
		if named {
			c.ticket = to.areaTicket(uint32(c.quantity))
			freed := old.move(StatusSold, StatusFree)
			freed.place = from.placeOf(freed.place) // the area itself, where the claim names an allotment's part
			t.note(was, h, number, freed, c.move(StatusFree, StatusSold))
		}

		// Count the places as sold, and add the claim to the order. keepAllotments later restores its allotment.
		to.moveArea(c.move(StatusFree, StatusSold))
		last = to.appendClaim(&h.firstClaim, last, c)
		t.noteAllottedClaim(old, last, uint32(area))
		to.addPlaces(h, int(c.quantity))
	}
}

// carryCancelled carries over the tickets that an order has lost. It stores a description of their places, since the
// new chart may lack them.
func (t *transfer) carryCancelled(was, h *hold) {
	var lost []cancelledTicket // the last one first
	for i := was.lastCancelled(); i != none; i = t.from.cancelled.at(i).before {
		lost = append(lost, *t.from.cancelled.at(i))
	}

	for _, c := range slices.Backward(lost) {
		place, fare := t.fare(was, c.place, c.fare)
		if c.why == RemovedSplit { // into is the order that has the place now, and that order has a new number
			c.into = t.numbers[c.into]
		}
		c.place = t.formerPlace(&place)
		c.fare = fare
		c.before = h.position
		h.position = t.to.cancelled.take()
		*t.to.cancelled.edit(h.position) = c
	}
}
