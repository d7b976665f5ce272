package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/analytics"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// An event of another site becomes a draft once, and is not listed where it came from.
func TestEventsFromAnotherSite(t *testing.T) {
	const ball = `{"events": [{"id": "81", "name": {"text": "Ball"}, "start": {"utc": "2030-05-01T17:00:00Z"},
		"currency": "EUR", "ticket_classes": [{"name": "Ticket", "cost": {"value": 2500}}]}]}`
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			t.Error("it was made there")
		}
		_, _ = io.WriteString(w, ball)
	}))
	t.Cleanup(site.Close)
	node := shoptest.StartNode(t)
	core, err := cli.Client("test", []string{node}, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(core.Close)
	var out strings.Builder
	x := &exchange{site: &listing.Eventbrite{URL: site.URL, Token: "t0", Organization: "1"}, core: core, out: &out}
	const key = "tour:eventbrite-81"
	take := func(says string) {
		t.Helper()
		out.Reset()
		err := x.take(t.Context(), &client.Settings{State: "draft", Chart: "hall", Currency: "CHF"}, "tour")
		if err != nil || !strings.Contains(out.String(), says) {
			t.Fatalf("%v: %s", err, out.String())
		}
	}
	take("is a draft now")
	e, err := core.Event(t.Context(), key, client.Strong())
	if err != nil || e.State != "draft" || e.Name != "Ball" || e.Currency != "EUR" || e.Prices["1"] != 2500 {
		t.Fatalf("%+v %v", e, err)
	}
	if err := x.list(t.Context(), key, "https://shop.test", "Europe/Zurich"); err == nil {
		t.Error("a draft was listed")
	}
	if _, err := core.PatchEvent(t.Context(), key, client.Settings{State: "paused"}); err != nil {
		t.Fatal(err)
	}
	// The list of events follows a change a moment later, and a strong read waits for that.
	if _, err := core.Event(t.Context(), key, client.Strong()); err != nil {
		t.Fatal(err)
	}
	take("is here already")
	if _, err := core.PatchEvent(t.Context(), key, client.Settings{State: "on_sale"}); err != nil {
		t.Fatal(err)
	}
	err = x.list(t.Context(), key, "https://shop.test", "Europe/Zurich")
	if err != nil || !strings.Contains(out.String(), "eid=81") {
		t.Errorf("%v: %s", err, out.String())
	}
}

var linkedData = regexp.MustCompile(`(?s)<script type="application/ld\+json">(.*?)</script>`)

func TestOtherSitesCanReadTheEvents(t *testing.T) {
	sales := make(chan string, 2)
	google := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		sales <- string(body)
	}))
	t.Cleanup(google.Close)
	s := openAt(t, shoptest.StartNode(t), func(c *config) {
		c.analytics = []analytics.Service{&analytics.GA4{URL: google.URL, Stream: "G-1", Secret: "s0"}}
	})
	shoptest.OpenSeason(t, s.core)
	visitor := newBuyer(t)
	t.Run("on the page of an event", func(t *testing.T) {
		visitor.t = t
		about := &listing.Event{}
		found := linkedData.FindStringSubmatch(visitor.get(s.shop + "/e/" + shoptest.Event).page)
		if found == nil {
			t.Fatal(visitor.page)
		}
		if err := json.Unmarshal([]byte(found[1]), about); err != nil {
			t.Fatal(err)
		}
		if about.Name != "Opening night" || len(about.Offers) != 1 || about.Offers[0].Price != "50.00" {
			t.Errorf("%+v", about)
		}
		if linkedData.MatchString(visitor.get(s.shop + "/e/" + shoptest.Parking).page) {
			t.Error("the car park is an event")
		}
	})
	t.Run("in the feed, without drafts", func(t *testing.T) {
		visitor.t = t
		_, err := s.core.PutEvent(t.Context(), "secret", client.Settings{
			Chart: "hall", Currency: "CHF", Prices: map[string]int64{"1": 1}, State: "draft",
		})
		if err != nil {
			t.Fatal(err)
		}
		var events []listing.Event
		if err := json.Unmarshal([]byte(visitor.get(s.shop+"/events.json").page), &events); err != nil {
			t.Fatal(err)
		}
		if len(events) != 1+len(shoptest.Season) || events[0].URL != s.shop+"/e/"+shoptest.Event {
			t.Errorf("%+v", events)
		}
	})
	t.Run("in the sitemap, which robots.txt names", func(t *testing.T) {
		visitor.t = t
		_, address, _ := strings.Cut(visitor.get(s.shop+"/robots.txt").page, "Sitemap: ")
		visitor.get(strings.TrimSpace(address))
		want := "<loc>" + s.shop + "/e/" + shoptest.Event + "</loc>"
		if !strings.Contains(visitor.page, want) || strings.Contains(visitor.page, "secret") {
			t.Error(visitor.page)
		}
	})
	t.Run("in analytics, but not who bought", func(t *testing.T) {
		visitor.t = t
		visitor.buy(s, "anna", "2")
		select {
		case sale := <-sales:
			if !strings.Contains(sale, `"value":100.00`) || strings.Contains(sale, "anna") {
				t.Error(sale)
			}
		case <-time.After(patience):
			t.Error("nothing came")
		}
	})
	t.Run("where others went, if they are many", func(t *testing.T) {
		visitor.t = t
		db := s.openBooks(t)
		match := shoptest.Season[2]
		writeBuyers(t, db, listing.MinBuyers, match, shoptest.Season[0])
		writeBuyers(t, db, listing.MinBuyers-1, shoptest.Season[1])
		for _, change := range []string{
			`update purchases set event = 'first-line', hold = 'first-line' where purchase = $1`,
			`update orders set order_id = 'new' where order_id = $1`, // as after a corrected address
		} {
			_, err := db.Exec(change, shoptest.Season[0]+"0")
			succeeds(t, err)
		}
		visitor.get(s.shop + "/e/" + match)
		if !strings.Contains(visitor.page, shoptest.Season[0]) || strings.Contains(visitor.page, shoptest.Season[1]) {
			t.Error(visitor.page)
		}
	})
}

// writeBuyers writes that some people had tickets for events: always the same people.
func writeBuyers(t *testing.T, db *store.Store, people int, events ...string) {
	t.Helper()
	for n := range people * len(events) {
		event, person := events[n/people], n%people
		insert := func(query string, value any) {
			_, err := db.Exec(query, fmt.Sprint(event, person), value)
			succeeds(t, err)
		}
		insert(`insert into purchases (purchase, step, created, event, request, hold)
			values ($1, 'done', 1, $2, '{}', $1)`, event)
		insert(`insert into people (purchase, name, mail, mail_hash) values ($1, '', '', $2)`, fmt.Sprint(person))
		insert(`insert into orders (event, order_id, buyer, reference, state, confirmed_at)
			values ($2, $1, $1, $1, 'confirmed', '2026-01-01')`, event)
	}
}
