package seatmap

import "github.com/parterre/parterre/actors/feature"

// GroupStep marks a request as one event's part of an all-or-nothing request about several events. The partition first
// lets each event try its part. If no event refuses, each event applies its part immediately afterwards, so the outcome
// equals the trial. GroupStep is never stored in a log.
type GroupStep uint8

// The steps.
const (
	GroupNone GroupStep = iota // it is about this event alone
	GroupTry                   // a trial: nothing is changed or remembered
	GroupDo
	GroupRecall // asks what has become of a payment's key in this event; nothing is decided
)

// recall answers with Replayed and the code with which a payment's key has got its order or its final refusal. It
// answers CodeUnknownOrder for a key that can still buy, and for the key of a request that was no payment.
func (m *Map) recall(d *decision) {
	// If a refused confirmation was corrected under its key, the last correction counts: see followMends.
	r, in := m.receiptAnywhere(d.key)
	for mends := 0; r != nil && r.mendable() && mends < maxMends; mends++ {
		r, in = m.receiptAnywhere(r.key.successor())
	}

	d.ans.Code = CodeUnknownOrder
	if r != nil && in.endsPayment(r) {
		d.ans.Code = r.code
		d.ans.Replayed = true
	}
}

// endsPayment reports whether the last receipt of a key shows an order, or gives a payment back.
func (m *Map) endsPayment(r *receipt) bool {
	if r.code == CodeOK {
		return r.state == HoldConfirmed
	}

	// The refusals of other requests are in the ledger recent.
	_, _, ofPayment := m.kept.find(r.key)
	return ofPayment && r.code != CodeInGroup
}

// tried answers a trial with its outcome and with the values that the parts must agree on: currency and deadline, or
// their price.
func (m *Map) tried(d *decision, code Code) {
	d.ans.Code = code
	d.ans.Revision = m.revision
	if code != CodeOK {
		return
	}

	d.ans.Currency = m.config.Currency
	if d.req.Op == OpHold {
		d.ans.ExpiresAtMillis = d.now + int64(m.config.HoldTTLSeconds)*1000
	}
	if d.req.Op == OpConfirm && d.req.expectsTotal() {
		if number, ok := m.findNamed(d.req); ok {
			d.ans.Total = m.totalAfter(d.req, number)
		}
	}
}

// inGroup reports whether a request tries to change a single hold that belongs to a group hold.
func (m *Map) inGroup(r *Request) bool {
	// Only the steps of its group may change such a hold. A joint request is no such step: it is about single holds.
	if !m.grouped || r.Group != GroupNone && !r.Joint || r.Op.ReadOnly() || r.Op.onlyMetadata() {
		return false
	}

	// The check must find every hold that the operation itself would find.
	number, ok := m.findOwn(r)
	findsAnyBuyer := r.Op == OpConfirm || r.Op == OpSplit
	if !ok && findsAnyBuyer && m.level >= feature.GroupKeys {
		number, ok = m.findNamed(r)
	}
	return ok && m.holds.at(number).grouped
}

// TakeConfirmedParts returns the ids of the parts of groups' holds that have become orders since the last call.
func (m *Map) TakeConfirmedParts() []ID {
	ids := m.confirmedParts
	m.confirmedParts = nil
	return ids
}

// HasOrder reports whether the event has an order of that id, even a cancelled order. It changes nothing.
func (m *Map) HasOrder(id ID) bool {
	number, found := m.findHold(id)
	return found && m.holds.at(number).ordered()
}

// OrderIDs yields each id for which HasOrder reports true.
func (m *Map) OrderIDs(yield func(ID) bool) {
	for number := range m.holds.high {
		if h := m.holds.at(number); h.ordered() && !yield(h.id) {
			return
		}
	}
}

// SpendsKey reports whether a key can buy nothing more after the confirmation r has got this answer.
func (r *Request) SpendsKey(code Code) bool {
	return code == CodeOK || code == CodeIdempotencyMismatch || r.IsRefundedAfter(code)
}
