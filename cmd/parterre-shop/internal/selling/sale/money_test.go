package sale_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	refundRoute = "POST /v1/refunds"
	readRoute   = "GET /v1/checkout/sessions/{id}"
)

// counter is a shop at which a test follows one purchase, of two places for 50.00 each. No webhook reaches it.
type counter struct {
	*world
	*sale.Sale
	t  *testing.T
	id string
}

// counter brings a purchase to its payment page.
func (w *world) counter(t *testing.T) *counter {
	t.Helper()
	c := &counter{w, w.shop(t, http.DefaultTransport), t, rand.Text()}
	c.must(c.Start(t.Context(), newPurchase(c.id)))
	c.must(c.Checkout(t.Context(), c.id, sale.Person{Name: "Ann", Mail: "ann@buyer.test"}))
	c.end(t, c.Sale, c.id, sale.Pay)
	return c
}

func (c *counter) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *counter) now() *sale.Purchase { return c.find(c.t, c.id) }

func (c *counter) exec(columns string, values ...any) {
	c.t.Helper()
	_, err := c.store.Exec(`update purchases set `+columns+` where purchase = $1`, append([]any{c.id}, values...)...)
	c.must(err)
}

// pays pays, and comes back to the shop.
func (c *counter) pays(how string) *counter {
	c.t.Helper()
	if !c.bank.Pay(c.now().Payment, how) {
		c.t.Fatal("the payment was refused")
	}
	c.must(c.LookAtPayment(c.t.Context(), c.id))
	if how != fakestripe.Slow && how != fakestripe.Bounced {
		c.finish(c.t, c.id)
	}
	return c
}

// returns gives one ticket back.
func (c *counter) returns() *counter {
	c.t.Helper()
	c.must(returnFirst(c.t.Context(), c.Sale, c.now()))
	c.finish(c.t, c.id)
	return c
}

// after lets days pass, and compares the shop's books. The payment is too old to be listed.
func (c *counter) after(days int) *counter {
	c.t.Helper()
	c.bank.Pass(days)
	_, err := c.Reconcile(c.t.Context(), time.Now().Add(time.Hour))
	c.must(err)
	c.finish(c.t, c.id)
	return c
}

// openCases returns the open cases of a purchase, and their kinds and amounts as text.
func (w *world) openCases(t *testing.T, id string) (cases []sale.Case, text string) {
	t.Helper()
	shop := w.shop(t, http.DefaultTransport)
	for _, kind := range sale.CaseKinds {
		some, err := shop.OpenCases(t.Context(), kind, 0, 1000)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range slices.DeleteFunc(some, func(c sale.Case) bool { return c.Purchase != id }) {
			cases, text = append(cases, c), fmt.Sprintf("%s %s %d", text, c.Kind, c.Amount)
		}
	}
	return cases, strings.TrimSpace(text)
}

// has checks the open cases, and what has gone back by the bank's books and by the shop's.
func (c *counter) has(cases string, refunded int64) *counter {
	c.t.Helper()
	_, got := c.openCases(c.t, c.id)
	if money, p := c.bank.Books()[c.id], c.now(); got != cases || money.Refunded != refunded || p.Refunded != refunded {
		c.t.Fatalf("cases %q, want %q; refunded: %d by the shop, want %d; the bank has %+v", got, cases, p.Refunded,
			refunded, money)
	}
	if step := c.now().Step; step == jobs.Done || step == jobs.Failed {
		c.checkJournal(c.t, c.id)
	}
	return c
}

var clerk = &orderhistory.Action{Who: "olga", What: "Settled", Why: "Transferred today"}

func (c *counter) firstCase() *sale.Case {
	cases, _ := c.openCases(c.t, c.id)
	return &cases[0]
}

func (c *counter) settles() *counter {
	c.t.Helper()
	c.must(c.SettleCase(c.t.Context(), c.firstCase(), clerk))
	c.finish(c.t, c.id)
	return c
}

func (c *counter) mails(template string) (count int) {
	c.t.Helper()
	const query = `select count(*) from mails where purchase = $1 and template = $2`
	c.must(c.store.QueryRow(query, c.id, template).Scan(&count))
	return count
}

func (w *world) calls(route string) int {
	return len(slices.DeleteFunc(w.bank.Calls(), func(c fakestripe.Call) bool { return c.Route != route }))
}

func TestMoneyThatNeedsAPerson(t *testing.T) {
	w := newWorld(t)
	for name, story := range map[string]func(*counter){
		"a refund fails after weeks":       refundFailsLater,
		"it fails after the event is gone": refundOutlivesEvent,
		"a promised refund is refused":     promisedRefundIsRefused,
		"a refund waits for the balance":   refundWaits,
		"a refusal is asked for once":      refundIsRefused,
		"a part is refunded after its 500": partIsRefundedLate,
		"a part is lost in a 500":          partIsLost,
		"all is refunded despite a 500":    allIsRefundedOnce,
		"a dispute is won":                 disputeIsWon,
		"a dispute is lost":                disputeIsLost,
		"a sum is missing":                 sumIsMissing,
		"the provider lacks the payment":   providerLacksPayment,
	} {
		t.Run(name, func(t *testing.T) {
			w.bank.SetBalance(0)
			story(w.counter(t))
		})
	}
}

func refundFailsLater(c *counter) {
	c.pays(fakestripe.Closed).returns().has("", 5000).after(30).has("refund_failed 5000", 0)
	failed, asked := c.firstCase(), c.calls(refundRoute)
	c.after(1).settles().has("", 0).after(1).has("", 0)
	if p := c.now(); p.Owed != 0 || p.ByHand() != 5000 || c.calls(refundRoute) != asked || c.mails(sale.MailOwed) != 1 {
		c.t.Errorf("%+v, %d mails", p, c.mails(sale.MailOwed))
	}
	if err := c.SettleCase(c.t.Context(), failed, clerk); !errors.Is(err, sale.ErrCaseChanged) {
		c.t.Errorf("it was settled twice: %v", err)
	}
	c.returns().has("refund_refused 5000", 0).settles().has("", 0)
}

func refundOutlivesEvent(c *counter) {
	c.pays(fakestripe.Closed).returns().returns().bank.Pass(30)
	later := c.shop(c.t, &forgetfulCore{shoptest.Event})
	c.must(later.TakeHint(c.t.Context(), pay.Hint{Purchase: c.id, Mark: "re_1:failed"}))
	c.end(c.t, later, c.id, jobs.Done)
	c.has("refund_failed 5000 refund_failed 5000", 0)
}

func refundWaits(c *counter) {
	c.pays(fakestripe.Good).bank.SetBalance(0) // the takings were paid out
	if c.returns().has("refund_unfunded 5000", 5000).now().Unfunded != 5000 {
		c.t.Errorf("%+v", c.now())
	}
	c.bank.SetBalance(5000)
	c.after(1).has("", 5000).returns().has("refund_unfunded 5000", 10000).after(45).has("refund_failed 5000", 5000)
}

func refundIsRefused(c *counter) {
	c.pays(fakestripe.AtOnce).bank.SetBalance(0)
	asked := c.calls(refundRoute)
	seen := c.returns().has("refund_refused 5000", 0).firstCase()
	c.returns().has("refund_refused 10000", 0)
	if c.calls(refundRoute) != asked+1 || c.mails(sale.MailChanged) != 2 || c.mails(sale.MailOwed) > 0 {
		c.t.Errorf("%d calls, %d mails", c.calls(refundRoute)-asked, c.mails(sale.MailChanged))
	}
	if err := c.SettleCase(c.t.Context(), seen, clerk); !errors.Is(err, sale.ErrCaseChanged) {
		c.t.Errorf("100.00 were settled by somebody who saw 50.00: %v", err)
	}
	c.bank.SetBalance(10000)
	c.must(c.RetryCase(c.t.Context(), c.firstCase(), clerk))
	c.after(0).has("refund_pending 10000", 10000).after(2).has("", 10000)
}

func promisedRefundIsRefused(c *counter) {
	c.pays(fakestripe.AtOnce).bank.SetBalance(0)
	_, err := c.AnnounceCancellation(c.id, shoptest.Event, true, 0)
	c.must(err)
	if c.returns().returns().has("refund_refused 10000", 0).mails(sale.MailOwed) != 1 {
		c.t.Errorf("%d mails", c.mails(sale.MailOwed))
	}
}

func partIsRefundedLate(c *counter) {
	c.pays(fakestripe.Good).bank.Plan(refundRoute, fakestripe.WorkAfter500)
	c.returns().has("refund_unclear 5000", 0).after(0).has("refund_unclear 5000", 0).after(1).has("", 5000)
}

func partIsLost(c *counter) {
	c.pays(fakestripe.Good).bank.Plan(refundRoute, fakestripe.Only500)
	c.returns().has("refund_unclear 5000", 0)
	_, err := c.store.Exec(`update money_cases set since = since - $2 where purchase = $1`,
		c.id, 25*time.Hour.Milliseconds())
	c.must(err)
	c.after(1).has("", 5000)
}

func allIsRefundedOnce(c *counter) {
	c.pays(fakestripe.Good).returns().bank.Plan(refundRoute, fakestripe.WorkAfter500)
	c.returns().has("", 10000).after(1).has("", 10000)
}

func disputeIsWon(c *counter) {
	c.pays(fakestripe.Disputed).after(5).has("dispute 10000", 0)
	asked := c.calls(refundRoute)
	if c.returns().has("dispute 10000", 0).now().ChargedBack != 10000 || c.calls(refundRoute) != asked {
		c.t.Errorf("%+v", c.now())
	}
	c.bank.Decide(c.now().Payment, true)
	c.after(60).has("", 5000)
}

func disputeIsLost(c *counter) {
	c.pays(fakestripe.Disputed).after(5).settles().has("", 0).bank.Decide(c.now().Payment, false)
	c.after(60).has("dispute_lost 10000", 0).returns().returns().settles().has("", 0)
}

func sumIsMissing(c *counter) {
	c.pays(fakestripe.Good).bank.RefundByHand(c.now().Payment, 2000)
	c.after(0).has("missing 2000", 2000).settles().has("", 2000).bank.RefundByHand(c.now().Payment, 500)
	c.after(0).has("missing 500", 2500).returns().has("", 5000)
}

func providerLacksPayment(c *counter) {
	payment := c.now().Payment
	c.exec(`payment = 'cs_of_another_account'`)
	c.must(c.LookAtPayment(c.t.Context(), c.id))
	if c.has("stuck 10000", 0).wait() < time.Hour {
		c.t.Errorf("it is asked again in %s", c.wait())
	}
	c.exec(`payment = $2`, payment)
	c.pays(fakestripe.Good).has("", 0)
}

// wait returns when the purchase is worked on next.
func (c *counter) wait() time.Duration {
	var due int64
	c.must(c.store.QueryRow(`select due from purchases where purchase = $1`, c.id).Scan(&due))
	return time.Until(time.UnixMilli(due))
}

// earlier is a network through which payments are made as earlier versions of the shop made them.
type earlier struct{}

func (earlier) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Stripe-Version", "2024-06-20")
	if r.URL.Path == "/v1/checkout/sessions" {
		if err := r.ParseForm(); err != nil {
			return nil, err
		}
		r.PostForm.Del("metadata[version]")
		r.PostForm.Del("payment_method_options[card][capture_method]")
		r.PostForm.Set("payment_intent_data[capture_method]", "manual")
		form := r.PostForm.Encode()
		r.Body, r.ContentLength = io.NopCloser(strings.NewReader(form)), int64(len(form))
	}
	return http.DefaultTransport.RoundTrip(r)
}

// Of a season for 150.00 only 100.00 were captured, since an event was cancelled meanwhile. An earlier version took the
// rest for a refund, and so gave back 50.00 too little for the other events.
func TestABuyerGetsWhatAnEarlierVersionKept(t *testing.T) {
	w := newWorld(t)
	c, ctx := &counter{w, w.shop(t, earlier{}), t, "p1"}, t.Context()
	c.must(c.Start(ctx, newSeason(c.id)))
	c.must(c.Checkout(ctx, c.id, sale.Person{Name: "Ann", Mail: "ann@buyer.test"}))
	_, err := c.Core.PatchEvent(ctx, shoptest.Season[0], client.Settings{State: "cancelled"})
	c.must(err)
	for _, part := range c.pays(fakestripe.Good).has("", 0).now().Parts() {
		_, err := c.Core.CancelOrder(ctx, part.Event, part.Hold)
		c.must(err)
	}
	c.bank.RefundByHand(c.now().Payment, 5000)
	c.exec(`refunded = 10000, marks = ''`)
	c.Sale = w.shop(t, http.DefaultTransport)
	c.after(1).has("", 10000)
}
