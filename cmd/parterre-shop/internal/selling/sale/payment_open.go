package sale

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has the step Open, which follows the checkout. It checks once more that the purchase may be sold, and asks
// the provider for a payment page.

// open asks the provider for a payment of what gift cards and credit have not paid. A purchase that needs no online
// payment goes straight to the step Confirm, once enforcePersonLimits has checked the limits for each person.
func (s *Sale) open(ctx context.Context, p *Purchase, t *jobs.Task) (jobs.Next, error) {
	const noCard = "" // nobody pays online

	deadline, err := s.cutoffOf(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if deadline.hasPassed() {
		return p.undoFor(deadline.line, deadline.reason), nil
	}
	if p.ToPay() <= 0 {
		return s.enforcePersonLimits(ctx, p, noCard, jobs.Next{Step: Confirm})
	}

	// Some payment methods take the money at once, so an exchange is checked before the provider is asked.
	_, why, err := s.checkExchange(ctx, p)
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
		return s.enforcePersonLimits(ctx, p, noCard, jobs.Next{Step: Confirm, Write: risk.write(p)})
	}
	if s.Pay == nil { // this process has no keys for the provider
		if jobs.Now() < p.PayUntil { // another process may have the keys already, and gets the next try
			return jobs.Next{}, ErrOffline
		}
		return p.undo(ReasonNotPayable), nil
	}
	return s.openPaymentPage(ctx, p, t, deadline, risk)
}

// openPaymentPage gives the buyer time to pay, asks the provider for a page, and returns the step Pay. While the
// provider gets too many calls, the purchase queues for its turn instead (payment_throttle.go).
func (s *Sale) openPaymentPage(
	ctx context.Context, p *Purchase, t *jobs.Task, deadline cutoff, risk *risk,
) (jobs.Next, error) {
	// An event may have been cancelled since its places were held, as while the buyer waited for a turn.
	events, calledOff, err := s.readChosenEvents(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if calledOff != nil {
		return p.undoFor(calledOff, client.CodeNotOnSale), nil
	}

	firstEvent := events[p.Lines[0]]
	timeToPay := time.Duration(firstEvent.HoldTTLSeconds) * time.Second
	if wait := s.waitForTurn(t); wait > 0 {
		return s.putOff(ctx, p, t, wait, timeToPay)
	}

	if err := s.extendForPaying(ctx, p, events); err != nil {
		return jobs.Next{}, err
	}
	p.PayUntil = min(p.PayUntil, deadline.atMillis)

	payers, err := s.payersOf(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	payment, err := s.Pay.Open(ctx, p.key(t, Open), &pay.Order{
		About: p.paymentMetadata(s.Store.Shop()), Title: p.paymentTitle(firstEvent),
		Currency: p.Currency, Amount: p.ToPay(), Return: s.Ticketing.URLAfterPayment(p), Language: p.Language,
		SecondFactor: risk.Decision == AskBank, Payers: payers,
	})
	switch {
	case errors.Is(err, pay.ErrBusy):
		return s.putOff(ctx, p, t, s.waitAfterRefusal(t), timeToPay)
	case errors.Is(err, pay.ErrRefused):
		s.Log.Error("nobody can pay for this order: look at the prices, and run parterre-shop check",
			"purchase", p.ID, "event", p.Event, "error", err)
		return p.undo(ReasonNotPayable), nil
	case err != nil:
		return jobs.Next{}, err
	}

	s.throttle.count(time.Now())
	const paymentAge = 0 // it was just made
	return jobs.Next{
		Step: Pay, Wait: s.nextLook(paymentAge, p.PayUntil), Write: risk.write(p),
		Update: withStep(`payment = $8, payment_url = $9, pay_until = $10, asked_at = $11, provider = $12`,
			payment.ID, payment.URL, p.PayUntil, jobs.Now(), s.Pay.Name()),
	}, nil
}

// readChosenEvents returns the event of each chosen line, or else the first line that is called off.
func (s *Sale) readChosenEvents(
	ctx context.Context, p *Purchase,
) (events map[*Line]*client.Event, calledOff *Line, err error) {
	events = map[*Line]*client.Event{}
	for _, l := range p.Chosen() {
		if events[l], err = s.Core.Event(ctx, l.Event); err != nil {
			return nil, nil, err
		}
		isOff, err := s.isCalledOff(ctx, l, events[l])
		if err != nil {
			return nil, nil, err
		}
		if isOff {
			return nil, l, nil
		}
	}
	return events, nil, nil
}

// paymentTitle returns the title of the payment page. A purchase for three dates gets one such as "Hamlet + 2".
func (p *Purchase) paymentTitle(firstEvent *client.Event) string {
	title := cmp.Or(firstEvent.Name, p.Event)
	if others := len(p.Dates()) - 1; others > 0 {
		return fmt.Sprintf("%s + %d", title, others)
	}
	return title
}

// waitForTurn returns how long a purchase must wait before it asks the provider; 0 = it may ask now.
func (s *Sale) waitForTurn(t *jobs.Task) time.Duration {
	if t.Tries != 0 { // on a later try, its turn has come
		return 0
	}
	const wasRefused = false
	return s.throttle.join(time.Now(), wasRefused)
}

// waitAfterRefusal returns how long a purchase must wait after the provider has refused it as one too many.
func (s *Sale) waitAfterRefusal(t *jobs.Task) time.Duration {
	const wasRefused = true
	wait := s.throttle.join(time.Now(), wasRefused)
	if t.Tries > 0 { // it stays at the front, and those who come later wait one turn longer
		return crowdedPause
	}
	return wait
}
