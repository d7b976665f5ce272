package stripe_test

import (
	"errors"
	"maps"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
)

// moved is the sum of movements in francs.
type moved struct{ fee, payout, other int64 }

// wantMoved checks the sum of all movements, and that they lead from what buyers have left to Stripe's balance.
func wantMoved(t *testing.T, s *stripe.Client, ofBuyers int64, want moved) {
	t.Helper()
	var got moved
	for m, err := range s.Movements(t.Context(), time.Time{}) {
		if err != nil || m.Currency != "CHF" || m.ID == "" || m.At.Year() < 2020 {
			t.Fatalf("%+v: %v", m, err)
		}
		got = moved{got.fee + m.Fee, got.payout + m.Payout, got.other + m.Other}
	}
	balance, err := s.Balance(t.Context())
	if left := ofBuyers - got.fee - got.payout - got.other; err != nil || got != want || balance["CHF"] != left {
		t.Errorf("moved %+v, want %+v; that leaves %d, and the balance is %v: %v", got, want, left, balance, err)
	}
}

func TestOfBuyersMoneyOnlyTheFeesAreMovements(t *testing.T) {
	const fee, ofPart = 378, 320 // of 120.00, and of 100.00
	type story func(*testing.T, *fakestripe.Provider, *stripe.Client) *pay.Payment
	pays := func(how string, days int) story {
		return func(t *testing.T, bank *fakestripe.Provider, s *stripe.Client) *pay.Payment {
			defer bank.Pass(days)
			return paid(t, bank, s, how, 12000)
		}
	}
	disputes := func(sellerWins bool) story {
		return func(t *testing.T, bank *fakestripe.Provider, s *stripe.Client) *pay.Payment {
			p := pays(fakestripe.Disputed, 5)(t, bank, s)
			bank.Decide(p.ID, sellerWins)
			return p
		}
	}
	refunds := func(how string, amount int64) story {
		return func(t *testing.T, bank *fakestripe.Provider, s *stripe.Client) *pay.Payment {
			defer bank.Pass(3)
			return refund(t, s, paid(t, bank, s, how, 12000), amount)
		}
	}
	for name, c := range map[string]struct {
		story
		fees int64
	}{
		"pending":              {pays(fakestripe.Good, 0), fee},
		"available":            {pays(fakestripe.AtOnce, 2), fee},
		"confirmed later":      {pays(fakestripe.Slow, 1), fee},
		"bounced":              {pays(fakestripe.Bounced, 1), 0},
		"refunded":             {refunds(fakestripe.AtOnce, 5000), fee},
		"a refund that waits":  {refunds(fakestripe.Good, 12000), fee},
		"a refund that failed": {refunds(fakestripe.Closed, 5000), fee},
		"a lost dispute":       {disputes(false), fee + 2000},
		"a won dispute":        {disputes(true), fee + 500},
		"partly captured": {func(t *testing.T, bank *fakestripe.Provider, s *stripe.Client) *pay.Payment {
			return paid(t, bank, s, fakestripe.Good, 10000)
		}, ofPart},
		"partly captured by an earlier version": {func(t *testing.T, bank *fakestripe.Provider, s *stripe.Client) *pay.Payment {
			return paid(t, bank, earlier(s), fakestripe.Good, 10000)
		}, ofPart},
	} {
		t.Run(name, func(t *testing.T) {
			bank, s := newBank(t)
			bank.Fees = fakestripe.Fees{Rate: 290, Fixed: 30, Dispute: 2000, DisputeBack: 1500}
			p, err := s.Read(t.Context(), c.story(t, bank, s).ID)
			if err != nil {
				t.Fatal(err)
			}
			wantMoved(t, s, p.Kept()+p.Pending, moved{fee: c.fees}) // only the refund that waits is still pending
			for m, err := range s.Movements(t.Context(), time.Time{}) {
				if err != nil || !m.IsOfPayment || m.Purchase != order.Purchase {
					t.Errorf("%+v does not name its purchase: %v", m, err)
				}
			}
		})
	}
}

func TestEachKindOfBalanceTransactionFindsItsAccount(t *testing.T) {
	for _, c := range []struct {
		of       fakestripe.Transaction
		ofBuyers int64
		want     moved
	}{
		{fakestripe.Transaction{Type: "payout", Category: "payout", Amount: -900}, 0, moved{payout: 900}},
		{fakestripe.Transaction{Type: "payout", Category: "payout", Amount: -900, Fee: 9}, 0, moved{fee: 9, payout: 900}},
		{fakestripe.Transaction{Type: "payout_failure", Category: "payout_reversal", Amount: 900}, 0, moved{payout: -900}},
		{fakestripe.Transaction{Type: "payout_cancel", Category: "payout_reversal", Amount: 900}, 0, moved{payout: -900}},
		{fakestripe.Transaction{Type: "stripe_fee", Category: "fee", Amount: -100, Fee: 8}, 0, moved{fee: 108}},
		{fakestripe.Transaction{Type: "adjustment", Category: "fee", Amount: 100}, 0, moved{fee: -100}},
		{fakestripe.Transaction{Type: "stripe_fee", Category: "network_cost", Amount: -7}, 0, moved{fee: 7}},
		{fakestripe.Transaction{Type: "stripe_fx_fee", Category: "other_adjustment", Amount: -7}, 0, moved{fee: 7}},
		{fakestripe.Transaction{Type: "tax_fee", Category: "tax", Amount: -8}, 0, moved{fee: 8}},
		{fakestripe.Transaction{Type: "fee_credit_funding", Category: "fee_credit_funding", Amount: 8}, 0, moved{fee: -8}},
		{fakestripe.Transaction{Type: "topup", Category: "topup", Amount: 500}, 0, moved{other: -500}},
		{fakestripe.Transaction{Type: "reserved_funds", Category: "risk_reserved_funds", Amount: -50}, 0, moved{other: 50}},
		{fakestripe.Transaction{Type: "adjustment", Category: "other_adjustment", Amount: 3}, 0, moved{other: -3}},
		{fakestripe.Transaction{Type: "new", Category: "of next year", Amount: -30, Fee: 1}, 0, moved{fee: 1, other: 30}},
		{fakestripe.Transaction{Type: "charge", Category: "charge", Amount: 99, Fee: 10, Withheld: 7}, 99, moved{3, 0, 7}},
		{fakestripe.Transaction{Type: "topup", Category: "topup", Amount: 500, Balance: "issuing"}, 0, moved{}},
		{
			fakestripe.Transaction{Type: "refund", Category: "refund", Amount: -40, Balance: "refund_and_dispute_prefunding"},
			-40,
			moved{other: -40},
		},
	} {
		t.Run(c.of.Type, func(t *testing.T) {
			bank, s := newBank(t)
			c.of.Currency = "chf"
			bank.Add(c.of)
			wantMoved(t, s, c.ofBuyers, c.want)
		})
	}
}

func TestAPaymentInAnotherCurrency(t *testing.T) {
	for paidOutIn, want := range map[string]map[string]int64{"": {"EUR": 11700}, "chf": {"CHF": 10530}} {
		bank, s := newBank(t)
		bank.Fees, bank.PaidOutIn, bank.Exchange = fakestripe.Fees{Fixed: 300}, paidOutIn, 0.9
		euros := *order
		euros.Currency = "EUR"
		p, err := s.Open(t.Context(), "open", &euros)
		if err != nil || !bank.Pay(p.ID, fakestripe.AtOnce) {
			t.Fatal(err)
		}
		if got, err := s.Balance(t.Context()); err != nil || !maps.Equal(got, want) {
			t.Errorf("the balance is %v, want %v: %v", got, want, err)
		}
		if paidOutIn != "" {
			wantMoved(t, s, 0, moved{fee: 270, other: -10800})
		}
	}
}

func TestALongListOfMovementsKeepsToTheLimitOfCalls(t *testing.T) {
	bank, s := newBank(t)
	bank.Second = 300 * time.Millisecond
	const count = 100*fakestripe.RouteLimit + 101
	for range count {
		bank.Add(fakestripe.Transaction{Type: "stripe_fee", Category: "fee", Currency: "chf", Amount: -1})
	}
	bank.Plan("GET /v1/balance_transactions", fakestripe.Only500)
	wantMoved(t, s, 0, moved{fee: count})
}

func TestARestrictedKeyIsToldWhatToAllow(t *testing.T) {
	bank, s := newBank(t)
	bank.Forbidden = []string{"GET /v1/balance", "GET /v1/balance_transactions"}
	_, err := s.Balance(t.Context())
	errs, says := []error{err}, regexp.MustCompile(`read Balance.*Stripe says: .*permission`)
	for _, err := range s.Movements(t.Context(), time.Time{}) {
		errs = append(errs, err)
	}
	for _, err := range errs {
		if len(errs) != 2 || !errors.Is(err, pay.ErrRefused) || !says.MatchString(pay.Reason(err)) {
			t.Errorf("got %v", errs)
		}
	}
}

func TestLeastIsWhatStripeTakes(t *testing.T) {
	_, s := newBank(t)
	for currency := range strings.FieldsSeq("AED CHF CZK DKK EUR GBP HKD HUF JPY MXN MYR NOK PLN RON SEK THB USD") {
		o := *order
		o.Currency, o.Amount = currency, s.MinPayment(currency)
		_, err := s.Open(t.Context(), currency, &o)
		o.Amount--
		if _, tooSmall := s.Open(t.Context(), currency+"-1", &o); err != nil || !errors.Is(tooSmall, pay.ErrRefused) {
			t.Errorf("%s %d: %v; one less: %v", currency, s.MinPayment(currency), err, tooSmall)
		}
	}
}
