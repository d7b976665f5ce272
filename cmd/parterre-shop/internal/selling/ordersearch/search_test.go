package ordersearch_test

import (
	"net/http"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ordersearch"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

func TestBuyersAreFound(t *testing.T) {
	w := saletest.NewWorld(t)
	w.CounterFor(t, "P1", sale.Person{Name: "Zoë Muster", Mail: "zoe@buyer.test"}).Pays(fakestripe.Good)
	shop := w.NewShop(t, http.DefaultTransport)
	tickets, err := shop.Tickets(t.Context(), w.Purchase(t, "P1"))
	if err != nil {
		t.Fatal(err)
	}
	finds := func(text string, want ...string) {
		t.Helper()
		if got, err := ordersearch.Search(t.Context(), shop, text); err != nil || !slices.Equal(got, want) {
			t.Errorf("%q finds %v, want %v: %v", text, got, want, err)
		}
	}
	for _, text := range []string{
		"zoe", "MUSTER, Zoë", "Zoe@Buyer.test", "P1", "http://shop.test/o/P1.x/paid",
		tickets[1].Name, tickets[0].Name + "/K3WQ7A/X",
	} {
		finds(text, "P1")
	}
	finds("muster anna")
	finds("-")

	if _, err := w.DB.Exec(`delete from people`); err != nil { // as the command erase does
		t.Fatal(err)
	}
	finds("zoe")
}
