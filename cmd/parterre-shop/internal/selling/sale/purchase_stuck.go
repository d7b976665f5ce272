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

// A purchase is stuck if its step cannot succeed without a person, as when the provider does not know its payment. This
// file opens a case for staff, and writes what is known of the money into the journal.
//
// p.settling has the purchase's orders as the step Settle has just read them. It is nil if the step got stuck before
// that, or was another step.

// stuckPause is how long a purchase that needs a person waits until it is tried again by itself.
const stuckPause = 6 * time.Hour

// stuck opens a case for a purchase that cannot go on, and pauses the purchase. The case's ID includes what the orders
// cost now. So if staff settle the case and tickets are returned later, the new cost gives a new case.
func (s *Sale) stuck(ctx context.Context, p *Purchase, why string) (jobs.Next, error) {
	cost := ""
	if p.settling != nil {
		cost = fmt.Sprint(p.settling.total)
	}
	c := p.newCase(CaseStuck, cost, p.Amount, why)
	s.logCase(c)

	// The new case replaces the purchase's open cases of this kind that were about another cost.
	dropOthers := store.Statement(`delete from money_cases
		where purchase = $1 and kind = $2 and id != $3 and settled_at = 0`, p.ID, CaseStuck, c.ID)
	next := jobs.Next{Wait: stuckPause, Write: store.InOrder(c.open, dropOthers, p.postStuck)}
	if !p.isSettledByHand || p.SoldAt == 0 || p.settling == nil {
		return next, nil
	}

	// The shop moves no money of an order that staff have settled by hand. So a refund that has become due since then
	// needs a case of its own. The read must also work if the step has used up its time.
	known, err := s.cases(context.WithoutCancel(ctx), `purchase = $1`, p.ID)
	if err != nil {
		return jobs.Next{}, err
	}
	if held := p.heldRefund(known); held.Amount > 0 {
		next.Write = store.InOrder(next.Write, held.open)
	} else {
		next.Write = store.InOrder(next.Write, held.drop)
	}
	return next, nil
}

// heldRefund returns a case for the refund that the shop holds back, so that staff can say how they have paid it. known
// has the purchase's stored cases. The amount follows from the stored sums, since the provider may never answer again.
func (p *Purchase) heldRefund(known []Case) *Case {
	last := &pay.Payment{Captured: p.Captured, Refunded: p.Refunded, ChargedBack: p.ChargedBack}
	l := &ledger{p: p, money: last, known: known}
	back := l.funds().beyond(p.settling.total) // what was paid beyond the cost, by the way in which it goes back

	// Money that another open case already owes the buyer must not be paid twice.
	for i := range known {
		if c := &known[i]; c.SettledAt == 0 && c.IsOwed() && c.Kind != CaseHeld {
			back.refund -= c.Amount
		}
	}
	// The amount includes what would go back to gift cards, and to the earlier purchase of an exchange.
	amount := max(0, back.refund) + back.toGiftCard + back.toCredit
	const noDetail = ""
	return l.newCase(CaseHeld, l.serial(CaseHeld), amount, noDetail)
}

// postStuck writes what is known of a stuck purchase into the journal. For a sold purchase it posts the present bill,
// beside the money as it was last seen. For any other purchase it posts the money that the provider has taken.
func (p *Purchase) postStuck(tx *sql.Tx) error {
	sold := p.settling
	if sold == nil || (p.SoldAt == 0 && sold.money == nil) { // nothing new is known
		return nil
	}

	stored, err := readPurchaseTotals(tx, `purchase = $1`, p.ID)
	if err != nil {
		return err
	}

	totals := &stored[0] // the purchase's only row
	if p.SoldAt > 0 {
		totals.bill = sold.bill
	} else {
		totals.takeProviderSums(sold.money)
	}
	return journal.Post(tx, p.ID, jobs.Now(), totals.rows(sold.kinds)...)
}
