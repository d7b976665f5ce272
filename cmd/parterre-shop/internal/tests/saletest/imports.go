package saletest

import (
	"net/http"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// OldOrder returns an order of Ann's in another system.
func OldOrder(key string, places ...sale.OldPlace) *sale.OldOrder {
	return &sale.OldOrder{Key: key, Import: "first", Buyer: Ann, Language: "en", Who: "olga", Places: places}
}

func OldSeat(event, seat string, price int64) sale.OldPlace {
	return sale.OldPlace{Events: []string{event}, Seat: seat, Price: price}
}

func OldParking(price int64) sale.OldPlace {
	return sale.OldPlace{Events: []string{shoptest.Parking}, Area: "Parking", Price: price}
}

// OldSubscriber returns a seat for the last evenings of the season.
func (w *World) OldSubscriber(t *testing.T, evenings int, seat string, price int64) sale.OldPlace {
	t.Helper()
	stored := shows.Subscription{Name: "league", Events: shoptest.Season}
	must(t, shows.Tables{Store: w.DB}.SaveSubscription(stored))
	coming := shoptest.Season[len(shoptest.Season)-evenings:]
	return sale.OldPlace{Events: coming, Subscription: stored.ID(), Seat: seat, Type: "season", Price: price}
}

// Imports imports an old order, which must be new.
func (w *World) Imports(t *testing.T, o *sale.OldOrder) *Counter {
	t.Helper()
	shop := w.NewShop(t, http.DefaultTransport)
	got, err := shop.Import(t.Context(), o)
	if err != nil {
		t.Fatalf("the import of %s fails: %v", o.Key, err)
	}
	if !got.IsNew {
		t.Fatalf("the import of %s gives %+v", o.Key, got)
	}
	return &Counter{World: w, Sale: shop, T: t, ID: got.ID}
}
