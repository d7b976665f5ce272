//go:build peers

package sale_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/steptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

// withTwoShops runs a test with two shops that share a database, a core and a bank.
func withTwoShops(t *testing.T, test func(t *testing.T, shops [2]*saletest.World)) {
	database := storetest.Database(t)
	first := saletest.NewWorld(t)
	first.DB, first.HasLimits = storetest.Open(t, database), true
	steptest.Watch(t, first.DB)
	second := *first
	var err error
	second.DB, err = store.Open(t.Context(), database, first.DB.Keys, slog.New(slog.DiscardHandler))
	must(t, err)
	t.Cleanup(func() { _ = second.DB.Close() })
	test(t, [2]*saletest.World{first, &second})
}

// sweep lets carts with as many places as the limit pay at once, and checks how many of them are sold. All others must
// end uncaptured.
func sweep(t *testing.T, shops [2]*saletest.World, carts, limit, want int, account func(i int) (address, card string)) {
	t.Helper()
	g := newGig(shops[0], t, limit, 5000)
	var all []*saletest.Counter
	for i := range carts {
		address, card := account(i)
		c := shops[i%2].CartOf(t, fmt.Sprint(g.event, i), nil, saletest.BestOf(g.event, limit)).As(address)
		all = append(all, c)
		if !c.Bank.PayWith(c.Now().Payment, fakestripe.Good, card) {
			t.Fatalf("cart %d cannot pay: %s", i, c.Now().Reason)
		}
	}
	var paying sync.WaitGroup
	for _, c := range all {
		paying.Go(func() { c.Must(c.LookAtPayment(t.Context(), c.ID)) })
	}
	paying.Wait()
	sold := 0
	for _, c := range all {
		p := c.Finish(t, c.ID)
		switch money := c.Bank.Books()[c.ID]; {
		case p.SoldAt > 0 && money.Captured == p.Amount:
			sold++
		case p.Reason != client.CodeBuyerLimit || money.Captured+money.Reserved > 0:
			t.Errorf("%s %q, and the bank has %+v", p.Step, p.Reason, money)
		}
	}
	places, err := g.Sale.Core.Availability(t.Context(), g.event, client.Strong())
	must(t, err)
	if sold != want || places.Total.Sold != int64(want*limit) || places.Total.Held > 0 {
		t.Errorf("%d purchases are sold, want %d: %+v", sold, want, places.Total)
	}
}

func TestALimitHoldsWhileFiftyCartsPayWithOneCard(t *testing.T) {
	withTwoShops(t, func(t *testing.T, shops [2]*saletest.World) {
		sweep(t, shops, 50, 4, 1, func(i int) (string, string) { return fmt.Sprint(i, one), "4242" })
	})
}

// The US Federal Trade Commission alleges that a broker used 49 accounts against a limit of six.
func TestALimitAgainst49Accounts(t *testing.T) {
	withTwoShops(t, func(t *testing.T, shops [2]*saletest.World) {
		sweep(t, shops, 49, 6, 1, func(i int) (string, string) { return fmt.Sprintf("one+%d@buyer.example", i), "" })
		sweep(t, shops, 49, 6, 1, func(i int) (string, string) { return fmt.Sprint(i, one), "4242" })
		sweep(t, shops, 49, 6, 49, func(i int) (string, string) { return fmt.Sprint(i, one), "" }) // no limit stops this
	})
}

func TestALimitKilledAtEveryCall(t *testing.T) {
	for name, c := range map[string]struct {
		story
		left int // places that the buyer may still buy
	}{
		"fits":            {story{card: fakestripe.Good}, 2},
		"exceeds":         {story{card: fakestripe.Good, fails: true}, 1},
		"exceeds-at-once": {story{card: fakestripe.AtOnce, fails: true, days: 2}, 1},
		"swaps":           {story{begin: swaps(2, 2)}, 0},
		"swaps-for-more":  {story{card: fakestripe.Good, begin: swaps(1, 2), fails: true}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			withTwoShops(t, func(t *testing.T, shops [2]*saletest.World) {
				w := shops[0]
				for n, more := 2, true; more && !t.Failed(); n++ {
					l := &life{
						World: w, t: t, story: c.story, id: fmt.Sprint(name, n), crash: &saletest.Crash{Call: n / 2, Answered: n%2 == 1},
					}
					setLimit(w, t, shoptest.Event, 0)
					l.had = live(w, t, "pays", l.id+"-1").id
					places, err := w.NewShop(t, http.DefaultTransport).Core.Availability(t.Context(), shoptest.Event, client.Strong())
					must(t, err)
					setLimit(w, t, shoptest.Event, int(places.Total.Sold)+c.left) // all lives have the same buyer
					l.live()
					l.check()
					if c.fails && l.Purchase(t, l.id).Reason != client.CodeBuyerLimit {
						t.Errorf("killed at %s: not refused", l.crash.At)
					}
					more = l.crash.At != ""
					if !more {
						t.Log(n-2, "kills")
					}
				}
			})
		})
	}
}
