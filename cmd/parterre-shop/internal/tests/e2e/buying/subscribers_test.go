package buying

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// seasons is a house with the subscriptions Old, for a, b and c, and New, for x and y.
type seasons struct {
	*e2e.House
	t    *testing.T
	page string // of Old
}

func openSeasons(t *testing.T) *seasons {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutShows(t, "a", "b", "c", "x", "y")
	h.Olga.Subscription("", "Old", "0", "a", "b", "c")
	h.Olga.Subscription("", "New", "0", "x", "y")
	h.AwaitSubscription(t, "New", 2)
	return &seasons{h, t, h.AwaitSubscription(t, "Old", 3)}
}

func choose(t *testing.T, page string, seats ...string) *e2e.Buyer {
	choice := `{"seats": ["` + strings.Join(seats, `", "`) + `"]}`
	return e2e.NewBuyer(t).Get(page).Send(`id="chosen"`, url.Values{"choice": {choice}})
}

func (h *seasons) list() string { return "/staff/subscribers?group=" + e2e.SubscriptionID("Old") }

func (h *seasons) fillsRenewal() {
	h.Olga.Open("/staff/renewal")
	h.Olga.Fills("Season that ends", "Old", "Next season", "Season ticket · New", "Kept until", "31 December 2099, 23:59")
}

func TestASubscriberOutlastsTheCancellationOfTheLastEvening(t *testing.T) {
	h := openSeasons(t)
	admin := h.SignIn(t, e2e.MovePage, h.Key(t, "ada", "operator", "box_office", "planner"))
	admin.MovesIn("tickets", "Order,Name,Email,Event key,Subscription,Date,Seat,Price\n"+
		"1,Anna,anna@buyer.test,c,Old,"+h.beginning("c")+",A-9-1,30.00\n")
	h.AwaitCopy(t, "c")
	shop := h.Parts(t).Sale
	e2e.Succeeds(t, shop.CancelEvent(t.Context(), h.Core, "c", 0))
	h.Becomes(t, 1, `select count(*) from purchases where called_off != '' and due is null`)

	h.Olga.Open(h.list())
	h.Olga.Reads("Anna", "A · Row 9 · Seat 1")
	h.fillsRenewal()
	h.Olga.Press("Keep the seats")
	h.Olga.Reads("1 seat kept")

	ids, err := shop.ImportedIDs(t.Context(), "", "", 1)
	e2e.Succeeds(t, err)
	e2e.NewBuyer(t).Get(h.Shop+"/o/"+shop.Link(ids[0], "")).Sees("Keep your seats for next season").
		Says("A · Row 9 · Seat 1").Send("Renew", url.Values{}).Pay("anna")
}

func (h *seasons) beginning(event string) string {
	e, err := h.Core.Event(h.t.Context(), event, client.Strong())
	e2e.Succeeds(h.t, err)
	return e.StartsAt.Format(time.RFC3339)
}

func TestStaffChangeAndEndRegularSeats(t *testing.T) {
	h := openSeasons(t)
	o := h.Olga
	choose(t, h.page, "A-9-1").Pay("anna")
	ben := choose(t, h.page, "A-9-2").Pay("ben")
	cleo := choose(t, h.page, "A-9-3").Pay("cleo")

	o.Open(h.list())
	o.Press("A · Row 9 · Seat 1")
	o.Fill("New regular seat", "Z-1-1")
	o.PressRefused("Change the regular seat", http.StatusUnprocessableEntity, "no such seat")
	o.Fill("New regular seat", "A-9-2")
	o.PressRefused("Change the regular seat", http.StatusUnprocessableEntity, "another subscriber’s regular seat")
	o.Fill("New regular seat", "Row 8 Seat 1")
	o.Press("Change the regular seat")
	choose(t, h.page, "A-8-1").Sees("already a subscriber’s regular seat")

	o.Press("A · Row 8 · Seat 1")
	o.Press("End the subscription")
	o.Press("Yes, end the subscription")
	o.Reads("The subscription has ended.")
	o.Lacks("anna@buyer.test")

	form := url.Values{"ticket": ben.Tickets(), "plan": {"refund"}, "way": {""}}
	o.Take(o.HTTP.PostForm(h.Shop+"/staff/orders/"+ben.CartID(), form))
	o.Reads("The right to renew A · Row 9 · Seat 2")
	o.Fill("Why", "He moves away")
	o.Press("Refund, and end the subscription")
	o.Reads("The subscription has ended.", "Subscription ended: A-9-2")

	e2e.NewBuyer(t).Get(cleo.At.String() + "/return?ticket=" + cleo.Tickets()[0]).
		Says("You also give up your subscription for A · Row 9 · Seat 3")
	cleo.GiveBack(cleo.Tickets()[0])
	o.Open(h.list())
	o.Reads("There are no subscribers yet.")
}

func TestARegularSeatFollowsAChangeOfTheHall(t *testing.T) {
	h := openSeasons(t)
	choose(t, h.page, "A-9-1", "A-9-2").Pay("anna")
	const smaller = `{"categories": [{"key": "1"}], "sections": [{"key": "A", "rows": [
		{"key": "1", "category": "1", "seats": {"count": 4, "dx": 1}}]}]}`
	_, err := h.Core.PutChart(t.Context(), "smaller", client.Drawing(smaller))
	e2e.Succeeds(t, err)
	move := func(events ...string) {
		for _, event := range events {
			_, err := h.Core.PatchEvent(t.Context(), event, client.Settings{State: "paused"})
			e2e.Succeeds(t, err)
			_, err = h.Core.MoveEvent(t.Context(), event, client.MoveRequest{
				Chart: "smaller", Prices: map[string]int64{"1": 4500}, Places: map[string]string{"A-9-1": "A-1-3", "A-9-2": "A-1-4"},
			})
			e2e.Succeeds(t, err)
			_, err = h.Core.PatchEvent(t.Context(), event, client.Settings{State: "on_sale"})
			e2e.Succeeds(t, err)
			h.AwaitCopy(t, event)
		}
	}

	move("x", "y", "a")
	poll.For(t, "the shop to know the new hall", func() bool {
		events, err := h.Parts(t).Catalog.OnSale(t.Context())
		e2e.Succeeds(t, err)
		next := season.At(season.Find(events), season.Path(e2e.SubscriptionID("New"), "", ""))
		return next != nil && next.Events[0].Event.Chart == "smaller"
	})
	h.fillsRenewal()
	h.Olga.PressRefused("Keep the seats", http.StatusUnprocessableEntity, "lacks these regular seats: A-9-1, A-9-2")

	move("b", "c")
	h.Becomes(t, 2, `select count(*) from regular_seats where seat in ('A-1-3', 'A-1-4')`)
	h.Olga.Press("Keep the seats")
	h.Olga.Reads("2 seats kept")
}

func TestAnOfferedSeatStaysInASubscriptionsCart(t *testing.T) {
	h := openSeasons(t)
	_, err := h.Core.PatchEvent(t.Context(), "c", client.Settings{Offers: new(true)})
	e2e.Succeeds(t, err)
	sold, err := h.Core.Sell(t.Context(), "c", client.SaleRequest{Selection: e2e.SeatsNamed("A-9-2").Selection})
	e2e.Succeeds(t, err)
	_, err = h.Core.Offer(t.Context(), "c", sold.Order, client.OfferRequest{})
	e2e.Succeeds(t, err)

	b := choose(t, h.page, "A-9-1", "A-9-2")
	b.Take(b.HTTP.PostForm(b.At.String()+"/drop?place=A-9-2&had=0&line=0", nil))
	b.Sees("This place cannot be removed by itself")
}

func TestASeatThatLeavesASubscriptionsCartIsNoReturn(t *testing.T) {
	h := openSeasons(t)
	h.PutShows(t, "tour:one", "tour:two")
	h.Olga.Subscription("", "Tour", "0", "tour:one", "tour:two")
	for _, page := range []string{h.page, h.AwaitSubscription(t, "Tour", 2)} {
		b := choose(t, page, "A-9-1", "A-9-2")
		b.Take(b.HTTP.PostForm(b.At.String()+"/drop?place=A-9-2&had=0&line=0", nil))
		b.Pay("anna")
	}
	h.AwaitCopy(t, "c")
	h.AwaitCopy(t, "tour:two")

	h.Becomes(t, 2, `select count(*) from tickets where place = 'A-9-2'`) // only the group has sold it
	h.Becomes(t, 2, `select count(*) from regular_seats`)
	h.Olga.Open("/staff/reports/sales")
	h.Olga.Reads("CHF 242.505CHF 225.00CHF 17.500CHF 0.00") // 5 tickets are sold, and 0 returned
}

func TestASubscriberWithOnlyTheFirstEveningKeepsTheSeat(t *testing.T) {
	h := openSeasons(t)
	admin := h.SignIn(t, e2e.MovePage, h.Key(t, "ada", "operator", "box_office", "planner"))
	admin.MovesIn("tickets", "Order,Name,Email,Event key,Subscription,Date,Seat,Price\n"+
		"1,Anna,anna@buyer.test,a,Old,"+h.beginning("a")+",A-9-1,30.00\n")
	h.MoveTo(t, "a", time.Date(2020, 3, 1, 19, 30, 0, 0, time.UTC))
	h.AwaitSubscription(t, "Old", 2)

	choose(t, h.page, "A-9-1").Sees("already a subscriber’s regular seat")
	h.Olga.Open(h.list())
	h.Olga.Reads("Anna", "A · Row 9 · Seat 1")
}

func TestASubscriptionWithOnlyNewEveningsHasWaysToSellItsRegularSeats(t *testing.T) {
	h := openSeasons(t)
	o := h.Olga
	choose(t, h.page, "A-9-1").Pay("anna")
	choose(t, h.page, "A-9-2").Pay("ben")
	h.PutShows(t, "d", "e")
	for _, event := range []string{"a", "b", "c"} {
		h.MoveTo(t, event, time.Date(2020, 3, 1, 19, 30, 0, 0, time.UTC))
	}
	form := url.Values{"percent": {"0"}, "date": {"d", "e"}}
	o.Take(o.HTTP.PostForm(h.Shop+e2e.SubscriptionsPage+"?edit="+e2e.SubscriptionID("Old"), form))
	o.Reads("Its subscribers cannot buy their regular seats again")
	reused := h.AwaitSubscription(t, "Old", 2)
	choose(t, reused, "A-9-1").Sees("If it is yours, the box office")

	o.Open(h.list())
	o.Press("A · Row 9 · Seat 1")
	o.Press("End the subscription")
	o.Press("Yes, end the subscription")
	choose(t, reused, "A-9-1").Pay("anna")

	o.Subscription("", "Next", "0", "d", "e")
	choose(t, h.AwaitSubscription(t, "Next", 2), "A-9-2").Pay("ben")
}
