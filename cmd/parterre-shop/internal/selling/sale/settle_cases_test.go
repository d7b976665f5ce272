package sale_test

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestMoneyThatNeedsAPerson(t *testing.T) {
	w := saletest.NewWorld(t)
	for name, story := range map[string]func(*saletest.Counter){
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
			w.Bank.SetBalance(0)
			story(w.Counter(t))
		})
	}
}

func refundFailsLater(c *saletest.Counter) {
	c.Pays(fakestripe.Closed).Returns().Has("", 5000).After(30).Has("refund_failed 5000", 0)
	failed, asked := c.FirstCase(), c.Calls(saletest.RefundRoute)
	c.After(1).Settles().Has("", 0).After(1).Has("", 0)
	if p := c.Now(); p.Owed != 0 || p.ByHand() != 5000 || c.Calls(saletest.RefundRoute) != asked ||
		c.Mails(sale.MailOwed) != 1 {
		c.T.Errorf("%+v, %d mails", p, c.Mails(sale.MailOwed))
	}
	if err := c.SettleCase(c.T.Context(), failed, saletest.Clerk); !errors.Is(err, sale.ErrCaseChanged) {
		c.T.Errorf("it was settled twice: %v", err)
	}
	c.Returns().Has("refund_refused 5000", 0).Settles().Has("", 0)
}

func refundOutlivesEvent(c *saletest.Counter) {
	c.Pays(fakestripe.Closed).Returns().Returns().Bank.Pass(30)
	later := c.NewShop(c.T, &saletest.ForgetfulCore{Event: shoptest.Event})
	c.Must(later.TakeHint(c.T.Context(), pay.Hint{Purchase: c.ID, Mark: "re_1:failed"}))
	c.End(c.T, later, c.ID, jobs.Done)
	c.Has("refund_failed 5000 refund_failed 5000", 0)
}

func refundWaits(c *saletest.Counter) {
	c.Pays(fakestripe.Good).Bank.SetBalance(0) // the takings were paid out
	if c.Returns().Has("refund_unfunded 5000", 5000).Now().Unfunded != 5000 {
		c.T.Errorf("%+v", c.Now())
	}
	c.Bank.SetBalance(5000)
	c.After(1).Has("", 5000).Returns().Has("refund_unfunded 5000", 10000).After(45).Has("refund_failed 5000", 5000)
}

func refundIsRefused(c *saletest.Counter) {
	c.Pays(fakestripe.AtOnce).Bank.SetBalance(0)
	asked := c.Calls(saletest.RefundRoute)
	seen := c.Returns().Has("refund_refused 5000", 0).FirstCase()
	c.Returns().Has("refund_refused 10000", 0)
	if c.Calls(saletest.RefundRoute) != asked+1 || c.Mails(sale.MailChanged) != 2 || c.Mails(sale.MailOwed) > 0 {
		c.T.Errorf("%d calls, %d mails", c.Calls(saletest.RefundRoute)-asked, c.Mails(sale.MailChanged))
	}
	if err := c.SettleCase(c.T.Context(), seen, saletest.Clerk); !errors.Is(err, sale.ErrCaseChanged) {
		c.T.Errorf("100.00 were settled by somebody who saw 50.00: %v", err)
	}
	c.Bank.SetBalance(10000)
	c.Must(c.RetryCase(c.T.Context(), c.FirstCase(), saletest.Clerk))
	c.After(0).Has("refund_pending 10000", 10000).After(2).Has("", 10000)
}

func promisedRefundIsRefused(c *saletest.Counter) {
	c.Pays(fakestripe.AtOnce).Bank.SetBalance(0)
	_, err := c.AnnounceCancellation(c.ID, shoptest.Event, true, 0)
	c.Must(err)
	if c.Returns().Returns().Has("refund_refused 10000", 0).Mails(sale.MailOwed) != 1 {
		c.T.Errorf("%d mails", c.Mails(sale.MailOwed))
	}
}

func partIsRefundedLate(c *saletest.Counter) {
	c.Pays(fakestripe.Good).Bank.Plan(saletest.RefundRoute, fakestripe.WorkAfter500)
	c.Returns().Has("refund_unclear 5000", 0).After(0).Has("refund_unclear 5000", 0).After(1).Has("", 5000)
}

func partIsLost(c *saletest.Counter) {
	c.Pays(fakestripe.Good).Bank.Plan(saletest.RefundRoute, fakestripe.Only500)
	c.Returns().Has("refund_unclear 5000", 0)
	_, err := c.DB.Exec(`update money_cases set since = since - $2 where purchase = $1`,
		c.ID, 25*time.Hour.Milliseconds())
	c.Must(err)
	c.After(1).Has("", 5000)
}

func allIsRefundedOnce(c *saletest.Counter) {
	c.Pays(fakestripe.Good).Returns().Bank.Plan(saletest.RefundRoute, fakestripe.WorkAfter500)
	c.Returns().Has("", 10000).After(1).Has("", 10000)
}

func disputeIsWon(c *saletest.Counter) {
	c.Pays(fakestripe.Disputed).After(5).Has("dispute 10000", 0)
	asked := c.Calls(saletest.RefundRoute)
	if c.Returns().Has("dispute 10000", 0).Now().ChargedBack != 10000 || c.Calls(saletest.RefundRoute) != asked {
		c.T.Errorf("%+v", c.Now())
	}
	c.Bank.Decide(c.Now().Payment, true)
	c.After(60).Has("", 5000)
}

func disputeIsLost(c *saletest.Counter) {
	c.Pays(fakestripe.Disputed).After(5).Settles().Has("", 0).Bank.Decide(c.Now().Payment, false)
	c.After(60).Has("dispute_lost 10000", 0).Returns().Returns().Settles().Has("", 0)
}

func sumIsMissing(c *saletest.Counter) {
	c.Pays(fakestripe.Good).Bank.RefundByHand(c.Now().Payment, 2000)
	c.After(0).Has("missing 2000", 2000).Settles().Has("", 2000).Bank.RefundByHand(c.Now().Payment, 500)
	c.After(0).Has("missing 500", 2500).Returns().Has("", 5000)
}

func providerLacksPayment(c *saletest.Counter) {
	payment := c.Now().Payment
	c.Exec(`payment = 'cs_of_another_account'`)
	c.Must(c.LookAtPayment(c.T.Context(), c.ID))
	if c.Has("stuck 10000", 0).Wait() < time.Hour {
		c.T.Errorf("it is asked again in %s", c.Wait())
	}
	c.Exec(`payment = $2`, payment)
	c.Pays(fakestripe.Good).Has("", 0)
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
	w := saletest.NewWorld(t)
	c, ctx := &saletest.Counter{World: w, Sale: w.NewShop(t, earlier{}), T: t, ID: "p1"}, t.Context()
	c.Must(c.Start(ctx, saletest.NewSeason(c.ID)))
	c.Must(c.Checkout(ctx, c.ID, sale.Person{Name: "Ann", Mail: "ann@buyer.test"}))
	err := saletest.PatchEvent(ctx, c.Core, shoptest.Season[0], client.Settings{State: "cancelled"})
	c.Must(err)
	for _, part := range c.Pays(fakestripe.Good).Has("", 0).Now().Parts() {
		_, err := c.Core.CancelOrder(ctx, part.Event, part.Hold)
		c.Must(err)
	}
	c.Bank.RefundByHand(c.Now().Payment, 5000)
	c.Exec(`refunded = 10000, marks = ''`)
	c.Sale = w.NewShop(t, http.DefaultTransport)
	c.After(1).Has("", 10000)
}
