package fakestripe

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
)

// Ways in which buyers pay. Stripe's cards for tests do the like (docs.stripe.com/testing).
const (
	Good     = "good"
	Declined = "declined"
	Stolen   = "stolen"   // the provider thinks so
	Closed   = "closed"   // the card is closed afterwards, so that refunds fail
	Disputed = "disputed" // the buyer files a chargeback
	AtOnce   = "at once"  // as with TWINT, iDEAL and Bancontact, the money cannot be reserved
	Slow     = "slow"     // the bank confirms the payment later
	Bounced  = "bounced"  // the bank says no later
	Debit    = "debit"    // the money takes days
)

// way is a button of the payment page.
type way struct{ Name, Label, method string }

var ways = []way{
	{Good, "Pay by card", "card"},
	{AtOnce, "Pay by a method that takes the money at once", "twint"},
	{Slow, "Pay through a bank that confirms later", "pay_by_bank"},
	{Bounced, "Pay through a bank that says no later", "pay_by_bank"},
	{Debit, "Pay by direct debit", "sepa_debit"},
	{Declined, "Pay with a card that is declined", "card"},
	{Stolen, "Pay with a card that looks stolen", "card"},
	{Closed, "Pay with a card to which refunds fail", "card"},
	{Disputed, "Pay with a card, and dispute it later", "card"},
}

// After how many days things happen.
const (
	confirmDays = 1
	disputeDays = 5
	lapseDays   = 7 // docs.stripe.com/charges/placing-a-hold
)

func (s *session) reservesAll() bool {
	return s.asked.Get("payment_intent_data[capture_method]") == "manual"
}

// offered returns the ways in which a session can be paid. Manual capture for the whole payment removes the methods
// that cannot be reserved (changelog 2025-09-30.clover, "capture method per payment method").
func (p *Provider) offered(s *session) []way {
	return slices.DeleteFunc(slices.Clone(ways), func(w way) bool {
		return !slices.Contains(p.Methods, w.method) || s.reservesAll() && w.method != "card" ||
			slices.Contains(s.asked["excluded_payment_method_types[]"], w.method)
	})
}

// Pay pays as a buyer does on the payment page, each time with a new card. It reports whether that was accepted.
func (p *Provider) Pay(id, how string) bool { return p.PayWith(id, how, "") }

// PayWith works like Pay, with the card that has a number; "" = a new card.
func (p *Provider) PayWith(id, how, number string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.sessions[id]
	if s == nil || s.status != "open" || how == Declined ||
		!slices.ContainsFunc(p.offered(s), func(w way) bool { return w.Name == how }) {
		p.counts["payment declined"]++
		return false
	}
	metadata := metadataOf(s.asked, "payment_intent_data[metadata]")
	i := &intent{object: newObject("pi", reserved, s.amount, metadata), currency: s.currency, way: how}
	i.card = sha256.Sum256([]byte(cmp.Or(strings.ReplaceAll(number, " ", ""), rand.Text())))
	s.status, s.intent, p.intents[i.id] = "complete", i, i
	switch {
	case how == Slow || how == Bounced || how == Debit:
		i.status = processing
		p.charge(i, i.amount)
		p.after(confirmDays, func() { p.confirm(s) })
	case i.isByCard() && (s.reservesAll() || s.asked.Get("payment_method_options[card][capture_method]") == "manual"):
		p.after(lapseDays, func() { p.giveUp(i, "") })
	default:
		p.charge(i, i.amount)
		p.take(i, i.amount)
	}
	p.announce("checkout.session.completed", s.show(nil))
	return true
}

func (i *intent) method() string {
	return ways[slices.IndexFunc(ways, func(w way) bool { return w.Name == i.way })].method
}

func (i *intent) isByCard() bool { return i.method() == "card" }

// methodDetails returns a charge's payment_method_details. A fingerprint identifies a card's number, and a wallet may
// pay with a number of its own (Card.fingerprint in Stripe's reference).
func (i *intent) methodDetails() fields {
	own := fields{}
	if i.isByCard() {
		own["fingerprint"] = fmt.Sprintf("%.8x", i.card)
	}
	return fields{"type": i.method(), i.method(): own}
}

// confirm ends a payment that was on its way. The session stays complete either way
// (stripe.dev/blog/observing-immediate-versus-delayed-payments-with-stripe-workbench).
func (p *Provider) confirm(s *session) {
	if s.intent.way == Bounced {
		s.intent.status = "requires_payment_method"
		p.book(s.intent, s.intent.reversal(), "payment_failure_refund", "charge_failure", -s.amount, -p.Fees.of(s.amount))
		p.announce("checkout.session.async_payment_failed", s.show(nil))
		return
	}
	p.take(s.intent, s.amount)
	p.announce("checkout.session.async_payment_succeeded", s.show(nil))
}

func (p *Provider) take(i *intent, amount int64) {
	i.status, i.received = succeeded, amount
	p.sendUnfunded()
	p.announce("payment_intent.succeeded", i.show(nil))
	if i.way == Disputed {
		p.after(disputeDays, func() { p.chargeBack(i) })
	}
}

// Lapse expires all reservations, as banks do.
func (p *Provider) Lapse() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, i := range p.intents {
		p.giveUp(i, "")
	}
}
