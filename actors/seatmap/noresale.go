package seatmap

// This file keeps a sale with the field NoResale from ending an offered ticket. A sale that brings no money needs that,
// since a resale owes the seller a refund. The sender cannot check it: no answer tells in which allotment an offer is.

func (r *Request) forbidsResale() bool { return r.BoxOffice != nil && r.BoxOffice.NoResale }

// checkNoResale refuses a sale of the picked places that would end an offer. The refusal is not remembered, so the sale
// can be sent again with the same key.
func (m *Map) checkNoResale(d *decision, p *picks) Code {
	if d.req.BestAvailable.Quantity != 0 {
		return d.invalid("no_resale", "name the places: it does not work with best_available")
	}
	if m.offers != nil && m.reachesOffer(p, func(*offer) bool { return true }) {
		return d.refuse(CodeInUse, "The sale has no_resale, and needs a place that is offered for resale.")
	}
	return CodeOK
}

// pickFreshShares fills p.areas with shares whose sale ends no offer, and reports whether there are enough. So a sale
// turns to its next allotment before it reaches the offers of the first.
func (m *Map) pickFreshShares(p *picks, order []uint8) bool {
	a := m.allotments
	p.areas = p.areas[:0]
	for _, asked := range a.asked {
		if enough := a.pickShares(p, asked, order, m.freshPlaces); !enough {
			return false
		}
	}
	return true
}

// freshPlaces returns how many free places of a share can be sold without a resale.
func (m *Map) freshPlaces(share uint32) int32 {
	place := uint32(m.plan.slots) + share
	return min(m.allotments.freePlaces(share), int32(-m.surplus(place, m.offers.queues[place])))
}
