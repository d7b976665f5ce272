package sale_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestASubscriptionIsDueBeforeItsEarliestPerformance(t *testing.T) {
	w, today := saletest.NewWorld(t), shoptest.Today(t)
	c := &saletest.Counter{World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: "p1"}
	c.Zone = today.Location()
	c.Must(c.Start(t.Context(), saletest.NewSeason(c.ID)))
	c.Must(c.CheckoutByInvoice(t.Context(), c.Now(), saletest.Ann, saletest.School, sale.Withheld, saletest.ByOlga))
	c.End(t, c.Sale, c.ID, sale.Owed)
	for _, move := range []struct{ event, to, due int }{{1, 12, 9}, {0, 8, 5}, {0, 90, 9}, {1, 60, 14}} {
		c.Moves(shoptest.Season[move.event], today.AddDate(0, 0, move.to))
		if due := time.UnixMilli(c.Now().PayUntil); !due.Add(time.Second).Equal(today.AddDate(0, 0, move.due+1)) {
			t.Errorf("%+v: it is due on %s", move, due)
		}
	}
}

func TestATransferIsOfferedWhileAnExhibitionGoesOn(t *testing.T) {
	const day = 24 * time.Hour
	w := saletest.NewWorld(t)
	code := w.Code(t, "SCHOOL", codes.Code{Bank: true})
	c := mapCart(w, t, "p1", shoptest.Event, func(p *sale.Purchase) { p.Code = code }, "A-1-1")
	for _, event := range []struct {
		beginsIn, lasts time.Duration
		want            bool
	}{{-10 * day, 90 * day, true}, {-10 * day, 11 * day, false}, {-time.Hour, 0, false}, {time.Hour, 7 * day, false}} {
		c.Moves(shoptest.Event, time.Now().Add(event.beginsIn))
		show := shows.Show{Times: shows.Times{Lasts: event.lasts}}
		c.Must(shows.Tables{Store: w.DB}.SaveShow(show, shoptest.Event, shows.LastsColumn))
		if may, err := c.MayPayByBank(t.Context(), c.Now()); err != nil || may != event.want {
			t.Errorf("%+v: %t, %v", event, may, err)
		}
	}
}
