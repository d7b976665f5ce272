package access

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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ordersearch"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// doTheDaysWork uses the pages with a key for all events of the city's shop, and for the charts with its name.
func doTheDaysWork(t *testing.T, o *e2e.Organisers) {
	s := o.City
	key := s.HallKey(t, "cora", "tour:*", "city-*")
	cora := s.SignIn(t, "/staff/paper", key)
	cora.Fill("VAT in prices and fees", "8.1")
	cora.Press("Save")
	cora.Says("Saved.")
	for _, path := range []string{"/staff/paper/sample.pdf?for=tour", "/staff/gift-cards", "/staff/account"} {
		if got := cora.Status(cora.HTTP.Get(s.Shop + path)); got != http.StatusOK {
			t.Errorf("%s: %d", path, got)
		}
	}
	for want, fields := range map[string]url.Values{
		"tour:gift city-gift":     {"name": {"Gift"}, "kind": {"gift_card"}},
		"tour:hamlet city-studio": {"name": {"Hamlet"}, "hall": {"Studio"}, "rows": {"2"}, "seats": {"3"}},
	} {
		fields.Set("currency", "CHF")
		fields.Set("price", "50")
		cora.Take(cora.HTTP.PostForm(s.Shop+"/staff/new-event", fields))
		event, chart, _ := strings.Cut(want, " ")
		if e, err := s.Core.As(key).Event(t.Context(), event, client.Strong()); err != nil || e.Chart != chart {
			t.Errorf("want %s: %+v, %v", want, e, err)
		}
	}
	cora.IsRefused(s.Shop+"/staff/new-event", url.Values{
		"name": {"Ball"}, "group": {"gala"}, "chart": {"city-studio"}, "currency": {"CHF"}, "price": {"1"},
	}, http.StatusUnprocessableEntity, "Your key is not for the event gala:ball")

	cashier := s.SignIn(t, "/staff/", s.KeyFor(t, "cashier", []string{"tour:*"}, "box_office"))
	for _, path := range []string{"charts", "charts/garage", "charts/garage/layout"} {
		address := s.Shop + "/staff/events/" + shoptest.Event + "/map/open/v1/" + path
		if got := cashier.Status(cashier.HTTP.Get(address)); got != http.StatusNotFound {
			t.Errorf("%s: %d", path, got)
		}
	}
	all := url.Values{"key": {s.KeyFor(t, "greedy", []string{"tour:*"}, "planner")}}
	e2e.NewBuyer(t).IsRefused(s.Shop+"/staff/sign-in", all, http.StatusForbidden, "not for this shop alone")
	s.SignIn(t, "/staff/halls", s.HallKey(t, "wide", "tour:*", "*")).Says("city-studio")
}

// Under warn the cluster answers every key, so the shop alone keeps the key to its events and halls.
func TestAKeyForOneEventSeesNoOtherWhileTheClusterOnlyWarns(t *testing.T) {
	s := e2e.Open(t)
	anna := e2e.NewBuyer(t).Buy(s, "anna", "1")
	purchase, _, _ := strings.Cut(strings.TrimPrefix(anna.At.Path, "/o/"), ".")
	s.AwaitCopy(t, shoptest.Event)
	pia := s.SignIn(t, "/staff/", s.HallKey(t, "pia", shoptest.Parking, "garage"))
	if _, err := s.Core.SetAccess(t.Context(), "warn"); err != nil {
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
		if route.Scope != frame.NoEvents && route.Scope != frame.Filtered {
			path := e2e.FillWildcards(pattern, others)[0] + "?for=tour"
			r, err := http.NewRequestWithContext(t.Context(), method, s.Shop+path, nil)
			if err != nil {
				t.Fatal(err)
			}
			if got := pia.Status(pia.HTTP.Do(r)); got != http.StatusForbidden && got != http.StatusNotFound {
				t.Errorf("%s %s: %d", method, path, got)
			}
		}
		if method != "GET" || route.Scope == frame.NoEvents {
			continue
		}
		path := e2e.FillWildcards(pattern, own)[0] + "?for=" + shoptest.Parking
		answer, err := pia.HTTP.Get(s.Shop + path)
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
		if got := pia.Status(pia.HTTP.Get(s.Shop + "/staff/" + event + "/map/open/v1/" + path)); got != want {
			t.Errorf("the map's %s: %d, want %d", path, got, want)
		}
	}
	pia.IsRefused(s.Shop+"/staff/"+event+"/hall", url.Values{"version": {"1"}, "do": {"chart"}, "chart": {"hall"}},
		http.StatusForbidden, "not for the seating plan")
	inHall := url.Values{"name": {"X"}, "chart": {"hall"}, "currency": {"CHF"}, "price": {"1"}}
	pia.IsRefused(s.Shop+"/staff/new-event", inHall, http.StatusForbidden, "not for the seating plan")
}

// Each link of the menu opens for the user who sees it, and the menu leaves out no page that the user may open.
func TestTheMenuHasWhatRoleAndKeyMayOpen(t *testing.T) {
	s := e2e.Open(t)
	linksOf := func(key string) map[string]bool {
		const overview = "/staff/events/" + shoptest.Event // alone, it has no column
		b, found := s.SignIn(t, "/staff/", key), map[string]bool{overview: true}
		for next := []string{overview, "/staff/gate/" + shoptest.Event}; len(next) > 0; {
			b.Open(next[0])
			next = next[1:]
			for _, menu := range b.All(func(n *html.Node) bool { _, is := e2e.Attribute(n, "popover"); return is }) {
				for _, link := range e2e.Within(menu, e2e.IsA("a")) {
					if to, _ := e2e.Attribute(link, "href"); !found[to] {
						found[to], next = true, append(next, to)
					}
				}
			}
		}
		return found
	}
	manager := s.Key(t, "olga", "box_office", "planner", "gate")
	o := s.SignIn(t, "/staff/", manager)
	o.Open("/staff/events/" + shoptest.Event)
	o.Press("Check-in") // stays with the event, which may be over
	o.Press("Door list")
	all := linksOf(manager)
	for name, key := range map[string]string{
		"cashier": s.Key(t, "carl", "box_office", "gate"),
		"planner": s.Key(t, "paula", "planner", "gate"),
		"guest":   s.KeyFor(t, "gina", []string{shoptest.Event}, "box_office", "planner", "gate"),
	} {
		own, b := linksOf(key), s.SignIn(t, "/staff/", key)
		for to := range all {
			answer, err := b.HTTP.Get(s.Shop + to)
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
	s := e2e.OpenInZurich(t)
	h := &e2e.ShowHouse{
		Street: s, PlainBrowser: s.SignIn(t, "/staff/", s.Key(t, "olga", "planner")), Books: s.OpenBooks(t),
	}
	h.Sell("Owls", "Begins", "1 August 2030, 20:00")
	h.CopyTo("owls-2030-08-01", "2030-08-05 20:00", "Make 1 performance")
	const date = "/staff/events/owls-2030-08-01"
	pia := s.SignIn(t, date, s.HallKey(t, "pia", "owls-2030-08-01", "*"))
	for _, path := range []string{"/page", "/dates", "/dates/sell", "/waiting"} {
		pia.IsRefused(s.Shop+date+path, url.Values{"all": {"1"}}, http.StatusForbidden, "is not for all")
	}
	if got := pia.Status(pia.HTTP.Get(s.Shop + date + "/page")); got != http.StatusForbidden {
		t.Errorf("the form that cannot be saved: %d", got)
	}
}

func TestOrdersOfOtherEventsDoNotUseUpTheSearch(t *testing.T) {
	s := e2e.Open(t)
	olga := s.SignIn(t, "/staff/", s.Key(t, "olga", "box_office"))
	olga.SellsTo("Anna Meier", "meier@buyer.test", "A-1-1")
	olga.SellsTo("Beat Meier", "meier@buyer.test", "A-1-2")
	for i := range ordersearch.MaxFound {
		olga.Take(olga.HTTP.PostForm(s.Shop+"/staff/events/"+shoptest.Parking+"/sell", url.Values{
			"id": {rand.Text()}, "category": {"area:Parking"}, "quantity": {"1"}, "pay": {"till"},
			"name": {fmt.Sprint("Otto Meier ", i)}, "mail": {"meier@buyer.test"},
		}))
	}
	pia := s.SignIn(t, "/staff/orders", s.KeyFor(t, "pia", []string{shoptest.Event}, "box_office"))
	for _, text := range []string{"Meier", "meier@buyer.test"} {
		pia.Take(pia.HTTP.PostForm(s.Shop+"/staff/orders", url.Values{"text": {text}}))
		pia.Says("Anna Meier", "Beat Meier")
		if strings.Contains(pia.Page, "There may be more") || strings.Contains(pia.Page, "Otto") {
			t.Errorf("%s: %s", text, pia.Page)
		}
	}
}
