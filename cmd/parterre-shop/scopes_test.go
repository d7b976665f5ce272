package main

import (
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ordersearch"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// hallKey makes a key for the office's work with some events and halls.
func (s *street) hallKey(t *testing.T, name, events, charts string) string {
	t.Helper()
	made, err := s.core.PutKey(t.Context(), name, client.KeySettings{
		Roles: []string{"box_office", "planner", "gate"}, Events: []string{events}, Charts: []string{charts},
	})
	if err != nil {
		t.Fatal(err)
	}
	return made.Secret
}

// doTheDaysWork uses the pages with a key for all events of the city's shop, and for the charts with its name.
func (o *organisers) doTheDaysWork(t *testing.T) {
	s := o.city
	key := s.hallKey(t, "cora", "tour:*", "city-*")
	cora := s.signIn(t, "/staff/paper", key)
	cora.fill("VAT in prices and fees", "8.1")
	cora.press("Save")
	cora.says("Saved.")
	for _, path := range []string{"/staff/paper/sample.pdf?for=tour", "/staff/gift-cards", "/staff/account"} {
		if got := cora.status(cora.http.Get(s.shop + path)); got != http.StatusOK {
			t.Errorf("%s: %d", path, got)
		}
	}
	for want, fields := range map[string]url.Values{
		"tour:gift city-gift":     {"name": {"Gift"}, "kind": {"gift_card"}},
		"tour:hamlet city-studio": {"name": {"Hamlet"}, "hall": {"Studio"}, "rows": {"2"}, "seats": {"3"}},
	} {
		fields.Set("currency", "CHF")
		fields.Set("price", "50")
		cora.take(cora.http.PostForm(s.shop+"/staff/new-event", fields))
		event, chart, _ := strings.Cut(want, " ")
		if e, err := s.core.As(key).Event(t.Context(), event, client.Strong()); err != nil || e.Chart != chart {
			t.Errorf("want %s: %+v, %v", want, e, err)
		}
	}
	cora.isRefused(s.shop+"/staff/new-event", url.Values{
		"name": {"Ball"}, "group": {"gala"}, "chart": {"city-studio"}, "currency": {"CHF"}, "price": {"1"},
	}, http.StatusUnprocessableEntity, "Your key is not for the event gala:ball")

	cashier := s.signIn(t, "/staff/", s.keyFor(t, "cashier", []string{"tour:*"}, "box_office"))
	for _, path := range []string{"charts", "charts/garage", "charts/garage/layout"} {
		address := s.shop + "/staff/events/" + shoptest.Event + "/map/open/v1/" + path
		if got := cashier.status(cashier.http.Get(address)); got != http.StatusNotFound {
			t.Errorf("%s: %d", path, got)
		}
	}
	all := url.Values{"key": {s.keyFor(t, "greedy", []string{"tour:*"}, "planner")}}
	newBuyer(t).isRefused(s.shop+"/staff/sign-in", all, http.StatusForbidden, "not for this shop alone")
	s.signIn(t, "/staff/halls", s.hallKey(t, "wide", "tour:*", "*")).says("city-studio")
}

// Under warn the cluster answers every key, so the shop alone keeps the key to its events and halls.
func TestAKeyForOneEventSeesNoOtherWhileTheClusterOnlyWarns(t *testing.T) {
	s := open(t)
	anna := newBuyer(t).buy(s, "anna", "1")
	purchase, _, _ := strings.Cut(strings.TrimPrefix(anna.at.Path, "/o/"), ".")
	s.awaitCopy(t, shoptest.Event)
	pia := s.signIn(t, "/staff/", s.hallKey(t, "pia", shoptest.Parking, "garage"))
	if _, err := s.core.SetAccess(t.Context(), "warn"); err != nil {
		t.Fatal(err)
	}
	own := map[string][]string{"{event}": {shoptest.Parking}, "{chart}": {"garage"}, "{$}": {""}, "{file...}": {""}}
	others := map[string][]string{"{event}": {shoptest.Event}, "{chart}": {"hall"}, "{purchase}": {purchase}}
	shown := 0
	for _, route := range staff.AllRoutes() {
		method, pattern, hasMethod := strings.Cut(route.Pattern, " ")
		if !hasMethod {
			method, pattern = "GET", route.Pattern
		}
		if route.Scope != desk.NoEvents && route.Scope != desk.Filtered {
			path := fillWildcards(pattern, others)[0] + "?for=tour"
			r, err := http.NewRequestWithContext(t.Context(), method, s.shop+path, nil)
			if err != nil {
				t.Fatal(err)
			}
			if got := pia.status(pia.http.Do(r)); got != http.StatusForbidden && got != http.StatusNotFound {
				t.Errorf("%s %s: %d", method, path, got)
			}
		}
		if method != "GET" || route.Scope == desk.NoEvents {
			continue
		}
		path := fillWildcards(pattern, own)[0] + "?for=" + shoptest.Parking
		answer, err := pia.http.Get(s.shop + path)
		if err != nil {
			t.Fatal(err)
		}
		page, _ := io.ReadAll(answer.Body) // a part is searched, too
		_ = answer.Body.Close()
		if answer.StatusCode == http.StatusOK {
			shown++
		}
		for _, secret := range []string{shoptest.Event, "Opening night", `value="hall"`, "/halls/hall/", "anna", "50.00"} {
			if strings.Contains(string(page), secret) {
				t.Errorf("%s shows %s", path, secret)
			}
		}
	}
	if shown < 35 {
		t.Errorf("only %d pages were shown", shown)
	}

	const event = "events/" + shoptest.Parking
	for path, want := range map[string]int{
		event: http.StatusOK, event + "/seats": http.StatusOK, "charts/garage/layout": http.StatusOK,
		event + "/orders": http.StatusNotFound, "charts/hall/layout": http.StatusNotFound, "events": http.StatusNotFound,
		"events/" + shoptest.Event + "/orders": http.StatusNotFound,
	} {
		if got := pia.status(pia.http.Get(s.shop + "/staff/" + event + "/map/open/v1/" + path)); got != want {
			t.Errorf("the map's %s: %d, want %d", path, got, want)
		}
	}
	pia.isRefused(s.shop+"/staff/"+event+"/hall", url.Values{"version": {"1"}, "do": {"chart"}, "chart": {"hall"}},
		http.StatusForbidden, "not for the seating plan")
	inHall := url.Values{"name": {"X"}, "chart": {"hall"}, "currency": {"CHF"}, "price": {"1"}}
	pia.isRefused(s.shop+"/staff/new-event", inHall, http.StatusForbidden, "not for the seating plan")
}

// Each link of the menu opens for the user who sees it, and the menu leaves out no page that the user may open.
func TestTheMenuHasWhatRoleAndKeyMayOpen(t *testing.T) {
	s := open(t)
	linksOf := func(key string) map[string]bool {
		const overview = "/staff/events/" + shoptest.Event // alone, it has no column
		b, found := s.signIn(t, "/staff/", key), map[string]bool{overview: true}
		for next := []string{overview, "/staff/gate/" + shoptest.Event}; len(next) > 0; {
			b.open(next[0])
			next = next[1:]
			for _, menu := range b.all(func(n *html.Node) bool { _, is := attribute(n, "popover"); return is }) {
				for _, link := range within(menu, isA("a")) {
					if to, _ := attribute(link, "href"); !found[to] {
						found[to], next = true, append(next, to)
					}
				}
			}
		}
		return found
	}
	manager := s.key(t, "olga", "box_office", "planner", "gate")
	o := s.signIn(t, "/staff/", manager)
	o.open("/staff/events/" + shoptest.Event)
	o.press("Check-in") // stays with the event, which may be over
	o.press("Door list")
	all := linksOf(manager)
	for name, key := range map[string]string{
		"cashier": s.key(t, "carl", "box_office", "gate"),
		"planner": s.key(t, "paula", "planner", "gate"),
		"guest":   s.keyFor(t, "gina", []string{shoptest.Event}, "box_office", "planner", "gate"),
	} {
		own, b := linksOf(key), s.signIn(t, "/staff/", key)
		for to := range all {
			answer, err := b.http.Get(s.shop + to)
			if err != nil {
				t.Fatal(err)
			}
			_ = answer.Body.Close()
			if own[to] != (answer.StatusCode == http.StatusOK) {
				t.Errorf("%s: %s is answered with %d, in the menu: %t", name, to, answer.StatusCode, own[to])
			}
		}
		if len(own) < 5 || len(own) >= len(all) {
			t.Errorf("%s has %d of %d links", name, len(own), len(all))
		}
	}
}

func TestAKeyForOneDateSetsNothingForTheShow(t *testing.T) {
	s := openInZurich(t)
	h := &showHouse{s, s.signIn(t, "/staff/", s.key(t, "olga", "planner")), s.openBooks(t)}
	h.sell("Owls", "Begins", "1 August 2030, 20:00")
	h.copyTo("owls-2030-08-01", "2030-08-05 20:00", "Make 1 performance")
	const date = "/staff/events/owls-2030-08-01"
	pia := s.signIn(t, date, s.hallKey(t, "pia", "owls-2030-08-01", "*"))
	for _, path := range []string{"/page", "/dates", "/dates/sell", "/waiting"} {
		pia.isRefused(s.shop+date+path, url.Values{"all": {"1"}}, http.StatusForbidden, "is not for all")
	}
	if got := pia.status(pia.http.Get(s.shop + date + "/page")); got != http.StatusForbidden {
		t.Errorf("the form that cannot be saved: %d", got)
	}
}

func TestOrdersOfOtherEventsDoNotUseUpTheSearch(t *testing.T) {
	s := open(t)
	olga := s.signIn(t, "/staff/", s.key(t, "olga", "box_office"))
	olga.sellsTo("Anna Meier", "meier@buyer.test", "A-1-1")
	olga.sellsTo("Beat Meier", "meier@buyer.test", "A-1-2")
	for i := range ordersearch.MostFound {
		olga.take(olga.http.PostForm(s.shop+"/staff/events/"+shoptest.Parking+"/sell", url.Values{
			"id": {rand.Text()}, "category": {"area:Parking"}, "quantity": {"1"}, "pay": {"till"},
			"name": {fmt.Sprint("Otto Meier ", i)}, "mail": {"meier@buyer.test"},
		}))
	}
	pia := s.signIn(t, "/staff/orders", s.keyFor(t, "pia", []string{shoptest.Event}, "box_office"))
	for _, text := range []string{"Meier", "meier@buyer.test"} {
		pia.take(pia.http.PostForm(s.shop+"/staff/orders", url.Values{"text": {text}}))
		pia.says("Anna Meier", "Beat Meier")
		if strings.Contains(pia.page, "There may be more") || strings.Contains(pia.page, "Otto") {
			t.Errorf("%s: %s", text, pia.page)
		}
	}
}
