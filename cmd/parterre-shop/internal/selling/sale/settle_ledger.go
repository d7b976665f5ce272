package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

// This file is the second half of settling. It compares all that was paid for a purchase (its funds) with what its
// orders cost, gives the surplus back, and opens cases for the money that needs a person.
//
// Credit is money that moves between purchases when tickets are exchanged: the old purchase lends it, and the new one
// borrows it. "By hand" is money that staff take or give, at a till or by bank transfer.

// undecidedFor is how long the provider may take to complete a refund that it answered with a failure.
const undecidedFor = 24 * time.Hour

// ledger compares all that was paid with what the order costs. Money goes back through the provider first, then from
// staff by hand, then to gift cards, and last to the purchase that has paid for an exchange. Each way gives back at
// most what came that way.
type ledger struct {
	p     *Purchase
	money *pay.Payment // the payment, as the provider reports it
	known []Case       // open and settled ones, as the table has them
	found []Case       // the cases that apply now
	// refund is what the provider is to be asked to give back. It leaves out what has failed or was refused before:
	// staff may be paying that in another way.
	refund int64
	// toGiftCard and toCredit go back when the ledger is written. outstanding becomes [Purchase.Outstanding].
	toGiftCard, toCredit, outstanding int64
	doubted                           int64 // would go back, and waits for staff after a recovery
	blocked, undecided                int64 // see the fields of these names in the type surplus
	newlyBlocked                      int64 // the share of blocked cards that the buyer has not been told of yet
}

// funds are what the shop has of a purchase's money.
type funds struct {
	// provider is what the provider has kept. outside is the sum of the purchase's rows in the table payments.
	provider, outside int64
	// These are parts of outside: from gift cards, from the old tickets of an exchange, and to later exchanges. lent is
	// not above 0.
	gifts, borrowed, lent int64
	// These are parts of gifts, from cards that have ended: returned, blocked without a reason, and blocked for fraud.
	returned, undecided, blocked int64
}

// funds returns a purchase's funds. provider is the sum that the provider has captured and not given back.
func (p *Purchase) funds(provider int64) funds {
	paid := p.Payments
	f := funds{
		provider: provider, outside: paid.Sum(), gifts: paid.By(Gift), borrowed: paid.borrowed(), lent: -p.ToExchanges(),
	}

	// Before the sale, each card gets its own share back, even if it has ended. So these three parts stay 0.
	if p.SoldAt > 0 {
		f.returned = paid.byCards(codes.Returned)
		f.undecided = paid.byCards(cardUndecided)
		f.blocked = paid.byCards(codes.Fraud)
	}
	return f
}

// byHand returns what staff have taken, less what they have paid out. It is below 0 if they have paid out money that
// came through the provider or from gift cards.
func (f funds) byHand() int64 { return f.outside - f.gifts - f.borrowed - f.lent }

// surplus says how money goes back: by the provider, by the hands of staff, to gift cards, and to an earlier purchase.
type surplus struct {
	refund, giveBack, toGiftCard, toCredit int64
	undecided                              int64 // the part of giveBack from gift cards that are blocked without a reason
	blocked                                int64 // goes to gift cards that are blocked for fraud, and so to nobody
}

// beyond returns the surplus of the funds over a total cost, divided by the ways in which it goes back.
func (f funds) beyond(total int64) (s surplus) {
	byHand := f.byHand()
	left := max(0, f.provider+f.outside-total) // the surplus that has no way yet

	// Credit goes back last, so it gets only what all other ways together cannot take.
	otherWays := max(0, f.provider+byHand+f.gifts)
	s.toCredit = min(f.borrowed, max(0, left-otherWays))
	left -= s.toCredit

	// If staff have paid out more than they took, the provider gives back that much less.
	s.refund = max(0, min(left, f.provider+min(0, byHand)))
	s.giveBack = min(left-s.refund, max(0, byHand))
	f.shareAmongCards(&s, min(left-s.refund-s.giveBack, f.gifts))
	return s
}

// shareAmongCards adds money that gift cards have paid to a surplus. Staff pay out the shares of ended cards first,
// since nobody could spend the money there. Valid cards follow, and cards that are blocked for fraud come last.
func (f funds) shareAmongCards(s *surplus, amount int64) {
	// Staff may have paid out more than the provider and the tills have taken. That excess was the gift cards' money,
	// and has used up their shares in the same order. take returns how much of amount a share still covers, and deducts
	// it.
	paidOut := max(0, -f.provider-f.byHand())
	take := func(share int64) int64 {
		taken := min(amount, max(0, share-paidOut))
		amount -= taken
		paidOut = max(0, paidOut-share)
		return taken
	}

	s.giveBack += take(f.returned)
	s.undecided = take(f.undecided)
	s.giveBack += s.undecided
	s.toGiftCard = take(f.gifts - f.returned - f.undecided - f.blocked)
	s.blocked = amount
}

// newLedger works out what goes back for a purchase that costs a total, and which cases apply. It moves no money.
//
// The calls of add and owe below name a case's kind, the last part of its ID, its amount, and a detail for staff, which
// may be "". A call with the amount 0 adds no case.
func newLedger(p *Purchase, money *pay.Payment, known []Case, total int64) *ledger {
	l := &ledger{p: p, money: money, known: known}
	back := l.funds().beyond(total)
	l.refund = back.refund
	l.toGiftCard = back.toGiftCard
	l.toCredit = back.toCredit
	l.blocked = back.blocked
	l.undecided = back.undecided

	// The money of a failed refund is with the seller again, so it counts as a surplus. owe keeps the shop from sending
	// it a second time.
	for _, r := range money.Refunds {
		switch r.State {
		case pay.RefundFailed:
			l.owe(CaseFailed, r.ID, min(r.Amount, l.refund), r.Why)
		case pay.RefundUnfunded:
			l.add(CaseUnfunded, r.ID, r.Amount, "")
		case pay.RefundPending:
			l.add(CasePending, r.ID, r.Amount, "")
		}
	}

	for _, d := range money.Disputes {
		kind := CaseDispute
		if d.IsLost {
			kind = CaseLost
		}
		l.add(kind, d.ID, d.Amount, d.Why)
	}

	// The provider lists no refund that it has refused or left undecided. Only the cases from refundFailed tell of
	// those. A refused refund waits for staff. An unclear refund waits until the provider can no longer make it.
	for _, kind := range []string{CaseRefused, CaseUnclear} {
		c := l.find(p.caseID(kind, l.serial(kind)))
		if c != nil && (kind == CaseRefused || time.Since(time.UnixMilli(c.Since)) < undecidedFor) {
			l.owe(kind, l.serial(kind), l.refund, c.Detail)
		}
	}

	// No money moves by itself if staff may have paid it already, or if a recovery has left it in doubt.
	l.holdBlocked()
	if p.isSettledByHand {
		l.add(CaseHeld, l.serial(CaseHeld), l.refund+l.toGiftCard+l.toCredit, "")
		l.refund = 0
		l.toGiftCard = 0
		l.toCredit = 0
	}
	if p.doubted > 0 && p.SoldAt > 0 { // settling the recovery's case lets the money go
		l.doubted = l.refund + l.toGiftCard + l.toCredit
		l.refund = 0
		l.toGiftCard = 0
		l.toCredit = 0
	}

	if isTooOld(money.RefundUntilMillis) {
		l.owe(CaseTooOld, l.serial(CaseTooOld), l.refund, "")
	}

	missing := max(0, total-l.covered())
	l.add(CaseMissing, l.serial(CaseMissing), missing, "")
	l.add(CaseGiveBack, l.serial(CaseGiveBack), back.giveBack, "")
	l.outstanding = missing - back.giveBack
	return l
}

// holdBlocked deals with a refund that would go to gift cards which are blocked for fraud. While the purchase's other
// money waits for staff, this share waits too, with a case of its own. Staff cannot pay that case out. Once they settle
// it, the share is booked to the cards.
func (l *ledger) holdBlocked() {
	p := l.p
	// The case is named after all that has gone or is to go to such cards, so a later refund gets a new case.
	name := fmt.Sprint(p.ToBlockedCards() + l.blocked)

	// The buyer was told of a share when its case was opened, and is not told again.
	l.newlyBlocked = l.blocked
	for i := range l.known {
		if c := &l.known[i]; c.Kind == CaseBlocked && (c.SettledAt == 0 || c.ID == p.caseID(CaseBlocked, name)) {
			l.newlyBlocked = max(0, l.blocked-c.Amount)
		}
	}

	if (p.isSettledByHand || p.IsDoubted()) && l.add(CaseBlocked, name, l.blocked, "") {
		l.blocked = 0
	}
}

// covered returns how much of the cost counts as paid: the money that was taken and not refunded, and the missing sums
// that staff have waived.
func (l *ledger) covered() int64 {
	return l.money.Captured - l.money.Refunded + l.p.Payments.Sum() + l.waived(CaseMissing)
}

// funds returns the purchase's funds, without the sums that staff were to give back and have settled without paying.
func (l *ledger) funds() funds {
	f := l.p.funds(l.money.Kept())
	f.outside -= l.waived(CaseGiveBack)
	return f
}

func (p *Purchase) caseID(kind, name string) string { return p.ID + "/" + kind + "/" + name }

func (p *Purchase) newCase(kind, name string, amount int64, detail string) *Case {
	c := &Case{
		ID: p.caseID(kind, name), Kind: kind, Purchase: p.ID, Event: p.Event,
		Amount: amount, Currency: p.Currency, Detail: detail,
	}
	if p.HasProvider() {
		c.Payment = p.Payment
	}
	return c
}

func (l *ledger) newCase(kind, name string, amount int64, detail string) *Case {
	c := l.p.newCase(kind, name, amount, detail)
	c.Payment = cmp.Or(l.money.Reference, c.Payment)
	return c
}

// serial returns the last part of the ID for a case of a kind that has no ID at the provider. It is the number of such
// cases that staff have settled, so a later case gets a new ID. For an unclear refund it also has the number of the
// payment's refunds: when another appears, the provider has made it after all, and the old case no longer applies.
func (l *ledger) serial(kind string) string {
	settled := 0
	for i := range l.known {
		if c := &l.known[i]; c.Kind == kind && c.SettledAt > 0 {
			settled++
		}
	}

	if kind == CaseUnclear {
		return fmt.Sprintf("%d.%d", settled, len(l.money.Refunds))
	}
	return fmt.Sprint(settled)
}

func (l *ledger) find(id string) *Case {
	if i := slices.IndexFunc(l.known, func(c Case) bool { return c.ID == id }); i >= 0 {
		return &l.known[i]
	}
	return nil
}

// waived sums up the cases of a kind that staff have settled without moving money.
func (l *ledger) waived(kind string) (sum int64) {
	for i := range l.known {
		if c := &l.known[i]; c.SettledAt > 0 && c.Kind == kind {
			sum += c.Amount
		}
	}
	return sum
}

// add adds a case to those that apply now, and reports true. It adds nothing, and reports false, if the amount is not
// above 0 or staff have settled the case already.
func (l *ledger) add(kind, name string, amount int64, detail string) bool {
	c := l.newCase(kind, name, amount, detail)
	if known := l.find(c.ID); amount <= 0 || (known != nil && known.SettledAt > 0) {
		return false
	}
	l.found = append(l.found, *c)
	return true
}

// owe adds a case for money that the provider is not to be asked for.
func (l *ledger) owe(kind, name string, amount int64, detail string) {
	if l.add(kind, name, amount, detail) {
		l.refund -= amount
	}
}

// await drops the case for missing money. It is called while the shop still waits for the buyer's bank transfer.
func (l *ledger) await() {
	l.found = slices.DeleteFunc(l.found, func(c Case) bool { return c.Kind == CaseMissing })
}

// write writes the cases, and books what goes back to gift cards and to an earlier purchase.
func (l *ledger) write(tx *sql.Tx) error {
	// A case ends with its cause. The ledger does not know the causes of some kinds, and leaves those cases alone.
	for i := range l.known {
		c := &l.known[i]
		isFromElsewhere := c.Kind == CaseUnknown || c.Kind == CaseRestored || c.Kind == CaseUnfinished ||
			c.Kind == CaseUnreserved
		stillApplies := slices.ContainsFunc(l.found, func(f Case) bool { return f.ID == c.ID })
		if isFromElsewhere || stillApplies {
			continue
		}
		if err := c.drop(tx); err != nil {
			return err
		}
	}

	for i := range l.found {
		if err := l.found[i].open(tx); err != nil {
			return err
		}
		if err := l.found[i].notifyBuyer(tx); err != nil {
			return err
		}
	}

	if err := returnToGiftCards(tx, l.p.ID, l.toGiftCard); err != nil {
		return err
	}
	if err := returnToCardsIn(tx, l.p.ID, l.blocked, codes.Fraud); err != nil {
		return err
	}
	return l.p.returnCredit(tx, l.toCredit)
}

// owed returns what the buyer has yet to get, and the provider is not sending. It leaves out a held refund, which staff
// may have paid already.
func (l *ledger) owed() (sum int64) {
	for i := range l.found {
		if c := &l.found[i]; c.IsOwed() && c.Kind != CaseHeld {
			sum += c.Amount
		}
	}
	return sum + l.doubted
}

// newlyFailed returns the sum of the failed refunds that had no case yet.
func (l *ledger) newlyFailed() (sum int64) {
	for i := range l.found {
		if c := &l.found[i]; c.Kind == CaseFailed && l.find(c.ID) == nil {
			sum += c.Amount
		}
	}
	return sum
}

// unfunded returns the sum of the refunds that wait for the seller's balance.
func unfunded(money *pay.Payment) (sum int64) {
	for _, r := range money.Refunds {
		if r.State == pay.RefundUnfunded {
			sum += r.Amount
		}
	}
	return sum
}

// notifyBuyer queues a mail for a case that breaks a promise to the buyer: a refund has failed, or the provider has
// refused a refund that the mail about a cancelled event had announced. Other refused refunds get no mail here, since
// the mail about the returned tickets tells of them. If the payment is too old for a refund, the buyer always gets the
// mail, which asks for a bank account.
func (c *Case) notifyBuyer(tx *sql.Tx) error {
	needsMail := c.Kind == CaseFailed || c.Kind == CaseTooOld
	if c.Kind == CaseRefused {
		err := tx.QueryRow(`select exists (select 1 from mails where purchase = $1 and template = $2)`,
			c.Purchase, mailCancellationWithRefund).Scan(&needsMail)
		if err != nil {
			return err
		}
	}
	if !needsMail {
		return nil
	}

	// Each settling comes here again. The mail is named after the case, so it is queued once.
	return AddMail(tx, strings.ReplaceAll(c.ID, "/", "."), c.Purchase, MailOwed)
}

// report logs the cases that are new, except for the two kinds that are everyday business.
func (s *Sale) report(l *ledger) {
	for i := range l.found {
		if c := &l.found[i]; c.Kind != CasePending && c.Kind != CaseGiveBack && l.find(c.ID) == nil {
			s.logCase(c)
		}
	}
}

func (s *Sale) logCase(c *Case) {
	s.Log.Warn("money needs a person: see the staff's page Open items", "kind", c.Kind, "purchase", c.Purchase,
		"payment", c.Payment, "amount", c.Amount, "currency", c.Currency, "detail", c.Detail)
}

// settleMoney gives back what was taken beyond the order's cost, and finishes the purchase. The payment's state decides
// what is to be done, since the provider forgets idempotency keys after a day.
func (s *Sale) settleMoney(
	ctx context.Context, p *Purchase, t *jobs.Task, sold *soldOrders, money *pay.Payment,
) (jobs.Next, error) {
	var known []Case
	var err error
	if p.hasCases {
		if known, err = s.cases(ctx, `purchase = $1`, p.ID); err != nil {
			return jobs.Next{}, err
		}
	}

	l := newLedger(p, money, known, sold.total)
	if l.refund > 0 {
		// The key counts the earlier refunds. So a repeated step sends the same key until the payment shows this
		// refund, and no second refund is made before that.
		key := p.key(t, fmt.Sprint("refund", len(money.Refunds)))
		if money, err = s.providerOf(p).Refund(ctx, key, money, l.refund); err != nil {
			return s.refundFailed(l, t, err)
		}
		l = newLedger(p, money, known, sold.total)
	}

	// Only a purchase that gets invoices has a Billing. For all others, b stays empty.
	var b billingUpdate
	if p.Billing != "" {
		if b, err = s.planBilling(ctx, p, sold, l); err != nil {
			return jobs.Next{}, err
		}
	}
	reverseOldIncome, err := s.reverseOldIncome(ctx, p, sold)
	if err != nil {
		return jobs.Next{}, err
	}

	s.report(l)
	next := s.finish(ctx, p, sold, l)
	next.Write = store.InOrder(next.Write, l.write)
	if p.Billing != "" {
		next = s.bill(p, b, next)
	}
	// l.post enters the purchase's new sums into the shop's accounts, in the same transaction.
	next.Write = store.InOrder(next.Write, func(tx *sql.Tx) error { return l.post(tx, b.invoice) }, reverseOldIncome)

	// If this step books payments or an invoice, the purchase's record in the cluster must be rewritten. The record
	// must never be ahead of the database, so that is left to another settling, after these rows are committed.
	booksPayments := l.toGiftCard+l.blocked+l.toCredit > 0
	if booksPayments || b.invoice != nil || b.isPaid {
		next.Step = Settle
		next.Wait = 0
	}
	return next, nil
}

// refundFailed handles an error from a refund. If the provider has refused it, or has left open whether it was made, it
// opens a case and schedules another settling. An undecided partial refund must not be sent again with a new
// idempotency key, since it could be made twice. A refund of all that is left is safe, since the provider refuses a
// second one. So that error is returned, as any other is, and the step is tried again.
func (s *Sale) refundFailed(l *ledger, t *jobs.Task, err error) (jobs.Next, error) {
	kind := CaseRefused
	switch {
	case errors.Is(err, pay.ErrRefused):
	case errors.Is(err, pay.ErrUndecided) && l.refund < l.money.Captured-l.money.Refunded:
		kind = CaseUnclear
	default:
		return jobs.Next{}, err
	}

	t.Round++ // the provider would repeat its answer for the same key
	c := l.newCase(kind, l.serial(kind), l.refund, pay.Reason(err))
	s.logCase(c)

	// The case is dropped first, so that its time begins anew: undecidedFor counts from the last try.
	return jobs.Next{Step: Settle, Write: store.InOrder(c.drop, c.open)}, nil
}
