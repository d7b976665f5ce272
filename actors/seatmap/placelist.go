package seatmap

import "slices"

// This file lists the places of a hold or order in an answer, as they were at the time of the answer's receipt.
//
// Say a request holds seat 1, and a later one exchanges it for seat 2. The hold then keeps a roster, a list of the
// places of the earlier epoch. A retry of the first request is answered from that roster, and lists seat 1.

// listPlaces lists the places that the hold had in the receipt's epoch, up to a limit. It also adds their prices to the
// answer's total, and says whether they are together.
func (m *Map) listPlaces(r *receipt, h *hold, ans *Answer, limit int) {
	l := lister{m: m, ans: ans, book: h.book, isOrder: r.state == HoldConfirmed}

	// Growing the list step by step would triple a large answer's memory.
	if capacity := min(int(h.places), limit); l.isOrder && cap(ans.Places) < capacity {
		ans.Places = append(make([]Place, 0, capacity), ans.Places...)
	}

	// The present places are a chain of slots, and a chain of claims on areas. A roster has all in one chain of claims.
	firstClaim := h.firstClaim
	if r.holdEpoch() == h.epoch {
		for slot := h.firstSlot; slot != none && len(ans.Places) < limit; slot = *m.next.At(slot) {
			l.listSlot(slot, m.fareAt(slot))
		}
	} else {
		firstClaim = m.rosters.at(m.rosterOf(h, r.holdEpoch())).first
	}
	for number := firstClaim; number != none && len(ans.Places) < limit; {
		c := m.claims.at(number)
		if m.plan.isSlot(c.place) {
			l.listSlot(c.place, c.fare)
		} else {
			l.listArea(c, limit)
		}
		number = c.next
	}

	// Say whether the places are together. If there are slots, they alone decide.
	if l.neighbours.count > 0 {
		ans.Together = l.neighbours.together(m.plan)
		return
	}
	// Without any slot, the places are together if they are all in one area.
	ans.Together = !slices.ContainsFunc(ans.Places, func(p Place) bool { return p.Label != ans.Places[0].Label })
}

// lister adds places to an answer.
type lister struct {
	m          *Map
	ans        *Answer
	neighbours neighbours // finds out whether the listed seats are side by side
	book       uint16     // the hold's price list; a fare picks a ticket type and a price from it
	isOrder    bool       // the places are those of an order, so each has a ticket
}

// listSlot lists a seat or whole table.
func (l *lister) listSlot(slot uint32, fare uint16) {
	l.neighbours.add(l.m.plan, slot)
	l.add(slot, fare, 1 /* quantity */, l.m.ticketOf(slot))
}

// listArea lists the places of a claim: a hold's as one entry, and an order's one by one, since each has a ticket.
func (l *lister) listArea(c *claim, limit int) {
	if !l.isOrder {
		l.add(c.place, c.fare, int32(c.quantity), 0 /* ticket */) // a hold has no tickets
		return
	}
	for i := range uint32(min(int(c.quantity), limit-len(l.ans.Places))) {
		l.add(c.place, c.fare, 1 /* quantity */, c.ticket+i)
	}
}

// add appends an entry, and adds its price to the total. number names the place, as for describePlace.
func (l *lister) add(number uint32, fare uint16, quantity int32, ticket uint32) {
	l.ans.Places = append(l.ans.Places, Place{Quantity: quantity})
	place := &l.ans.Places[len(l.ans.Places)-1]
	l.m.describePlace(place, number, l.book, fare)
	if l.isOrder {
		place.Ticket = ticket
	}
	l.ans.Total += place.Price * int64(quantity)

	if !l.isOrder && place.Kind == PlaceArea && (l.m.allotments != nil || l.m.fares.used()) {
		l.mergeLast()
	}
}

// mergeLast merges the last entry, which has places of an area, into an equal earlier entry if there is one. A hold has
// several claims that look alike if its places came from different allotments, or have the same price by different
// fares. So 2 open places and 1 from an allotment are listed as 3 places.
func (l *lister) mergeLast() {
	end := len(l.ans.Places) - 1
	last := l.ans.Places[end]
	for i := range end {
		earlier := l.ans.Places[i]
		earlier.Quantity = last.Quantity // so that the comparison ignores the quantity
		if earlier == last {
			l.ans.Places[i].Quantity += last.Quantity
			l.ans.Places = l.ans.Places[:end]
			return
		}
	}
}

// describePlace fills in a place's kind, label and category, and the ticket type and price that a fare has in a book.
// number is one of three things:
//
//   - Below plan.slots, it is a slot: a seat or a whole table.
//   - From plan.slots on, it is the place of a claim on an area. placeOf finds that area.
//   - From formerPlaces on, it is a place of an earlier chart (moved.go).
func (m *Map) describePlace(place *Place, number uint32, book, fare uint16) {
	plan := m.plan
	if number >= formerPlaces {
		m.describeFormerPlace(place, number, book, fare)
		return
	}

	var category int
	if plan.isSlot(number) {
		place.Kind = PlaceSeat
		place.Label = plan.Label(number)
		category = m.takenIn(number, fare) // the category in which it was bought
		if plan.IsTable(number) {
			place.Kind = PlaceTable
		}
	} else {
		area := &plan.areas[plan.areaIndex(m.placeOf(number))]
		place.Kind = PlaceArea
		place.Label = area.Key
		category = area.Category
	}

	place.Category = plan.categories[category].Key
	place.Type, place.Price = m.fareIn(book, category, fare)
}

// describeFormerPlace describes a place of an earlier chart. Its fare has a price of its own.
func (m *Map) describeFormerPlace(place *Place, number uint32, book, fare uint16) {
	former := &m.former[number-formerPlaces]
	place.Kind = former.kind
	place.Label = former.label
	place.Category = former.category
	place.Type, place.Price = m.fareIn(book, 0 /* any category */, fare)
}

// neighbours finds out whether slots sit together: at one table, or in one row with no seat and no aisle in between.
// add is called with each slot, and together gives the result. In one row, the slots 7, 5 and 6 are together, since
// there are 3 slots from the lowest to the highest. The slots 5 and 7 are not.
type neighbours struct {
	group, lowest, highest, count uint32 // group is the first slot's row or table
	scattered                     bool   // some slot is in another group
}

func (n *neighbours) add(p *Plan, slot uint32) {
	if n.count == 0 {
		n.group = p.group[slot]
		n.lowest, n.highest = slot, slot
	}
	n.scattered = n.scattered || p.group[slot] != n.group
	n.lowest, n.highest = min(n.lowest, slot), max(n.highest, slot)
	n.count++
}

func (n *neighbours) together(p *Plan) bool {
	if n.count == 0 || n.scattered {
		return false
	}
	if !p.isRow(n.group) {
		return n.group != noGroup || n.count == 1 // whole tables have no group
	}

	// The seats of a row have consecutive slots, so a wider range has a gap.
	if n.highest-n.lowest+1 != n.count {
		return false
	}
	for slot := n.lowest; slot < n.highest; slot++ {
		if p.AisleAfter(slot) {
			return false
		}
	}
	return true
}
