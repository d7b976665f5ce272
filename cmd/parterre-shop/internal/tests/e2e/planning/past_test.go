package planning

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestPagesReadNoPastEvents(t *testing.T) {
	var isOldNode atomic.Bool
	var wholeLists atomic.Int32
	s := e2e.OpenAt(t, e2e.Proxy(t, shoptest.StartNode(t), func(w http.ResponseWriter, r *http.Request) bool {
		switch isFiltered := r.URL.Query().Has("active_since"); {
		case r.URL.Path != "/v1/events":
		case !isFiltered:
			wholeLists.Add(1)
		case isOldNode.Load():
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusUnprocessableEntity)
			_, _ = io.WriteString(w, `{"status": 422, "code": "invalid"}`)
			return true
		}
		return false
	}), func(*app.Config) {})
	books := s.OpenBooks(t)
	wholeLists.Store(0) // at its start the shop looks for an event in each partition
	day := func(n int) *time.Time { return new(time.Now().AddDate(0, 0, n)) }
	for key, e := range map[string]client.Settings{
		"ancient": {StartsAt: day(-400)}, "recent": {StartsAt: day(-3)}, "festival": {StartsAt: day(-5)},
		"museum": {StartsAt: day(-300), SaleClosesAt: day(30)}, "undated": {},
	} {
		e.Chart, e.Currency, e.Prices, e.State = "hall", "CHF", map[string]int64{"1": 100}, "on_sale"
		if _, err := s.Core.PutEvent(t.Context(), key, e); err != nil {
			t.Fatal(err)
		}
	}
	week := shows.Show{Times: shows.Times{Lasts: 7 * 24 * time.Hour}}
	if err := week.Save(books, "festival", shows.LastsColumn); err != nil {
		t.Fatal(err)
	}
	expect := func(what string, want []string, events []*catalog.Event, err error) {
		t.Helper()
		var keys []string
		for _, e := range events {
			keys = append(keys, e.Key())
		}
		want = append(want, shoptest.Event, shoptest.Parking)
		if err != nil ||
			!slices.Equal(keys, slices.Sorted(slices.Values(want))) {
			t.Errorf("%s: %q, %v", what, keys, err)
		}
	}
	coming, events := []string{"festival", "museum", "undated"}, &catalog.Catalog{Core: s.Core, Store: books}
	active, err := events.All(t.Context(), s.Core, client.Matching(client.EventQuery{ActiveSince: *day(-4)}))
	expect("active for four days", []string{"museum", "recent", "undated"}, active, err)
	notPast, err := events.NotPast(t.Context(), s.Core)
	expect("not past", coming, notPast, err)

	e2e.NewBuyer(t).Get(s.Shop + "/").Get("/e/" + shoptest.Event)
	olga := s.SignIn(t, "/staff/", s.Key(t, "olga", "box_office", "planner"))
	pages := []string{"/staff/", "/staff/orders"}
	for _, path := range pages {
		olga.Open(path)
		if !strings.Contains(olga.Page, "festival") || strings.Contains(olga.Page, "ancient") {
			t.Errorf("%s: %s", path, olga.Page)
		}
	}
	for _, path := range []string{"/staff/reports/pivot", "/staff/money", "/staff/events/recent"} {
		olga.Open(path)
	}
	if n := wholeLists.Load(); n > 0 {
		t.Errorf("all events were read %d times", n)
	}
	for _, path := range pages {
		olga.Open(path + "?list=past")
		if !strings.Contains(olga.Page, "ancient") {
			t.Errorf("%s lacks the past events: %s", path, olga.Page)
		}
	}

	isOldNode.Store(true)
	notPast, err = events.NotPast(t.Context(), s.Core)
	expect("not past, at an older node", coming, notPast, err)
}

func TestTheLengthsOfAnEarlierVersionAreConverted(t *testing.T) {
	s := e2e.Open(t)
	books := s.OpenBooks(t)
	e2e.Succeeds(t, books.ExecTx(`insert into shows (scope, minutes, is_elapsed) values ($1, 120, 1)`, shoptest.Event))
	e2e.Succeeds(t, (&catalog.Catalog{Core: s.Core, Store: books}).ConvertLengths(t.Context()))
	if left := e2e.NumberOf(t, books, `select count(*) from shows where is_elapsed = 1`); left != 0 {
		t.Errorf("%d lengths are left", left)
	}
}
