package sale

import (
	"context"
	"database/sql"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// mayHaveTickets reports whether a purchase that looks unfinished may have been finished before a recovery.
func (p *Purchase) mayHaveTickets() bool {
	return p.doubted > 0 && p.SoldAt == 0 && p.HasProvider() && p.Request.Instead == ""
}

// keepsWhatIsLeft reports whether a purchase keeps its other lines when one is lost. Once the money is taken, undoing
// them would void tickets that the buyer may have.
func (s *Sale) keepsWhatIsLeft(ctx context.Context, p *Purchase) (bool, error) {
	if !p.mayHaveTickets() {
		return false, nil
	}
	money, err := s.readPayment(ctx, p)
	return err == nil && money.Kept() > 0, err
}

// sellWhatIsLeft returns the step that marks such a purchase as sold, and leaves the rest of its money to staff.
func (p *Purchase) sellWhatIsLeft(sold *sold) jobs.Next {
	p.leaveOut(sold.never)
	p.Refused = nil
	return jobs.Next{Step: Settle, Write: store.InOrder(
		p.set(`sold_at = $2, lost = $3, reason = ''`, jobs.Now(), asJSON{append(p.lost, sold.never...)}),
		p.writeLines, p.doubt(0, whyPartly), p.tellOfLoss,
	)}
}

func (p *Purchase) tellOfLoss(tx *sql.Tx) error {
	return AddMail(tx, p.ID+"."+MailLost, p.ID, MailLost)
}

// voidGivenUp cancels the orders that a second restore has brought back after their purchases gave them up as lost.
// Their money has gone back, or waits for that.
func (r *Recovery) voidGivenUp(ctx context.Context, c *comparison) error {
	for _, back := range c.behind {
		p, err := r.sale.Find(ctx, back.Reference)
		if store.Optional(err) != nil {
			return err
		}
		first := Part{c.event, back.Order}
		isCopied := slices.ContainsFunc(c.ahead[p.ID], func(t *copied) bool { return t.order == back.Order })
		if !slices.Contains(p.lost, first) || isCopied { // repairEvent sees to those
			continue
		}
		for _, o := range c.orders.family(first) {
			for _, place := range o.Places {
				if err := c.void(ctx, r.sale.Core, o.Order, place.Ticket); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
