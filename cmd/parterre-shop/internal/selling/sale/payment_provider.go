package sale

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

// This file finds out whether a buyer has paid, and decides how the purchase goes on. The shop reads the payment at the
// provider, which is called a look. A webhook is only a hint that a look is due. The shop also looks without a hint,
// since a webhook may be lost.
//
// In the SQL, busy = 1 means that a worker is running the purchase's step, and due is when the next step runs.
// stale = 1 tells that worker that news came meanwhile, so that it runs the step again. A mark is one state of a refund
// or a dispute, and the column marks lists those that the shop has settled.

const (
	// maxLookPause is the longest pause between two looks at a payment.
	maxLookPause = time.Hour
	// hintedLook is the shortest pause while webhooks come.
	hintedLook = 2 * time.Minute
	// lastLook is how long before a hold's end its payment is looked at, so that a lost webhook costs nobody the
	// places.
	lastLook = 10 * time.Second
	// atOnce is a value of the column due that puts a row before all others, such as the refunds of a cancelled event.
	atOnce = 1
)

// Providers returns all providers whose keys are set, first the provider that takes new payments.
func (s *Sale) Providers() pay.Providers {
	if s.Pay == nil {
		return s.Former
	}
	return append(pay.Providers{s.Pay}, s.Former...)
}

// providerOf returns the provider that has a purchase's payment. It is not nil once readPayment has succeeded.
func (s *Sale) providerOf(p *Purchase) pay.Provider { return s.Providers().Named(p.Provider) }

// readPayment reads a purchase's payment at its own provider. No other provider is asked in its place.
func (s *Sale) readPayment(ctx context.Context, p *Purchase) (*pay.Payment, error) {
	provider := s.providerOf(p)
	if provider == nil {
		return nil, fmt.Errorf("%s has this payment, and %w", p.Provider, pay.ErrNoKeys)
	}
	return provider.Read(ctx, p.Payment)
}

// pay looks at a purchase's payment, and returns the next step. It runs in the steps Pay and Arriving. It also runs in
// the step Back if an offer of the waiting list has ended during an outage.
func (s *Sale) pay(ctx context.Context, p *Purchase, t *jobs.Task) (jobs.Next, error) {
	money, err := s.readPayment(ctx, p)
	if errors.Is(err, pay.ErrBusy) && p.Step == Pay && (!p.IsOffer() || p.IsHeld()) {
		// The provider has too many requests. The buyer may have paid in time, so the places stay held until the
		// payment can be read. Only an offer of the waiting list is not kept beyond its end.
		return s.putOff(ctx, p, t, crowdedPause, keptForRead)
	}
	if err != nil {
		return jobs.Next{}, err
	}

	// The first case that fits decides. A payment that has come is accepted even after the deadline.
	hasCome := money.State == pay.Authorised || money.State == pay.Paid
	switch {
	case money.State == pay.Arriving: // the hold may end meanwhile, and is not released: confirm can take it again
		return s.lookAgain(p, Arriving), nil
	case money.Bounced || (money.State == pay.Cancelled && p.Step == Arriving): // the bank has said no
		next := p.undo(ReasonPaymentFailed)
		mailUnpaid := func(tx *sql.Tx) error { return AddMail(tx, p.ID+".unpaid", p.ID, MailUnpaid) }
		next.Write = store.InOrder(next.Write, mailUnpaid)
		return next, nil
	case p.Reason != "": // the places were given back while the money was on its way
		return jobs.Next{Step: Settle}, nil
	case !hasCome && p.hasEndedInOutage(t):
		return p.undo(ReasonOfferEnded), nil
	case money.State == pay.Cancelled || p.isHandledByStaff: // staff may have refunded it, or sold other tickets
		return p.undo(ReasonPaymentLost), nil
	case hasCome:
		return s.acceptPayment(ctx, p, money)
	case time.Since(time.UnixMilli(p.PayUntil)) >= s.Grace:
		return s.undoUnpaid(ctx, p)
	case p.Request.ByStaff: // the buyer has got a link for paying
		return s.awaitLink(ctx, p)
	}
	return s.lookAgain(p, Pay), nil
}

// nextLook returns how long to wait before the next look at a payment. The wait is as long as the payment is old, so
// the pauses double. While webhooks are arriving, the shortest wait is longer: in a rush, the provider's limited reads
// are needed for those who have paid.
func (s *Sale) nextLook(age time.Duration, holdEnds int64) time.Duration {
	minWait := s.Look
	if time.Since(time.UnixMilli(s.lastWebhook.Load())) < hintedLook {
		minWait = max(minWait, hintedLook)
	}

	wait := min(max(minWait, age), maxLookPause)

	// Two looks are never skipped: just before the hold ends, and when the grace for a late payment ends.
	left := time.Until(time.UnixMilli(holdEnds))
	for _, moment := range []time.Duration{left - lastLook, left + s.Grace} {
		if moment > 0 {
			return min(wait, moment)
		}
	}
	return wait
}

// lookAgain schedules the next look at a payment: later, or at once if a hint came while the payment was read.
func (s *Sale) lookAgain(p *Purchase, step string) jobs.Next {
	wait := s.nextLook(time.Since(time.UnixMilli(p.askedAt)), p.PayUntil)
	return jobs.Next{Step: step, Wait: wait, Write: p.hurryIfStale()}
}

// hurryIfStale returns the function that ends a purchase's wait if news came while its step ran.
func (p *Purchase) hurryIfStale() func(*sql.Tx) error {
	return store.Statement(`update purchases set stale = 0, due = $2 where purchase = $1 and stale = 1`, p.ID, atOnce)
}

// acceptPayment returns the step Confirm for a payment that has come. If a performance is over, the card looks stolen
// or a limit is exceeded, it returns the step Undo, and the shop keeps no money.
func (s *Sale) acceptPayment(ctx context.Context, p *Purchase, money *pay.Payment) (jobs.Next, error) {
	// Partial result: a buyer who has paid in time need not wait for an event that cannot be read, since the step Open
	// has checked the dates minutes ago. deadline then covers the events that were read before the error.
	deadline, err := s.cutoffOf(ctx, p)
	if err != nil && (p.Request.ByStaff || !p.IsHeld()) {
		return jobs.Next{}, err
	}
	if deadline.hasPassed() {
		isSold, err := s.mayBeSoldAlready(ctx, p, money)
		if err != nil {
			return jobs.Next{}, err
		}
		if !isSold {
			return p.undoFor(deadline.line, deadline.reason), nil
		}
	}

	risk, err := s.assessCard(ctx, money)
	if err != nil {
		return jobs.Next{}, err
	}
	if risk.Decision == Refuse {
		return p.refuse(risk), nil
	}

	evades, err := s.evadesLimit(ctx, p, money)
	if err != nil {
		return jobs.Next{}, err
	}
	if evades {
		return p.undo(ReasonUnknownPayer), nil
	}

	p.justPaid = money // for paymentFor
	// withStep writes these columns in the statement that writes the step, whose own values are $1 to $7.
	next := jobs.Next{Step: Confirm, Update: withStep(`card = $8, stale = 0`, money.Card)}
	return s.enforcePersonLimits(ctx, p, money.Card, next)
}

// paymentFor returns a purchase's payment for settling. amount is what the buyer should have paid online. The provider
// limits reads, so the payment that the step Pay has just read is used again, if it has that amount and no refund or
// dispute was reported since. That is safe: the only call left is the capture, which the provider refuses if the
// payment has changed.
func (s *Sale) paymentFor(ctx context.Context, p *Purchase, amount int64) (*pay.Payment, error) {
	if p.justPaid != nil && p.justPaid.Amount == amount && !p.hasMarks {
		return p.justPaid, nil
	}
	return s.readPayment(ctx, p)
}

// LookAtPayment checks whether a purchase was paid, and continues it. It is called when the buyer returns from paying.
func (s *Sale) LookAtPayment(ctx context.Context, id string) error {
	return s.change(ctx, id, hurry(id))
}

// hurry returns the function that makes a look at a purchase's payment due at once. If a worker is looking now, the row
// becomes stale instead, since the worker may have read the payment just before it changed.
func hurry(id string) func(*sql.Tx) error {
	return store.Statement(`update purchases set stale = busy, due = case when busy = 0 then $2 else due end
		where purchase = $1 and step in `+StepsWith(Polled), id, atOnce)
}

// TakeHint handles a webhook. It only schedules the purchase, and leaves the work to the queue, since the provider's
// page keeps the buyer waiting until the webhook is answered.
func (s *Sale) TakeHint(ctx context.Context, h pay.Hint) (err error) {
	s.lastWebhook.Store(jobs.Now())

	// A hint may have only the provider's own name for the payment.
	if from := s.Providers().Named(h.Provider); from != nil && h.Purchase == "" && h.Reference != "" {
		h.Purchase, err = from.PurchaseOf(ctx, h.Reference)
		if errors.Is(err, pay.ErrUnknown) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	if h.Purchase == "" {
		return nil
	}

	if h.Mark == "" { // it is about paying, and not about a refund or a dispute
		return s.Store.Tx(hurry(h.Purchase))
	}
	_, err = s.reopenIfNewMark(ctx, h)
	return err
}

// reopenIfNewMark schedules a purchase for settling if the hint names a state of a refund or dispute that the purchase
// lacks, and reports whether it did.
func (s *Sale) reopenIfNewMark(ctx context.Context, h pay.Hint) (isNews bool, err error) {
	var marks string
	err = s.Store.QueryRowContext(ctx, `select marks from purchases where purchase = $1`, h.Purchase).Scan(&marks)
	if errors.Is(err, sql.ErrNoRows) { // other shops may use the same account
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if slices.Contains(strings.Fields(marks), h.Mark) {
		return false, nil
	}

	if err := s.reopen(h.Purchase); err != nil {
		return false, err
	}
	return true, nil
}

// unreadMark stands in the column marks for a refund or dispute that was reported before the first settling.
const unreadMark = "unread"

// reopen schedules a finished purchase for settling. A running step is followed by another settling. A purchase that is
// not settled yet gets a mark, so that its payment is read again.
func (s *Sale) reopen(id string) error {
	mark := store.Statement(`update purchases set marks = $2 where purchase = $1 and step in `+StepsWith(MaybePaid),
		id, unreadMark)
	// If a worker has the row, it only becomes stale, and keeps its version so that the worker can still write its
	// result. Otherwise its version rises and it is due now. A finished row, whose due is null, goes back to Settle.
	schedule := store.Statement(`update purchases set stale = busy, version = version + 1 - busy,
		step = case when due is null then $2 else step end, due = case when busy = 0 then $3 else due end
		where purchase = $1 and (step = $2 or step in `+StepsWith(Finished)+`)`, id, Settle, jobs.Now())
	return s.Store.Tx(store.InOrder(mark, schedule))
}
