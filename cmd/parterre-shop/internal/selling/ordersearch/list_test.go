package ordersearch_test

import (
	"net/http"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ordersearch"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// writeOrders writes sold orders, three in each millisecond, for the events tour:0 to tour:99 in turn.
func writeOrders(t testing.TB, s *store.Store, count int) {
	for _, statement := range []string{
		`with recursive n (i) as (select 1 union all select i + 1 from n where i < $1)
		insert into purchases (purchase, step, created, sold_at, event, request, hold)
		select 'P' || i, 'done', 1, 1 + i / 3, 'tour:' || (i % 100), '{}', 'H' || i from n`,
		`insert into orders (event, order_id, buyer, reference, state, confirmed_at)
		select event, hold, purchase, purchase, 'confirmed', '2026-01-01' from purchases limit $1`,
	} {
		if _, err := s.Exec(statement, count); err != nil {
			t.Fatal(err)
		}
	}
}

func TestThePagesOfTheListHaveEachOrderOnce(t *testing.T) {
	shop := saletest.NewWorld(t).NewShop(t, http.DefaultTransport)
	writeOrders(t, shop.Store, 700)
	for want, f := range map[int]ordersearch.Filter{
		700: {},
		84:  {Events: scope.Names{"tour:1*", "tour:2", "TOUR:*", "tour_*"}},
		7:   {Event: "tour:5"},
		60:  {SinceMillis: 10, BeforeMillis: 30},
	} {
		seen := map[string]bool{}
		for isFirst := true; isFirst || f.BeforeMillis > 0; isFirst = false {
			page, next, err := ordersearch.List(t.Context(), shop, f)
			if err != nil || len(page) > ordersearch.MaxFound+2 {
				t.Fatalf("a page has %d orders: %v", len(page), err)
			}
			for i, o := range page {
				if seen[o.ID] || i > 0 && o.AtMillis > page[i-1].AtMillis {
					t.Fatalf("%s is repeated or out of order", o.ID)
				}
				seen[o.ID] = true
			}
			f.BeforeMillis = next
		}
		if len(seen) != want {
			t.Errorf("%+v lists %d orders, want %d", f, len(seen), want)
		}
	}
}

func BenchmarkListOfAMillionOrders(b *testing.B) {
	shop := salestub.Complete(&sale.Sale{Store: storetest.Open(b, storetest.Database(b))})
	writeOrders(b, shop.Store, 1_000_000)
	for name, f := range map[string]ordersearch.Filter{
		"newest":             {},
		"day":                {SinceMillis: 1000, BeforeMillis: 50_000},
		"performance":        {Event: "tour:5"},
		"unpaid":             {State: ordersearch.Unpaid},
		"key without orders": {Events: scope.Names{"other:*"}},
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if _, _, err := ordersearch.List(b.Context(), shop, f); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
