package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/helpdesk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

var seat = regexp.MustCompile(`(A) · Row (\d+) · Seat (\d+)`)

// find looks for an order. Where there is one only, its page opens.
func (b *plainBrowser) find(text string) *plainBrowser {
	b.t.Helper()
	b.open("/staff/orders")
	b.fill("Name, email, ticket or number", text)
	b.press("Find the order")
	return b
}

func TestStaffHelpABuyer(t *testing.T) {
	var isForgotten atomic.Bool // an event of the season
	s := openAt(t, proxy(t, shoptest.StartNode(t), func(w http.ResponseWriter, r *http.Request) bool {
		if !isForgotten.Load() || !strings.HasPrefix(r.URL.Path, "/v1/events/"+shoptest.Season[0]) {
			return false
		}
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusNotFound)
		_, _ = io.WriteString(w, `{"status": 404, "code": "unknown_event"}`)
		return true
	}), func(*config) {})
	shoptest.OpenSeason(t, s.core) // before the shop is asked what is on sale, which it remembers for seconds
	anna := newBuyer(t).buy(s, "anna", "3")
	o := s.signIn(t, "/staff/orders", s.key(t, "olga", "box_office", "gate"))

	t.Run("finds the order", func(t *testing.T) {
		o.t = t
		for _, text := range []string{"ANNA", "anna@buyer.test", anna.tickets()[1], anna.at.String()} {
			o.find(text).sees("anna@buyer.test").sees("3 tickets")
		}
		o.find("A-1-1").sees("If it is a seat, choose its event, too")
		o.open("/staff/orders")
		o.fill("Name, email, ticket or number", anna.places()[0])
		o.fill("For a seat, the event", o.optionWith("Opening night"))
		o.press("Find the order")
		o.sees("anna@buyer.test")
	})
	t.Run("gives her another seat", func(t *testing.T) {
		o.t = t
		o.find("anna").press("Other seats")
		o.fill("New seat 1", "A-40-1")
		o.fill("Why", "A pillar before her")
		o.press("Change the seats")
		o.sees("Row 40 · Seat 1").sees("A pillar before her").sees("olga")
		anna.get(anna.at.String()).sees("A · Row 40 · Seat 1")
		s.mail(t, "anna@buyer.test", "Your new tickets for Opening night")
	})
	t.Run("refunds it once she has left", func(t *testing.T) {
		o.t = t
		place, _ := attribute(o.field("A · Row 40 · Seat 1"), "value")
		if _, err := s.core.CheckIn(t.Context(), shoptest.Event, place, client.Scan{Gate: "N1"}); err != nil {
			t.Fatal(err)
		}
		o.fill("A · Row 40 · Seat 1", "")
		o.fill("Why", "She is ill")
		o.press("Refund")
		o.press("Yes, refund")
		o.sees("Check them out first")
		o.fill("A · Row 40 · Seat 1", "")
		o.fill("Why", "She went home")
		o.press("Check out")
		o.sees("They are checked out").sees("She went home")
		o.fill("A · Row 40 · Seat 1", "")
		o.fill("Why", "She is ill")
		o.press("Refund")
		o.sees("Refund 1 ticket?").sees("CHF\u00a050.00 are refunded to the customer’s payment method")
		o.press("No, go back")
		o.has("Why", "She is ill", false)
		if !strings.Contains(o.page, "3 tickets") {
			t.Errorf("the question was answered with no: %s", o.page)
		}
		o.press("Refund")
		o.press("Yes, refund")
		o.sees("Refunded: CHF\u00a050.00").sees("She is ill").sees("2 tickets")
		for purchase, money := range s.bank.Books() {
			if money.Refunded != 5000 {
				t.Errorf("%s: the bank has %+v", purchase, money)
			}
		}
	})
	t.Run("passes one on", func(t *testing.T) {
		o.t = t
		o.fill(seat.FindString(o.page), "")
		o.fill("Why", "She asked for it")
		o.fill("New name", "Ben")
		o.fill("New email", "ben@buyer.test")
		o.press("Transfer the tickets")
		o.press("Yes, transfer them")
		o.sees("ben@buyer.test").sees("1 ticket ")
		s.mail(t, "ben@buyer.test", "Your tickets")
		o.find("anna").sees("has another owner")
	})
	t.Run("corrects the address", func(t *testing.T) {
		o.t = t
		o.fill("To", "ann@buyer.test")
		o.fill("Why", "She had mistyped it")
		o.press("Send all tickets")
		s.mail(t, "ann@buyer.test", "Your tickets")
	})
	t.Run("others may not", func(t *testing.T) {
		for key, want := range map[string]int{
			s.key(t, "rita", "planner", "seller"):                    http.StatusForbidden,
			s.keyFor(t, "other", []string{"league:*"}, "box_office"): http.StatusNotFound,
		} {
			b := newBuyer(t)
			signIn := url.Values{"key": {key}, "to": {o.at.Path}}
			if got := b.status(b.http.PostForm(s.shop+"/staff/sign-in", signIn)); got != want {
				t.Errorf("%d, want %d", got, want)
			}
		}
	})
	t.Run("though the first event of a season is long over, and forgotten", func(t *testing.T) {
		o.t = t
		dora := newBuyer(t).get(s.shop + "/season/league/season")
		dora.send("type:season", url.Values{"type:season": {"1"}}).pay("dora")
		isForgotten.Store(true)
		o.find("dora").sees("Tickets made").sees(shoptest.Season[1])
	})
}

// optionWith returns an option of a list that begins with a text.
func (b *plainBrowser) optionWith(text string) string {
	b.t.Helper()
	for _, option := range b.all(isA("option")) {
		if strings.HasPrefix(textOf(option), text) {
			return textOf(option)
		}
	}
	b.t.Fatalf("no option begins with %q: %s", text, b.page)
	return ""
}

func TestStaffSell(t *testing.T) {
	s := open(t)
	o := s.signIn(t, "/staff/events/"+shoptest.Event, s.key(t, "olga", "box_office"))

	t.Run("at the till", func(t *testing.T) {
		o.t = t
		o.press("Sell tickets")
		o.picks("A-7-1, A-7-2")
		o.fill("Name", "Anna Muster")
		o.press("Cash")
		o.press("The order")
		o.sees("Paid at the till: CHF\u00a0100.00").sees("A · Row 7 · Seat 2")
		o.fill("A · Row 7 · Seat 2", "")
		o.fill("Why", "One is enough")
		o.press("Refund")
		o.press("Yes, refund")
		o.sees("To refund: CHF\u00a050.00").sees("1 ticket ")
		newBuyer(t).get(s.shop + o.link("/o/")).sees("The box office will refund you")
	})
	t.Run("instead of these", func(t *testing.T) {
		o.t = t
		had := o.at.String()
		o.press("Exchange")
		o.enters("3*1")
		o.fill("Why", "The children come, too")
		o.press("Cash")
		o.press("The order")
		o.sees("Paid at the till: CHF\u00a0150.00").sees("The children come, too")
		o.get(had).sees("No ticket is valid any more")
		o.find("muster anna").sees("3 tickets").sees("No ticket is valid any more")
	})
	t.Run("by telephone", func(t *testing.T) {
		o.t = t
		o.open("/staff/events/" + shoptest.Event + "/sell")
		o.enters("2*1")
		o.sendsLink("Name", "Carl", "Email", "carl@buyer.test", "Language", "German")
		o.sees("Not paid yet")
		holds, err := s.core.Holds(t.Context(), shoptest.Event, client.ListQuery{})
		if err != nil || len(holds.Holds) != 1 || time.Until(*holds.Holds[0].ExpiresAt) < 20*time.Minute {
			t.Errorf("the places are not kept for half an hour: %+v %v", holds, err)
		}
		m := s.mail(t, "carl@buyer.test", "Ihre Plätze für Opening night")
		link := regexp.MustCompile(`http\S+/o/\S+`).FindString(m.Text)
		carl := newBuyer(t).get(link).sees("/pay/")
		carl.get(carl.link("/pay/")).send("card", url.Values{"card": {fakestripe.Good}})
		if got := carl.get(link).sees("Your tickets").tickets(); len(got) != 2 {
			t.Errorf("%v", got)
		}
	})
	t.Run("as what they are", func(t *testing.T) {
		o.t = t
		half := int64(2500)
		types := []client.TicketType{{Key: "adult"}, {Key: "child", Price: &half}, {Key: "season", Price: &half}}
		if _, err := s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{TicketTypes: types}); err != nil {
			t.Fatal(err)
		}
		o.open("/staff/events/" + shoptest.Event + "/sell")
		o.picks("A-8-1=child, A-8-2")
		o.fill("Name", "Emil")
		o.press("Cash")
		o.press("The order")
		o.sees("Paid at the till: CHF\u00a075.00")
		o.press("Other seats")
		o.fill("New seat 1", "A-8-3")
		o.fill("Why", "To sit together")
		o.press("Change the seats")
		o.sees("there is no email address").sees("A · Row 8 · Seat 3").sees("Stalls · Child · CHF\u00a025.00").sees("Paid at the till: CHF\u00a075.00")
	})
	t.Run("two of one type and one of another", func(t *testing.T) {
		o.t = t
		o.press("Exchange")
		o.enters("2*1")
		o.enters("2")
		o.fill("Why", "A friend comes, too")
		o.press("Cash")
		o.press("The order")
		o.sees("Paid at the till: CHF\u00a0125.00").sees("3 tickets")
	})
	t.Run("standing places", func(t *testing.T) {
		o.t = t
		o.open("/staff/events/" + shoptest.Parking + "/sell")
		o.picks("2*Parking")
		o.fill("Name", "Fritz")
		o.press("Cash")
		o.press("The order")
		o.sees("Paid at the till: CHF\u00a030.00")
	})
	t.Run("and take back what was free", func(t *testing.T) {
		o.t = t
		buyBooth(t, openBooth(t, s))
		o.find("anna@buyer.test")
		o.fill("Booth", "")
		o.fill("Why", "She cannot come")
		o.press("Refund")
		o.press("Yes, refund")
		o.sees("Nothing was paid for them")
	})
	t.Run("but no seat twice", func(t *testing.T) {
		taken := client.SaleRequest{Selection: client.Selection{Seats: []string{"A-9-9"}}}
		sold, err := s.core.Sell(t.Context(), shoptest.Event, taken)
		if err != nil {
			t.Fatal(err)
		}
		o.t = t
		page := s.shop + "/staff/events/" + shoptest.Event + "/sell"
		form := url.Values{"id": {"twice"}, "places": {"A-9-9"}, "name": {"Dora"}, "pay": {"till"}}
		if o.isRefused(page, form, http.StatusConflict, "not free"); t.Failed() {
			t.Logf("%+v", sold)
		}
		form.Set("places", "A-9-10") // after going back
		o.take(o.http.PostForm(page, form))
		o.press("The order")
		o.sees("A · Row 9 · Seat 10")
	})
}

// A form names its purchase. Staff cannot sell another cart's places, nor places that are not held yet.
func TestStaffSellOnlyWhatTheirFormHolds(t *testing.T) {
	s := open(t)
	db := s.openBooks(t)
	olga := s.signIn(t, "/staff/", s.key(t, "olga", "box_office"))
	for step, want := range map[string]int{sale.Cart: http.StatusUnprocessableEntity, sale.Hold: http.StatusConflict} {
		_, err := db.Exec(`insert into purchases
			(purchase, step, due, created, event, language, request, hold, extras, payer, origin)
			values ($1, $1, $2, $2, $3, 'en', '{}', 'theirs', '[]', '', '')`,
			step, time.Now().Add(time.Hour).UnixMilli(), shoptest.Parking)
		if err != nil {
			t.Fatal(err)
		}
		form := url.Values{"id": {step}, "quantity": {"1"}, "name": {"Dora"}, "pay": {"till"}}
		if got := olga.status(olga.http.PostForm(s.shop+"/staff/events/"+shoptest.Event+"/sell", form)); got != want {
			t.Errorf("%s: %d", step, got)
		}
		var is string
		err = db.QueryRow(`select step from purchases where purchase = $1`, step).Scan(&is)
		if err != nil || is != step {
			t.Errorf("%s: now %s %v", step, is, err)
		}
	}
}

// A help desk shows the search beside its tickets, and has a note of the requester's orders in each.
func TestAHelpDesk(t *testing.T) {
	notes := make(chan string, 2)
	tickets := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		text, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		notes <- r.URL.Path + " " + string(text)
	}))
	defer tickets.Close()
	const desk = "https://theatre.zendesk.com"
	s := openAt(t, shoptest.StartNode(t), func(c *config) {
		c.frames, c.helpDesk = []string{desk}, &helpdesk.Account{URL: tickets.URL, Secret: "s"}
	})
	anna := newBuyer(t).buy(s, "anna", "2")
	for _, c := range []struct {
		secret string
		want   int
	}{{"", http.StatusUnauthorized}, {"s", http.StatusOK}, {"s", http.StatusOK}} { // it may ask again
		secret, want := c.secret, c.want
		body := strings.NewReader(`{"ticket": 81, "mail": "anna@buyer.test"}`)
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.shop+"/staff/help-desk", body)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+secret)
		if got := anna.status(http.DefaultClient.Do(r)); got != want {
			t.Errorf("%q: %d", secret, got)
		}
	}
	if note := <-notes; !strings.Contains(note, "/81.json") || !strings.Contains(note, "Opening night, tickets: 2") {
		t.Error(note)
	}
	if len(notes) > 0 {
		t.Error("the ticket has the note twice")
	}
	for path, allowed := range map[string]bool{"/staff/orders": true, "/staff/paper": false, "/": false} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.shop+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		answer, err := http.DefaultTransport.RoundTrip(r) // without the page to sign in
		if err != nil || answer.Body.Close() != nil {
			t.Fatal(err)
		}
		if strings.Contains(answer.Header.Get("Content-Security-Policy"), "frame-ancestors "+desk) != allowed {
			t.Errorf("%s: %v", path, answer.Header)
		}
	}
}
