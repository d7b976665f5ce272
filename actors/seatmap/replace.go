package seatmap

import (
	"cmp"
	"slices"
)

// This file handles one part of a change of an order: giving a ticket another seat, ticket type or price. changeOrder
// (orderchange.go) calls it in this order, and only the last of these steps changes the state:
//
//  1. pickReplacements looks up each ticket, its new seat (findSeat) and its new fare (findFare).
//  2. withoutReplaced takes the replaced tickets out of the list of those that end.
//  3. repricesAny tells whether a request in which no place joins or leaves changes anything.
//  4. replaceTickets writes the order's history, and passes check-ins on or changes fares.
//
// A ticket either moves to another seat, or stays in its place. For one that moves, this file only adds the two seats
// to the places that leave and join the order. changeOrder then frees and takes those seats with all others. A seat's
// ticket number follows from the seat, so the ticket gets a new number. A ticket that stays keeps its number, and only
// its fare changes.

// Replacement gives a ticket of an order another place or fare. The ticket keeps its check-in and its metadata. In the
// same place it keeps its number, too.
type Replacement struct {
	Ticket uint32
	Seat   string // a seat or whole table; "" = the ticket keeps its place
	Type   string // "" = the ticket keeps its type
	Price  Amount // overrides the price that the ticket would get
}

// replacing is a Replacement that was looked up in its order.
type replacing struct {
	old  claim    // the ticket's place, number and fare before the change
	to   uint32   // its place afterwards
	fare keptFare // its fare afterwards
}

func (r *replacing) moves() bool { return r.to != r.old.place }

// Replacements returns BoxOfficeRequest.Replace, or nil.
func (r *Request) Replacements() []Replacement {
	if r.BoxOffice == nil {
		return nil
	}
	return r.BoxOffice.Replace
}

// pickReplacements looks up the tickets that a request replaces, and adds them to c. The seats of those that move are
// added to the places that leave and join the order.
func (m *Map) pickReplacements(d *decision, c *orderChange) Code {
	for i, named := range d.req.Replacements() {
		path := field("", "replace", i) // such as "replace[2]"
		if !m.hasTicket(c.number, c.order, named.Ticket) {
			return d.invalid(path+".ticket", "is not part of the order, or not any more")
		}
		r := replacing{old: m.claimOfTicket(c.order, named.Ticket)}
		isSame := func(earlier replacing) bool { return earlier.old.ticket == named.Ticket }
		if slices.ContainsFunc(c.replaced, isSame) || slices.Contains(c.remove.slots, r.old.place) {
			return d.invalid(path+".ticket", "is named twice")
		}

		if code := m.findSeat(d, c, &r, named.Seat, path+".seat"); code != CodeOK {
			return code
		}
		if code := m.findFare(d, c.order, &r, Fare{Type: named.Type, Price: named.Price}, path); code != CodeOK {
			return code
		}

		if r.moves() {
			c.remove.insert(m.plan, r.old.place)
			c.add.insert(m.plan, r.to)
		}
		c.replaced = append(c.replaced, r)
	}
	return CodeOK
}

// findSeat sets r.to, the place that a replaced ticket gets. path is the seat's field in the request, for a refusal.
func (m *Map) findSeat(d *decision, c *orderChange, r *replacing, seat, path string) Code {
	r.to = r.old.place
	if seat == "" {
		return CodeOK
	}

	to, exists := m.plan.Slot(seat)
	switch {
	case !m.plan.isSlot(r.old.place):
		return d.invalid(path, "a ticket for an area can only change its type and price")
	case !exists:
		d.ans.Labels = append(d.ans.Labels, seat)
		return CodeUnknownSeat
	case to == r.old.place: // naming its own seat is like naming none
	case *m.owner.At(to) == c.number:
		return d.invalid(path, "is in the order already")
	case slices.Contains(c.add.slots, to):
		return d.invalid(path, "is named twice")
	}
	r.to = to
	return CodeOK
}

// findFare sets r.fare, the fare that a replaced ticket gets. named has the type and price from the request.
//
// For example, a ticket for the stalls was bought for 50. In another seat of the stalls it still costs 50, even if
// prices have risen. On the balcony, or with another type, it costs today's price. A named price overrides all that.
func (m *Map) findFare(d *decision, h *hold, r *replacing, named Fare, path string) Code {
	// Only a new type is checked. So a ticket may keep a type that the caller could not choose.
	if named.Type == m.ticketTypeIn(h.book, r.old.fare) {
		named.Type = ""
	}
	if code := m.checkFare(d, m.newestBook(), &named, path); code != CodeOK {
		return code
	}

	switch {
	case named.Type != "": // another type costs today's price
		r.fare = m.fareNow(h.book, r.to, named)
	case r.moves(): // the price stays if the category stays
		r.fare = m.fareAfter(h, swapped{from: r.old.place, to: r.to})
	default:
		r.fare = m.fares.at(r.old.fare)
	}
	if named.Price.Said() {
		r.fare.Price = named.Price
		r.fare.listed = false // the price is the caller's, and not from a price list
	}
	return CodeOK
}

// withoutReplaced returns the tickets that leave an order for good. leaving has the tickets of all removed places, and
// so also the replaced tickets that move. Removing places of an area ends the order's last tickets there. If one of
// those is also to be replaced, the request is refused.
func withoutReplaced(d *decision, leaving []uint32, replaced []replacing) ([]uint32, Code) {
	for i := range replaced {
		at := slices.Index(leaving, replaced[i].old.ticket)
		if at < 0 {
			continue
		}
		if !replaced[i].moves() {
			return nil, d.invalid(field("", "replace", i)+".ticket", "is among what is to be removed, too")
		}
		leaving = slices.Delete(leaving, at, at+1)
	}
	return leaving, CodeOK
}

// repricesAny reports whether any of the replaced tickets gets another type or price. The caller knows that none of
// them moves. It adds no fare to the event's table, so it may be called before a change is certain.
func (m *Map) repricesAny(c *orderChange) bool {
	book := c.order.book
	defaultType := m.books[book].typeKey(0) // a fare without a type has the book's first type
	return slices.ContainsFunc(c.replaced, func(r replacing) bool {
		oldFare := m.fares.at(r.old.fare)
		return cmp.Or(r.fare.Type, defaultType) != cmp.Or(oldFare.Type, defaultType) ||
			m.priceWith(book, r.to, r.fare) != m.priceWith(book, r.to, oldFare)
	})
}

// replaceTickets applies the replacements to an order that is being changed. The order's history gets each ticket that
// changes, as it was before, although it is not cancelled.
func (m *Map) replaceTickets(h *hold, replaced []replacing, now int64) {
	for i := range replaced {
		r := &replaced[i]
		if r.moves() {
			m.renumberTicket(h, r, now)
			continue
		}

		// This adds the fare to the event's table, which is part of the state, even if the ticket then stays as it is.
		newFare := m.fareNumber(r.fare)
		if !m.describedAlike(r.to, h.book, r.old.fare, newFare) {
			m.repriceTicket(h, r, newFare, now)
		}
	}
}

// renumberTicket ends the old number of a ticket that moves, and passes its check-in on to the number of the new seat.
func (m *Map) renumberTicket(h *hold, r *replacing, now int64) {
	newTicket := m.ticketOf(r.to)
	m.passCheckIn(r.old.ticket, newTicket)
	m.addToHistory(h, &r.old, r.old.ticket, removal{at: now, why: RemovedReplaced, into: newTicket})
	m.noteReplaced(&r.old, newTicket)
}

// describedAlike reports whether answers show a place with the same category, ticket type and price under two fares.
func (m *Map) describedAlike(place uint32, book, oldFare, newFare uint16) bool {
	var before, after Place
	m.describePlace(&before, place, book, oldFare)
	m.describePlace(&after, place, book, newFare)
	return before == after
}

// repriceTicket gives a ticket that stays its new fare. All places of a claim have the same fare. So a ticket for an
// area is cut out of its claim, and gets a claim of its own at the end of the order.
func (m *Map) repriceTicket(h *hold, r *replacing, newFare uint16, now int64) {
	m.addToHistory(h, &r.old, r.old.ticket, removal{at: now, why: RemovedRepriced})

	repriced := r.old
	repriced.fare = newFare
	if m.plan.isSlot(repriced.place) {
		m.setFare(repriced.place, newFare)
	} else {
		m.cutTicket(h, repriced.ticket)
		m.appendClaim(&h.firstClaim, m.lastClaim(h), repriced)
	}

	m.noteStatusChange(repriced.statusChange(StatusSold, StatusSold)) // for the journal: the place stays sold
	m.noteReplaced(&r.old, repriced.ticket)
}

// noteReplaced gives the journal of changes a ticket as it was, and its number now.
func (m *Map) noteReplaced(old *claim, newTicket uint32) {
	if m.recorder == nil {
		return
	}

	former := old.statusChange(StatusSold, StatusSold)
	former.place = m.placeOf(former.place) // turns an allotment's share of an area into that area
	m.recorder.replaced = append(m.recorder.replaced, replacedTicket{former: former, newTicket: newTicket})
}
