package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

func TestALinkForPayingEndsWithItsPerformance(t *testing.T) {
	const tooLate, lasts = "too late to pay", 2 * time.Hour
	s := open(t)
	shoptest.OpenSeason(t, s.core)
	h, event := &house{db: s.openBooks(t)}, shoptest.Season[0]
	o := s.signIn(t, "/staff/sell", s.key(t, "olga", "box_office"))
	// fillCart fills a cart whose second line is for the event, which begins in an hour.
	fillCart := func() (cart string, begins time.Time) {
		begins = s.moveStart(t, event, time.Hour)
		cart = o.holds("1")
		o.open("/staff/sell?date=" + event + "&cart=" + cart)
		o.enters("1")
		return cart, begins
	}
	openLink := func(cart string) *buyer {
		o.sendsLink("Name", "Carl", "Email", "carl@buyer.test", "Keep the seats for", "a day")
		h.becomes(t, 1, `select count(*) from purchases where purchase = $1 and step = 'pay' and busy = 0`, cart)
		o.open("/staff/orders/" + cart)
		return newBuyer(t).get(o.resolve(o.link("/o/")))
	}
	endsAt := func(cart string, end time.Time) {
		t.Helper()
		h.becomes(t, 1, `select count(*) from purchases where purchase = $1 and pay_until = $2`, cart, end.UnixMilli())
	}
	hasFailed := func(cart string) {
		t.Helper()
		h.becomes(t, 1, `select count(*) from purchases
			where purchase = $1 and step = 'failed' and sold_at = 0 and captured = refunded`, cart)
	}

	cart, begins := fillCart()
	carl := openLink(cart)
	endsAt(cart, begins.Add(30*time.Minute))
	begins = s.moveStart(t, event, time.Minute)
	carl.get(carl.at.Path)
	endsAt(cart, begins.Add(30*time.Minute))
	s.moveStart(t, event, -14*time.Hour)
	carl.get(carl.at.Path).sees(tooLate)
	hasFailed(cart)

	for _, card := range []string{fakestripe.Good, fakestripe.AtOnce} { // the provider's page is open already
		cart, _ = fillCart()
		carl = openLink(cart).send("checkout", who("carl"))
		s.moveStart(t, event, -14*time.Hour)
		carl.send("card", url.Values{"card": {card}}).sees(tooLate)
		hasFailed(cart)
	}

	fillCart()
	s.moveStart(t, event, -14*time.Hour)
	o.press("Pay by link")
	o.fill("Name", "Carl")
	o.pressRefused("Send the link", http.StatusUnprocessableEntity, "is over or cancelled")

	succeeds(t, shows.Show{Times: shows.Times{Lasts: lasts}}.Save(h.db, event, shows.LastsColumn))
	cart, begins = fillCart()
	carl = openLink(cart)
	endsAt(cart, begins.Add(lasts))
	s.moveStart(t, event, -time.Hour)
	carl.pay("carl").sees(`class="ticket"`)

	cart, _ = fillCart()
	carl = openLink(cart).send("checkout", who("carl"))
	_, err := s.core.PatchEvent(t.Context(), event, client.Settings{State: "cancelled"})
	succeeds(t, err)
	carl.send("card", url.Values{"card": {fakestripe.Good}}).sees("cancelled")
	hasFailed(cart)
}

func TestACartIsNotSoldAfterItsPerformance(t *testing.T) {
	s := open(t)
	choosing := newBuyer(t).choose(s, "1")
	paying := newBuyer(t).choose(s, "1").send("checkout", who("ben"))
	s.endPerformance(t)
	choosing.send("checkout", who("anna")).sees("too late to pay")
	paying.send("card", url.Values{"card": {fakestripe.Good}}).sees("too late to pay")
}

func TestARestoredSaleIsNotRefundedAfterItsPerformance(t *testing.T) {
	s := open(t)
	h := &house{db: s.openBooks(t)}
	cart := newBuyer(t).buy(s, "anna", "1").cartID()
	s.awaitCopy(t, shoptest.Event)
	s.endPerformance(t)
	succeeds(t, h.db.ExecTx(`update purchases set step = 'pay', due = 1, sold_at = 0, version = version + 1`))
	h.becomes(t, 1, `select count(*) from purchases
		where purchase = $1 and step = 'done' and sold_at > 0 and refunded = 0`, cart)
}

// endPerformance moves the usual event into the past, and waits until the shop has noticed.
func (s *street) endPerformance(t *testing.T) {
	s.moveStart(t, shoptest.Event, -14*time.Hour)
	poll.For(t, "the shop knows the new date", func() bool {
		return !strings.Contains(newBuyer(t).get(s.shop+"/e/"+shoptest.Event).page, `name="quantity"`)
	})
}
