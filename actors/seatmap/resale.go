package seatmap

import "slices"

// This file ends the offered tickets whose places a request has sold. The operations that sell know nothing about
// offers: decide calls settleOffers after every change, so that no way of selling can forget a seller.

// settleOffers resells the offers that a change has found buyers for. The change has no revision yet, so the sellers'
// changes come before it. It also drops an empty table of offers.
func (m *Map) settleOffers(d *decision) {
	if d.hold != none && m.holds.at(d.hold).state == HoldConfirmed {
		for _, offered := range groupBySeller(m.takeSoldOffers(m.holds.at(d.hold))) {
			m.resell(d, offered)
		}
	}
	if m.Offered() == 0 {
		m.offers = nil
	}
}

// takeSoldOffers returns the offers whose places an order has. It takes those in areas out of their queues.
func (m *Map) takeSoldOffers(buyer *hold) (sold []offer) {
	for slot := buyer.firstSlot; slot != none; slot = *m.next.At(slot) {
		if o := m.offers.find(m.ticketOf(slot)); o != nil {
			sold = append(sold, *o)
		}
	}
	for i := buyer.firstClaim; i != none; i = m.claims.at(i).next {
		for _, number := range m.takeSurplus(m.claims.at(i).place) {
			sold = append(sold, *m.offers.records.at(number))
		}
	}
	return sold
}

// reachesOffer reports whether a sale of the picked places, which are free, would end an offer that counts. In an area,
// it looks only at the oldest offer.
func (m *Map) reachesOffer(p *picks, counts func(*offer) bool) bool {
	for _, slot := range p.slots {
		if m.slotHasOffer(slot, counts) {
			return true
		}
	}

	taken := map[uint32]int{}
	for i := range p.areas {
		taken[uint32(m.plan.slots)+p.areas[i].share()] += int(p.areas[i].quantity)
	}
	return m.endsStandingOffer(taken, counts)
}

func (m *Map) slotHasOffer(slot uint32, counts func(*offer) bool) bool {
	o := m.offers.find(m.ticketOf(slot))
	return o != nil && counts(o)
}

// endsStandingOffer reports whether a sale of free or held standing places would end an offer that counts. taken has
// their number by the place that names their share.
func (m *Map) endsStandingOffer(taken map[uint32]int, counts func(*offer) bool) bool {
	for place, quantity := range taken {
		// A sale that runs out of fresh places ends the oldest offer first.
		queue := m.offers.queues[place]
		if len(queue) > 0 && m.surplus(place, queue)+quantity > 0 && counts(m.offers.records.at(queue[0])) {
			return true
		}
	}
	return false
}

// groupBySeller returns the offers of each order. The order with the oldest offer comes first.
func groupBySeller(offered []offer) (groups [][]offer) {
	if len(offered) == 0 {
		return nil
	}

	slices.SortFunc(offered, compareAge)
	groupOf := make(map[uint32]int, len(offered))
	for _, o := range offered {
		at, known := groupOf[o.order]
		if !known {
			at = len(groups)
			groupOf[o.order] = at
			groups = append(groups, nil)
		}
		groups[at] = append(groups[at], o)
	}
	return groups
}

// resell ends offered tickets of one order, as a change of its own. The feed shows it as a cancellation. It does not
// name the request's caller or group, which are the buyer's.
func (m *Map) resell(d *decision, offered []offer) {
	order := offered[0].order
	if m.recorder == nil {
		m.endResold(d, order, offered)
		return
	}

	buyersChange := m.recorder.pendingChange
	buyersGroup := m.recorder.GroupHold
	m.recorder.GroupHold = ID{}
	m.recorder.pendingChange = pendingChange{totalBefore: m.totalToPay(order), resold: true}

	m.endResold(d, order, offered)
	m.record(OpCancel, order, d.now, &Request{}, CodeOK)

	m.recorder.pendingChange = buyersChange
	m.recorder.GroupHold = buyersGroup
}

// endResold moves resold tickets into the history of their order.
func (m *Map) endResold(d *decision, order uint32, offered []offer) {
	h := m.open(order)
	m.saveRoster(h, h.receipts > 0)
	for _, o := range offered {
		// For readers of the feed, the sale has not happened yet.
		statusBefore := StatusHeld
		if !d.wasHeld {
			statusBefore = m.statusWithoutOwner(m.claims.at(o.claim).place)
		}
		c := m.cutOffered(h, o, statusBefore)
		m.addToHistory(h, &c, o.ticket, removal{at: d.now, why: RemovedResold})
	}

	m.addPlaces(h, -len(offered))
	if h.places == 0 {
		m.setState(h, HoldCancelled)
	}
	m.close(order)
	m.revision++
}
