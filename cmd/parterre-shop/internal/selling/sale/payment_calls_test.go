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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/sqlcount"
)

// The provider limits each kind of call, so a second call of a kind would halve the purchases a second.
func TestAPurchaseMakesOneCallOfEachKind(t *testing.T) {
	w := saletest.NewWorld(t)
	for how, want := range map[string][]string{
		fakestripe.Good: {
			saletest.OpenRoute, saletest.ReadRoute, saletest.CaptureRoute,
		}, fakestripe.AtOnce: {saletest.OpenRoute, saletest.ReadRoute},
	} {
		for _, order := range []string{"hint sweep back hint", "hint hint back sweep", "back hint back sweep"} {
			before := len(w.Bank.Calls())
			c := w.Counter(t)
			c.Bank.Pay(c.Now().Payment, how)
			for what := range strings.FieldsSeq(order) {
				switch what {
				case "hint":
					c.Must(c.TakeHint(t.Context(), pay.Hint{Purchase: c.ID}))
				case "back":
					c.Must(c.LookAtPayment(t.Context(), c.ID))
				default:
					c.Queue().Run(t.Context(), c.ID)
				}
			}
			var got []string
			for _, call := range w.Bank.Calls()[before:] {
				got = append(got, call.Route)
			}
			if p := c.Now(); p.Step != jobs.Done || p.Captured != 10000 || !slices.Equal(got, want) {
				t.Errorf("%s, %s: %s with %d after %q", how, order, p.Step, p.Captured, got)
			}
		}
	}
}

// realLimits reads the limits for each person as a real shop does.
type realLimits struct {
	sale.Catalog
	events *catalog.Catalog
}

func (l realLimits) LimitOf(ctx context.Context, event string) (int, error) {
	return l.events.LimitOf(ctx, event)
}

// The counts are those of the whole process, so this test does not run beside others.
func TestAPurchaseHasFewStatementsAndTransactions(t *testing.T) {
	const maxStatements, maxTransactions = 30, 9
	w, ctx := saletest.NewWorldAt(t, shoptest.StartSecondNode(t)), t.Context()
	c := &saletest.Counter{World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: "p1"}
	c.Catalog = realLimits{c.Catalog, &catalog.Catalog{Core: c.Core, Store: c.Store}} // the event has none
	statements, transactions := sqlcount.Statements.Load(), sqlcount.Transactions.Load()
	p := saletest.NewPurchase(c.ID)
	c.Must(c.Start(ctx, p))
	c.Must(c.CheckLimit(ctx, p, "ann@buyer.test"))
	c.Must(c.Checkout(ctx, c.ID, sale.Person{Name: "Ann", Mail: "ann@buyer.test"}))
	c.Bank.Pay(c.Now().Payment, fakestripe.Good)
	c.Must(c.TakeHint(ctx, pay.Hint{Purchase: c.ID}))
	c.Must(c.LookAtPayment(ctx, c.ID))
	statements, transactions = sqlcount.Statements.Load()-statements, sqlcount.Transactions.Load()-transactions
	t.Log(statements, "statements in", transactions, "transactions")
	if step := c.Now().Step; step != jobs.Done || statements > maxStatements || transactions > maxTransactions {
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
	w := saletest.NewWorld(t)
	finish := func(c *saletest.Counter, how string, network http.RoundTripper) *sale.Purchase {
		c.Bank.Pay(c.Now().Payment, how)
		c.Must(c.NewShop(t, network).LookAtPayment(t.Context(), c.ID))
		return c.Finish(t, c.ID)
	}
	c := w.Counter(t)
	if p := finish(c, fakestripe.Good, &afterConfirm{c.Bank.Lapse}); p.SoldAt > 0 || p.Reason != sale.ReasonPaymentLost {
		t.Errorf("after the reservation has ended: %+v", p)
	}
	refund := func() {
		c.Bank.RefundByHand(c.Now().Payment, 2000)
		c.Must(c.TakeHint(t.Context(), pay.Hint{Purchase: c.ID, Mark: "re_1:pending"}))
	}
	for _, network := range []http.RoundTripper{&afterRead{refund}, &afterConfirm{refund}} {
		c = w.Counter(t)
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
	w, ctx := saletest.NewWorld(t), t.Context()
	shop := w.NewShop(t, http.DefaultTransport)
	provider := shop.Pay
	// isKept checks that the core holds all places for some time after the next try, and that the shop knows it.
	isKept := func(c *saletest.Counter, step string, after time.Duration) {
		t.Helper()
		p, least := c.Now(), time.Now().Add(c.Wait()+after)
		if p.Step != step || p.Busy || p.PayUntil < least.UnixMilli() {
			t.Errorf("%s until %s, want %s until %s", p.Step, time.UnixMilli(p.PayUntil), step, least)
		}
		for _, part := range p.Parts() {
			event, hold := part.Event, part.Hold
			h, err := shop.Core.GetHold(ctx, event, hold)
			c.Must(err)
			if h.ExpiresAt.Before(least) {
				t.Errorf("%s is held until %s, want %s", event, h.ExpiresAt, least)
			}
		}
	}
	// shorten leaves a cart half a minute.
	shorten := func(c *saletest.Counter) {
		for _, part := range c.Now().Parts() {
			h, err := shop.Core.ExtendOverriding(ctx, part.Event, part.Hold, 30)
			c.Must(err)
			c.Exec(`pay_until = $2`, h.ExpiresAt.UnixMilli())
		}
	}
	c := &saletest.Counter{World: w, Sale: shop, T: t, ID: "p1"}
	err := saletest.PatchEvent(ctx, shop.Core, shoptest.Event, client.Settings{HoldExtensions: new(0)})
	c.Must(err)
	c.Must(shop.Start(ctx, saletest.NewPurchase(c.ID)))
	c.Must(shop.SetExtra(ctx, c.ID, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1}))
	shorten(c)
	shop.Pay = crowded{provider}
	c.Must(shop.Checkout(ctx, c.ID, sale.Person{Name: "Ann", Mail: "ann@buyer.test"}))
	isKept(c, sale.Open, 2*time.Minute)

	shop.Pay = provider
	c.Bank.Pay(c.End(t, shop, c.ID, sale.Pay).Payment, fakestripe.Good)
	shorten(c)
	shop.Pay = crowded{provider}
	c.Must(shop.LookAtPayment(ctx, c.ID))
	isKept(c, sale.Pay, 35*time.Second)
	if p := c.Finish(t, c.ID); p.SoldAt == 0 || p.Captured != p.Amount || c.Calls(saletest.OpenRoute) != 1 {
		t.Errorf("%+v after %d pages", p, c.Calls(saletest.OpenRoute))
	}

	c = &saletest.Counter{World: w, Sale: shop, T: t, ID: "season"}
	for _, event := range shoptest.Season {
		err := saletest.PatchEvent(ctx, shop.Core, event, client.Settings{HoldExtensions: new(0)})
		c.Must(err)
	}
	c.Must(shop.Start(ctx, saletest.NewSeason(c.ID)))
	sale.LengthenLine(shop, 30*time.Minute)
	c.Must(shop.Checkout(ctx, c.ID, sale.Person{Name: "Ben", Mail: "ben@buyer.test"}))
	isKept(c, sale.Open, 2*time.Minute)
}

func TestALateBuyerJoinsTheLineAndPaysForNoCancelledEvent(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	shop := w.NewShop(t, http.DefaultTransport)
	who := sale.Person{Name: "Ann", Mail: "ann@buyer.test"}
	c := &saletest.Counter{World: w, Sale: shop, T: t, ID: "p1"}
	c.Must(shop.Start(ctx, saletest.NewPurchase(c.ID)))
	sale.LengthenLine(shop, time.Hour)
	c.Must(shop.Checkout(ctx, c.ID, who))
	if p := c.Now(); p.Step != sale.Open || c.Wait() < 50*time.Minute || c.Calls(saletest.OpenRoute) > 0 {
		t.Errorf("%s for %s after %d pages", p.Step, c.Wait(), c.Calls(saletest.OpenRoute))
	}
	setState(w, t, "cancelled")
	c.Exec(`due = 1`)
	shop.Queue().Run(ctx, c.ID)
	if p := c.Now(); p.Step != jobs.Failed || p.Reason != client.CodeNotOnSale || c.Calls(saletest.OpenRoute) > 0 {
		t.Errorf("%+v after %d pages", p, c.Calls(saletest.OpenRoute))
	}
}
