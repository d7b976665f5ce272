package httpapi

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testlimits"
)

func withLivePrices(s *client.Settings) { s.LivePrices = new(true) }

func (h *harness) setPrice(event, category string, price int64) {
	h.t.Helper()
	_, err := h.PatchEvent(h.ctx(), event, client.Settings{Prices: map[string]int64{category: price}})
	h.ok(err)
}

func (h *harness) moveToCategory(category string, places client.Selection) {
	h.t.Helper()
	_, err := h.PutCategory(h.ctx(), "opening", category, client.CategoryRequest{Add: client.AllottedPlaces{Selection: places}})
	h.ok(err)
}

func TestEveryReadFollowsAMoveToACategory(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening", withLivePrices)
	order := h.sell("ann", "psp-1", seats("A-1-1"))
	tags := map[string]string{}
	for _, path := range []string{"/seats", "/seats/A-1-2", "/availability"} {
		tags[path] = h.raw("GET", "/v1/events/opening"+path+"?consistency=strong", "").header.Get("ETag")
	}
	h.setPrice("opening", "2", 45000)
	h.moveToCategory("2", client.Selection{Seats: []string{"A-1-1", "A-1-2"}, Tables: []client.Table{{Table: "T1"}}})
	for path, want := range map[string]string{
		"":                       `"live_prices":true,"currency":"CHF","prices":{"1":12000,"2":45000}`,
		"/seats":                 `"categories":{"2":[[0,2],[22,1]]}`,
		"/seats/A-1-2":           `"category":"2","price":45000`,
		"/availability":          `{"category":"2","free":102,"held":0,"sold":1,`,
		"/orders/" + order.Order: `"category":"1","price":12000`,
		"/orders":                `"category":"1","price":12000`,
	} {
		r := h.raw("GET", "/v1/events/opening"+path+"?consistency=strong", "", "If-None-Match: "+tags[path])
		if !bytes.Contains(r.body, []byte(want)) {
			t.Errorf("%s: %d %s, want %s", path, r.status, r.body, want)
		}
	}
	h.raw("GET", "/v1/events/opening/seats", "", "Accept: application/msgpack") // the harness checks it by the contract
	changes, _ := h.allChanges("opening", client.After{})
	last := changes[len(changes)-1]
	if last.Type != client.ChangeCategoryChanged || last.Category != "2" || last.Seats != 3 || !changes[0].Settings.LivePrices {
		t.Errorf("%+v", changes)
	}

	_, err := h.PatchEvent(h.ctx(), "opening", client.Settings{State: "paused"})
	h.ok(err)
	_, err = h.PutChart(h.ctx(), "copy", client.Drawing(arena))
	h.ok(err)
	for _, chart := range []string{"arena", "copy"} {
		h.raw("POST", "/v1/events/opening/move", `{"chart":"`+chart+`"}`, asJSON)
		m, err := h.SeatMap(h.ctx(), "opening", client.Strong())
		h.ok(err)
		if !reflect.DeepEqual(m.Categories["2"], [][2]int{{0, 2}, {22, 1}}) {
			t.Errorf("after a move to %s: %v", chart, m.Categories)
		}
	}
}

func TestBadChangesOfPricesNameTheirFieldAndChangeNothing(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening", withLivePrices)
	h.opening("fixed")
	hold, err := h.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-1")})
	h.ok(err)
	const move = "PUT opening/categories/2"
	for _, c := range []struct{ request, body, want string }{
		{"PUT fixed/categories/2", `{"add":["A-1-1"]}`, `"field":"live_prices"`},
		{"PUT opening/categories/gold", `{"add":["A-1-1"]}`, `"field":"category"`},
		{move, `{}`, `"field":"add"`},
		{move, `{"add":null}`, `"field":"add"`},
		{move, `{"remove":["A-1-1"]}`, `"field":"remove"`},
		{move, `{"add":["A-1-1","A-1-1"]}`, `"field":"add.seats[1]"`},
		{move, `{"add":{"areas":[{"area":"Floor","quantity":1}]}}`, `"field":"add.areas"`},
		{move, `{"add":{"where":{"areas":["Floor"]}}}`, `"field":"add.where.areas"`},
		{move, `{"add":{"where":{"rows":[]}}}`, `"field":"add.where"`},
		{move, `{"add":{"seats":["A-1-1"],"where":{"accessible":false}}}`, `"field":"add.where"`},
		{move, `{"add":{"where":{"rows":["Z-1"]}}}`, `"field":"add.where.rows[0]"`},
		{move, `{"add":["A-1-1","Z"]}`, `"unknown_seat"`},
		{move, `{"add":["A-1-1"],"if_version":9}`, `"version_changed"`},
		{"PATCH opening", `{"live_prices":false}`, `"field":"live_prices"`},
		{"PATCH opening", `{"prices":{"gold":1}}`, `"field":"prices.gold"`},
		{"POST opening/holds", `{"seats":["A-1-2"],"expected_total":-1}`, `"field":"expected_total"`},
		{"PATCH opening/holds/" + hold.Hold, `{"metadata":{"a":"b"},"expected_total":1}`, `"field":"expected_total"`},
		{"PATCH opening/orders/" + hold.Hold, `{"metadata":{"a":"b"},"expected_total":1}`, `"field":"expected_total"`},
	} {
		method, path, _ := strings.Cut(c.request, " ")
		if r := h.raw(method, "/v1/events/"+path, c.body, asJSON); !bytes.Contains(r.body, []byte(c.want)) {
			t.Errorf("%s %s: %s, want %s", c.request, c.body, r.body, c.want)
		}
	}
	if h.revision("opening") != hold.Revision {
		t.Error("the event has changed")
	}
}

func TestAHoldAtAnotherTotalHoldsNothing(t *testing.T) {
	h := newHarness(t, 1)
	for _, event := range []string{"tour:a", "tour:b"} {
		h.opening(event, withLivePrices, func(s *client.Settings) { s.Fees = []client.Fee{{Key: "f", Per: "order", Amount: 5}} })
	}
	h.raw("PUT", "/v1/events/tour:a/allotments/fans", `{"add":["A-1-9"]}`, asJSON)
	hold, err := h.Hold(h.ctx(), "tour:a", client.HoldRequest{Selection: seats("A-1-1"), ExpectedTotal: new(int64(12005))})
	h.ok(err)
	order, err := h.Sell(h.ctx(), "tour:a", client.SaleRequest{Selection: seats("A-1-12")})
	h.ok(err)
	const parts = `"events":{"a":{"seats":["A-1-9"],"allotments":["fans"]},"b":{"best_available":{"quantity":1}}}`
	for i, c := range []struct {
		method, path, places string
		total                int64
	}{
		{"POST", "/v1/events/tour:a/holds", `"seats":["A-1-5"]`, 12005},
		{"PATCH", "/v1/events/tour:a/holds/" + hold.Hold, `"add":["A-1-2"]`, 24005},
		{"PATCH", "/v1/events/tour:a/orders/" + order.Order, `"add":["A-1-13"]`, 24005},
		{"POST", "/v1/groups/tour/holds", parts, 24010},
	} {
		ask := func(key string) *reply {
			body := fmt.Sprintf(`{%s,"expected_total":%d}`, c.places, c.total)
			return h.raw(c.method, c.path, body, asJSON, fmt.Sprint(headerKey, ": ", key, i))
		}
		for _, price := range []int64{13000, 12000} { // the retry gets the first answer
			h.setPrice("tour:a", "1", price)
			before := h.revision("tour:a") + h.revision("tour:b")
			p := ask("first").problem(t)
			if p.Code != client.CodeTotalMismatch || p.Total != c.total+1000 || before != h.revision("tour:a")+h.revision("tour:b") {
				t.Errorf("%s at %d: %+v, or an event has changed", c.path, price, p)
			}
		}
		for _, price := range []int64{12000, 14000} {
			h.setPrice("tour:a", "1", price)
			if r := ask("second"); r.status >= 300 || !bytes.Contains(r.body, fmt.Appendf(nil, `"total":%d`, c.total)) {
				t.Errorf("%s at %d: %s", c.path, price, r.body)
			}
		}
	}
	for _, o := range h.batch(`{"op":"hold","event":"tour:a","body":{"seats":["A-1-15"],"expected_total":0}}`,
		`{"op":"change_order","event":"tour:a","body":{"order":"`+order.Order+`","remove":["A-1-13"],"expected_total":0}}`,
		`{"op":"change","event":"tour:a","body":{"hold":"`+hold.Hold+`","remove":["A-1-2"],"expected_total":0}}`) {
		o.problem(t, client.CodeTotalMismatch)
	}
}

func TestALiveMapGetsThePricesAtFirstAndAfterEachChange(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	d := (&display{t: t, event: "opening"}).follow(h.urls[0], "")
	d.next()
	for _, change := range []string{`{"live_prices":true}`, `{"name":"Gala"}`, `{"prices":{"2":7}}`} {
		h.raw("PATCH", "/v1/events/opening", change, asJSON)
		d.reaches(h.revision("opening"))
	}
	h.moveToCategory("2", seats("A-1-3"))
	d.reaches(4)
	resumed := (&display{t: t, event: "opening"}).follow(h.urls[0], "?after=4")
	for resumed.lines.Scan() && !strings.HasPrefix(resumed.lines.Text(), "data: ") {
	}
	h.moveToCategory("1", seats("A-1-3"))
	d.reaches(5)
	d.reaches(h.sell("ann", "psp-1", seats("A-1-1")).Revision)
	const live = `"live_prices":true,"currency":"CHF","prices":{"1":12000,"2":`
	want := []string{
		`{"revision":0,"currency":"CHF","prices":{"1":12000,"2":6500},"categories":{}}`,
		`{"revision":1,` + live + `6500}}`,
		`{"revision":3,` + live + `7}}`,
		`{"revision":4,` + live + `7},"categories":{"2":[[2,1]]}}`,
		`{"revision":5,` + live + `7},"categories":{}}`,
	}
	if !slices.Equal(d.prices, want) || resumed.lines.Text() != "data: "+want[3] {
		t.Errorf("%s\nresumed with %s", strings.Join(d.prices, "\n"), resumed.lines.Text())
	}
}

func TestBelowTheirLevelLivePricesWaitForTheUpgrade(t *testing.T) {
	testlimits.Level.Store(uint32(feature.LivePrices - 1))
	defer testlimits.Level.Store(0)
	sequential := struct{ testing.TB }{t} // it lacks Parallel: the level counts for all clusters of this process
	c := clustertest.Start(sequential, 1, clustertest.Alone())
	poll.For(t, "the level before", func() bool { return c.Node(0).FeatureLevel().Level == feature.LivePrices-1 })
	h := harnessOf(t, c, 1)
	h.opening("tour:a")
	hold, err := h.Hold(h.ctx(), "tour:a", client.HoldRequest{Selection: seats("A-1-1")})
	h.ok(err)
	for _, r := range [][3]string{
		{"PUT", "events/new", `{"chart":"arena","currency":"CHF","live_prices":true}`},
		{"PATCH", "events/tour:a", `{"live_prices":true}`},
		{"PATCH", "events/tour:a", `{"prices":{"1":7}}`},
		{"PUT", "events/tour:a/categories/2", `{"add":["A-1-1"]}`},
		{"POST", "events/tour:a/holds", `{"seats":["A-1-2"],"expected_total":0}`},
		{"PATCH", "events/tour:a/holds/" + hold.Hold, `{"add":["A-1-2"],"expected_total":0}`},
		{"PATCH", "events/tour:a/orders/" + hold.Hold, `{"add":["A-1-2"],"expected_total":0}`},
		{"POST", "groups/tour/holds", `{"events":{"a":{"seats":["A-1-2"]}},"expected_total":0}`},
		{"PATCH", "events/tour:a/orders/" + hold.Hold, `{"replace":[{"ticket":"` + hold.Hold + `-0","seat":"A-1-2"}]}`},
	} {
		if p := h.raw(r[0], "/v1/"+r[1], r[2], asJSON).problem(t); p.Code != codeUpgradePending {
			t.Errorf("%s: %+v", r, p)
		}
	}
}
