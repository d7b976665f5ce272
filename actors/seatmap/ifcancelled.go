package seatmap

import "fmt"

// This file has the condition of a sale that follows the cancellation of an order in one batch. A batch goes on after a
// refusal. Without the condition, the sale could then give the buyer a second ticket, or resell the order's offer.

// checkIfCancelled refuses a sale unless all orders in its field IfCancelled are cancelled. Neither refusal is
// remembered, so the sale can be sent again with the same key.
func (m *Map) checkIfCancelled(d *decision) Code {
	for _, id := range d.req.BoxOffice.IfCancelled {
		number, ok := m.findNamed(&Request{ID: id, Account: d.req.Account})
		if !ok || !m.holds.at(number).ordered() {
			return d.invalid("if_cancelled", fmt.Sprintf("the event has no order %s", id))
		}

		h := m.holds.at(number)
		if h.places > 0 {
			return d.refuse(CodeInUse, fmt.Sprintf("The order %s in if_cancelled still has tickets.", id))
		}
		if last := h.lastCancelled(); last != none && m.cancelled.at(last).why != RemovedCancelled {
			return d.refuse(CodeInUse, fmt.Sprintf(
				"The order %s in if_cancelled was not cancelled: its last ticket was resold or split off.", id))
		}
	}
	return CodeOK
}
