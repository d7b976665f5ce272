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
// file hands such a purchase over to staff:
//
//  1. The step, or Sale.do after the step's error, calls stuck. That opens a case of the kind CaseStuck, and writes
//     what is known of the money into the journal (postStuck). The step is tried again after stuckPause.
//  2. Staff may deal with the money themselves, and close the case. From then on the shop no longer takes or refunds
//     this purchase's money by itself, since it cannot know what staff did.
//  3. If the purchase is still stuck and a refund is due, as after a return of tickets, stuck also opens a case of the
//     kind CaseHeld. It tells staff how much the buyer is to get (heldRefund).
//
// Three names here have the word "settle", each in another sense:
//
//   - Case.SettledAt (the column settled_at) is when staff closed a case. It is 0 while the case is open.
//   - p.isSettledByHand says that staff have closed a CaseStuck of this purchase, as in 2 above.
//   - p.settling has the purchase's orders and their total cost, as the step Settle has just read them from the core.
//     It is nil if that step has not got so far, or if another step is stuck.

// stuckPause is how long a purchase that needs a person waits until it is tried again by itself.
const stuckPause = 6 * time.Hour

// stuck opens a case for a purchase that cannot go on, and lets the purchase wait in its present step. why is the
// reason that staff read.
func (s *Sale) stuck(ctx context.Context, p *Purchase, why string) (jobs.Next, error) {
	// A closed case is never opened again. So the case's ID includes what the orders cost now: if tickets are returned
	// after staff have closed the case, the new cost gives a new case.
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

	// Staff have taken over the money of this sold purchase, so a refund that is due needs a case of its own. That case
	// is dropped if nothing is due. The cases must be read even if the step has used up its time.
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

// heldRefund returns the case for the refund that the shop holds back, so that staff can say how they have paid it. Its
// amount is 0 if nothing is due. known has the purchase's stored cases, open and closed.
//
// Say the buyer has paid 100 online, and the tickets that are left cost 60. Then 40 are due. If an open case about a
// failed refund already owes the buyer 15 of them, this case is about 25.
func (p *Purchase) heldRefund(known []Case) *Case {
	// A ledger compares all that was paid for a purchase with its cost (settle_ledger.go). It gets the provider's sums
	// as the shop has stored them, since the provider may never answer again.
	last := &pay.Payment{Captured: p.Captured, Refunded: p.Refunded, ChargedBack: p.ChargedBack}
	l := &ledger{p: p, money: last, known: known}
	back := l.funds().beyond(p.settling.total) // what was paid beyond the cost, by the way in which it goes back

	// Money that another open case already owes the buyer must not be paid twice.
	for i := range known {
		if c := &known[i]; c.SettledAt == 0 && c.IsOwed() && c.Kind != CaseHeld {
			back.refund -= c.Amount
		}
	}

	// The amount includes what would go back to gift cards, and to the earlier purchase of an exchange. serial numbers
	// the cases of one kind, so that a refund after a closed case gets a new case.
	amount := max(0, back.refund) + back.toGiftCard + back.toCredit
	const noDetail = ""
	return l.newCase(CaseHeld, l.serial(CaseHeld), amount, noDetail)
}

// postStuck writes what is known of a stuck purchase into the journal, which is the shop's bookkeeping. It starts from
// the sums in the purchase's row, and replaces one side with what the step Settle has just read. For a sold purchase
// that is the bill. For a purchase that is not sold yet, it is the money that the provider has taken.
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
