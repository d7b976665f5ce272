package buying

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestALinkForPayingEndsWithItsPerformance(t *testing.T) {
	const tooLate, lasts = "too late to pay", 2 * time.Hour
	s := e2e.Open(t)
	shoptest.OpenSeason(t, s.Core)
	h, event := &e2e.House{DB: s.OpenBooks(t)}, shoptest.Season[0]
	o := s.SignIn(t, "/staff/sell", s.Key(t, "olga", "box_office"))
	// fillCart fills a cart whose second line is for the event, which begins in an hour.
	fillCart := func() (cart string, begins time.Time) {
		begins = moveStart(t, s, event, time.Hour)
		cart = o.Holds("1")
		o.Open("/staff/sell?date=" + event + "&cart=" + cart)
		o.Enters("1")
		return cart, begins
	}
	openLink := func(cart string) *e2e.Buyer {
		o.SendsLink("Name", "Carl", "Email", "carl@buyer.test", "Keep the seats for", "a day")
		h.Becomes(t, 1, `select count(*) from purchases where purchase = $1 and step = 'pay' and busy = 0`, cart)
		o.Open("/staff/orders/" + cart)
		return e2e.NewBuyer(t).Get(o.Resolve(o.Link("/o/")))
	}
	endsAt := func(cart string, end time.Time) {
		t.Helper()
		h.Becomes(t, 1, `select count(*) from purchases where purchase = $1 and pay_until = $2`, cart, end.UnixMilli())
	}
	hasFailed := func(cart string) {
		t.Helper()
		h.Becomes(t, 1, `select count(*) from purchases
			where purchase = $1 and step = 'failed' and sold_at = 0 and captured = refunded`, cart)
	}

	cart, begins := fillCart()
	carl := openLink(cart)
	endsAt(cart, begins.Add(30*time.Minute))
	begins = moveStart(t, s, event, time.Minute)
	carl.Get(carl.At.Path)
	endsAt(cart, begins.Add(30*time.Minute))
	moveStart(t, s, event, -14*time.Hour)
	carl.Get(carl.At.Path).Sees(tooLate)
	hasFailed(cart)

	for _, card := range []string{fakestripe.Good, fakestripe.AtOnce} { // the provider's page is open already
		cart, _ = fillCart()
		carl = openLink(cart).Send("checkout", e2e.Who("carl"))
		moveStart(t, s, event, -14*time.Hour)
		carl.Send("card", url.Values{"card": {card}}).Sees(tooLate)
		hasFailed(cart)
	}

	fillCart()
	moveStart(t, s, event, -14*time.Hour)
	o.Press("Pay by link")
	o.Fill("Name", "Carl")
	o.PressRefused("Send the link", http.StatusUnprocessableEntity, "is over or cancelled")

	e2e.Succeeds(t, shows.Show{Times: shows.Times{Lasts: lasts}}.Save(h.DB, event, shows.LastsColumn))
	cart, begins = fillCart()
	carl = openLink(cart)
	endsAt(cart, begins.Add(lasts))
	moveStart(t, s, event, -time.Hour)
	carl.Pay("carl").Sees(`class="ticket"`)

	cart, _ = fillCart()
	carl = openLink(cart).Send("checkout", e2e.Who("carl"))
	_, err := s.Core.PatchEvent(t.Context(), event, client.Settings{State: "cancelled"})
	e2e.Succeeds(t, err)
	carl.Send("card", url.Values{"card": {fakestripe.Good}}).Sees("cancelled")
	hasFailed(cart)
}

func TestACartIsNotSoldAfterItsPerformance(t *testing.T) {
	s := e2e.Open(t)
	choosing := e2e.NewBuyer(t).Choose(s, "1")
	paying := e2e.NewBuyer(t).Choose(s, "1").Send("checkout", e2e.Who("ben"))
	endPerformance(t, s)
	choosing.Send("checkout", e2e.Who("anna")).Sees("too late to pay")
	paying.Send("card", url.Values{"card": {fakestripe.Good}}).Sees("too late to pay")
}

func TestARestoredSaleIsNotRefundedAfterItsPerformance(t *testing.T) {
	s := e2e.Open(t)
	h := &e2e.House{DB: s.OpenBooks(t)}
	cart := e2e.NewBuyer(t).Buy(s, "anna", "1").CartID()
	s.AwaitCopy(t, shoptest.Event)
	endPerformance(t, s)
	e2e.Succeeds(t, h.DB.ExecTx(`update purchases set step = 'pay', due = 1, sold_at = 0, version = version + 1`))
	h.Becomes(t, 1, `select count(*) from purchases
		where purchase = $1 and step = 'done' and sold_at > 0 and refunded = 0`, cart)
}

// endPerformance moves the usual event into the past, and waits until the shop has noticed.
func endPerformance(t *testing.T, s *e2e.Street) {
	moveStart(t, s, shoptest.Event, -14*time.Hour)
	poll.For(t, "the shop knows the new date", func() bool {
		return !strings.Contains(e2e.NewBuyer(t).Get(s.Shop+"/e/"+shoptest.Event).Page, `name="quantity"`)
	})
}
