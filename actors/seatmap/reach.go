package seatmap

// This file decides from which allotments a request may take places, and checks its places against them.
//
// General sale counts as an allotment, with the number openPlaces. An unsold place of another allotment has the status
// blocked, until that allotment is released to general sale. A share is the places of one area in one allotment. Picks
// are the places that a request names, after their names were looked up.

// reach is the set of allotments from which a request may take places. A free place outside the reach counts as taken,
// also for best available and for the orphan rule. Most requests have no reach and may take only open places.
//
// The number of an allotment is called in, here and elsewhere: the allotment that a place is in.
type reach struct {
	set   allotmentSet
	order []uint8 // as named: places of areas are taken in this order
}

// allotmentSet has a bit for each number of an allotment.
type allotmentSet [4]uint64 // 256 bits, 64 to a word

func (s *allotmentSet) add(in uint8)      { s[in>>6] |= 1 << (in & 63) }
func (s *allotmentSet) has(in uint8) bool { return s[in>>6]>>(in&63)&1 != 0 }

// takes reports whether a request with this set may take a slot of that status and allotment. A free slot is on general
// sale, even if it is still in a released allotment. Any unsold slot may be taken through its own allotment.
func (s *allotmentSet) takes(status Status, in uint8) bool {
	return (status == StatusFree && s.has(openPlaces)) ||
		((status == StatusFree || status == StatusBlocked) && s.has(in))
}

// find returns the number of an allotment.
func (a *allotments) find(name string) (in uint8, ok bool) {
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

// findReach sets the reach of a request that names allotments: the named allotments that are on sale.
func (m *Map) findReach(d *decision, names []string) Code {
	found := reach{order: make([]uint8, 0, len(names))}
	reason := ""
	for _, name := range names {
		in, ok := m.allotments.find(name)
		if !ok {
			return d.refuse(CodeUnknownAllotment, "The event has no allotment "+name+".")
		}
		if why := m.offSale(d, in); why != "" {
			reason = why
		} else if !found.set.has(in) {
			found.set.add(in)
			found.order = append(found.order, in)
		}
	}

	switch {
	case len(found.order) == 0:
		return d.refuse(CodeNotOnSale, reason)
	case len(found.order) > 1 || found.order[0] != openPlaces: // the open places alone need no reach
		m.useAllotments() // creates m.allotments if the event has none yet
		d.reach = &found
	}
	return CodeOK
}

// opensMillis returns when an allotment's places begin to sell, if the event is on sale.
func (m *Map) opensMillis(in uint8) int64 {
	if in != openPlaces && m.allotments != nil && m.allotments.list[in].OpensMillis != 0 {
		return m.allotments.list[in].OpensMillis
	}
	return m.config.SaleOpensMillis
}

// mayTake reports whether a request may take a slot.
func (m *Map) mayTake(r *reach, slot uint32) bool {
	if r == nil {
		return *m.status.At(slot) == StatusFree
	}
	return r.set.takes(*m.status.At(slot), m.allotments.slots.At(slot).in)
}

// checkReach checks that a request may take everything picked, and finds out which shares of areas it takes.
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

	// p.areas is filled anew: each area that was asked for becomes the shares from which its places are taken.
	a := m.allotments
	a.asked = append(a.asked[:0], p.areas...)
	p.areas = p.areas[:0]
	for _, asked := range a.asked {
		if enough := a.pickShares(p, asked, order); !enough {
			d.ans.Labels = append(d.ans.Labels, m.plan.areas[asked.area].Key)
		}
	}
	if len(d.ans.Labels) > 0 {
		return CodeNotEnoughSeats
	}
	return CodeOK
}

// pickShares picks places of an area from allotments in the given order, and reports whether there are enough. Released
// allotments follow the open places.
func (a *allotments) pickShares(p *picks, asked areaPick, order []uint8) bool {
	for _, in := range order {
		a.pickShare(p, &asked, in)

		// The places of released allotments are open to everybody, so they count as further open places.
		for other := range a.list {
			if in == openPlaces && a.list[other].Released {
				a.pickShare(p, &asked, uint8(other))
			}
		}
	}
	return asked.quantity == 0
}

// pickShare picks an allotment's places of an area, and subtracts them from asked.
func (a *allotments) pickShare(p *picks, asked *areaPick, in uint8) {
	number, ok := a.shareOf(asked.area, in)
	if !ok {
		return
	}

	// In p.areas, the field area now has the number of a share. Earlier picks of this request may have taken from the
	// same share. If one of them has the same fare, it grows, and no new pick is added; same is its index.
	free := a.shares.At(number).free
	same := -1
	for i := range p.areas {
		if p.areas[i].area == number {
			free -= p.areas[i].quantity
			if p.areas[i].fare == asked.fare && p.areas[i].named == asked.named {
				same = i
			}
		}
	}

	taken := min(asked.quantity, free)
	asked.quantity -= taken
	if taken > 0 && same >= 0 {
		p.areas[same].quantity += taken
	} else if taken > 0 {
		p.areas = append(p.areas, areaPick{area: number, quantity: taken, fare: asked.fare, named: asked.named})
	}
}

// ticketFrom returns what an expired hold's roster stores in the ticket field of a slot. The hold has no tickets, so
// the field remembers the allotment that the slot was taken from. It is stored as none - from, which is far above every
// slot's number. For an open slot it is the slot's number, as in events without allotments.
func ticketFrom(slot uint32, from uint8) uint32 {
	if from == openPlaces {
		return slot
	}
	return none - uint32(from)
}

// takenFrom returns the allotment from which a slot's owner took it.
func (m *Map) takenFrom(slot uint32) uint8 {
	if m.allotments == nil {
		return openPlaces
	}
	return m.allotments.slots.At(slot).from
}

// checkReturn checks that a late payment can get the places of a roster back. They must be free, and either open or
// still in the allotment that they were taken from. first is the roster's first claim.
func (m *Map) checkReturn(d *decision, p *picks, first uint32) Code {
	a := m.allotments
	slots := uint32(m.plan.slots)
	if a == nil {
		return m.checkFree(d, p)
	}

	// A roster has its slots first, and then its areas. The areas are picked anew below, share by share.
	p.areas = p.areas[:0]
	number := first
	for ; number != none && m.claims.at(number).place < slots; number = m.claims.at(number).next {
		c := m.claims.at(number)
		status := *m.status.At(c.place)
		in := a.slots.At(c.place).in
		freeInSameAllotment := status == StatusBlocked && c.ticket == ticketFrom(c.place, in)
		if status != StatusFree && !freeInSameAllotment {
			d.ans.Labels = append(d.ans.Labels, m.plan.Label(c.place))
		}
	}
	if len(d.ans.Labels) > 0 {
		return CodeSeatUnavailable
	}

	for ; number != none; number = m.claims.at(number).next {
		c := m.claims.at(number)
		share := a.shares.At(c.place - slots)
		asked := areaPick{area: share.area, quantity: int32(c.quantity), fare: c.fare}
		if enough := a.pickShares(p, asked, []uint8{share.in, openPlaces}); !enough {
			d.ans.Labels = append(d.ans.Labels, m.plan.areas[share.area].Key)
		}
	}
	if len(d.ans.Labels) > 0 {
		return CodeNotEnoughSeats
	}
	return CodeOK
}
