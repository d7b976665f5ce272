package httpapi

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file chooses a problem's field "payment", which tells a shop what to do with the buyer's money. A payment is a
// confirmation or a sale. Only the log can ask for a refund (seatmap.Answer.Refund). Every other refusal that may
// concern a payment says "keep", and the problems of other requests lack the field.

// The values of the field.
const (
	paymentRefund = "refund"
	paymentKeep   = "keep"
)

// paymentWord returns the value of the field, or "" to leave it out.
func (p *problem) paymentWord(mayBePayment bool) string {
	switch {
	case p.mustRefund:
		return paymentRefund
	case mayBePayment:
		return paymentKeep
	}
	return ""
}

// keepIfHoldIsElsewhere withdraws the refund after a confirmation whose hold may belong to another route. An event or
// group knows its own holds for a day. So a younger hold that it does not know was made for another event, group or
// account, unless a restore has lost it. There the payment may have bought it, or may still buy it. The log cannot look
// there: that route may be in another partition. The refusal stays final on this route.
func (a *api) keepIfHoldIsElsewhere(p *problem, c *command.Command) {
	if p == nil || !p.mustRefund || p.code != codeUnknownHold {
		return
	}

	nowMillis := a.nodeMillis()
	isYoung := func(part command.Command) bool {
		ageMillis := nowMillis - part.Request.ID.Millis() // negative if the cluster's time was set back
		return max(ageMillis, -ageMillis) < seatmap.KeyLifeMillis
	}
	if isYoung(*c) || slices.ContainsFunc(c.Parts, isYoung) {
		p.mustRefund = false
		p.detail = cmp.Or(p.detail, "There is no such hold here.") + " The hold is less than a day old, so the payment " +
			"may have an order in another event, group or account. Keep the money, and send the payment to where the " +
			"hold was made. If that is here, the hold is lost, as after a restore. Then refund the payment unless it " +
			"has an order."
	}
}

// opMayPay reports whether an operation of a batch or stream may be a payment. op is 0 if it is not known.
func opMayPay(op seatmap.Op) bool {
	return op == seatmap.OpConfirm || op == seatmap.OpSale || op == 0
}

// requestMayPay reports whether a refused request is a payment, or a batch or stream that may carry payments. It looks
// at the path and not at the route, since a request with a wrong method or a slash at its end has no route.
func requestMayPay(r *http.Request, p *problem) bool {
	if r.Method != http.MethodPost && p.code != codeMethodNotAllowed {
		return false
	}

	path := strings.TrimSuffix(r.URL.Path, "/")
	return path == batchRoute || path == streamRoute ||
		strings.HasSuffix(path, "/orders") || strings.HasSuffix(path, "/sales")
}
