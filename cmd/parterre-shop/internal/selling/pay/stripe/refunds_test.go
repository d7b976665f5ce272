package stripe_test

import (
	"crypto/rand"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
)

// paid returns a payment of 120.00, of which an amount is captured if it was only reserved.
func paid(t *testing.T, bank *fakestripe.Provider, s *stripe.Client, how string, capture int64) *pay.Payment {
	t.Helper()
	p, err := s.Open(t.Context(), rand.Text(), order)
	if err != nil || !bank.Pay(p.ID, how) {
		t.Fatalf("%s: it cannot be paid: %v", how, err)
	}
	if p, err = s.Read(t.Context(), p.ID); err == nil && p.State == pay.Authorised {
		p, err = s.Capture(t.Context(), rand.Text(), p, capture)
	}
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func refund(t *testing.T, s *stripe.Client, p *pay.Payment, amount int64) *pay.Payment {
	t.Helper()
	p, err := s.Refund(t.Context(), rand.Text(), p, amount)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// rewriting is a network that changes each request and its form.
type rewriting func(*http.Request, url.Values)

func (change rewriting) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	if err := r.ParseForm(); err != nil {
		return nil, err
	}
	change(r, r.PostForm)
	body := r.PostForm.Encode()
	r.Body, r.ContentLength = io.NopCloser(strings.NewReader(body)), int64(len(body))
	return http.DefaultTransport.RoundTrip(r)
}

// earlier returns a client that asks as earlier versions of the shop did.
func earlier(s *stripe.Client) *stripe.Client {
	return &stripe.Client{URL: s.URL, HTTP: &http.Client{Transport: rewriting(func(r *http.Request, form url.Values) {
		r.Header.Set("Stripe-Version", "2024-06-20")
		form.Del("metadata[version]")
		form.Del("payment_method_options[card][capture_method]")
		form.Set("payment_intent_data[capture_method]", "manual")
	})}}
}

func TestAnUncapturedAmountIsNoRefund(t *testing.T) {
	bank, s := newBank(t)
	for _, seller := range []*stripe.Client{earlier(s), s} {
		p := paid(t, bank, seller, fakestripe.Good, 8000)
		read(t, s, p.ID, pay.Paid, 8000, 0)
		if !bank.RefundByHand(p.ID, 4000) { // as much as was never captured
			t.Fatal("the refund was refused")
		}
		refund(t, s, read(t, s, p.ID, pay.Paid, 8000, 4000), 4000)
		read(t, s, p.ID, pay.Paid, 8000, 8000)
	}
	p, err := s.Open(t.Context(), "lapses", order)
	if err != nil || !bank.Pay(p.ID, fakestripe.Good) {
		t.Fatal(err)
	}
	bank.Pass(7)
	read(t, s, p.ID, pay.Cancelled, 0, 0)
}

func TestARefundIsNotFinal(t *testing.T) {
	for name, c := range map[string]struct {
		how          string
		balance      int64
		days         int
		first, later pay.RefundState
	}{
		"to a closed card":  {fakestripe.Closed, 5000, 3, pay.RefundSent, pay.RefundFailed},
		"by TWINT":          {fakestripe.AtOnce, 5000, 2, pay.RefundPending, pay.RefundSent},
		"without a balance": {fakestripe.Good, 0, 45, pay.RefundUnfunded, pay.RefundFailed},
	} {
		bank, s := newBank(t)
		p := paid(t, bank, s, c.how, 12000)
		bank.SetBalance(c.balance)
		p = refund(t, s, p, 5000)
		if p.Refunds[0].State != c.first || p.Refunded != 5000 || (p.Pending == 0) != (c.first == pay.RefundSent) {
			t.Errorf("%s, at first: %+v", name, p)
		}
		bank.Pass(c.days)
		now, err := s.Read(t.Context(), p.ID)
		if err != nil || now.Refunds[0].State != c.later || (now.Refunded == 0) != (c.later == pay.RefundFailed) {
			t.Fatalf("%s, later: %+v, %v", name, now, err)
		}
		var hints []pay.Hint
		for hint, err := range s.Changes(t.Context(), time.Now().Add(-time.Hour)) {
			if err != nil {
				t.Fatal(err)
			}
			hints = append(hints, hint)
		}
		if !slices.Equal(hints, []pay.Hint{{Purchase: "p1", Mark: now.Marks[0]}}) || now.Marks[0] == p.Marks[0] {
			t.Errorf("%s: the hints are %+v after %v", name, hints, p.Marks)
		}
	}
}

// A charge brings only its last ten refunds along, and a page of a list has a hundred.
func TestAllRefundsOfAPaymentCount(t *testing.T) {
	bank, s := newBank(t)
	p := paid(t, bank, s, fakestripe.Good, 12000)
	for range 101 {
		bank.RefundByHand(p.ID, 10)
	}
	bank.Plan("GET /v1/refunds", fakestripe.Only500)
	read(t, s, p.ID, pay.Paid, 12000, 1010)
}

func TestAChargeBackCountsUntilItIsWon(t *testing.T) {
	bank, s := newBank(t)
	p := paid(t, bank, s, fakestripe.Disputed, 12000)
	bank.Pass(5)
	p = read(t, s, p.ID, pay.Paid, 12000, 0)
	if p.Kept() != 0 || len(p.Disputes) != 1 {
		t.Errorf("%+v", p)
	}
	if _, err := s.Refund(t.Context(), "k", p, 100); !errors.Is(err, pay.ErrRefused) {
		t.Errorf("a refund: %v", err)
	}
	bank.Decide(p.ID, true)
	p = read(t, s, p.ID, pay.Paid, 12000, 0)
	if p.Kept() != 12000 || len(p.Disputes) != 0 {
		t.Errorf("%+v", p)
	}
}

func TestMethodsThatCannotBeReservedAreOffered(t *testing.T) {
	bank, s := newBank(t)
	for how, states := range map[string][2]pay.State{
		fakestripe.Good: {pay.Authorised, pay.Authorised}, fakestripe.AtOnce: {pay.Paid, pay.Paid},
		fakestripe.Slow: {pay.Arriving, pay.Paid}, fakestripe.Bounced: {pay.Arriving, pay.Cancelled},
		fakestripe.Debit: {pay.Open, pay.Open}, // it would take days
	} {
		p, err := s.Open(t.Context(), how, order)
		if err != nil {
			t.Fatal(err)
		}
		bank.Pay(p.ID, how)
		for day, want := range states {
			if p, err := s.Read(t.Context(), p.ID); err != nil || p.State != want {
				t.Errorf("%s, day %d: %+v, %v", how, day, p, err)
			}
			bank.Pass(1)
		}
	}
}

func TestTheBankIsAskedToChallengeAndNotToConvert(t *testing.T) {
	_, s := newBank(t)
	var asked url.Values
	s.HTTP = &http.Client{Transport: rewriting(func(_ *http.Request, form url.Values) { asked = form })}
	if _, err := s.Open(t.Context(), "k", order); err != nil {
		t.Fatal(err)
	}
	if asked.Get("payment_method_options[card][request_three_d_secure]") != "challenge" ||
		asked.Get("adaptive_pricing[enabled]") != "false" {
		t.Error(asked)
	}
}

func TestACallBeyondTheLimitIsRepeated(t *testing.T) {
	bank, s := newBank(t)
	bank.Second = time.Hour
	p := paid(t, bank, s, fakestripe.Good, 12000)
	for range fakestripe.RouteLimit - 1 {
		read(t, s, p.ID, pay.Paid, 12000, 0)
	}
	_, err := s.Read(t.Context(), p.ID)
	if !errors.Is(err, pay.ErrBusy) || errors.Is(err, pay.ErrRefused) || bank.Counts()["over the limit"] != 4 {
		t.Errorf("%v after %v", err, bank.Counts())
	}
	refund(t, s, p, 100) // another route
}

// A new key after a failed read could repeat a write that is still under way.
func TestOnlyAFailedWriteNeedsANewKey(t *testing.T) {
	bank, s := newBank(t)
	p := paid(t, bank, s, fakestripe.Good, 12000)
	bank.Plan("GET /v1/checkout/sessions/{id}", fakestripe.Only500)
	bank.Plan("POST /v1/refunds", fakestripe.Only500)
	if _, err := s.Read(t.Context(), p.ID); err == nil || s.Stuck(err) {
		t.Errorf("a read: %v", err)
	}
	if _, err := s.Refund(t.Context(), "k", p, 100); !s.Stuck(err) || !errors.Is(err, pay.ErrUndecided) {
		t.Errorf("a write: %v", err)
	}
}
