package buying

import (
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// moveStart lets an event begin some time from now, and returns when.
func moveStart(t *testing.T, s *e2e.Street, event string, in time.Duration) time.Time {
	t.Helper()
	begins := time.Now().Add(in).Truncate(time.Second)
	_, err := s.Core.PatchEvent(t.Context(), event, client.Settings{StartsAt: &begins})
	e2e.Succeeds(t, err)
	return begins
}

// ticksTickets opens an order, and ticks some of its tickets.
func ticksTickets(b *e2e.PlainBrowser, order string, tickets ...string) {
	b.Open(order)
	for _, n := range b.All(func(n *html.Node) bool { return n.Data == "input" }) {
		if value, _ := e2e.Attribute(n, "value"); slices.Contains(tickets, value) {
			e2e.SetAttribute(n, "checked", "")
		}
	}
}

// cannotExchange checks that the link which exchanges an order's tickets for an event is refused.
func cannotExchange(b *e2e.PlainBrowser, order, eventAndQuery, why string) {
	b.T.Helper()
	answer, err := b.HTTP.Get(b.Shop + order + "/exchange/" + eventAndQuery)
	if err != nil {
		b.T.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	page, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusConflict || !strings.Contains(string(page), why) {
		b.T.Errorf("%s is not refused with %q: %v: %s", eventAndQuery, why, err, page)
	}
}

func TestPartOfASubscriptionIsNotExchanged(t *testing.T) {
	s := e2e.Open(t)
	shoptest.OpenSeason(t, s.Core)
	anna := e2e.NewBuyer(t).Get(s.Shop + "/season/league/season")
	anna.Send("type:season", url.Values{"type:season": {"2"}}).Pay("anna")
	link, order, tickets := anna.At.Path, "/staff/orders/"+anna.CartID(), anna.Tickets()
	for _, part := range [][]string{tickets[:1], tickets[1:], slices.Repeat(tickets[:1], len(tickets))} {
		anna.Get(link).Exchanges("", part...)
		if anna.At.Query().Get("note") != "exchange_whole" {
			t.Errorf("%d tickets lead to %s", len(part), anna.At)
		}
	}

	o := s.SignIn(t, order, s.Key(t, "olga", "box_office"))
	cannotExchange(o, order, shoptest.Season[1], "Part of a subscription")
	moveStart(t, s, shoptest.Season[0], -14*time.Hour)
	for _, part := range [][]string{tickets[2:3], tickets[2:]} {
		ticksTickets(o, order, part...)
		o.PressRefused("Exchange these tickets", http.StatusConflict, "Part of a subscription")
	}
	ticksTickets(o, order, tickets...)
	o.Press("Exchange these tickets")
	query := o.At.Query()
	query.Set("date", shoptest.Event)
	o.Open(o.At.Path + "?" + query.Encode())
	o.Enters("1")
	o.Reads("Exchange −150.00")
	o.Fill("Why", "Wish")
	o.Press("Cash")
	anna.Get(link).Sees("no longer has any valid tickets")
}

func TestAnExchangeTakesNoTicketThatWasNotChosen(t *testing.T) {
	s := e2e.Open(t)
	anna := e2e.NewBuyer(t).Buy(s, "anna", "2")
	order, tickets := "/staff/orders/"+anna.CartID(), anna.Tickets()
	places := anna.PlaceNames()
	anna.Exchanges("", tickets[0], tickets[1]+"9").Says(places[0]).Lacks(places[1])

	o := s.SignIn(t, order, s.Key(t, "olga", "box_office"))
	hold, _, _ := strings.Cut(tickets[0], "-")
	cannotExchange(o, order, shoptest.Parking, "does not have all these tickets")
	cannotExchange(o, order, shoptest.Event+"?ticket="+hold+"-all", "does not have all these tickets")
	cannotExchange(o, order, shoptest.Event+"?ticket=", "Only valid tickets")
	for _, button := range []string{"Refund", "Exchange these tickets"} {
		ticksTickets(o, order, tickets...)
		isSecond := func(n *html.Node) bool {
			value, _ := e2e.Attribute(n, "value")
			return value == tickets[1]
		}
		e2e.SetAttribute(o.All(isSecond)[0], "value", tickets[1]+"9")
		o.Fill("Why", "Wish")
		o.PressRefused(button, http.StatusUnprocessableEntity, "does not have all these tickets")
	}

	moveStart(t, s, shoptest.Event, -14*time.Hour)
	cannotExchange(o, order, shoptest.Event, "A performance is over")
	ticksTickets(o, order, tickets[0])
	o.Press("Exchange these tickets")
	o.Says("The earlier order")
}

func TestAnExchangeThatBeganInTimeIsPaidAfterTheOldPerformance(t *testing.T) {
	s := e2e.Open(t)
	shoptest.OpenSeason(t, s.Core)
	h := &e2e.House{DB: s.OpenBooks(t)}
	anna := e2e.NewBuyer(t).Buy(s, "anna", "1")
	link, order := anna.At.Path, "/staff/orders/"+anna.CartID()
	o := s.SignIn(t, order, s.Key(t, "olga", "box_office"))
	o.Open(order + "/exchange/" + shoptest.Event)
	query := o.At.Query()
	query.Set("date", shoptest.Season[0])
	o.Open(o.At.Path + "?" + query.Encode())
	for range 3 {
		o.Enters("1")
	}
	cart := o.TillState("cart")
	o.SendsLink("Why", "Wish", "Name", "Anna", "Email", "anna@buyer.test", "Keep the seats for", "a day")
	h.Becomes(t, 1, `select count(*) from purchases where purchase = $1 and step = 'pay' and busy = 0`, cart)

	began := time.Now().Add(-15 * time.Hour)
	e2e.Succeeds(t, h.DB.ExecTx(`update purchases set created = $2 where purchase = $1`, cart, began.UnixMilli()))
	endPerformance(t, s)
	o.Open(order)
	o.Lacks("/exchange/")
	o.Open("/staff/orders/" + cart)
	anna.Get(o.Resolve(o.Link("/o/"))).Pay("anna").Sees(`class="ticket"`)
	anna.Get(link).Sees("no longer has any valid tickets")
}

func TestAnEveningOfASubscriptionHasNoExchangeButton(t *testing.T) {
	s := e2e.Open(t)
	shoptest.OpenSeason(t, s.Core)
	anna := e2e.NewBuyer(t).Get(s.Shop + "/season/league/season")
	anna.Send("type:season", url.Values{"type:season": {"2"}}).Pay("anna")
	season := "/staff/orders/" + anna.CartID()
	single := "/staff/orders/" + e2e.NewBuyer(t).Buy(s, "ben", "1").CartID()
	o := s.SignIn(t, season, s.Key(t, "olga", "box_office"))
	for page, want := range map[string]bool{
		season: false, season + "/seats/" + shoptest.Season[1]: false,
		single: true, single + "/seats/" + shoptest.Event: true,
	} {
		o.Open(page)
		if got := strings.Contains(o.Page, "/exchange/"); got != want {
			t.Errorf("%s links to the exchange: %v", page, got)
		}
	}
}
