package seatmap

import "github.com/parterre/parterre/actors/feature"

// This file has one event's side of requests about a group of events, which are sold together. A payment is a sale or a
// confirmation. After its final refusal the money goes back, so its idempotency key must then buy nothing, whether it
// is sent to the group or to a single event.

// GroupStep marks a request as one event's part of an all-or-nothing request about several events. The partition first
// lets each event try its part. If no event refuses, each event applies its part immediately afterwards, so the outcome
// equals the trial. GroupStep is never stored in a log.
type GroupStep uint8

// The steps.
const (
	GroupNone   GroupStep = iota // it is about this event alone
	GroupTry                     // a trial: nothing is changed or remembered
	GroupDo                      // the real decision; also sent to an event that must remember its refusal
	GroupRecall                  // asks what has become of a payment's key in this event; nothing is decided
)

// recall answers GroupRecall. If the key belongs to a payment that got an order or a final refusal in this event, the
// answer has that code, and Replayed. Otherwise it is CodeUnknownOrder: the key can still buy, or was no payment's.
func (m *Map) recall(d *decision) {
	// A refused confirmation may have been corrected under the same key. Each correction, or mend, is stored under a
	// key that is derived from the key before (its successor), and the last one counts. owner is the map that has the
	// receipt: m, or the event's map from before a move.
	r, owner := m.receiptAnywhere(d.key)
	for mends := 0; r != nil && r.mendable() && mends < maxMends; mends++ {
		r, owner = m.receiptAnywhere(r.key.successor())
	}

	d.ans.Code = CodeUnknownOrder
	if r != nil && owner.endsPayment(r) {
		d.ans.Code = r.code
		d.ans.Replayed = true
	}
}

// endsPayment reports whether the last receipt of a key shows an order, or a refusal after which the money goes back.
func (m *Map) endsPayment(r *receipt) bool {
	if r.code == CodeOK {
		return r.state == HoldConfirmed
	}

	// m.kept has the refusals of payments, and m.recent those of other requests. CodeInGroup ends nothing: it only
	// sends the caller to the group.
	_, _, ofPayment := m.kept.find(r.key)
	return ofPayment && r.code != CodeInGroup
}

// answerTrial fills in the answer to a trial. A success has what the partition needs to compare or add up the parts:
// the currency, and the deadline of a new hold or the total of a confirmation.
func (m *Map) answerTrial(d *decision, code Code) {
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
	// A hold that is part of a group hold may be changed only by a request to the whole group. A joint request is not
	// one: it also has several parts, but names holds that were made one by one. m.grouped is false if the event has no
	// part of any group hold.
	isForWholeGroup := r.Group != GroupNone && !r.Joint
	if !m.grouped || isForWholeGroup || r.Op.ReadOnly() || r.Op.onlyMetadata() {
		return false
	}

	// The check must find every hold that the operation itself would find. findOwn finds only those of the request's
	// buyer, and findNamed those of any buyer.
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
	for number := range m.holds.high { // all records that were ever used
		if h := m.holds.at(number); h.ordered() && !yield(h.id) {
			return
		}
	}
}

// SpendsKey reports whether a key can buy nothing more after the confirmation r has got this answer.
func (r *Request) SpendsKey(code Code) bool {
	return code == CodeOK || code == CodeIdempotencyMismatch || r.IsRefundedAfter(code)
}
