package listing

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

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// played answers requests as the documentation of a site does, and keeps what it was sent.
type played struct {
	t       *testing.T
	answers map[string]string // by method, path and query
	sent    map[string]any
}

func (p *played) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer, found := p.answers[r.Method+" "+r.URL.RequestURI()]
	if !found {
		p.t.Errorf("nobody answers %s %s", r.Method, r.URL.RequestURI())
		w.WriteHeader(http.StatusNotFound)
	}
	if r.Method == http.MethodPost {
		if err := json.NewDecoder(r.Body).Decode(&p.sent); err != nil {
			p.t.Error(err)
		}
	}
	if strings.HasPrefix(r.URL.Path, "/v3/") && r.Header.Get("Authorization") != "Bearer t0" {
		p.t.Error("the token is missing")
	}
	if strings.HasPrefix(r.URL.Path, "/publish/") && !p.isPublishable(r) {
		w.WriteHeader(http.StatusBadRequest)
	}
	_, _ = io.WriteString(w, answer)
}

// isPublishable applies the rules of ticketmaster-api.github.io, products-and-docs/apis/publish.
func (p *played) isPublishable(r *http.Request) bool {
	source, _ := p.sent["source"].(map[string]any)
	isName := regexp.MustCompile(`^[\w-]+$`).MatchString
	return isName(fmt.Sprint(source["id"])) && isName(fmt.Sprint(source["name"])) &&
		r.Header.Get("TMPS-Correlation-Id") != ""
}

func play(t *testing.T, answers map[string]string) (p *played, address string) {
	p = &played{t: t, answers: answers}
	server := httptest.NewServer(p)
	t.Cleanup(server.Close)
	return p, server.URL
}

func newOurs(t *testing.T) *Ours {
	t.Helper()
	begins := time.Date(2030, 5, 1, 19, 30, 0, 5e6, newShop(t).Zone)
	return &Ours{"shop.test", "tour:opening", "Cats & Dogs", "https://shop.test/e/tour:opening", "CHF", begins, 3 * time.Hour}
}

func at(hour, minute int) *time.Time {
	moment := time.Date(2030, 5, 1, hour, minute, 0, 0, time.UTC)
	return &moment
}

func TestEventbrite(t *testing.T) {
	const list = "/v3/organizations/81/events/"
	const query = "expand=ticket_classes&status=draft%2Clive&time_filter=current_future"
	p, address := play(t, map[string]string{
		"GET " + list + "?" + query: `{"pagination": {"has_more_items": true, "continuation": "c1"}, "events": [{"id": "1",
			"name": {"text": "Ball", "html": "Ball"}, "currency": "EUR", "status": "live",
			"start": {"timezone": "Europe/Zurich", "utc": "2030-05-01T17:00:00Z", "local": "2030-05-01T19:00:00"},
			"ticket_classes": [
				{"name": "Stalls", "free": false, "donation": false,
					"cost": {"currency": "EUR", "value": 2500, "major_value": "25.00"}},
				{"name": "Box", "free": false, "cost": {"currency": "EUR", "value": 9000, "major_value": "90.00"}},
				{"name": "Guest", "free": true, "cost": null}, {"name": "Give", "donation": true, "free": false}]}]}`,
		"GET " + list + "?continuation=c1&" + query: `{"pagination": {"has_more_items": false}, "events": [
			{"id": "2", "name": {"text": "Talk"}, "currency": "EUR", "start": {"utc": "2030-05-01T18:00:00Z"}}]}`,
		"POST " + list: `{"id": "3", "status": "draft"}`,
	})
	site := &Eventbrite{address, "t0", "81"}

	found, err := site.Events(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	want := []Found{
		{"1", "Ball", at(17, 0), "EUR", map[string]int64{"Stalls": 2500, "Box": 9000, "Guest": 0}},
		{"2", "Talk", at(18, 0), "EUR", map[string]int64{}},
	}
	if diff := cmp.Diff(want, found); diff != "" {
		t.Fatal(diff)
	}

	where, err := site.List(t.Context(), newOurs(t))
	if err != nil || where != "https://www.eventbrite.com/myevent?eid=3" {
		t.Error(where, err)
	}
	sent := map[string]any{"event": map[string]any{
		"name": map[string]any{"html": "Cats &amp; Dogs"}, "summary": "Tickets: https://shop.test/e/tour:opening",
		"start":    map[string]any{"timezone": "Europe/Zurich", "utc": "2030-05-01T17:30:00Z"},
		"end":      map[string]any{"timezone": "Europe/Zurich", "utc": "2030-05-01T20:30:00Z"},
		"currency": "CHF",
	}}
	if diff := cmp.Diff(sent, p.sent); diff != "" {
		t.Error(diff)
	}

	again := newOurs(t)
	again.Name, again.StartsAt = "Talk", *at(18, 0)
	if where, err := site.List(t.Context(), again); err != nil || !strings.HasSuffix(where, "=2") {
		t.Errorf("what is there was listed again: %s %v", where, err)
	}
}

func TestTicketmaster(t *testing.T) {
	p, address := play(t, map[string]string{
		"GET /discovery/v2/events.json?apikey=k0&page=0&size=200&sort=date%2Casc&venueId=KovZ1": `{"_embedded": {"events": [
			{"name": "Ball", "type": "event", "id": "vvG1", "dates": {"start": {"localDate": "2030-05-01",
				"localTime": "19:00:00", "dateTime": "2030-05-01T17:00:00Z"}, "timezone": "Europe/Zurich",
				"status": {"code": "onsale"}},
			"priceRanges": [{"type": "standard", "currency": "CHF", "min": 25.0, "max": 99.5}]}]},
			"page": {"size": 200, "totalElements": 201, "totalPages": 2, "number": 0}}`,
		"GET /discovery/v2/events.json?apikey=k0&page=1&size=200&sort=date%2Casc&venueId=KovZ1": `{"_embedded": {"events": [
			{"name": "Talk", "id": "vvG2", "dates": {"start": {"dateTBA": true}}}]},
			"page": {"size": 200, "totalElements": 201, "totalPages": 2, "number": 1}}`,
		"POST /publish/v2/events?apikey=k0": `{"id": "ZkzyMmSie9", "status": "Success"}`,
	})
	site := &Ticketmaster{address, "k0", "KovZ1"}

	found, err := site.Events(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	want := []Found{
		{"vvG1", "Ball", at(17, 0), "CHF", map[string]int64{"standard": 9950}},
		{"vvG2", "Talk", nil, "", map[string]int64{}},
	}
	if diff := cmp.Diff(want, found); diff != "" {
		t.Fatal(diff)
	}

	where, err := site.List(t.Context(), newOurs(t))
	if err != nil || !strings.Contains(where, "ZkzyMmSie9") {
		t.Error(where, err)
	}
	delete(p.sent, "publicVisibility") // it begins now
	sent := map[string]any{
		"source": map[string]any{"id": "tour_3aopening", "name": "shop_2etest"},
		"names":  map[string]any{"en-us": "Cats & Dogs"}, "url": "https://shop.test/e/tour:opening",
		"venue": map[string]any{"id": "KovZ1"},
		"dates": map[string]any{"timezone": "Europe/Zurich", "start": map[string]any{
			"dateTime": "2030-05-01T17:30:00Z", "localDate": "2030-05-01", "localTime": "19:30:00",
		}},
	}
	if diff := cmp.Diff(sent, p.sent); diff != "" {
		t.Error(diff)
	}
}

func TestNothingIsSoldTooCheaply(t *testing.T) {
	hall := []catalog.Part{{Key: "1", Name: "Stalls"}, {Key: "2", Name: "Balcony"}}
	found := Found{Prices: map[string]int64{"stalls": 2500, "Guest": 0, "Box": 9000}}
	if diff := cmp.Diff(map[string]int64{"1": 2500, "2": 9000}, found.PricesFor(hall)); diff != "" {
		t.Error(diff)
	}
	if prices := new(Found).PricesFor(hall); prices != nil {
		t.Errorf("without a price it costs %v", prices)
	}
}

func TestTheAddressOfASite(t *testing.T) {
	for address, want := range map[string]Site{
		"eventbrite://T0@81":      &Eventbrite{"https://www.eventbriteapi.com", "T0", "81"},
		"ticketmaster://K0@KovZ1": &Ticketmaster{"https://app.ticketmaster.com", "K0", "KovZ1"},
		"":                        nil, "eventbrite://81": nil, "https://K0@KovZ1": nil,
	} {
		got, err := Parse(address)
		if (err == nil) != (want != nil) {
			t.Errorf("%s: %v", address, err)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %s", address, diff)
		}
		if err != nil && strings.Contains(err.Error(), "K0") {
			t.Error("the error tells the key")
		}
	}
}
