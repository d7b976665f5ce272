package simulator

import (
	"fmt"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// payments checks the rule for payments, in log order: a refusal that tells a shop to give money back is final, and is
// never given while that payment has an order.
type payments struct {
	refused    map[requestName]seatmap.Code
	refunded   map[seatmap.Key]seatmap.Code // refusals that cannot be mended
	bought     map[seatmap.Key]bool
	references map[seatmap.ID]string // of the orders
}

func newPayments() payments {
	return payments{
		refused: map[requestName]seatmap.Code{}, refunded: map[seatmap.Key]seatmap.Code{},
		bought: map[seatmap.Key]bool{}, references: map[seatmap.ID]string{},
	}
}

func pays(q *seatmap.Request) bool { return q.Op == seatmap.OpSale || q.Op == seatmap.OpConfirm }

func mendable(code seatmap.Code) bool {
	return code == seatmap.CodeHoldExpired || code == seatmap.CodeTotalMismatch
}

// enter records the decision of a sale or confirmation, and returns any violation. Until a run has raised its feature
// level, refusals are final even if their payment gets an order under another key.
func (p *payments) enter(c *command.Command, a *seatmap.Answer, raised bool) string {
	q := &c.Request
	reference, ordered := p.references[q.ID]
	hasOrder := p.bought[q.Key] || ordered && q.Op == seatmap.OpConfirm && reference == q.Reference
	switch a.Code {
	case seatmap.CodeInvalid, seatmap.CodeOverloaded, seatmap.CodeIdempotencyMismatch, seatmap.CodeUnknownEvent:
	case seatmap.CodeOK:
		if !a.Created || a.Replayed {
			if !hasOrder {
				return "is answered with an order that it has not bought"
			}
			break
		}
		if code := max(p.refused[nameOf(c)], p.refunded[q.Key]); code != seatmap.CodeOK {
			return fmt.Sprintf("makes an order after it was refused with %s", code)
		}
		p.bought[q.Key], p.references[a.ID] = true, strings.Clone(q.Reference)
	default:
		if hasOrder && raised {
			return fmt.Sprintf("is refused with %s though it has an order", a.Code)
		}
		if q.CallerKey {
			p.refused[nameOf(c)] = a.Code
		}
		if q.CallerKey && !mendable(a.Code) {
			p.refunded[q.Key] = a.Code
		}
	}
	return ""
}

// redeliver plans what a shop sends after a refused payment: the mend of a late confirmation, and the first request
// again, perhaps when the sale has opened.
func (c *client) redeliver(cmd *command.Command, a *seatmap.Answer) {
	q := &cmd.Request
	if !pays(q) || !q.CallerKey || len(c.planned) > 4 {
		return
	}
	switch {
	case a.Code == seatmap.CodeHoldExpired && !q.Retake && !a.Replayed:
		mend := *cmd
		mend.Request.Retake = true
		mend.Request.Fingerprint = command.Fingerprint(&mend)
		c.planned = append(c.planned, mend, *cmd)
	case a.Code == seatmap.CodeNotOnSale && c.w.chance(80):
		c.planned = append(c.planned, *cmd)
	}
}
