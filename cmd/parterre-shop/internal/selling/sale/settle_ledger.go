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

// This file is the second half of the step Settle. The first half (settle.go) has found what the purchase's orders
// cost, and has captured the payment. Then settleMoney, near the end of this file, does the rest:
//  1. newLedger adds up what was paid (funds), and divides what exceeds the cost by the ways back (surplus). Money that
//     needs a person becomes a Case, which staff see as an open item. settle_cases.go lists the kinds.
//  2. The provider is asked for its part of the surplus. refundFailed handles an error.
//  3. The step's last transaction calls ledger.write, which writes the cases and books the parts that go to gift cards
//     and to an earlier purchase. Staff pay out their part later; a case tells them to.
//
// Money goes back through the provider first, then by hand, then to gift cards, and last as credit. Each way gives back
// at most what came that way, except that staff also pay out for some gift cards that have ended. Say a buyer has paid
// 50.00 online, 20.00 in cash and 30.00 by gift card, and keeps tickets for 10.00. Of the surplus of 90.00, the
// provider refunds 50.00, staff hand out 20.00, and the card gets 20.00.
//
// "By hand" is money that staff take or give, at a till or by bank transfer. Credit is money that moves between
// purchases when tickets are exchanged: the old purchase lends it, and the new one borrows it. A case is "settled" when
// staff have closed it.

// undecidedFor is how long the provider may take to complete a refund that it answered with a failure.
const undecidedFor = 24 * time.Hour

// ledger is what one settling is to do with a purchase's money: what goes back by which way, and which cases apply.
type ledger struct {
	p     *Purchase
	money *pay.Payment // the payment, as the provider reports it
	known []Case       // the purchase's cases before this settling, open and settled ones
	found []Case       // the cases that apply now
	// refund is what the provider is to be asked to give back. It leaves out what has failed or was refused before:
	// staff may be paying that in another way.
	refund int64
	// toGiftCard and toCredit go back when the ledger is written. outstanding is what the buyer still has to pay, or,
	// below 0, what staff have to hand out.
	toGiftCard, toCredit, outstanding int64
	doubted                           int64 // would go back, and waits for staff after a recovery
	blocked, undecided                int64 // see the fields of these names in the type surplus
	newlyBlocked                      int64 // the part of blocked that the buyer has not been told of yet
}

// funds are what the shop has of a purchase's money.
type funds struct {
	// provider is what the provider has kept. outside is all other money: the sum of the purchase's Payments.
	provider, outside int64
	// These are parts of outside. gifts came from gift cards, and borrowed from the old tickets of an exchange. lent
	// went to later exchanges, and so is 0 or negative. The rest of outside is byHand.
	gifts, borrowed, lent int64
	// These are the parts of gifts whose cards have ended since (giftcard_ended.go). returned: the ticket that bought
	// the card was cancelled. undecided: staff have blocked the card without a reason. blocked: they have done so for
	// fraud.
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

// shareAmongCards adds amount, which gift cards have paid, to the surplus s. The shares of returned and of undecided
// cards come first. Staff pay these out, since nobody could spend the money on such a card. Valid cards follow, and
// cards that are blocked for fraud come last. If a returned card has paid 10.00 and a valid one 20.00, an amount of
// 25.00 is 10.00 from staff and 15.00 to the valid card.
func (f funds) shareAmongCards(s *surplus, amount int64) {
	// Staff may have paid out more than the provider and the tills have taken. That excess, paidOut, was the gift
	// cards' money, and has used up their shares in the same order. take returns how much of amount the rest of a share
	// covers, and lowers amount by that.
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
// It begins with the whole surplus, and then takes out of it what must not be sent now. add only notes a case; owe also
// takes the case's amount off l.refund. Both get the case's kind, the last part of its ID, its amount, and a detail for
// staff, which may be "". With the amount 0, they do nothing.
func newLedger(p *Purchase, money *pay.Payment, known []Case, total int64) *ledger {
	l := &ledger{p: p, money: money, known: known}
	back := l.funds().beyond(total)
	l.refund = back.refund
	l.toGiftCard = back.toGiftCard
	l.toCredit = back.toCredit
	l.blocked = back.blocked
	l.undecided = back.undecided

	// Note the refunds that have not reached the buyer. The money of a failed one is with the seller again, so it
	// counts as a surplus. owe keeps the shop from sending it a second time.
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

	// Note the buyer's complaints to the bank.
	for _, d := range money.Disputes {
		kind := CaseDispute
		if d.IsLost {
			kind = CaseLost
		}
		l.add(kind, d.ID, d.Amount, d.Why)
	}

	// Do not repeat a refund that the provider has refused or left unclear. The provider does not list these, so only
	// the cases from refundFailed tell of them. A refused refund waits for staff. An unclear refund waits until the
	// provider can no longer make it.
	for _, kind := range []string{CaseRefused, CaseUnclear} {
		c := l.find(p.caseID(kind, l.serial(kind)))
		if c != nil && (kind == CaseRefused || time.Since(time.UnixMilli(c.Since)) < undecidedFor) {
			l.owe(kind, l.serial(kind), l.refund, c.Detail)
		}
	}

	// Hold all money back if staff may have paid it already, since they have dealt with the purchase while it was stuck
	// (isSettledByHand). Do the same if a recovery has left the purchase in doubt.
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

	// If the payment's method takes no refunds any more, staff must send the money in another way.
	if isTooOld(money.RefundUntilMillis) {
		l.owe(CaseTooOld, l.serial(CaseTooOld), l.refund, "")
	}

	// Note what staff have to collect, or to hand out.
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

// caseID returns the ID of a case. The same cause gives the same ID in each settling, so it opens only one case.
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

// newCase works like Purchase.newCase, but names the payment as the provider shows it, if that name is known.
func (l *ledger) newCase(kind, name string, amount int64, detail string) *Case {
	c := l.p.newCase(kind, name, amount, detail)
	c.Payment = cmp.Or(l.money.Reference, c.Payment)
	return c
}

// serial returns the last part of the ID for a case of a kind that has no ID at the provider. It is the number of such
// cases that staff have settled: "0" at first, and "1" once they have settled that case, so that the next one is new.
//
// For an unclear refund it also has the number of the payment's refunds, as in "0.2". When another refund appears, the
// provider has made it after all. The ID then changes, and the old case no longer applies.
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

// find returns the known case with an ID, or nil.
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

// owe adds a case like add. If it does, it takes the amount off l.refund, so that the provider is not asked for it.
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
	// Drop the open cases that no longer apply. The ledger does not know the causes of some kinds, and leaves those
	// alone.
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

	// Open the cases that apply now, or bring their amounts up to date.
	for i := range l.found {
		if err := l.found[i].open(tx); err != nil {
			return err
		}
		if err := l.found[i].notifyBuyer(tx); err != nil {
			return err
		}
	}

	// Book the money that goes back without the provider and without staff.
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

// settleMoney gives back what was taken beyond the cost of the orders, and returns the end of the step Settle. sold has
// those orders with their total and their bill, and money is the payment at the provider. The payment's state decides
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

	// Have the provider refund its part. The ledger is then made again, from the payment that shows this refund.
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

	// Prepare two further writes. b has the next invoice, and stays empty for a purchase that gets no invoices.
	// reverseOldIncome is for orders that were imported from another system (import_books.go).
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

	// Put the step's last transaction together: the tickets and sums (finish), the ledger, and the invoice (bill).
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

// refundFailed handles an error from a refund. In two cases it opens a case and schedules another settling, in which
// newLedger finds that case and holds the refund back:
//   - The provider has refused the refund.
//   - The provider has left open whether it has made a partial refund. Sent again with a new idempotency key, that
//     refund could be made twice.
//
// Any other error is returned, and the step is tried again. That includes an undecided refund of all that is left,
// which is safe to repeat, since the provider refuses a second one.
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
