package sale_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pay/fake"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
)

const (
	openRoute    = "POST /v1/checkout/sessions"
	captureRoute = "POST /v1/payment_intents/{id}/capture"
)

// The provider limits each kind of call, so a second call of a kind would halve the purchases a second.
func TestAPurchaseMakesOneCallOfEachKind(t *testing.T) {
	w := newWorld(t)
	for how, want := range map[string][]string{
		fake.Good: {openRoute, readRoute, captureRoute}, fake.AtOnce: {openRoute, readRoute},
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
			if p := c.now(); p.Step != work.Done || p.Captured != 10000 || !slices.Equal(got, want) {
				t.Errorf("%s, %s: %s with %d after %q", how, order, p.Step, p.Captured, got)
			}
		}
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
	if p := finish(c, fake.Good, &afterConfirm{c.bank.Lapse}); p.SoldAt > 0 || p.Reason != sale.ReasonPaymentLost {
		t.Errorf("after the reservation has ended: %+v", p)
	}
	refund := func() {
		c.bank.RefundByHand(c.now().Payment, 2000)
		c.must(c.TakeHint(t.Context(), pay.Hint{Purchase: c.id, Mark: "re_1:pending"}))
	}
	for _, network := range []http.RoundTripper{&afterRead{refund}, &afterConfirm{refund}} {
		c = w.counter(t)
		if p := finish(c, fake.AtOnce, network); p.Refunded != 2000 || p.Outstanding != 2000 {
			t.Errorf("after a refund in the dashboard: %+v", p)
		}
	}
}
