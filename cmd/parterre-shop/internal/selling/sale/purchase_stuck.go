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
//  1. The shop opens a case of the kind CaseStuck, and writes what is known of the money into the journal. The step is
//     tried again after stuckPause.
//  2. Staff may deal with the money themselves, and close the case. From then on the shop no longer takes or refunds
//     this purchase's money by itself, since it cannot know what staff did.
//  3. If the purchase is still stuck and a refund is due, as after a return of tickets, the shop also opens a case of
//     the kind CaseHeld. It tells staff how much the buyer is to get.

// stuckPause is how long a purchase that needs a person waits until it is tried again by itself.
const stuckPause = 6 * time.Hour

// stuck opens a case for a purchase that cannot go on, and lets the purchase wait in its present step. why is the
// reason that staff read.
func (s *Sale) stuck(ctx context.Context, p *Purchase, why string) (jobs.Next, error) {
	openCase := s.openStuckCase(p, why)
	updateHeldCase, err := s.updateHeldCase(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	return jobs.Next{Wait: stuckPause, Write: store.InOrder(openCase, p.postStuck, updateHeldCase)}, nil
}

// presentCost returns what the purchase's orders cost, if the step Settle has just read them from the core. The cost is
// unknown if that step has not got so far, or if another step is stuck.
func (p *Purchase) presentCost() (cost int64, isKnown bool) {
	if p.justReadOrders == nil {
		return 0, false
	}
	return p.justReadOrders.total, true
}

// openStuckCase logs the purchase's CaseStuck, and returns the write that opens it in place of any other open one.
func (s *Sale) openStuckCase(p *Purchase, why string) func(*sql.Tx) error {
	// A closed case is never opened again. So the case is named after the cost: if tickets are returned after staff
	// have closed the case, the new cost gives a new case.
	name := ""
	if cost, isKnown := p.presentCost(); isKnown {
		name = fmt.Sprint(cost)
	}
	c := p.newCase(CaseStuck, name, p.Amount, why)
	s.logCase(c)

	dropOtherOpenCases := store.Statement(`delete from money_cases
		where purchase = $1 and kind = $2 and id != $3 and settled_at = 0`, p.ID, CaseStuck, c.ID)
	return store.InOrder(c.open, dropOtherOpenCases)
}

// updateHeldCase returns the write that opens the purchase's CaseHeld if a refund is due, and else drops it. It returns
// nil unless the purchase is sold, its cost is known, and staff have taken over its money.
func (s *Sale) updateHeldCase(ctx context.Context, p *Purchase) (func(*sql.Tx) error, error) {
	cost, isCostKnown := p.presentCost()
	if p.SoldAt == 0 || !isCostKnown || !p.isHandledByStaff {
		return nil, nil
	}

	// The cases must be read even if the step has used up its time.
	cases, err := s.cases(context.WithoutCancel(ctx), `purchase = $1`, p.ID)
	if err != nil {
		return nil, err
	}

	held := p.heldRefund(cost, cases)
	if held.Amount > 0 {
		return held.open, nil
	}
	return held.drop, nil
}

// heldRefund returns the case for the refund that the shop holds back, so that staff can say how they have paid it. Its
// amount is 0 if nothing is due. cases has the purchase's stored cases, open and closed.
//
// Say the buyer has paid 100 online, and the tickets that are left cost 60. Then 40 are due. If an open case about a
// failed refund already owes the buyer 15 of them, this case is about 25.
func (p *Purchase) heldRefund(cost int64, cases []Case) *Case {
	// A ledger compares all that was paid for a purchase with its cost. It gets the provider's sums as the shop has
	// stored them, since the provider may never answer again.
	storedSums := &pay.Payment{Captured: p.Captured, Refunded: p.Refunded, ChargedBack: p.ChargedBack}
	l := &ledger{p: p, money: storedSums, known: cases}
	overpaid := l.funds().surplusOver(cost)

	// Money that another open case already owes the buyer must not be paid twice.
	for i := range cases {
		c := &cases[i]
		if isOpen := c.SettledAt == 0; isOpen && c.IsOwed() && c.Kind != CaseHeld {
			overpaid.refund -= c.Amount
		}
	}

	// The amount includes what would go back to gift cards, and to the earlier purchase of an exchange. serial numbers
	// the cases of one kind, so that a refund after a closed case gets a new case.
	amount := max(0, overpaid.refund) + overpaid.toGiftCard + overpaid.toCredit
	const noDetail = ""
	return l.newCase(CaseHeld, l.serial(CaseHeld), amount, noDetail)
}

// postStuck writes what is known of a stuck purchase into the journal, which is the shop's bookkeeping. It starts from
// the sums in the purchase's row, and replaces one side with what the step Settle has just read. For a sold purchase
// that is the bill. For a purchase that is not sold yet, it is the money that the provider has taken.
func (p *Purchase) postStuck(tx *sql.Tx) error {
	justRead := p.justReadOrders
	if justRead == nil || (p.SoldAt == 0 && justRead.money == nil) { // nothing new is known
		return nil
	}

	stored, err := readPurchaseTotals(tx, `purchase = $1`, p.ID)
	if err != nil {
		return err
	}

	totals := &stored[0] // the purchase's only row
	if p.SoldAt > 0 {
		totals.bill = justRead.bill
	} else {
		totals.takeProviderSums(justRead.money)
	}
	return journal.Post(tx, p.ID, jobs.Now(), totals.rows(justRead.kinds)...)
}
