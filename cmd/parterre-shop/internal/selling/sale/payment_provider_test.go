package sale_test

import (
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

func TestMoneyThatCannotBeReserved(t *testing.T) {
	w := saletest.NewWorld(t)
	// loses ends the hold, and sells its places to another buyer.
	loses := func(c *saletest.Counter) {
		p := c.Now()
		c.Must(c.Core.Release(c.T.Context(), p.Event, p.Hold))
		seat := client.Selection{Seats: []string{p.Lines[0].Places[0].Seat}}
		_, err := c.Core.Sell(c.T.Context(), p.Event, client.SaleRequest{Selection: seat})
		c.Must(err)
	}
	for name, story := range map[string]struct {
		live           func(*saletest.Counter)
		step, mail     string
		paid, refunded int64
	}{
		"it comes at once": {func(c *saletest.Counter) { c.Pays(fakestripe.AtOnce) }, jobs.Done, sale.MailTickets, 10000, 0},
		"it comes for places that are gone": {
			func(c *saletest.Counter) { loses(c); c.Pays(fakestripe.AtOnce) }, jobs.Failed, sale.MailRefunded, 10000, 10000,
		},
		"it is less than the places cost by now": {func(c *saletest.Counter) {
			c.Must(c.Core.Release(c.T.Context(), c.Now().Event, c.Now().Hold))
			dearer := client.HoldRequest{Buyer: c.ID, BestAvailable: &client.BestAvailable{Quantity: 3}}
			h, err := c.Core.Hold(c.T.Context(), shoptest.Event, dearer)
			c.Must(err)
			c.Exec(`hold = $2`, h.Hold)
			c.Pays(fakestripe.AtOnce)
		}, jobs.Failed, sale.MailRefunded, 10000, 10000},
		"it comes after the time to pay": {func(c *saletest.Counter) {
			c.Exec(`pay_until = 1`)
			c.Pays(fakestripe.Slow)
		}, jobs.Done, sale.MailTickets, 10000, 0},
		"it comes late for places that are gone": {
			func(c *saletest.Counter) { loses(c.Pays(fakestripe.Slow)) }, jobs.Failed, sale.MailRefunded, 10000, 10000,
		},
		"it sets out while the shop gives up": {func(c *saletest.Counter) {
			c.Bank.Pay(c.Now().Payment, fakestripe.Slow)
			c.Exec(`step = 'undo', reason = 'not_paid', due = 1`)
			c.End(c.T, c.Sale, c.ID, sale.Arriving)
		}, jobs.Failed, sale.MailRefunded, 10000, 10000},
		"it never comes": {func(c *saletest.Counter) { c.Pays(fakestripe.Bounced) }, jobs.Failed, sale.MailUnpaid, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			c := w.Counter(t)
			story.live(c)
			p := c.After(1).After(2).Has("", story.refunded).Now()
			if p.Step != story.step || p.Captured != story.paid || c.Mails(story.mail) != 1 {
				t.Errorf("%+v, %d mails", p, c.Mails(story.mail))
			}
		})
	}
}

func TestAnOpenPaymentIsLookedAtLessAndLess(t *testing.T) {
	c := saletest.NewWorld(t).Counter(t)
	c.Look = 15 * time.Second
	const day = 24 * time.Hour
	looks, beforeEnd := 0, time.Duration(0)
	for age := c.Look; age < day; age += c.Wait() {
		asked := time.Now().Add(-age)
		c.Exec(`asked_at = $2, pay_until = $3, due = 1`, asked.UnixMilli(), asked.Add(day).UnixMilli())
		c.Queue().Run(t.Context(), c.ID)
		looks++
		if c.Wait() > time.Minute {
			beforeEnd = day - age - c.Wait()
		}
		if day-age < time.Minute {
			break
		}
	}
	if looks > 40 || beforeEnd < 5*time.Second {
		t.Errorf("%d looks in a day, the last one %s before the hold ends", looks, beforeEnd)
	}
	for _, want := range []time.Duration{c.Look, 2 * time.Minute} { // without webhooks, and while they come
		began := time.Now()
		c.Exec(`asked_at = $2, pay_until = $3, due = 1`, began.Add(time.Hour).UnixMilli(), began.Add(day).UnixMilli())
		c.Queue().Run(t.Context(), c.ID)
		if wait := c.Wait(); wait > want || wait < want-time.Since(began)-time.Second {
			t.Errorf("the first look is after %s, want %s", wait, want)
		}
		c.Must(c.TakeHint(t.Context(), pay.Hint{Purchase: "another"}))
	}
}

func TestAHintIsWrittenDownAndNotWorkedOn(t *testing.T) {
	w := saletest.NewWorld(t)
	c := w.Counter(t)
	c.Bank.Pay(c.Now().Payment, fakestripe.Good)
	c.Must(c.TakeHint(t.Context(), pay.Hint{Purchase: c.ID}))
	if c.Calls(saletest.ReadRoute) > 0 || c.Wait() > -time.Hour {
		t.Errorf("%d reads, and it is due in %s", c.Calls(saletest.ReadRoute), c.Wait())
	}
	c.Finish(t, c.ID)
	money, err := c.Returns().Pay.Read(t.Context(), c.Now().Payment)
	c.Must(err)
	for _, hint := range []struct{ mark, step string }{{money.Marks[0], jobs.Done}, {"du_1:lost", sale.Settle}} {
		c.Must(c.TakeHint(t.Context(), pay.Hint{Provider: c.Pay.Name(), Reference: money.Reference, Mark: hint.mark}))
		if step := c.Now().Step; step != hint.step {
			t.Errorf("after %s: %s", hint.mark, step)
		}
	}
}

// afterRead calls a function once a payment was read.
type afterRead struct{ do func() }

func (a *afterRead) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := http.DefaultTransport.RoundTrip(r)
	if do := a.do; do != nil && strings.HasPrefix(r.URL.Path, "/v1/checkout/sessions/") {
		a.do = nil
		do()
	}
	return answer, err
}

func TestAHintThatComesDuringALookIsNotLost(t *testing.T) {
	c := saletest.NewWorld(t).Counter(t)
	shop := c.NewShop(t, &afterRead{func() {
		c.Bank.Pay(c.Now().Payment, fakestripe.Good)
		c.Must(c.TakeHint(t.Context(), pay.Hint{Purchase: c.ID}))
	}})
	c.Must(shop.LookAtPayment(t.Context(), c.ID))
	if c.Wait() > 0 {
		t.Errorf("the payment is looked at in %s", c.Wait())
	}
}
