package sale

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/httpapi/client"
)

// This file runs the steps of a purchase, and has the steps Open, Confirm and Undo. Package jobs writes a step's name
// before the step begins, and runs it again after a crash or an error. So each call to the core or the provider must be
// safe to repeat. A step returns its writes in a [jobs.Next], and they are committed together with the name of the next
// step.
//
// An exchange is a purchase that replaces tickets of an old one. An offer is a purchase that the shop has begun for a
// person on a waiting list.

// do runs the step of a purchase, and decides which of its errors are worth another try.
func (s *Sale) do(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	p, err := s.findFor(ctx, t)
	if err != nil {
		return jobs.Next{}, err
	}

	isOverdue := p.isOverdue() // read first, since the step may move the deadline
	next, err := s.step(ctx, p, t)
	t.Found = nil // Found carries the purchase from one step to the next, and findFor has used it now

	isOutOfReach := errors.Is(err, pay.ErrUnknown) || errors.Is(err, pay.ErrNoKeys) // the payment cannot be read
	switch {
	case err == nil:
		// Confirm and Settle follow at once, and can use what was just read from the provider and the core.
		if next.Step == Confirm || (t.Step == Confirm && next.Step == Settle) {
			t.Found = p
		}
	case isOutOfReach || (errors.Is(err, pay.ErrRefused) && t.Tries >= maxRefusals):
		t.Round++ // under the same idempotency key, the provider would repeat its refusal
		return s.stuck(ctx, p, pay.Reason(err))
	case errors.Is(err, pay.ErrBusy) && p.IsOffer() && t.Step == Pay && !p.hasEndedInOutage(t):
		// The step waits instead of failing, since an offer whose step fails counts as hit by an outage.
		return jobs.Next{Wait: crowdedPause}, nil
	case t.Step == Hold && isHopeless(err) && !p.IsReserved():
		next = p.cannotHold(cmp.Or(client.CodeOf(err), client.CodeInvalid))
	case isOverdue:
		s.Log.Warn("a cart is given up, since its time has passed", "purchase", p.ID, "step", t.Step, "error", err)
		next = p.cannotHold(client.CodeHoldExpired)
	default:
		return jobs.Next{}, err
	}

	// A failed purchase is not due again. So this transaction gives back its code's uses, gift cards' money and credit.
	if next.Step == jobs.Failed {
		next.Write = store.InOrder(next.Write, p.giveUp, s.forgetFailedImport(p))
	}
	return next, nil
}

// findFor reads the purchase for a step. The step Confirm needs only its holds, which the step before it has read.
func (s *Sale) findFor(ctx context.Context, t *jobs.Task) (*Purchase, error) {
	before, _ := t.Found.(*Purchase)
	if before != nil && t.Step == Confirm {
		return before, nil
	}

	p, err := s.Find(ctx, t.ID)
	if err != nil {
		return nil, err
	}

	if before != nil {
		p.justPaid = before.justPaid
		p.justSold = before.justSold
	}
	return p, nil
}

// maxRefusals is how often the provider may refuse a step before a person is asked. A single refusal often only means
// that the payment changed after it was read.
const maxRefusals = 8

// step calls the function of the task's step.
func (s *Sale) step(ctx context.Context, p *Purchase, t *jobs.Task) (jobs.Next, error) {
	if p.hasEndedInOutage(t) {
		if PageOpen.Has(t.Step) { // the buyer may have paid in time
			return s.pay(ctx, p, t)
		}
		return p.undo(ReasonOfferEnded), nil
	}

	switch t.Step {
	case Hold:
		return s.hold(ctx, p, t)
	case MoveIn:
		return s.moveIn(ctx, p)
	case Price:
		return s.price(ctx, p)
	case Take:
		return s.takeOver(ctx, p)
	case Cart: // a cart is due at its deadline, and a reservation also for its next check
		if p.IsReserved() {
			return p.checkAgain(), nil
		}
		return s.undoUnpaid(ctx, p)
	case Split:
		return s.split(ctx, p)
	case Edit:
		return s.edit(ctx, p)
	case Back:
		return s.back(ctx, p, t)
	case Open:
		return s.open(ctx, p, t)
	case Pay, Arriving:
		return s.pay(ctx, p, t)
	case Confirm:
		return s.confirm(ctx, p)
	case Undo:
		return s.undo(ctx, p)
	case Cancel:
		return s.cancel(ctx, p)
	case ClaimOld:
		return s.claimOld(ctx, p, t)
	case Swap:
		return s.swap(ctx, p)
	case Halted: // it waits until the exchange that replaces its tickets lets it go on
		return jobs.Next{Wait: stuckPause}, nil
	case Reissue:
		return s.reissue(ctx, p)
	case Settle:
		return s.settle(ctx, p, t)
	case Owed:
		return s.owed(ctx, p)
	}
	return jobs.Next{}, fmt.Errorf("no step %q", t.Step)
}

// open asks the provider for a payment of what gift cards and credit have not paid. A purchase that needs no online
// payment goes straight to the step Confirm.
func (s *Sale) open(ctx context.Context, p *Purchase, t *jobs.Task) (jobs.Next, error) {
	// last is the moment after which the purchase cannot be sold, as when its first performance is over.
	last, err := s.cutoffOf(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if last.hasPassed() {
		return p.undoFor(last.line, last.reason), nil
	}

	// admit checks the limits for each person, and then returns the given step. Its argument "" says that there is no
	// payment card, since nobody pays online.
	if p.ToPay() <= 0 {
		return s.admit(ctx, p, "", jobs.Next{Step: Confirm})
	}

	// Some payment methods take the money at once, so an exchange is checked before the provider is asked.
	_, why, err := s.judgeExchange(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if why != "" {
		return p.undo(why), nil
	}

	risk, err := s.assess(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if risk.Decision == Refuse {
		return p.refuse(risk), nil
	}

	if p.Payment == ByInvoice { // the places are sold first, and the bank transfer comes later
		return s.admit(ctx, p, "", jobs.Next{Step: Confirm, Write: risk.write(p)})
	}
	if s.Pay == nil { // this process has no keys for the provider
		if jobs.Now() < p.PayUntil { // another process may have the keys already, and gets the next try
			return jobs.Next{}, ErrOffline
		}
		return p.undo(ReasonNotPayable), nil
	}

	// An event may have been cancelled since its places were held, as while the buyer waited for a turn.
	events := map[*Line]*client.Event{}
	for _, l := range p.Chosen() {
		if events[l], err = s.Core.Event(ctx, l.Event); err != nil {
			return jobs.Next{}, err
		}
		isOff, err := s.isCalledOff(ctx, l, events[l])
		if err != nil {
			return jobs.Next{}, err
		}
		if isOff {
			return p.undoFor(l, client.CodeNotOnSale), nil
		}
	}

	event := events[p.Lines[0]]
	title := cmp.Or(event.Name, p.Event)
	// A purchase for three dates gets a title such as "Hamlet + 2".
	if others := len(p.Dates()) - 1; others > 0 {
		title = fmt.Sprintf("%s + %d", title, others)
	}

	// While the provider gets too many calls, a purchase queues for its turn. On a later try, that turn has come.
	timeToPay := time.Duration(event.HoldTTLSeconds) * time.Second
	if t.Tries == 0 {
		const wasRefused = false
		if wait := s.throttle.join(time.Now(), wasRefused); wait > 0 {
			return s.putOff(ctx, p, t, wait, timeToPay)
		}
	}

	if err := s.extendForPaying(ctx, p, events); err != nil {
		return jobs.Next{}, err
	}
	p.PayUntil = min(p.PayUntil, last.atMillis)

	payers, err := s.payersOf(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	made, err := s.Pay.Open(ctx, p.key(t, Open), &pay.Order{
		About: p.paymentMetadata(s.Store.Shop()), Title: title,
		Currency: p.Currency, Amount: p.ToPay(), Return: s.Ticketing.URLAfterPayment(p), Language: p.Language,
		SecondFactor: risk.Decision == AskBank, Payers: payers,
	})
	if errors.Is(err, pay.ErrBusy) {
		const wasRefused = true
		wait := s.throttle.join(time.Now(), wasRefused)
		if t.Tries > 0 { // it stays at the front, and those who come later wait one turn longer
			wait = crowdedPause
		}
		return s.putOff(ctx, p, t, wait, timeToPay)
	}
	if errors.Is(err, pay.ErrRefused) {
		s.Log.Error("nobody can pay for this order: look at the prices, and run parterre-shop check",
			"purchase", p.ID, "event", p.Event, "error", err)
		return p.undo(ReasonNotPayable), nil
	}
	if err != nil {
		return jobs.Next{}, err
	}

	s.throttle.count(time.Now())
	const paymentAge = 0 // it was just made
	return jobs.Next{
		Step: Pay, Wait: s.nextLook(paymentAge, p.PayUntil), Write: risk.write(p),
		Update: withStep(`payment = $8, payment_url = $9, pay_until = $10, asked_at = $11, provider = $12`,
			made.ID, made.URL, p.PayUntil, jobs.Now(), s.Pay.Name()),
	}, nil
}

// ReasonLateOverLimit says that a payment came after its hold had expired, and that its places exceed a limit of the
// event or its waiting room by now.
const ReasonLateOverLimit = "late_over_limit"

// confirm sells all lines or none, the line with the earliest deadline first. Where a hold has expired meanwhile, its
// places are taken again if they are still free, and the core allows that.
func (s *Sale) confirm(ctx context.Context, p *Purchase) (jobs.Next, error) {
	// An exchange ends if the old purchase's mail address was corrected since it began: a stranger who got the old link
	// may have begun it.
	isLost, err := s.HasLostExchange(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if isLost {
		return p.undo(client.CodeHoldExpired), nil
	}

	if p.Request.Entry != "" { // a ballot's entry buys only one purchase
		isOnly, err := s.Audience.ClaimEntry(p.Request.Entry, p.ID)
		if err != nil {
			return jobs.Next{}, err
		}
		if !isOnly {
			return p.undo(client.CodeBuyerLimit), nil
		}
	}

	for _, part := range p.Parts() {
		if err := s.Audience.BeforeSale(ctx, part.Event); err != nil {
			return jobs.Next{}, err
		}
	}

	lines := slices.Clone(p.Lines)
	slices.SortStableFunc(lines, func(a, b *Line) int { return cmp.Compare(a.Until, b.Until) })

	// Each order gets the purchase's record in the call that sells it, so that a recovery can write a lost row again.
	record, err := s.recordOf(ctx, p, nil) // it has no invoices yet
	if err != nil {
		return jobs.Next{}, err
	}

	next := jobs.Next{Step: Settle}
	for _, l := range lines {
		record.Own = slices.Index(p.Lines, l) // tells which line this order is
		isSent, err := s.sendRecord(record, func(m client.Metadata) error { return l.confirm(ctx, s.Core, p, m) })
		if err == nil && !isSent { // a record that the cluster cannot keep must stop no sale
			err = l.confirm(ctx, s.Core, p, nil)
		}
		if err == nil {
			continue
		}

		// An unknown event counts as a refusal: it had the hold, so it was deleted. After any other error the line may
		// be sold or not, and the next try finds that out with the same idempotency keys.
		why := client.CodeOf(err)
		if !client.Refused(err) && why != client.CodeUnknownEvent {
			return jobs.Next{}, err
		}

		if why == client.CodeBuyerLimit { // the core checks limits here only when it retakes an expired hold
			why = ReasonLateOverLimit
		}
		undo := p.undoFor(l, why)
		if p.IsOffer() && time.Since(time.UnixMilli(p.PayUntil)) > OutageAfter { // its waiting list has moved on
			undo = p.undo(ReasonOfferEnded)
		}

		// After a recovery the buyer may have paid, and have the other lines' tickets. Then only the reason is written.
		keeps, err := s.keepsWhatIsLeft(ctx, p)
		if err != nil {
			return jobs.Next{}, err
		}
		if !keeps {
			return undo, nil
		}
		next.Write = undo.Write
	}

	// A place that the buyer has removed from a subscription's cart stayed held, and was just sold with the others. It
	// must be cancelled before the step Settle takes the money.
	for _, l := range lines {
		if err := s.cancelDropped(ctx, l); err != nil {
			return jobs.Next{}, err
		}
	}
	return next, nil
}

// undoFor returns the step that gives all places back because of one line.
func (p *Purchase) undoFor(l *Line, why string) jobs.Next {
	return jobs.Next{Step: Undo, Write: p.set(`reason = $2, refused = $3`, why, asJSON{[]Refusal{l.refusal(why)}})}
}

// undo is the step Undo. It releases the purchase's holds, and cancels those that have become orders. A confirmation
// that is still on its way to the core can then sell nothing.
func (s *Sale) undo(ctx context.Context, p *Purchase) (jobs.Next, error) {
	// Settle finds out what the buyer has, and gives money back. Without a payment it is needed only after a sale.
	next := jobs.Next{Step: Settle}
	if p.Payment == "" {
		next.Step = jobs.Failed
	}

	// After a recovery, a missing hold must not cancel other tickets that the buyer has paid for.
	if p.Reason == client.CodeHoldExpired {
		keeps, err := s.keepsWhatIsLeft(ctx, p)
		if err != nil {
			return next, err
		}
		if keeps {
			return next, nil
		}
	}

	for _, l := range p.Lines {
		wasSold, err := l.giveBack(ctx, s.Core)
		if err != nil {
			return jobs.Next{}, err
		}
		if wasSold {
			next.Step = Settle
		}
	}
	return next, nil
}

// showPass returns the option that sends the buyer's pass for the waiting room, if there is a pass.
func (l *Line) showPass() []client.Option {
	if l.Pass == "" {
		return nil
	}
	return []client.Option{client.WithPass(l.Pass)}
}

// lacksPass reports whether the core wants a pass, or a different pass. A retry with the same pass is useless.
func lacksPass(err error) bool {
	code := client.CodeOf(err)
	return strings.HasPrefix(code, "pass_") || code == client.CodeSessionEnded
}
