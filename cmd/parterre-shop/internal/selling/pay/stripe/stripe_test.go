package stripe_test

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
)

var order = &pay.Order{
	About: pay.About{Purchase: "p1", Event: "opening", Hold: "h1"}, Title: "Opening night", Currency: "CHF", Amount: 12000,
	Return: "https://shop.test/paid", Language: "de", SecondFactor: true,
}

// newBank returns a payment provider, and the shop's client for it.
func newBank(t *testing.T) (*fakestripe.Provider, *stripe.Client) {
	t.Helper()
	bank := fakestripe.New()
	server := httptest.NewServer(bank)
	t.Cleanup(server.Close)
	return bank, &stripe.Client{URL: server.URL, Secret: "sk_1", HTTP: checked(t, server.Client())}
}

func TestAPaymentFromItsPageToTheRefund(t *testing.T) {
	bank, s := newBank(t)
	p, err := s.Open(t.Context(), "p1/open", order)
	if err != nil || p.State != pay.Open || p.About != order.About || p.Currency != "CHF" {
		t.Fatalf("%+v %v", p, err)
	}
	again, err := s.Open(t.Context(), "p1/open", order)
	if err != nil || again.ID != p.ID {
		t.Errorf("the same key made another payment: %+v %v", again, err)
	}
	if !bank.Pay(p.ID, fakestripe.Good) {
		t.Fatal("the payment was refused")
	}
	p = read(t, s, p.ID, pay.Authorised, 0, 0)
	if p, err = s.Capture(t.Context(), "p1/capture", p, 10000); err != nil || p.State != pay.Paid || p.Captured != 10000 {
		t.Fatalf("%+v %v", p, err)
	}
	if _, err := s.Refund(t.Context(), "p1/0", p, 4000); err != nil {
		t.Error(err)
	}
	if _, err := s.Refund(t.Context(), "p1/0", p, 5000); !s.Stuck(err) {
		t.Errorf("another refund under the same key: %v", err)
	}
	read(t, s, p.ID, pay.Paid, 10000, 4000)
	for listed, err := range s.List(t.Context(), time.Now().Add(-time.Hour)) {
		if err != nil || listed.Purchase != "p1" || listed.Refunded != 4000 {
			t.Errorf("%+v %v", listed, err)
		}
	}
}

// Stripe wants 500000 for 5000 crowns, which have no hundredths.
func TestStripeCountsCrownsInHundredths(t *testing.T) {
	bank, s := newBank(t)
	crowns := *order
	crowns.Currency, crowns.Amount = "ISK", 5000
	p, err := s.Open(t.Context(), "p1/open", &crowns)
	if err != nil || p.Amount != 5000 || !bank.Pay(p.ID, fakestripe.Good) {
		t.Fatalf("%+v %v", p, err)
	}
	p = read(t, s, p.ID, pay.Authorised, 0, 0)
	if p, err = s.Capture(t.Context(), "p1/capture", p, 5000); err != nil || p.Captured != 5000 {
		t.Fatalf("%+v %v", p, err)
	}
	if _, err := s.Refund(t.Context(), "p1/0", p, 2000); err != nil {
		t.Error(err)
	}
	read(t, s, p.ID, pay.Paid, 5000, 2000)
	if money := bank.Books()["p1"]; money.Captured != 500_000 || money.Refunded != 200_000 {
		t.Errorf("the bank has %+v", money)
	}
}

func read(t *testing.T, s *stripe.Client, id string, state pay.State, captured, refunded int64) *pay.Payment {
	t.Helper()
	p, err := s.Read(t.Context(), id)
	if err != nil || p.State != state || p.Captured != captured || p.Refunded != refunded {
		t.Fatalf("%+v %v", p, err)
	}
	return p
}

func TestAPaymentThatIsGivenUp(t *testing.T) {
	bank, s := newBank(t)
	for _, paid := range []bool{false, true} {
		p, err := s.Open(t.Context(), http.StatusText(200+len(bank.Books())), order)
		if err != nil {
			t.Fatal(err)
		}
		if paid {
			bank.Pay(p.ID, fakestripe.Good)
			p = read(t, s, p.ID, pay.Authorised, 0, 0)
		}
		if err := s.Cancel(t.Context(), p.ID+"/cancel", p); err != nil {
			t.Error(err)
		}
		read(t, s, p.ID, pay.Cancelled, 0, 0)
		if bank.Pay(p.ID, fakestripe.Good) {
			t.Error("it can still be paid")
		}
	}
}

// The connection breaks after the provider has given money back, and the key is forgotten: it must not do it twice.
func TestABrokenConnectionIsAnErrorAndNoSecondRefund(t *testing.T) {
	var refunds atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			refunds.Add(1)
			panic(http.ErrAbortHandler)
		}
		_, _ = w.Write([]byte(`{}`))
	}))
	defer server.Close()
	s := &stripe.Client{URL: server.URL, HTTP: server.Client()}
	p, err := s.Read(t.Context(), "cs_1") // so that the connection has been used before
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Refund(t.Context(), "p1/0", p, 100); err == nil || refunds.Load() != 1 {
		t.Errorf("%d refunds, %v", refunds.Load(), err)
	}
}

func TestAWebhookNeedsItsSignature(t *testing.T) {
	const secret = "whsec_1"
	body := []byte(`{"data":{"object":{"metadata":{"purchase":"p1"}}}}`)
	now := time.Unix(1798056000, 0)
	good := "t=1798056000,v1=" + stripe.SignWebhook(secret, "1798056000", body)
	if got, err := readWebhook(secret, "v1=00,"+good, body, now); err != nil || got.Purchase != "p1" {
		t.Error(got, err)
	}
	for name, err := range map[string]error{
		"none":         second(readWebhook(secret, "", body, now)),
		"other secret": second(readWebhook("whsec_2", good, body, now)),
		"no secret":    second(readWebhook("", "t=1798056000,v1="+stripe.SignWebhook("", "1798056000", body), body, now)),
		"other body":   second(readWebhook(secret, good, []byte(`{}`), now)),
		"too old":      second(readWebhook(secret, good, body, now.Add(time.Hour))),
	} {
		if err == nil {
			t.Error(name)
		}
	}
}

func readWebhook(secret, signature string, body []byte, now time.Time) (pay.Hint, error) {
	return (&stripe.Client{WebhookSecret: secret}).ReadWebhook(http.Header{"Stripe-Signature": {signature}}, body, now)
}

func second(_ pay.Hint, err error) error { return err }
