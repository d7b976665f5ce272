package seatmap

import "fmt"

// This file keeps the offers that a restored cluster has inherited from finding buyers. A restore may have lost an
// offer's withdrawal, and nothing tells which offer that is. So all of them are "in doubt" until they end.
//
// The restore pauses the event, and the event cannot go on sale while it has such an offer. An override still sells
// their places: that is how an operator repeats a lost resale.

// restoreGap is how far a restore or a recovery moves each event's revision on (package cluster). No event has that
// many changes while one offer is open.
const restoreGap = 1 << 32

// isInDoubt reports whether an offer is older than the last restore.
func (m *Map) isInDoubt(o *offer) bool { return m.revision-o.revision >= restoreGap }

// checkOffersBeforeSale refuses to put the event on sale while it has offers in doubt.
func (m *Map) checkOffersBeforeSale(d *decision, next *Config) Code {
	if m.offers == nil || next.State != SaleOn || m.config.State == SaleOn {
		return CodeOK
	}

	inDoubt := 0
	m.offers.each(func(_ uint64, number uint32) {
		if m.isInDoubt(m.offers.records.at(number)) {
			inDoubt++
		}
	})
	if inDoubt == 0 {
		return CodeOK
	}

	return d.refuse(CodeInUse, fmt.Sprintf("Tickets that were offered for resale before a restore: %d. "+
		"Their owners may have withdrawn them. Repeat any lost resales, and then withdraw these offers, "+
		`as with "parterre order withdraw EVENT --all". `+
		`After "parterre event offers on EVENT", the owners can offer them again.`, inDoubt))
}

// checkOffersBeforeRetake refuses a late payment that would resell an offer in doubt. The pause does not stop a late
// payment, and the seller may have withdrawn the offer when the hold expired.
func (m *Map) checkOffersBeforeRetake(d *decision, p *picks) Code {
	if m.offers == nil || d.req.Overrides() || !m.reachesOffer(p, m.isInDoubt) {
		return CodeOK
	}
	return d.refuse(CodeNotOnSale, "The hold has expired, and it needs a place that was offered for resale before a "+
		"restore. Its owner may have withdrawn the offer. Give the payment back.")
}

// checkOffersBeforeConfirm refuses to confirm a held hold that would resell an offer in doubt. The restore may have lost
// a change of this hold or the end of another, after which the seller could withdraw the offer.
func (m *Map) checkOffersBeforeConfirm(d *decision, h *hold) Code {
	if d.req.Overrides() || !m.holdsOfferInDoubt(h) {
		return CodeOK
	}
	return d.refuse(CodeNotOnSale, "The hold needs a place that was offered for resale before a restore. "+
		"Its owner may have withdrawn the offer. Give the payment back, and release the hold.")
}

// holdsOfferInDoubt reports whether the confirmation of a held hold would end an offer in doubt.
func (m *Map) holdsOfferInDoubt(h *hold) bool {
	if m.revision < restoreGap { // the event was never restored
		return false
	}

	for slot := h.firstSlot; slot != none; slot = *m.next.At(slot) {
		if m.slotHasOffer(slot, m.isInDoubt) {
			return true
		}
	}

	taken := map[uint32]int{}
	for i := h.firstClaim; i != none; i = m.claims.at(i).next {
		c := m.claims.at(i)
		taken[c.place] += int(c.quantity)
	}
	return m.endsStandingOffer(taken, m.isInDoubt)
}
