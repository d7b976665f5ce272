package main

import (
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// moveStart lets an event begin some time from now, and returns when.
func (s *street) moveStart(t *testing.T, event string, in time.Duration) time.Time {
	t.Helper()
	begins := time.Now().Add(in).Truncate(time.Second)
	_, err := s.core.PatchEvent(t.Context(), event, client.Settings{StartsAt: &begins})
	succeeds(t, err)
	return begins
}

// ticksTickets opens an order, and ticks some of its tickets.
func (b *plainBrowser) ticksTickets(order string, tickets ...string) {
	b.open(order)
	for _, n := range b.all(func(n *html.Node) bool { return n.Data == "input" }) {
		if value, _ := attribute(n, "value"); slices.Contains(tickets, value) {
			set(n, "checked", "")
		}
	}
}

// cannotExchange checks that the link which exchanges an order's tickets for an event is refused.
func (b *plainBrowser) cannotExchange(order, eventAndQuery, why string) {
	b.t.Helper()
	answer, err := b.http.Get(b.shop + order + "/exchange/" + eventAndQuery)
	if err != nil {
		b.t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	page, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusConflict || !strings.Contains(string(page), why) {
		b.t.Errorf("%s is not refused with %q: %v: %s", eventAndQuery, why, err, page)
	}
}

func TestPartOfASubscriptionIsNotExchanged(t *testing.T) {
	s := open(t)
	shoptest.OpenSeason(t, s.core)
	anna := newBuyer(t).get(s.shop + "/season/league/season")
	anna.send("type:season", url.Values{"type:season": {"2"}}).pay("anna")
	link, order, tickets := anna.at.Path, "/staff/orders/"+anna.cartID(), anna.tickets()
	for _, part := range [][]string{tickets[:1], tickets[1:], slices.Repeat(tickets[:1], len(tickets))} {
		anna.get(link).exchanges("", part...)
		if anna.at.Query().Get("note") != "exchange_whole" {
			t.Errorf("%d tickets lead to %s", len(part), anna.at)
		}
	}

	o := s.signIn(t, order, s.key(t, "olga", "box_office"))
	o.cannotExchange(order, shoptest.Season[1], "Part of a subscription")
	s.moveStart(t, shoptest.Season[0], -14*time.Hour)
	for _, part := range [][]string{tickets[2:3], tickets[2:]} {
		o.ticksTickets(order, part...)
		o.pressRefused("Exchange these tickets", http.StatusConflict, "Part of a subscription")
	}
	o.ticksTickets(order, tickets...)
	o.press("Exchange these tickets")
	query := o.at.Query()
	query.Set("date", shoptest.Event)
	o.open(o.at.Path + "?" + query.Encode())
	o.enters("1")
	o.reads("Exchange −150.00")
	o.fill("Why", "Wish")
	o.press("Cash")
	anna.get(link).sees("no longer has any valid tickets")
}

func TestAnExchangeTakesNoTicketThatWasNotChosen(t *testing.T) {
	s := open(t)
	anna := newBuyer(t).buy(s, "anna", "2")
	order, tickets := "/staff/orders/"+anna.cartID(), anna.tickets()
	places := anna.placeNames()
	anna.exchanges("", tickets[0], tickets[1]+"9").says(places[0]).lacks(places[1])

	o := s.signIn(t, order, s.key(t, "olga", "box_office"))
	hold, _, _ := strings.Cut(tickets[0], "-")
	o.cannotExchange(order, shoptest.Parking, "does not have all these tickets")
	o.cannotExchange(order, shoptest.Event+"?ticket="+hold+"-all", "does not have all these tickets")
	o.cannotExchange(order, shoptest.Event+"?ticket=", "Only valid tickets")
	for _, button := range []string{"Refund", "Exchange these tickets"} {
		o.ticksTickets(order, tickets...)
		isSecond := func(n *html.Node) bool {
			value, _ := attribute(n, "value")
			return value == tickets[1]
		}
		set(o.all(isSecond)[0], "value", tickets[1]+"9")
		o.fill("Why", "Wish")
		o.pressRefused(button, http.StatusUnprocessableEntity, "does not have all these tickets")
	}

	s.moveStart(t, shoptest.Event, -14*time.Hour)
	o.cannotExchange(order, shoptest.Event, "A performance is over")
	o.ticksTickets(order, tickets[0])
	o.press("Exchange these tickets")
	o.says("The earlier order")
}

func TestAnExchangeThatBeganInTimeIsPaidAfterTheOldPerformance(t *testing.T) {
	s := open(t)
	shoptest.OpenSeason(t, s.core)
	h := &house{db: s.openBooks(t)}
	anna := newBuyer(t).buy(s, "anna", "1")
	link, order := anna.at.Path, "/staff/orders/"+anna.cartID()
	o := s.signIn(t, order, s.key(t, "olga", "box_office"))
	o.open(order + "/exchange/" + shoptest.Event)
	query := o.at.Query()
	query.Set("date", shoptest.Season[0])
	o.open(o.at.Path + "?" + query.Encode())
	for range 3 {
		o.enters("1")
	}
	cart := o.tillState("cart")
	o.sendsLink("Why", "Wish", "Name", "Anna", "Email", "anna@buyer.test", "Keep the seats for", "a day")
	h.becomes(t, 1, `select count(*) from purchases where purchase = $1 and step = 'pay' and busy = 0`, cart)

	began := time.Now().Add(-15 * time.Hour)
	succeeds(t, h.db.ExecTx(`update purchases set created = $2 where purchase = $1`, cart, began.UnixMilli()))
	s.endPerformance(t)
	o.open(order)
	o.lacks("/exchange/")
	o.open("/staff/orders/" + cart)
	anna.get(o.resolve(o.link("/o/"))).pay("anna").sees(`class="ticket"`)
	anna.get(link).sees("no longer has any valid tickets")
}

func TestAnEveningOfASubscriptionHasNoExchangeButton(t *testing.T) {
	s := open(t)
	shoptest.OpenSeason(t, s.core)
	anna := newBuyer(t).get(s.shop + "/season/league/season")
	anna.send("type:season", url.Values{"type:season": {"2"}}).pay("anna")
	season := "/staff/orders/" + anna.cartID()
	single := "/staff/orders/" + newBuyer(t).buy(s, "ben", "1").cartID()
	o := s.signIn(t, season, s.key(t, "olga", "box_office"))
	for page, want := range map[string]bool{
		season: false, season + "/seats/" + shoptest.Season[1]: false,
		single: true, single + "/seats/" + shoptest.Event: true,
	} {
		o.open(page)
		if got := strings.Contains(o.page, "/exchange/"); got != want {
			t.Errorf("%s links to the exchange: %v", page, got)
		}
	}
}
