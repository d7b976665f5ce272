package sale_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// moves lets an event begin at a time, and settles the purchase if that has scheduled it.
func (c *counter) moves(event string, begins time.Time) {
	c.t.Helper()
	_, err := c.Core.PatchEvent(c.t.Context(), event, client.Settings{StartsAt: &begins})
	c.must(err)
	c.must(c.store.Tx(sale.FollowEvent(event)))
	if c.now().Step == sale.Settle {
		c.end(c.t, c.Sale, c.id, sale.Owed)
	}
}

func TestASubscriptionIsDueBeforeItsEarliestPerformance(t *testing.T) {
	w, today := newWorld(t), shoptest.Today(t)
	c := &counter{w, w.shop(t, http.DefaultTransport), t, "p1"}
	c.Zone = today.Location()
	c.must(c.Start(t.Context(), newSeason(c.id)))
	c.must(c.CheckoutByInvoice(t.Context(), c.now(), ann, school, sale.Withheld, byOlga))
	c.end(t, c.Sale, c.id, sale.Owed)
	for _, move := range []struct{ event, to, due int }{{1, 12, 9}, {0, 8, 5}, {0, 90, 9}, {1, 60, 14}} {
		c.moves(shoptest.Season[move.event], today.AddDate(0, 0, move.to))
		if due := time.UnixMilli(c.now().PayUntil); !due.Add(time.Second).Equal(today.AddDate(0, 0, move.due+1)) {
			t.Errorf("%+v: it is due on %s", move, due)
		}
	}
}

func TestATransferIsOfferedWhileAnExhibitionGoesOn(t *testing.T) {
	const day = 24 * time.Hour
	w := newWorld(t)
	code := w.code(t, "SCHOOL", codes.Code{Bank: true})
	c := w.mapCart(t, "p1", shoptest.Event, func(p *sale.Purchase) { p.Code = code }, "A-1-1")
	for _, event := range []struct {
		beginsIn, lasts time.Duration
		want            bool
	}{{-10 * day, 90 * day, true}, {-10 * day, 11 * day, false}, {-time.Hour, 0, false}, {time.Hour, 7 * day, false}} {
		c.moves(shoptest.Event, time.Now().Add(event.beginsIn))
		show := shows.Show{Times: shows.Times{Lasts: event.lasts}}
		c.must(shows.Tables{Store: w.store}.SaveShow(show, shoptest.Event, shows.LastsColumn))
		if may, err := c.MayPayByBank(t.Context(), c.now()); err != nil || may != event.want {
			t.Errorf("%+v: %t, %v", event, may, err)
		}
	}
}
