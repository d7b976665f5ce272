package seatmap

import (
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/pages"
)

// The rule for payments, since feature.FinalRefusals: a refusal that tells a shop to give money back is final for
// KeyLifeMillis, and is never given while that payment has an order. So the receipts of payments are never forgotten
// early, and a remembered refusal gives way to the payment's order.
//
// A caller can mend some refusals of a confirmation: it sends the confirmation again under the same key, as a retake or
// with the right total. That second request is the mend. It is remembered under the key's successor (keys.go), so the
// refusal and its mends form a chain of receipts.

// maxKeptReceipts bounds the ledger Map.kept where it takes receipts over from other ledgers. The index of a ledger
// cannot number more than pages.Capacity.
const maxKeptReceipts = pages.Capacity / 2

// pays reports whether a buyer has paid when o is sent.
func (o Op) pays() bool { return o == OpSale || o == OpConfirm }

// LeavesKeyFree reports whether a refusal of op is never remembered at a feature level. Such a refusal says nothing
// about other attempts with the same key: they may still succeed.
func (c Code) LeavesKeyFree(op Op, level uint8) bool {
	switch c {
	case CodeOverloaded, CodeLimitReached, CodeInUse, CodeUnknownEvent, CodeWaitingRoom:
		return true
	case CodeUnknownChart:
		return op == OpMove && level >= feature.UnusedPlans
	case CodeInvalid:
		return level >= feature.FreeKeys
	case CodeNotOnSale:
		return level >= feature.FreeKeys && (level < feature.FinalRefusals || !op.pays())
	}
	return false
}

// mendable reports whether a confirmation with this refusal may be sent again with another body under its key.
func (c Code) mendable() bool { return c == CodeHoldExpired || c == CodeTotalMismatch }

// mendable reports whether the receipt is a refusal that another confirmation may follow under its key.
func (r *receipt) mendable() bool { return r.code.mendable() && r.state != beyondMending }

// IsRefundedAfter reports whether a code, as the answer to r, tells a shop to give the money back.
func (r *Request) IsRefundedAfter(code Code) bool {
	switch code {
	case CodeOK, CodeInGroup, CodeIdempotencyMismatch:
		return false
	case CodeTotalMismatch: // a confirmation can be mended instead
		return r.Op == OpSale
	case CodeHoldExpired: // a retake gets it if the event has moved to another chart
		return r.Op == OpConfirm && r.Retake
	}
	return r.Op.pays() && !code.LeavesKeyFree(r.Op, feature.FinalPayments)
}

// hasRoomFor reports whether another receipt of a payment can be kept. Confirmations have more room than sales, so that
// no rush of sales uses it up. The maps from before a move count, too: they are all in one snapshot, of a bounded size.
func (m *Map) hasRoomFor(op Op) bool {
	maxCount := m.limits.payments
	maxBytes := m.limits.paymentBytes
	if op == OpConfirm {
		maxCount += maxCount / 4
		maxBytes += maxBytes / 4
	}

	for v := m.moved; v != nil; v = v.before.moved {
		maxCount -= int(v.before.kept.records.Count())
		maxBytes -= v.before.kept.bytes
	}
	return int(m.kept.records.Count()) < maxCount && m.kept.bytes < maxBytes
}

// cannotBeFinal reports whether a payment's refusal must not be given, because there is no room to remember it.
func (m *Map) cannotBeFinal(req *Request, code Code) bool {
	return req.Op.pays() && req.CallerKey && m.level >= feature.FinalRefusals &&
		!code.LeavesKeyFree(req.Op, m.level) && !m.hasRoomFor(req.Op)
}

// keepMended keeps the refusals that lead from a request's key to its mend, if they are in a ledger that may lose them
// earlier than the mend.
func (m *Map) keepMended(d *decision) {
	for key := d.req.Key; key != d.key && m.kept.records.Count() < maxKeptReceipts; key = key.successor() {
		if _, _, kept := m.kept.find(key); kept {
			continue
		}

		// The copy is as young as the mend. It needs its own texts, since those of the original are dropped with it.
		r, in := m.receiptAnywhere(key)
		copied := *r
		copied.atMillis = d.now
		copied.about = uint32(m.text.put(in.text.get(text(r.about))))
		m.note(&m.kept, &copied)
	}
}

// lastMend returns the receipt of the newest mend of a key and the map that has it, or nil.
func (m *Map) lastMend(key Key) (last *receipt, in *Map) {
	for range maxMends {
		key = key.successor()
		r, keeper := m.receiptAnywhere(key)
		if r == nil {
			break
		}
		last, in = r, keeper
	}
	return last, in
}

// retire forgets the oldest receipt of a ledger, or moves it to the end of the kept receipts if a payment still needs
// it: a payment of a busy event, and a refusal that leads to a younger mend. It reports whether there was room.
func (m *Map) retire(l *ledger, now int64) bool {
	r := *l.records.At(l.records.Head)
	if now-r.atMillis < KeyLifeMillis && m.madeOrder(&r) {
		// Only an event at its limit of keys retires such a young receipt.
		if m.kept.records.Count() >= maxKeptReceipts {
			return false
		}
		// The copy is noted before the original is dropped, so that the order keeps its rosters (see tidy).
		m.note(&m.kept, &r)
	} else if l == &m.kept && r.mendable() {
		if mend, _ := m.lastMend(r.key); mend != nil && now-mend.atMillis < KeyLifeMillis {
			// A retry finds the mend only through this refusal, so the refusal must live as long. Its texts are copied,
			// since drop frees them.
			r.atMillis = mend.atMillis
			r.about = uint32(m.text.put(m.text.get(text(r.about))))
			m.drop(l)
			m.note(l, &r)
			return true
		}
	}

	m.drop(l)
	return true
}

// madeOrder reports whether a receipt is as old as the order that it is about. Receipts do not name their operation.
// An order from before feature.OrderHistory has no time, so any of its receipts may have made it.
func (m *Map) madeOrder(r *receipt) bool {
	if r.hold == none || r.state != HoldConfirmed {
		return false
	}
	confirmed := m.holds.at(r.hold).confirmedMicros()
	return confirmed == 0 || r.atMillis <= confirmed/microsPerMilli
}

// preferOrder replaces the remembered refusal of a payment with its order, if there is one by now. It changes nothing.
// A sale can have one, too: below feature.FinalPayments, a confirmation may mend its CodeTotalMismatch.
func (m *Map) preferOrder(d *decision) {
	number, ok := m.orderOfPayment(d)
	if !ok {
		return
	}

	expired := d.ans.Expired
	d.ans.Reset()
	d.ans.Expired = expired
	d.ans.Replayed = true

	r := receipt{revision: m.revision}
	m.describe(&r, number)
	m.answer(&r, d.ans, d.limit)
}

// orderOfPayment finds the order that a mend has made under the request's key, or that the request's hold has become
// with the request's reference.
func (m *Map) orderOfPayment(d *decision) (number uint32, ok bool) {
	if mend, in := m.lastMend(d.key); mend != nil && mend.code == CodeOK && mend.hold != none {
		// The mend may be in a map from before a move, in which the order had another number.
		return m.findHold(in.holds.at(mend.hold).id)
	}
	return m.orderOfReference(d.req)
}

// orderOfReference finds the order that a request's hold has become with the request's reference.
func (m *Map) orderOfReference(r *Request) (number uint32, ok bool) {
	number, ok = m.findNamed(r)
	if !ok || r.Reference == "" {
		return none, false
	}
	h := m.holds.at(number)
	return number, h.ordered() && m.text.get(h.reference) == r.Reference
}

// spentInGroup reports whether the event's group has given orders or a final refusal to the key of a payment.
func (r *Request) spentInGroup() bool { return r.BoxOffice != nil && r.BoxOffice.GroupAnswer != nil }

// refundedByGroup reports whether the event's group has refused a payment for good, and the payment has no order.
func (m *Map) refundedByGroup(r *Request) bool {
	if !r.spentInGroup() || *r.BoxOffice.GroupAnswer == CodeOK {
		return false
	}
	_, ordered := m.orderOfReference(r)
	return !ordered
}

// referToGroup refuses a payment, and names the answer that its key has got in the event's group.
func (m *Map) referToGroup(d *decision) {
	d.ans.Code = CodeIdempotencyMismatch
	d.ans.Revision = m.revision
	d.ans.Reason = "the key was used in the event's group"
	d.ans.Field = ""
	d.ans.Total = 0
	d.ans.Labels = append(d.ans.Labels[:0], d.req.BoxOffice.GroupAnswer.String())
}
