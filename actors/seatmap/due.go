package seatmap

// This file computes the amount that is due after a cancellation or a change of an order.

// answerDue sets ans.Due, the amount to be paid after an order was changed; below 0, it is to be refunded. That is the
// order's total in ans, less its total before the change. r is the request's receipt, so a retry gets the same amount.
func (m *Map) answerDue(r *receipt, ans *Answer, limit *AnswerLimit) {
	if r.code != CodeOK || limit.discards(ans) { // the caller will discard an answer that is too long
		return
	}

	h := m.holds.at(r.hold)
	if !r.created { // nothing was changed, so nothing is due, unless the request repeats a forgotten cancellation
		if r.state == HoldCancelled && m.wasCancelledWith(h, r.key) {
			ans.Due = -m.totalBeforeCancellation(h)
			ans.Replayed = true
		}
		ans.HasDue = true
		return
	}

	before := m.rosterBefore(h, r.holdEpoch())
	if before == nil { // the former places were not kept, so the amount is unknown
		ans.HasDue = false
		return
	}
	ans.Due = ans.Total - m.pastTotal(h, before)
	ans.HasDue = true
}

// rosterBefore returns the places that an order had until the change that began an epoch, or nil if they were not kept.
func (m *Map) rosterBefore(h *hold, epoch uint32) (found *roster) {
	for i := h.past; i != none; i = m.rosters.at(i).next {
		if past := m.rosters.at(i); past.epoch+1 == epoch {
			found = past
		}
	}
	return found
}

// pastTotal returns an order's total, with its fees, while it had the places of a roster.
func (m *Map) pastTotal(h *hold, past *roster) int64 {
	var sum priceSum
	for i := past.first; i != none; i = m.claims.at(i).next {
		c := m.claims.at(i)
		var place Place
		m.describePlace(&place, c.place, h.book, c.fare)
		sum.add(place.Price, int64(c.quantity))
	}

	// Some fees apply only to orders with a paid ticket. They stay due after the last such ticket has left the order.
	sum.tickets.hadPaid = sum.tickets.paid == 0 && m.owesForPaidTicket(h, past.epoch)
	return m.totalWithFees(h, sum)
}
