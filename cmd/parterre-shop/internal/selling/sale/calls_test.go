package sale_test

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
	"github.com/parterre/parterre/internal/sqlcount"
)

const (
	openRoute    = "POST /v1/checkout/sessions"
	captureRoute = "POST /v1/payment_intents/{id}/capture"
)

// The provider limits each kind of call, so a second call of a kind would halve the purchases a second.
func TestAPurchaseMakesOneCallOfEachKind(t *testing.T) {
	w := newWorld(t)
	for how, want := range map[string][]string{
		fakestripe.Good: {openRoute, readRoute, captureRoute}, fakestripe.AtOnce: {openRoute, readRoute},
	} {
		for _, order := range []string{"hint sweep back hint", "hint hint back sweep", "back hint back sweep"} {
			before := len(w.bank.Calls())
			c := w.counter(t)
			c.bank.Pay(c.now().Payment, how)
			for what := range strings.FieldsSeq(order) {
				switch what {
				case "hint":
					c.must(c.TakeHint(t.Context(), pay.Hint{Purchase: c.id}))
				case "back":
					c.must(c.LookAtPayment(t.Context(), c.id))
				default:
					c.Queue().Run(t.Context(), c.id)
				}
			}
			var got []string
			for _, call := range w.bank.Calls()[before:] {
				got = append(got, call.Route)
			}
			if p := c.now(); p.Step != jobs.Done || p.Captured != 10000 || !slices.Equal(got, want) {
				t.Errorf("%s, %s: %s with %d after %q", how, order, p.Step, p.Captured, got)
			}
		}
	}
}

// The counts are those of the whole process, so this test does not run beside others.
func TestAPurchaseHasFewStatementsAndTransactions(t *testing.T) {
	const mostStatements, mostTransactions = 30, 9
	w, ctx := newWorldAt(t, shoptest.StartSecondNode(t)), t.Context()
	c := &counter{w, w.shop(t, http.DefaultTransport), t, "p1"}
	c.LimitOf = (&catalog.Catalog{Core: c.Core, Store: c.Store}).LimitOf // the event has none
	statements, transactions := sqlcount.Statements.Load(), sqlcount.Transactions.Load()
	p := newPurchase(c.id)
	c.must(c.Start(ctx, p))
	c.must(c.CheckLimit(ctx, p, "ann@buyer.test"))
	c.must(c.Checkout(ctx, c.id, sale.Person{Name: "Ann", Mail: "ann@buyer.test"}))
	c.bank.Pay(c.now().Payment, fakestripe.Good)
	c.must(c.TakeHint(ctx, pay.Hint{Purchase: c.id}))
	c.must(c.LookAtPayment(ctx, c.id))
	statements, transactions = sqlcount.Statements.Load()-statements, sqlcount.Transactions.Load()-transactions
	t.Log(statements, "statements in", transactions, "transactions")
	if step := c.now().Step; step != jobs.Done || statements > mostStatements || transactions > mostTransactions {
		t.Errorf("%s after %d statements in %d transactions", step, statements, transactions)
	}
}

// afterConfirm calls a function once the core has sold places.
type afterConfirm struct{ do func() }

func (a *afterConfirm) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := http.DefaultTransport.RoundTrip(r)
	if do := a.do; do != nil && r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/orders") {
		a.do = nil
		do()
	}
	return answer, err
}

func TestAPaymentThatChangesAfterItsRead(t *testing.T) {
	w := newWorld(t)
	finish := func(c *counter, how string, network http.RoundTripper) *sale.Purchase {
		c.bank.Pay(c.now().Payment, how)
		c.must(c.shop(t, network).LookAtPayment(t.Context(), c.id))
		return c.finish(t, c.id)
	}
	c := w.counter(t)
	if p := finish(c, fakestripe.Good, &afterConfirm{c.bank.Lapse}); p.SoldAt > 0 || p.Reason != sale.ReasonPaymentLost {
		t.Errorf("after the reservation has ended: %+v", p)
	}
	refund := func() {
		c.bank.RefundByHand(c.now().Payment, 2000)
		c.must(c.TakeHint(t.Context(), pay.Hint{Purchase: c.id, Mark: "re_1:pending"}))
	}
	for _, network := range []http.RoundTripper{&afterRead{refund}, &afterConfirm{refund}} {
		c = w.counter(t)
		if p := finish(c, fakestripe.AtOnce, network); p.Refunded != 2000 || p.Outstanding != 2000 {
			t.Errorf("after a refund in the dashboard: %+v", p)
		}
	}
}

// crowded is a provider that gets too many calls.
type crowded struct{ pay.Provider }

func (crowded) Open(context.Context, string, *pay.Order) (*pay.Payment, error) {
	return nil, pay.ErrBusy
}

func (crowded) Read(context.Context, string) (*pay.Payment, error) { return nil, pay.ErrBusy }

func TestBuyersWaitInLineAndKeepTheirPlaces(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	shop := w.shop(t, http.DefaultTransport)
	provider := shop.Pay
	// isKept checks that the core holds all places for some time after the next try, and that the shop knows it.
	isKept := func(c *counter, step string, after time.Duration) {
		t.Helper()
		p, least := c.now(), time.Now().Add(c.wait()+after)
		if p.Step != step || p.Busy || p.PayUntil < least.UnixMilli() {
			t.Errorf("%s until %s, want %s until %s", p.Step, time.UnixMilli(p.PayUntil), step, least)
		}
		for _, part := range p.Parts() {
			event, hold := part.Event, part.Hold
			h, err := shop.Core.GetHold(ctx, event, hold)
			if c.must(err); h.ExpiresAt.Before(least) {
				t.Errorf("%s is held until %s, want %s", event, h.ExpiresAt, least)
			}
		}
	}
	// shorten leaves a cart half a minute.
	shorten := func(c *counter) {
		for _, part := range c.now().Parts() {
			h, err := shop.Core.ExtendOverriding(ctx, part.Event, part.Hold, 30)
			c.must(err)
			c.exec(`pay_until = $2`, h.ExpiresAt.UnixMilli())
		}
	}
	c := &counter{w, shop, t, "p1"}
	_, err := shop.Core.PatchEvent(ctx, shoptest.Event, client.Settings{HoldExtensions: new(0)})
	c.must(err)
	c.must(shop.Start(ctx, newPurchase(c.id)))
	c.must(shop.SetExtra(ctx, c.id, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1}))
	shorten(c)
	shop.Pay = crowded{provider}
	c.must(shop.Checkout(ctx, c.id, sale.Person{Name: "Ann", Mail: "ann@buyer.test"}))
	isKept(c, sale.Open, 2*time.Minute)

	shop.Pay = provider
	c.bank.Pay(c.end(t, shop, c.id, sale.Pay).Payment, fakestripe.Good)
	shorten(c)
	shop.Pay = crowded{provider}
	c.must(shop.LookAtPayment(ctx, c.id))
	isKept(c, sale.Pay, 35*time.Second)
	if p := c.finish(t, c.id); p.SoldAt == 0 || p.Captured != p.Amount || c.calls(openRoute) != 1 {
		t.Errorf("%+v after %d pages", p, c.calls(openRoute))
	}

	c = &counter{w, shop, t, "season"}
	for _, event := range shoptest.Season {
		_, err := shop.Core.PatchEvent(ctx, event, client.Settings{HoldExtensions: new(0)})
		c.must(err)
	}
	c.must(shop.Start(ctx, newSeason(c.id)))
	sale.LengthenLine(shop, 30*time.Minute)
	c.must(shop.Checkout(ctx, c.id, sale.Person{Name: "Ben", Mail: "ben@buyer.test"}))
	isKept(c, sale.Open, 2*time.Minute)
}

func TestALateBuyerJoinsTheLineAndPaysForNoCancelledEvent(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	shop := w.shop(t, http.DefaultTransport)
	who := sale.Person{Name: "Ann", Mail: "ann@buyer.test"}
	c := &counter{w, shop, t, "p1"}
	c.must(shop.Start(ctx, newPurchase(c.id)))
	sale.LengthenLine(shop, time.Hour)
	c.must(shop.Checkout(ctx, c.id, who))
	if p := c.now(); p.Step != sale.Open || c.wait() < 50*time.Minute || c.calls(openRoute) > 0 {
		t.Errorf("%s for %s after %d pages", p.Step, c.wait(), c.calls(openRoute))
	}
	w.setState(t, "cancelled")
	poll.For(t, "the event to be cancelled", func() bool { // a node repeats its answer to a read for a moment
		event, err := shop.Core.Event(ctx, shoptest.Event)
		c.must(err)
		return event.State == "cancelled"
	})
	c.exec(`due = 1`)
	shop.Queue().Run(ctx, c.id)
	if p := c.now(); p.Step != jobs.Failed || p.Reason != client.CodeNotOnSale || c.calls(openRoute) > 0 {
		t.Errorf("%+v after %d pages", p, c.calls(openRoute))
	}
}
