package seatmap

// This file decides from which allotments a request may take places, and checks its places against them.
//
//  1. findReach turns the allotments that a request names into its reach, d.reach.
//  2. The operation looks up the places that the request names. The result has the type picks (picks.go): a list of
//     slots, and a list of areas with a quantity each.
//  3. checkReach checks each slot against the reach, and divides each area's quantity among the allotments.
//
// The late payment of an expired hold uses checkReturn instead, which looks at where the hold once took its places.
//
// General sale counts as an allotment, with the number openPlaces. An unsold place of another allotment has the status
// blocked, until that allotment is released to general sale. The places of a standing area are only counted: each
// allotment has a number of them, its share. Shares are numbered across the whole event.

// reach is the set of allotments from which a request may take places. A free place outside the reach counts as taken,
// also for best available and for the orphan rule. Most requests have no reach and may take only open places.
type reach struct {
	set   allotmentSet
	order []uint8 // as named: places of areas are taken in this order
}

// allotmentSet has a bit for each number of an allotment.
type allotmentSet [4]uint64 // 256 bits, 64 to a word

func (s *allotmentSet) add(allotment uint8)      { s[allotment>>6] |= 1 << (allotment & 63) }
func (s *allotmentSet) has(allotment uint8) bool { return s[allotment>>6]>>(allotment&63)&1 != 0 }

// takes reports whether a request with this set may take a slot of that status and allotment. A free slot is on general
// sale, even if it is still in a released allotment. Any unsold slot may be taken through its own allotment.
func (s *allotmentSet) takes(status Status, allotment uint8) bool {
	return (status == StatusFree && s.has(openPlaces)) ||
		((status == StatusFree || status == StatusBlocked) && s.has(allotment))
}

// find returns the number of an allotment. Every event has the open and the blocked places, even while a is nil.
func (a *allotments) find(name string) (allotment uint8, ok bool) {
	switch {
	case name == OpenPlaces:
		return openPlaces, true
	case name == BlockedPlaces:
		return blockedPlaces, true
	case name == "" || a == nil:
		return 0, false
	}
	at := a.numberOf(name) // -1 if the name is unknown
	return uint8(max(0, at)), at >= 0
}

// findReach sets the reach of a request that names allotments. It leaves out those that are not on sale now, and
// refuses the request if none is left, or if a name is unknown.
func (m *Map) findReach(d *decision, names []string) Code {
	found := reach{order: make([]uint8, 0, len(names))}
	offSaleReason := ""
	for _, name := range names {
		allotment, ok := m.allotments.find(name)
		if !ok {
			return d.refuse(CodeUnknownAllotment, "The event has no allotment "+name+".")
		}
		if reason := m.offSale(d, allotment); reason != "" {
			offSaleReason = reason
			continue
		}
		if !found.set.has(allotment) {
			found.set.add(allotment)
			found.order = append(found.order, allotment)
		}
	}

	if len(found.order) == 0 {
		return d.refuse(CodeNotOnSale, offSaleReason)
	}
	if onlyOpen := len(found.order) == 1 && found.order[0] == openPlaces; !onlyOpen { // open places need no reach
		m.useAllotments() // creates m.allotments if the event has none yet
		d.reach = &found
	}
	return CodeOK
}

// opensMillis returns when an allotment's places begin to sell, if the event is on sale.
func (m *Map) opensMillis(allotment uint8) int64 {
	if allotment != openPlaces && m.allotments != nil && m.allotments.list[allotment].OpensMillis != 0 {
		return m.allotments.list[allotment].OpensMillis
	}
	return m.config.SaleOpensMillis
}

// mayTake reports whether a request may take a slot.
func (m *Map) mayTake(r *reach, slot uint32) bool {
	if r == nil {
		return *m.status.At(slot) == StatusFree
	}
	return r.set.takes(*m.status.At(slot), m.allotments.slots.At(slot).allotment)
}

// checkReach checks that a request may take everything picked. A refusal lists the missing places in the answer's
// labels.
//
// It also rewrites p.areas: before the call each entry names an area, and afterwards a share. For example, a request
// names the allotments "press" and "open", and asks for 5 places in an area where "press" has 3 free places and "open"
// has 10. Its one entry becomes two: 3 places of the first share, and 2 of the second. A sale that forbids a resale
// first tries to do without the offered places of each share.
func (m *Map) checkReach(d *decision, p *picks) Code {
	for _, slot := range p.slots {
		if !m.mayTake(d.reach, slot) {
			d.ans.Labels = append(d.ans.Labels, m.plan.Label(slot))
		}
	}
	if len(d.ans.Labels) > 0 {
		return CodeSeatUnavailable
	}

	order := []uint8{openPlaces}
	if d.reach != nil {
		order = d.reach.order
	}

	// The areas that were asked for move to a.asked, so that p.areas can be filled with shares.
	a := m.allotments
	a.asked = append(a.asked[:0], p.areas...)
	if m.offers != nil && d.req.forbidsResale() && m.pickFreshShares(p, order) {
		return CodeOK
	}

	p.areas = p.areas[:0]
	for _, asked := range a.asked {
		if enough := a.pickShares(p, asked, order, a.freePlaces); !enough {
			d.ans.Labels = append(d.ans.Labels, m.plan.areas[asked.area].Key)
		}
	}
	if len(d.ans.Labels) > 0 {
		return CodeNotEnoughSeats
	}
	return CodeOK
}

func (a *allotments) freePlaces(share uint32) int32 { return a.shares.At(share).unowned }

// pickShares adds the places that were asked for in one area to p.areas, and reports whether there are enough. It
// empties the allotments one after the other, in the given order. available says how many places a share can give.
func (a *allotments) pickShares(p *picks, asked areaPick, order []uint8, available func(share uint32) int32) bool {
	for _, allotment := range order {
		a.pickShare(p, &asked, allotment, available)
		if allotment != openPlaces {
			continue
		}

		// The places of released allotments are open to everybody, so they count as further open places.
		for other := range a.list {
			if a.list[other].Released {
				a.pickShare(p, &asked, uint8(other), available)
			}
		}
	}
	return asked.quantity == 0
}

// pickShare adds to p.areas as many of the asked places as one allotment has free in the area. It lowers
// asked.quantity by that number.
func (a *allotments) pickShare(p *picks, asked *areaPick, allotment uint8, available func(share uint32) int32) {
	share, ok := a.shareOf(asked.area, allotment)
	if !ok {
		return
	}

	// Nothing is taken yet, so the share still counts as free what this request has picked from it before.
	free := available(share)
	var sameFare *areaPick
	for i := range p.areas {
		earlier := &p.areas[i]
		if earlier.share() != share {
			continue
		}
		free -= earlier.quantity
		if earlier.fare == asked.fare && earlier.named == asked.named {
			sameFare = earlier
		}
	}

	taken := min(asked.quantity, free)
	asked.quantity -= taken
	if taken <= 0 {
		return
	}
	if sameFare != nil {
		sameFare.quantity += taken
		return
	}
	p.areas = append(p.areas, areaPick{area: share, quantity: taken, fare: asked.fare, named: asked.named})
}

// ticketFrom returns what a roster stores in the ticket field of a slot: the allotment that the slot was taken from,
// which checkReturn needs. For slot 7 from allotment 2 the value is none - 2, far above every slot's number. For slot 7
// from the open places it is 7, as in events without allotments.
func ticketFrom(slot uint32, from uint8) uint32 {
	if from == openPlaces {
		return slot
	}
	return none - uint32(from)
}

// pastAllotment returns the allotment that ticketFrom has stored in a roster's claim on a slot.
func (c *claim) pastAllotment() uint8 {
	if c.ticket == c.place {
		return openPlaces
	}
	return uint8(none - c.ticket)
}

// takenFrom returns the allotment from which a slot's owner took it.
func (m *Map) takenFrom(slot uint32) uint8 {
	if m.allotments == nil {
		return openPlaces
	}
	return m.allotments.slots.At(slot).takenFrom
}

// checkReturn checks that a late payment can get the places of its expired hold back. They must be free, and either
// open or still in the allotment that they were taken from. Like checkReach, it fills p.areas with shares.
//
// The hold's roster lists those places as a chain of claims, which begins at first: slots, and then shares.
func (m *Map) checkReturn(d *decision, p *picks, first uint32) Code {
	a := m.allotments
	if a == nil {
		return m.checkFree(d, p)
	}

	// Check the slots. The loop stops at the first claim of an area.
	p.areas = p.areas[:0]
	number := first
	for ; number != none && m.plan.isSlot(m.claims.at(number).place); number = m.claims.at(number).next {
		c := m.claims.at(number)
		status := *m.status.At(c.place)
		allotment := a.slots.At(c.place).allotment
		freeInSameAllotment := status == StatusBlocked && c.ticket == ticketFrom(c.place, allotment)
		if status != StatusFree && !freeInSameAllotment {
			d.ans.Labels = append(d.ans.Labels, m.plan.Label(c.place))
		}
	}
	if len(d.ans.Labels) > 0 {
		return CodeSeatUnavailable
	}

	// Pick the places of the areas anew: from their former allotment, and then from the open places.
	for ; number != none; number = m.claims.at(number).next {
		c := m.claims.at(number)
		share := m.claimedShare(c)
		asked := areaPick{area: share.area, quantity: int32(c.quantity), fare: c.fare}
		if enough := a.pickShares(p, asked, []uint8{share.allotment, openPlaces}, a.freePlaces); !enough {
			d.ans.Labels = append(d.ans.Labels, m.plan.areas[share.area].Key)
		}
	}
	if len(d.ans.Labels) > 0 {
		return CodeNotEnoughSeats
	}
	return CodeOK
}
