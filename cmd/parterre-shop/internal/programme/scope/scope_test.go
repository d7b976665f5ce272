package scope_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestNames(t *testing.T) {
	for _, c := range []struct {
		names, other string
		covers       bool
	}{
		{"", "", true},
		{"*", "", true},
		{"", "a", true},
		{"a:*", "", false},
		{"a:*", "*", false},
		{"a:*", "a:x a:y*", true},
		{"a:*", "a*", false},
		{"a:*", "a", false},
		{"a b", "b c", false},
		{"a", "ab", false},
	} {
		names, other := scope.Names(strings.Fields(c.names)), scope.Names(strings.Fields(c.other))
		if names.Covers(other) != c.covers {
			t.Errorf("want %+v", c)
		}
	}
	for names, want := range map[string]string{
		"": "gift", "city-*": "city-gift", "hall city-* x*": "city-gift", "city-* g*": "gift", "hall": "gift",
	} {
		if got := scope.Names(strings.Fields(names)).New("gift"); got != want {
			t.Errorf("%q names it %s, want %s", names, got, want)
		}
	}
}

// The cluster only warns here, so it gives every key all events.
func TestACatalogueHasOnlyWhatItsKeyIsFor(t *testing.T) {
	ctx := t.Context()
	check := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	api, err := client.New(client.Options{Endpoints: []string{shoptest.StartNode(t)}})
	check(nil, err)
	t.Cleanup(api.Close)
	db := storetest.Open(t, storetest.Database(t))
	for _, event := range []string{"tour", "cats", "cats-2", "solo"} {
		check(api.PutEvent(ctx, event, client.Settings{Chart: "hall", Currency: "CHF"}))
	}
	for _, date := range []string{"cats", "cats-2"} {
		check(nil, shows.Show{DateOf: "/cats"}.Save(db, date, shows.DateOfColumn))
	}
	boss, err := api.PutKey(ctx, "boss", client.KeySettings{Roles: []string{"operator", "reader"}})
	check(nil, err)
	api = api.As(boss.Secret)
	shop, err := api.PutKey(ctx, "shop", client.KeySettings{Roles: []string{"seller"}, Events: []string{"tour*", "cats*"}})
	check(nil, err)
	check(api.SetAccess(ctx, "warn"))
	whole := &catalog.Catalog{Core: api.As(shop.Secret), Store: db}
	cut := func(events string) *scope.Catalog {
		key := &client.Key{KeySettings: client.KeySettings{Events: strings.Fields(events), Charts: []string{"hall"}}}
		return scope.Cut(ctx, whole, key, api)
	}

	for _, c := range []struct {
		events, scope string
		want          bool
	}{
		{"", shows.All, true},
		{"tour* cats*", shows.All, true},
		{"tour*", shows.All, false},
		{"tour*", "tour", true},
		{"tour:*", "tour", false}, // the event of that name would get the setting
		{"tour", "tour", false},   // the group would
		{"tour:*", shoptest.Event, true},
		{"new:*", "new", true},
		{"new:*", "/new", false},
		{"solo", "solo", true},
		{"solo", "cats", false},
		{"cats", "/cats", false},
		{"cats*", "/cats", true},
	} {
		got, err := cut(c.events).Covers(c.scope)
		check(nil, err)
		if got != c.want {
			t.Errorf("want %+v", c)
		}
	}

	c := cut(shoptest.Event)
	own, err := c.Event(ctx, shoptest.Event)
	check(nil, err)
	for name, want := range map[string]struct {
		count int
		list  func() ([]*catalog.Event, error)
	}{
		"all":      {1, func() ([]*catalog.Event, error) { return c.All(ctx) }},
		"not past": {1, func() ([]*catalog.Event, error) { return c.NotPast(ctx) }},
		"coming":   {1, func() ([]*catalog.Event, error) { return c.Coming(ctx) }},
		"extras":   {0, func() ([]*catalog.Event, error) { return c.Extras(ctx, own) }},
	} {
		events, err := want.list()
		isOther := func(e *catalog.Event) bool { return e.Key() != shoptest.Event }
		if err != nil || len(events) != want.count || slices.ContainsFunc(events, isOther) {
			t.Errorf("%s: %d events, %v", name, len(events), err)
		}
	}

	stocks, err := c.Stocks(ctx, "")
	check(nil, err)
	if len(stocks) != 1 {
		t.Error(stocks)
	}
	extras, err := cut("").Extras(ctx, own)
	check(nil, err)
	if len(extras) != 1 {
		t.Errorf("a key for all events has %d extras", len(extras))
	}

	_, ofEvent := c.Event(ctx, shoptest.Parking)
	_, ofAllotments := c.Allotments(ctx, shoptest.Parking)
	_, ofChart := c.WithChart(ctx, &catalog.Event{Event: client.Event{Chart: "garage"}})
	for i, err := range []error{ofEvent, ofAllotments, ofChart} {
		if client.CodeOf(err) != client.CodeUnknownEvent {
			t.Error(i, err)
		}
	}
}
