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

// do makes the call that a purchase's step names.
func (s *Sale) do(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	p, err := s.findFor(ctx, t)
	if err != nil {
		return jobs.Next{}, err
	}
	isOverdue := p.isOverdue()
	next, err := s.step(ctx, p, t)
	t.Found = nil
	if next.Step == Confirm || t.Step == Confirm && next.Step == Settle {
		t.Found = p
	}
	isOutOfReach := errors.Is(err, pay.ErrUnknown) || errors.Is(err, pay.ErrNoKeys)
	if isOutOfReach || errors.Is(err, pay.ErrRefused) && t.Tries >= maxRefusals {
		t.Round++ // the refusal is stuck to the key
		return s.stuck(ctx, p, pay.Reason(err))
	}
	if errors.Is(err, pay.ErrBusy) && p.IsOffer() && t.Step == Pay && !p.hasEndedInOutage(t) {
		return jobs.Next{Wait: crowdedPause}, nil // a failed try would count as an outage
	}
	if t.Step == Hold && isHopeless(err) && !p.IsReserved() {
		next, err = p.cannotHold(cmp.Or(client.CodeOf(err), client.CodeInvalid)), nil
	} else if err != nil && isOverdue {
		s.Log.Warn("a cart is given up, since its time has passed", "purchase", p.ID, "step", t.Step, "error", err)
		next, err = p.cannotHold(client.CodeHoldExpired), nil
	}
	if next.Step == jobs.Failed {
		next.Write = store.InOrder(next.Write, p.giveUp, s.forgetFailedImport(p))
	}
	return next, err
}

// findFor reads the purchase for a step. The step Confirm needs only its holds, which the step before it has read.
func (s *Sale) findFor(ctx context.Context, t *jobs.Task) (*Purchase, error) {
	before, _ := t.Found.(*Purchase)
	if before != nil && t.Step == Confirm {
		return before, nil
	}
	p, err := s.Find(ctx, t.ID)
	if before != nil {
		p.justPaid, p.justSold = before.justPaid, before.justSold
	}
	return p, err
}

// maxRefusals is how often the provider may refuse a step before a person is asked. A single refusal often only means
// that the payment changed after it was read.
const maxRefusals = 8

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
	case Cart:
		if p.IsReserved() {
			return p.checkAgain(), nil
		}
		return p.undo(ReasonNotPaid), s.checkCluster(ctx, p) // the buyer has not checked out in time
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
	case Halted: // its exchange lets it go on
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

// open asks the provider for what gift cards have not paid. A purchase may need no payment.
func (s *Sale) open(ctx context.Context, p *Purchase, t *jobs.Task) (jobs.Next, error) {
	last, err := s.cutoffOf(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if last.hasPassed() {
		return p.undoFor(last.line, last.reason), nil
	}
	if p.ToPay() <= 0 {
		return s.admit(ctx, p, "", jobs.Next{Step: Confirm})
	}
	if _, why, err := s.judgeExchange(ctx, p); err != nil || why != "" { // some ways of paying take the money at once
		return p.undo(why), err
	}
	risk, err := s.assess(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if risk.Decision == Refuse {
		return p.refuse(risk), nil
	}
	if p.Payment == ByInvoice {
		return s.admit(ctx, p, "", jobs.Next{Step: Confirm, Write: risk.write(p)})
	}
	if s.Pay == nil && jobs.Now() < p.PayUntil { // another process may have the keys already
		return jobs.Next{}, ErrOffline
	} else if s.Pay == nil {
		return p.undo(ReasonNotPayable), nil
	}
	events := map[*Line]*client.Event{}
	for _, l := range p.Chosen() {
		if events[l], err = s.Core.Event(ctx, l.Event); err != nil {
			return jobs.Next{}, err
		}
		if isOff, err := s.isCalledOff(ctx, l, events[l]); err != nil {
			return jobs.Next{}, err
		} else if isOff { // perhaps while its buyer was in line
			return p.undoFor(l, client.CodeNotOnSale), nil
		}
	}
	event := events[p.Lines[0]]
	title := cmp.Or(event.Name, p.Event)
	if others := len(p.Dates()) - 1; others > 0 {
		title = fmt.Sprintf("%s + %d", title, others)
	}
	toPay := time.Duration(event.HoldTTLSeconds) * time.Second
	if t.Tries == 0 { // else its turn has come
		if wait := s.throttle.join(time.Now(), false); wait > 0 {
			return s.putOff(ctx, p, t, wait, toPay)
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
		wait := s.throttle.join(time.Now(), true)
		if t.Tries > 0 { // it stays at the front, and those who come later wait one turn longer
			wait = crowdedPause
		}
		return s.putOff(ctx, p, t, wait, toPay)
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
	return jobs.Next{
		Step: Pay, Wait: s.nextLook(0, p.PayUntil), Write: risk.write(p),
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
	if isLost, err := s.HasLostExchange(ctx, p); err != nil || isLost {
		return p.undo(client.CodeHoldExpired), err
	}
	if p.Request.Entry != "" {
		if isOnly, err := s.Audience.ClaimEntry(p.Request.Entry, p.ID); err != nil || !isOnly {
			return p.undo(client.CodeBuyerLimit), err
		}
	}
	for _, part := range p.Parts() {
		if err := s.Audience.BeforeSale(ctx, part.Event); err != nil {
			return jobs.Next{}, err
		}
	}
	lines := slices.Clone(p.Lines)
	slices.SortStableFunc(lines, func(a, b *Line) int { return cmp.Compare(a.Until, b.Until) })
	kept, err := s.recordOf(ctx, p, nil)
	if err != nil {
		return jobs.Next{}, err
	}
	next := jobs.Next{Step: Settle}
	for _, l := range lines {
		kept.Own = slices.Index(p.Lines, l)
		isSent, err := s.sendRecord(kept, func(m client.Metadata) error { return l.confirm(ctx, s.Core, p, m) })
		if !isSent {
			err = l.confirm(ctx, s.Core, p, nil)
		}
		if client.Refused(err) || client.CodeOf(err) == client.CodeUnknownEvent { // it had the hold, so it was deleted
			why := client.CodeOf(err)
			if why == client.CodeBuyerLimit { // only an expired hold meets it here
				why = ReasonLateOverLimit
			}
			undo := p.undoFor(l, why)
			if p.IsOffer() && time.Since(time.UnixMilli(p.PayUntil)) > OutageAfter { // its line has stopped waiting
				undo = p.undo(ReasonOfferEnded)
			}
			if keeps, err := s.keepsWhatIsLeft(ctx, p); err != nil || !keeps {
				return undo, err
			}
			next.Write, err = undo.Write, nil
		}
		if err != nil {
			return jobs.Next{}, err
		}
	}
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

// undo gives the places back for good. A confirm that is still on its way finds a released hold, or gets the order's
// state.
func (s *Sale) undo(ctx context.Context, p *Purchase) (jobs.Next, error) {
	next := jobs.Next{Step: Settle} // which finds out what the buyer has
	if p.Payment == "" {
		next.Step = jobs.Failed
	}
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
