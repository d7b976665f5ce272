package seatmap

import "github.com/parterre/parterre/actors/feature"

// This file lets an order recognise the request that has cancelled it as a whole, even after the request's idempotency
// key is forgotten. A repeat of that request succeeds and changes nothing. If it answered that nothing is due, a caller
// that missed the first answer would refund nothing. Any other key must get no amount, or its caller would refund the
// order a second time. A cancellation that names tickets needs none of this: its late repeat is refused.
//
// The order keeps a mark of the key in the field into of the last record of its history, which a cancellation does not
// use otherwise.

// cancelMark returns the mark of a key. It is never 0, which stands for no mark.
func (k Key) cancelMark() uint32 { return max(1, uint32(hashID(k))) }

// markCancellation notes the key of a request that has just cancelled an opened order as a whole.
func (m *Map) markCancellation(h *hold, key Key) {
	if m.level >= feature.KeptCancellations && key != (Key{}) {
		m.cancelled.edit(h.lastCancelled()).into = key.cancelMark()
	}
}

// wasCancelledWith reports whether a request with this key has cancelled an order as a whole.
func (m *Map) wasCancelledWith(h *hold, key Key) bool {
	if h.state != HoldCancelled || h.lastCancelled() == none {
		return false
	}
	last := m.cancelled.at(h.lastCancelled())
	return last.isMarked() && last.into == key.cancelMark()
}

func (c *cancelledTicket) isMarked() bool { return c.why == RemovedCancelled && c.into != 0 }

// totalBeforeCancellation returns the total, with fees, that an order had until it was cancelled as a whole. Its
// tickets of that time are the records of the history's last epoch.
func (m *Map) totalBeforeCancellation(h *hold) int64 {
	var sum priceSum
	epoch := m.cancelled.at(h.lastCancelled()).epoch
	for i := h.lastCancelled(); i != none && m.cancelled.at(i).epoch == epoch; i = m.cancelled.at(i).before {
		c := m.cancelled.at(i)
		var place Place
		m.describePlace(&place, c.place, h.book, c.fare)
		sum.add(place.Price, 1)
	}

	sum.tickets.hadPaid = sum.tickets.paid == 0 && m.owesForPaidTicket(h, epoch)
	return m.totalWithFees(h, sum)
}

func (m *Map) hasCancelMarks() bool {
	found := false
	m.eachRemoved(func(c *cancelledTicket) { found = found || c.isMarked() })
	return found
}

// cancelMarks writes the marks to a snapshot, or reads them from it.
func (s *snapshot) cancelMarks() {
	const what = "key of a cancellation"
	sparse(s, what, s.m.eachRemoved, (*cancelledTicket).isMarked, func(c *cancelledTicket) { s.Words(what, &c.into) })
	s.Want(what, s.m.hasCancelMarks()) // an event without marks does not write this part
}
