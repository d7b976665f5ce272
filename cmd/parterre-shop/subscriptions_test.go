package main

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

const subscriptionsPage = "/staff/subscriptions"

func subscriptionID(name string) string { return (&shows.Subscription{Name: name}).ID() }

// putShows puts events on sale, one day after the other. Each costs 45.00 and a fee, and has no ticket types.
func (h *house) putShows(t *testing.T, keys ...string) {
	for i, key := range keys {
		h.putEvent(t, key, func(s *client.Settings) { s.TicketTypes, s.StartsAt = nil, new(s.StartsAt.AddDate(0, 0, i)) })
	}
}

// subscription sends the form of a subscription, and returns the status. An empty id makes a new one.
func (b *plainBrowser) subscription(id, name, percent string, dates ...string) int {
	b.t.Helper()
	form := url.Values{"name": {name}, "percent": {percent}, "date": dates}
	return b.status(b.http.PostForm(b.shop+subscriptionsPage+"?edit="+id, form))
}

// awaitSubscription waits until a subscription's page has so many dates; 0 = until it is gone.
func (h *house) awaitSubscription(t *testing.T, name string, dates int) (address string) {
	t.Helper()
	path := season.Path(subscriptionID(name), "", "")
	poll.Until(t, func() error {
		_, page := h.fetch(t, path)
		return poll.Expect(strings.Count(page, "<li><strong>") == dates, "%s has not %d dates: %s", name, dates, page)
	})
	return h.shop + path
}

func TestASubscriptionOfShowsThatExist(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.putShows(t, "hamlet", "lear", "tempest", "tour:one", "tour:two")
	const name = "Frühling / Été"
	id, one := subscriptionID(name), url.Values{"type:season-" + name: {"1"}}
	h.olga.open(subscriptionsPage)
	h.olga.fill("Name", name)
	h.olga.fill("Percent off", "20")
	for _, date := range regexp.MustCompile(`<span>((?:hamlet|lear),[^<]+)</span>`).FindAllStringSubmatch(h.olga.page, -1) {
		h.olga.fill(strings.Join(strings.Fields(date[1]), " "), "yes")
	}
	h.olga.press("Save and put on sale")
	h.olga.sees("On sale with 2 performances")
	page := h.awaitSubscription(t, name, 2)

	anna := newBuyer(t).get(h.shop).sees("Season ticket · " + name)
	anna.get(page).send("type:season", one).sees(chf("79.00")).says("<br>hamlet, ", "<br>lear, ").
		sees("1 × Season ticket").pay("anna")
	if seats := regexp.MustCompile(`(hamlet|lear): (A · Row \d+ · Seat \d+)`).FindAllStringSubmatch(anna.page, 2); len(anna.tickets()) != 2 ||
		len(seats) != 2 || seats[0][2] != seats[1][2] {
		t.Errorf("%v: %s", seats, anna.page)
	}

	h.run(t, "the same seat at both or at neither", func(t *testing.T) {
		if _, err := h.core.Sell(t.Context(), "lear", client.SaleRequest{Selection: client.Selection{Seats: []string{"A-9-1"}}}); err != nil {
			t.Fatal(err)
		}
		newBuyer(t).get(page).send(`id="chosen"`, url.Values{"choice": {`{"seats": ["A-9-1"]}`}}).sees("Order not completed")
		if held, err := h.core.Holds(t.Context(), "hamlet", client.ListQuery{}, client.Strong()); err != nil || len(held.Holds) > 0 {
			t.Errorf("%+v, %v", held, err)
		}
	})
	h.run(t, "its seat map cannot change one date", func(t *testing.T) {
		b := newBuyer(t).get(page)
		token := regexp.MustCompile(` token="([^"]+)"`).FindStringSubmatch(b.page)[1]
		b.send("type:season", one)
		held, err := h.core.Holds(t.Context(), "hamlet", client.ListQuery{}, client.Strong())
		if err != nil || len(held.Holds) != 1 {
			t.Fatalf("%+v, %v", held, err)
		}
		if err := h.core.As(token).Release(t.Context(), "hamlet", held.Holds[0].Hold); client.CodeOf(err) != client.CodeUnknownHold {
			t.Error(err)
		}
	})
	h.run(t, "a group is held in one step", func(t *testing.T) {
		h.olga.subscription("", "Tour", "0", "tour:one", "tour:two")
		newBuyer(t).get(h.awaitSubscription(t, "Tour", 2)).send("type:season", url.Values{"type:season-Tour": {"1"}}).sees(chf("97.00"))
		held, err := h.core.Holds(t.Context(), "tour:one", client.ListQuery{}, client.Strong())
		if err != nil || len(held.Holds) != 1 || client.CodeOf(h.core.Release(t.Context(), "tour:one", held.Holds[0].Hold)) != client.CodeInGroup {
			t.Errorf("%+v, %v", held, err)
		}
	})
	h.run(t, "its seats are renewed", func(t *testing.T) {
		h.awaitCopy(t, "lear")
		h.olga.open("/staff/renewal")
		h.olga.fill("Season that ends", name)
		h.olga.fill("Next season", "tour: Season ticket · Tour")
		h.olga.fill("Kept until", "31 December 2099, 23:59")
		h.olga.press("Keep the seats")
		h.olga.sees("1 seat kept")
		anna.t = t
		anna.sees("Keep your seats for next season")
	})
	h.run(t, "its prices are set anew only on request", func(t *testing.T) {
		setPrice := func(price string) {
			h.olga.open("/staff/events/lear/prices")
			h.olga.fill("Stalls, adult", price)
			h.olga.press("Set the prices")
			h.olga.sees("Subscriptions keep their prices")
			h.olga.open(subscriptionsPage + "?edit=" + id)
		}
		save := func(price int64, differs bool) {
			t.Helper()
			h.olga.press("Save and put on sale")
			e, err := h.core.Event(t.Context(), "lear", client.Strong())
			if err != nil || e.TicketTypes[1].Prices["1"] != price || strings.Contains(h.olga.page, "differ from") != differs {
				t.Errorf("%+v, %v: %s", e, err, h.olga.page)
			}
		}
		setPrice("30")
		h.olga.sees("Its prices differ from the percentage at 1 performance")
		save(3600, true)
		h.olga.open(subscriptionsPage + "?edit=" + id)
		h.olga.fill("Set all its prices anew from the percentage", "yes")
		save(2400, false)
		setPrice("45")
		h.olga.fill("Set all its prices anew from the percentage", "yes")
		save(3600, false)
	})
	h.run(t, "a moved date is returned alone", func(t *testing.T) {
		h.putShows(t, "may", "june", "july")
		h.olga.subscription("", "Summer", "20", "may", "june", "july")
		summer, one := h.awaitSubscription(t, "Summer", 3), url.Values{"type:season-Summer": {"1"}}
		buy := func(name string) (b *buyer, tickets []string) {
			b = newBuyer(t).get(summer).send("type:season", one).pay(name)
			return b, b.tickets()
		}
		dora, doras := buy("dora")
		emil, emils := buy("emil")
		finn, finns := buy("finn")
		emil.passes("friend")
		h.olga.open("/staff/events/july/times")
		h.olga.fill("Begins", "1 May 2040, 19:30")
		h.olga.press("Save the times")
		h.olga.fill("Returns until", "15 April 2040, 12:00")
		h.olga.press("Set the new date")
		ask := func(b *buyer, ticket string) *buyer {
			return b.sees("15 April").says(`<input type="checkbox" name="ticket" value="` + ticket + `"> july: `).
				get(b.at.String() + "/return?ticket=" + ticket).says(chf("39.50"))
		}
		confirm := func(b *buyer, tickets ...string) *buyer { return b.send("/return", url.Values{"ticket": tickets}) }
		confirm(ask(dora, doras[2]), doras[2]).sees(doras[0]).lacks(doras[2])
		confirm(ask(emil, emils[2]), emils[2]).sees(emils[1]).lacks(emils[2])
		h.becomes(t, 2*3950, `select sum(refunded) from purchases where event = 'may'`)
		newBuyer(t).get(finn.at.String() + "/return?ticket=" + finns[0]).says(chf("118.50"))

		order := *finn
		ask(finn, finns[2])
		h.olga.open("/staff/events/july/times")
		h.olga.fill("Returns until", "")
		h.olga.press("Save the times")
		poll.For(t, "returns to close", func() bool {
			return !strings.Contains(order.get(order.at.String()).page, "15 April")
		})
		confirm(finn, finns[2]).says(chf("118.50"), "Keep") // the page asks again, now about all dates
		h.moveTo(t, "june", time.Date(2040, 6, 1, 19, 30, 0, 0, time.UTC))
		mailSays(t, h.mail(t, "finn@buyer.test", "New date for june"), "can only be returned as a whole")
	})
	h.run(t, "a show's first ticket types harm no cart", func(t *testing.T) {
		h.putShows(t, "monday", "friday")
		o := h.olga
		gina := newBuyer(t).get(h.shop+"/e/monday").send(`name="where"`, url.Values{"quantity": {"2"}})
		o.open("/staff/sell?date=monday")
		o.enters("2*1")
		o.subscription("", "Week", "20", "monday", "friday")
		gina.pay("gina").sees(chf("93.50"))
		o.open("/staff/sell?date=monday")
		o.enters("1")
		o.reads("3 tickets CHF 138.50")
		o.press("Cash")
		o.awaitsSale("Paid CHF 138.50")
	})
	h.run(t, "changing and ending it harms no cart and no ticket", func(t *testing.T) {
		before := newBuyer(t).get(page).send("type:season", one)
		h.olga.subscription(id, "", "50", "lear", "tempest", "tour:one")
		h.awaitSubscription(t, name, 3)
		after := newBuyer(t).get(page).send("type:season", one).sees(chf("78.00"))
		h.olga.open(subscriptionsPage + "?edit=" + id)
		h.olga.press("Take it off sale")
		h.awaitSubscription(t, name, 0)
		if len(before.pay("ben").sees(chf("79.00")).tickets()) != 2 || len(after.pay("cleo").sees(chf("78.00")).tickets()) != 3 {
			t.Errorf("%s\n%s", before.page, after.page)
		}
		anna.t = t
		anna.giveBack(anna.tickets()[0]).sees("no longer has any valid tickets")
	})
}

func TestAnEndedCartGetsNoSubscriptionThatIsNoLongerSold(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.putShows(t, "a", "b", "c")
	h.putEvent(t, "single", nil)
	id := subscriptionID("Spring")
	h.olga.subscription("", "Spring", "50", "a", "b")
	page := h.awaitSubscription(t, "Spring", 2)
	b := newBuyer(t).get(page).send("type:season", url.Values{"type:season-Spring": {"1"}})
	b.send("/leave", url.Values{}).send("/again", url.Values{}).sees("Your cart")
	left := *b.send("/leave", url.Values{}).sees("You had chosen")
	mixed := h.cart(newBuyer(t).get(page).send("type:season", url.Values{"type:season-Spring": {"1"}}), "single", "adult", "1")
	cart := mixed.at.String()
	mixed.take(mixed.http.PostForm(cart+"/leave", nil))
	h.olga.subscription(id, "", "50", "a", "b", "c")
	h.awaitSubscription(t, "Spring", 3)
	if b.send("/again", url.Values{}); b.at.String() != page {
		t.Errorf("after a change of its dates: %s", b.at)
	}
	h.olga.open(subscriptionsPage + "?edit=" + id)
	h.olga.press("Take it off sale")
	h.awaitSubscription(t, "Spring", 0)
	if left.send("/again", url.Values{}); left.at.Path != "/" {
		t.Errorf("after its end: %s", left.at)
	}
	h.becomes(t, 3, `select count(*) from purchases where joined = ''`)
	mixed.get(cart).sees("/again").send("/again", url.Values{}).sees("Your cart").
		says("Pay "+chf("48.50"), "Season ticket · Spring", "not on sale")
}

func TestARenewalFindsItsSubscriptionAndTypeAmongOthers(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.putShows(t, "a", "b", "x", "y", "z", "other")
	for name, dates := range map[string][]string{"Old": {"a", "b"}, "New": {"x", "y", "z"}} {
		h.olga.subscription("", name, "0", dates...)
		for _, key := range dates {
			if key == "x" { // these come first at the first date
				h.olga.subscription("", "Half", "0", "x", "y")
				h.olga.subscription("", "Youth", "50", "x", "y", "z")
				h.olga.subscription("", "Mixed", "0", "x", "y", "z", "other")
			}
			e, err := h.core.Event(t.Context(), key, client.Strong())
			succeeds(t, err)
			child := client.TicketType{Key: "season-" + name + "-child", Prices: map[string]int64{"1": 1000}}
			types := append(e.TicketTypes, child)
			slices.Reverse(types[1:])
			_, err = h.core.PatchEvent(t.Context(), key, client.Settings{TicketTypes: types})
			succeeds(t, err)
		}
	}
	newBuyer(t).get(h.awaitSubscription(t, "New", 3)).sees("season-New-child")
	anna := newBuyer(t).get(h.awaitSubscription(t, "Old", 2)).sees("season-Old-child")
	anna.send("type:season", url.Values{"type:season-Old": {"0"}, "type:season-Old-child": {"1"}}).pay("anna")
	h.awaitCopy(t, "b")
	for _, next := range []string{"Mixed", "New"} { // the first is a mistake
		h.olga.open("/staff/renewal")
		h.olga.fill("Season that ends", "Old")
		h.olga.fill("Next season", "Season ticket · "+next)
		h.olga.fill("Kept until", "31 December 2099, 23:59")
		h.olga.press("Keep the seats")
	}
	anna.sees("Keep your seats for next season").send("Renew", url.Values{}).sees("Your cart").sees(chf("40.50"))
}

func TestWrongSubscriptionsAreRefused(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.putShows(t, "a", "b", "own-1", "own-2")
	h.putEvent(t, "club", func(s *client.Settings) { s.Chart = "club" })
	h.putEvent(t, "euro", func(s *client.Settings) { s.Currency = "EUR" })
	h.putEvent(t, "old:one", func(s *client.Settings) { s.TicketTypes[1].Key = "season-old-child" })
	for _, form := range [][]string{
		{"", "0", "a", "b"},
		{strings.Repeat("n", 41), "0", "a", "b"},
		{"old", "0", "a", "b"},
		{"x", "", "a", "b"},
		{"x", "101", "a", "b"},
		{"x", "0", "a"},
		{"x", "0", "a", "a"},
		{"x", "0", "a", "club"},
		{"x", "0", "a", "euro"},
		{"x", "0", "a", "b", "unknown"},
	} {
		if status := h.olga.subscription("", form[0], form[1], form[2:]...); status != http.StatusUnprocessableEntity {
			t.Errorf("%q: %d", form, status)
		}
	}
	h.becomes(t, 0, `select count(*) from subscriptions`)
	if e, err := h.core.Event(t.Context(), "a", client.Strong()); err != nil || len(e.TicketTypes) > 0 {
		t.Errorf("%+v, %v", e, err)
	}

	other := h.signIn(t, "/staff/", h.keyFor(t, "otto", []string{"own-*"}, "planner"))
	got := []int{
		h.olga.subscription("", "Spring", "10", "a", "b"), h.olga.subscription("", "Spring", "10", "a", "b"),
		h.olga.subscription("", "SPRING", "10", "a", "own-1"), other.subscription(subscriptionID("Spring"), "", "0", "own-1", "own-2"),
		other.subscription("", "Spring", "10", "own-1", "own-2"), other.subscription("", "Own", "0", "own-1", "a"),
		other.subscription("", "Own", "0", "own-1", "own-2"),
	}
	if want := []int{200, 200, 422, 404, 422, 422, 200}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if other.open(subscriptionsPage); strings.Contains(other.page, "Spring") || strings.Contains(other.page, `value="a"`) {
		t.Error(other.page)
	}

	h.olga.open("/staff/events/euro/prices")
	for _, name := range []string{"season", "season-Spring"} {
		h.olga.fill("Name of ticket type 2", name)
		h.olga.pressRefused("Set the prices", http.StatusUnprocessableEntity, "Choose its performances under")
	}
	h.olga.open("/staff/events/a/prices")
	h.olga.fill("Name of ticket type 2", "season-Spring-child")
	h.olga.press("Set the prices")
	h.olga.sees("Add it to each other performance")
}
