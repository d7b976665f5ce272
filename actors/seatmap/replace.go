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
// A ticket either moves to another seat, or stays in its place. For one that moves, this file only adds the old seat to
// remove and the new seat to add. These are picks: lists of the places that leave and join the order. changeOrder then
// frees and takes those seats with all others. A seat's ticket number follows from the seat, so the ticket gets a new
// number. A ticket that stays keeps its number, and repriceTicket changes its fare.
//
// Below, h is the order's record and number is its number. A claim has a place with its ticket number and fare. A place
// below m.plan.slots is a seat or a whole table, and any other is in an area.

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
	was  claim    // the ticket's place, number and fare before the change
	to   uint32   // its place afterwards
	fare keptFare // its fare afterwards
}

func (r *replacing) moves() bool { return r.to != r.was.place }

// Replacements returns BoxOfficeRequest.Replace, or nil.
func (r *Request) Replacements() []Replacement {
	if r.BoxOffice == nil {
		return nil
	}
	return r.BoxOffice.Replace
}

// pickReplacements looks up the tickets that a request replaces, and adds the places of those that move to the places
// that leave and join the order.
func (m *Map) pickReplacements(d *decision, number uint32, remove, add *picks) (all []replacing, _ Code) {
	h := m.holds.at(number)
	for i, named := range d.req.Replacements() {
		at := field("", "replace", i) // such as "replace[2]"
		if !m.hasTicket(number, h, named.Ticket) {
			return nil, d.invalid(at+".ticket", "is not part of the order, or not any more")
		}
		r := replacing{was: m.claimOfTicket(h, named.Ticket)}
		isSame := func(earlier replacing) bool { return earlier.was.ticket == named.Ticket }
		if slices.ContainsFunc(all, isSame) || slices.Contains(remove.slots, r.was.place) {
			return nil, d.invalid(at+".ticket", "is named twice")
		}

		if code := m.findSeat(d, number, &r, named.Seat, add, at+".seat"); code != CodeOK {
			return nil, code
		}
		if code := m.findFare(d, h, &r, Fare{Type: named.Type, Price: named.Price}, at); code != CodeOK {
			return nil, code
		}

		if r.moves() {
			remove.insert(m.plan, r.was.place)
			add.insert(m.plan, r.to)
		}
		all = append(all, r)
	}
	return all, CodeOK
}

// findSeat sets r.to, the place that a replaced ticket gets. at is the seat's field in the request, for a refusal.
func (m *Map) findSeat(d *decision, number uint32, r *replacing, seat string, add *picks, at string) Code {
	r.to = r.was.place
	if seat == "" {
		return CodeOK
	}

	to, exists := m.plan.Slot(seat)
	switch {
	case r.was.place >= uint32(m.plan.slots):
		return d.invalid(at, "a ticket for an area can only change its type and price")
	case !exists:
		d.ans.Labels = append(d.ans.Labels, seat)
		return CodeUnknownSeat
	case to == r.was.place: // naming its own seat is like naming none
	case *m.owner.At(to) == number:
		return d.invalid(at, "is in the order already")
	case slices.Contains(add.slots, to):
		return d.invalid(at, "is named twice")
	}
	r.to = to
	return CodeOK
}

// findFare sets r.fare, the fare that a replaced ticket gets. named has the type and price from the request.
//
// For example, a ticket for the stalls was bought for 50. In another seat of the stalls it still costs 50, even if
// prices have risen. On the balcony, or with another type, it costs today's price. A named price overrides all that.
func (m *Map) findFare(d *decision, h *hold, r *replacing, named Fare, at string) Code {
	// Only a new type is checked. So a ticket may keep a type that the caller could not choose.
	ownType, _ := m.fareIn(h.book, 0, r.was.fare) // only the type is needed, so any category will do
	if named.Type == ownType {
		named.Type = ""
	}
	if code := m.checkFare(d, m.newestBook(), &named, at); code != CodeOK {
		return code
	}

	switch {
	case named.Type != "": // another type costs today's price
		r.fare = m.fareNow(h.book, r.to, named)
	case r.moves(): // the price stays if the category stays
		r.fare = m.fareAfter(h, swapped{r.was.place, r.to})
	default:
		r.fare = m.fares.at(r.was.fare)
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
		switch at := slices.Index(leaving, replaced[i].was.ticket); {
		case at < 0: // this ticket is not among the leaving ones
		case replaced[i].moves(): // pickReplacements has put its old place among the removed ones
			leaving = slices.Delete(leaving, at, at+1)
		default:
			return nil, d.invalid(field("", "replace", i)+".ticket", "is among what is to be removed, too")
		}
	}
	return leaving, CodeOK
}

// replaceTickets applies the replacements to an order that is being changed. A ticket that moves passes its check-in on
// to its new number, and a ticket that stays gets its new fare. noteCancelled adds each to the order's history as it
// was before, although it is not cancelled. A ticket that changes neither place nor fare is skipped.
func (m *Map) replaceTickets(h *hold, replaced []replacing, now int64) {
	for i := range replaced {
		r := &replaced[i]
		ticket := r.was.ticket
		switch {
		case r.moves():
			ticket = m.ticketOf(r.to)
			m.passCheckIn(r.was.ticket, ticket)
			m.noteCancelled(h, &r.was, r.was.ticket, removal{at: now, why: RemovedReplaced, into: ticket})
		case m.keepsFare(h, r):
			continue
		default:
			m.noteCancelled(h, &r.was, ticket, removal{at: now, why: RemovedRepriced})
			m.repriceTicket(h, r)
		}

		// The journal of changes gets the ticket as it was, and its number now.
		if m.recorder != nil {
			former := r.was.move(StatusSold, StatusSold) // from sold to sold, since the status does not change
			former.place = m.placeOf(former.place)       // turns an allotment's share of an area into that area
			m.recorder.replaced = append(m.recorder.replaced, replacedMove{former, ticket})
		}
	}
}

// keepsFare reports whether a ticket that stays in its place gets the type and price that it has. It adds the new fare
// to the table of fares, which is part of the state. So it may be called only while a change is applied.
func (m *Map) keepsFare(h *hold, r *replacing) bool {
	var was, is Place
	m.describePlace(&was, r.to, h.book, r.was.fare)
	m.describePlace(&is, r.to, h.book, m.fareNumber(r.fare))
	return was == is
}

// repricesAny reports whether any of the tickets gets another type or price. The caller knows that none of them moves.
// Unlike keepsFare, it adds no fare to the table, so it may be called before a change is certain.
func (m *Map) repricesAny(h *hold, replaced []replacing) bool {
	defaultType := m.books[h.book].typeKey(0) // a fare without a type has the book's first type
	return slices.ContainsFunc(replaced, func(r replacing) bool {
		was := m.fares.at(r.was.fare)
		return cmp.Or(r.fare.Type, defaultType) != cmp.Or(was.Type, defaultType) ||
			m.priceWith(h.book, r.to, r.fare) != m.priceWith(h.book, r.to, was)
	})
}

// passCheckIn copies a check-in, with its time and gate, from one ticket to another. It does nothing if the first
// ticket is not checked in.
func (m *Map) passCheckIn(from, to uint32) {
	if number, inside := m.findCheckIn(from); inside {
		record := *m.inside.records.at(number)
		m.letIn(to, m.text.get(record.gate), record.atMillis)
	}
}

// repriceTicket gives a ticket its new fare. All places of a claim have the same fare. So a ticket for an area is cut
// out of its claim, and gets a claim of its own at the end of the order.
func (m *Map) repriceTicket(h *hold, r *replacing) {
	c := r.was
	c.fare = m.fareNumber(r.fare)
	if c.place < uint32(m.plan.slots) {
		m.setFare(c.place, c.fare)
	} else {
		m.cutTicket(h, c.ticket)
		m.appendClaim(&h.firstClaim, m.lastClaim(h), c)
	}
	m.noteMove(c.move(StatusSold, StatusSold)) // for the journal of changes: the place stays sold
}
