package seatmap

import "strconv"

// This file compares the total that a request expects to pay with the real total, and finds the total of an existing
// hold or order. totals.go computes the totals of places that are not taken yet.

// expectsTotal reports whether a request states its expected total. If the real total differs, nothing changes, and the
// answer has the real total. For a group's request the partition checks this, since only it knows the sum.
func (r *Request) expectsTotal() bool { return r.BoxOffice != nil && r.BoxOffice.ExpectedTotal.Said() }

// CheckTotal returns a refusal if the request expects a different total, or else OK.
func (r *Request) CheckTotal(total int64) Answer {
	if !r.expectsTotal() || r.BoxOffice.ExpectedTotal.Units() == total {
		return Answer{}
	}
	reason := "It costs " + strconv.FormatInt(total, 10) + " minor units in all."
	return Answer{Code: CodeTotalMismatch, Total: total, Reason: reason}
}

// checkTotal applies CheckTotal to a decision. A refusal puts the real total into the answer.
func (d *decision) checkTotal(total int64) Code {
	refusal := d.req.CheckTotal(total)
	if refusal.Code != CodeOK {
		d.ans.Total = refusal.Total
		d.ans.Reason = refusal.Reason
	}
	return refusal.Code
}

// checkHoldTotal checks the total of a hold that is to be paid, even if it has expired. It passes a part of a group's
// request, whose expected total is that of all parts.
func (m *Map) checkHoldTotal(d *decision, number uint32) Code {
	if !d.req.expectsTotal() || d.req.Group != GroupNone {
		return CodeOK
	}
	return d.checkTotal(m.totalAfter(d.req, number))
}

// totalAfter returns the total that a hold would have after a confirmation, which may waive the fees per order. If the
// hold is an order already, it keeps its fees.
func (m *Map) totalAfter(confirm *Request, number uint32) int64 {
	total := m.totalToPay(number)
	if confirm.WaivesOrderFees() && !m.holds.at(number).ordered() {
		// The order will not have the fees per order, so they are subtracted. totalToPay has just listed all fees.
		for _, fee := range m.scratch.priced.Fees {
			if fee.Per == FeePerOrder {
				total -= fee.Amount
			}
		}
	}
	return total
}

// totalToPay returns the total of a hold or order, and leaves its places and fees in m.scratch.priced.
func (m *Map) totalToPay(number uint32) int64 {
	// The total is computed as in every real answer. Answers are built from receipts, so this one is made up: it asks
	// for the hold's present places, or for its last places if it has expired.
	h := m.holds.at(number)
	epoch := h.epoch
	if h.state == HoldExpired {
		epoch-- // its places are in the roster of the epoch before it expired
	}
	state := HoldHeld
	if h.ordered() { // a fee may remain due for tickets that were removed
		state = h.state
	}
	shown := receipt{hold: number, state: state, epochOrTexts: epoch}

	priced := &m.scratch.priced
	priced.Reset()
	m.answer(&shown, priced, &withoutHistory) // a limit that lists no removed tickets
	return priced.Total
}
