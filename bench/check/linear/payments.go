package linear

import (
	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// payment names a payment: by its key, or by its hold and reference.
type payment struct {
	key, reference uint64
	hold           history.ID
}

// namesOf returns the names that a confirmation gives to its payment.
func namesOf(o *history.Op) (names []payment) {
	if o.Kind == history.KindConfirm && o.Key != 0 {
		names = append(names, payment{key: o.Key})
	}
	if o.Kind == history.KindConfirm && o.Reference != 0 {
		names = append(names, payment{hold: o.ID, reference: o.Reference})
	}
	return names
}

// checkPayments looks for a confirmation that was told to give the money back, although its payment had an order
// before it was called. A retry counts with its own call, so this comes before mergeRetries.
func (e *event) checkPayments() {
	orders := map[payment]*history.Op{}
	for _, o := range e.ops {
		for _, name := range namesOf(o) {
			if first := orders[name]; o.Outcome == history.Done && (first == nil || o.Returned < first.Returned) {
				orders[name] = o
			}
		}
	}
	for _, o := range e.ops {
		if o.Outcome != history.Refused || !mayRefund(o.Code) {
			continue
		}
		for _, name := range namesOf(o) {
			if order := orders[name]; order != nil && order.Returned < o.Called {
				e.broken(rules.Retries, []*history.Op{order, o},
					"a payment that has an order was refused with %s", o.Code)
				break
			}
		}
	}
}

// mayRefund reports whether a shop may give the money back after a confirmation has got this code.
func mayRefund(code history.Code) bool {
	switch code {
	case history.CodeSeatUnavailable, history.CodeNotEnoughSeats, history.CodeNotOnSale, history.CodeBuyerLimit,
		history.CodeHoldConfirmed, history.CodeHoldExpired, history.CodeHoldReleased, history.CodeUnknownHold:
		return true
	}
	return false
}
