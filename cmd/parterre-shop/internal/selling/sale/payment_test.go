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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestMoneyThatCannotBeReserved(t *testing.T) {
	w := newWorld(t)
	// loses ends the hold, and sells its places to another buyer.
	loses := func(c *counter) {
		p := c.now()
		c.must(c.Core.Release(c.t.Context(), p.Event, p.Hold))
		seat := client.Selection{Seats: []string{p.Lines[0].Places[0].Seat}}
		_, err := c.Core.Sell(c.t.Context(), p.Event, client.SaleRequest{Selection: seat})
		c.must(err)
	}
	for name, story := range map[string]struct {
		live           func(*counter)
		step, mail     string
		paid, refunded int64
	}{
		"it comes at once": {func(c *counter) { c.pays(fakestripe.AtOnce) }, jobs.Done, sale.MailTickets, 10000, 0},
		"it comes for places that are gone": {
			func(c *counter) { loses(c); c.pays(fakestripe.AtOnce) }, jobs.Failed, sale.MailRefunded, 10000, 10000,
		},
		"it is less than the places cost by now": {func(c *counter) {
			c.must(c.Core.Release(c.t.Context(), c.now().Event, c.now().Hold))
			dearer := client.HoldRequest{Buyer: c.id, BestAvailable: &client.BestAvailable{Quantity: 3}}
			h, err := c.Core.Hold(c.t.Context(), shoptest.Event, dearer)
			c.must(err)
			c.exec(`hold = $2`, h.Hold)
			c.pays(fakestripe.AtOnce)
		}, jobs.Failed, sale.MailRefunded, 10000, 10000},
		"it comes after the time to pay": {func(c *counter) {
			c.exec(`pay_until = 1`)
			c.pays(fakestripe.Slow)
		}, jobs.Done, sale.MailTickets, 10000, 0},
		"it comes late for places that are gone": {
			func(c *counter) { loses(c.pays(fakestripe.Slow)) }, jobs.Failed, sale.MailRefunded, 10000, 10000,
		},
		"it sets out while the shop gives up": {func(c *counter) {
			c.bank.Pay(c.now().Payment, fakestripe.Slow)
			c.exec(`step = 'undo', reason = 'not_paid', due = 1`)
			c.end(c.t, c.Sale, c.id, sale.Arriving)
		}, jobs.Failed, sale.MailRefunded, 10000, 10000},
		"it never comes": {func(c *counter) { c.pays(fakestripe.Bounced) }, jobs.Failed, sale.MailUnpaid, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			c := w.counter(t)
			story.live(c)
			p := c.after(1).after(2).has("", story.refunded).now()
			if p.Step != story.step || p.Captured != story.paid || c.mails(story.mail) != 1 {
				t.Errorf("%+v, %d mails", p, c.mails(story.mail))
			}
		})
	}
}

func TestAnOpenPaymentIsLookedAtLessAndLess(t *testing.T) {
	c := newWorld(t).counter(t)
	c.Look = 15 * time.Second
	const day = 24 * time.Hour
	looks, beforeEnd := 0, time.Duration(0)
	for age := c.Look; age < day; age += c.wait() {
		asked := time.Now().Add(-age)
		c.exec(`asked_at = $2, pay_until = $3, due = 1`, asked.UnixMilli(), asked.Add(day).UnixMilli())
		c.Queue().Run(t.Context(), c.id)
		if looks++; c.wait() > time.Minute {
			beforeEnd = day - age - c.wait()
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
		c.exec(`asked_at = $2, pay_until = $3, due = 1`, began.Add(time.Hour).UnixMilli(), began.Add(day).UnixMilli())
		c.Queue().Run(t.Context(), c.id)
		if wait := c.wait(); wait > want || wait < want-time.Since(began)-time.Second {
			t.Errorf("the first look is after %s, want %s", wait, want)
		}
		c.must(c.TakeHint(t.Context(), pay.Hint{Purchase: "another"}))
	}
}

func TestAHintIsWrittenDownAndNotWorkedOn(t *testing.T) {
	w := newWorld(t)
	c := w.counter(t)
	c.bank.Pay(c.now().Payment, fakestripe.Good)
	c.must(c.TakeHint(t.Context(), pay.Hint{Purchase: c.id}))
	if c.calls(readRoute) > 0 || c.wait() > -time.Hour {
		t.Errorf("%d reads, and it is due in %s", c.calls(readRoute), c.wait())
	}
	c.finish(t, c.id)
	money, err := c.returns().Pay.Read(t.Context(), c.now().Payment)
	c.must(err)
	for _, hint := range []struct{ mark, step string }{{money.Marks[0], jobs.Done}, {"du_1:lost", sale.Settle}} {
		c.must(c.TakeHint(t.Context(), pay.Hint{Provider: c.Pay.Name(), Reference: money.Reference, Mark: hint.mark}))
		if step := c.now().Step; step != hint.step {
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
	c := newWorld(t).counter(t)
	shop := c.shop(t, &afterRead{func() {
		c.bank.Pay(c.now().Payment, fakestripe.Good)
		c.must(c.TakeHint(t.Context(), pay.Hint{Purchase: c.id}))
	}})
	c.must(shop.LookAtPayment(t.Context(), c.id))
	if c.wait() > 0 {
		t.Errorf("the payment is looked at in %s", c.wait())
	}
}
