package sale

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

// stuckPause is how long a purchase that needs a person waits until it is tried again by itself.
const stuckPause = 6 * time.Hour

// stuck opens a case for a purchase that cannot go on, and pauses the purchase. The case is named after the order's
// cost, so that a settled case does not hide a later refund.
func (s *Sale) stuck(ctx context.Context, p *Purchase, why string) (jobs.Next, error) {
	cost := ""
	if p.settling != nil {
		cost = fmt.Sprint(p.settling.total)
	}
	c := p.newCase(CaseStuck, cost, p.Amount, why)
	s.logCase(c)
	dropOthers := store.Statement(`delete from money_cases
		where purchase = $1 and kind = $2 and id != $3 and settled_at = 0`, p.ID, CaseStuck, c.ID)
	next := jobs.Next{Wait: stuckPause, Write: store.InOrder(c.open, dropOthers, p.postStuck)}
	if !p.isSettledByHand || p.SoldAt == 0 || p.settling == nil {
		return next, nil
	}
	known, err := s.cases(context.WithoutCancel(ctx), `purchase = $1`, p.ID)
	if held := p.heldRefund(known); held.Amount > 0 {
		next.Write = store.InOrder(next.Write, held.open)
	} else {
		next.Write = store.InOrder(next.Write, held.drop)
	}
	return next, err
}

// heldRefund returns the case by which staff say how they have paid a refund, by the money as it was last seen. It does
// not wait for the provider, which may never answer again.
func (p *Purchase) heldRefund(known []Case) *Case {
	last := &pay.Payment{Captured: p.Captured, Refunded: p.Refunded, ChargedBack: p.ChargedBack}
	l := &ledger{p: p, money: last, known: known}
	back := l.funds().beyond(p.settling.total)
	for i := range known {
		if c := &known[i]; c.SettledAt == 0 && c.IsOwed() && c.Kind != CaseHeld {
			back.refund -= c.Amount
		}
	}
	return l.newCase(CaseHeld, l.serial(CaseHeld), max(0, back.refund)+back.toGiftCard+back.toCredit, "")
}

// postStuck books what is known of a stuck purchase. Of one that was sold that is its cost now, beside its money as it
// was last seen. Of one that was not, it is the money that the provider has taken.
func (p *Purchase) postStuck(tx *sql.Tx) error {
	sold := p.settling
	if sold == nil || p.SoldAt == 0 && sold.money == nil {
		return nil
	}
	stored, err := readPurchaseTotals(tx, `purchase = $1`, p.ID)
	if err != nil {
		return err
	}
	now := &stored[0]
	if p.SoldAt > 0 {
		now.bill = sold.bill
	} else {
		now.takeProviderSums(sold.money)
	}
	return journal.Post(tx, p.ID, jobs.Now(), now.rows(sold.kinds)...)
}
