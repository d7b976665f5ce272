package sale_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ordersearch"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// cheaperSeat gives a buyer another seat for less, as staff do.
func cheaperSeat(ctx context.Context, s *sale.Sale, p *sale.Purchase) error {
	tickets, err := s.Tickets(ctx, p)
	if err != nil {
		return err
	}
	hall, err := s.Core.SeatMap(ctx, p.Event, client.Strong())
	if err != nil {
		return err
	}
	const row = 50
	free, price := strings.LastIndexByte(hall.States, 'f'), int64(3000)
	seat := fmt.Sprintf("A-%d-%d", free/row+1, free%row+1)
	change := client.OrderChangeRequest{
		Override: true, Remove: &client.Selection{Seats: []string{tickets[0].Place}},
		Add: &client.Selection{Tickets: []client.SeatTicket{{Seat: seat, Price: &price}}},
	}
	return s.Change(ctx, p, &orderhistory.Action{Who: "olga", What: "Other seats", Why: "A pillar"}, func() error {
		_, err := s.Core.ChangeOrder(ctx, p.Event, p.Hold, change)
		return err
	})
}

func TestBuyersAreFound(t *testing.T) {
	w := newWorld(t)
	w.live(t, "pays", "P1")
	shop := w.shop(t, http.DefaultTransport)
	tickets, err := shop.Tickets(t.Context(), w.find(t, "P1"))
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

	if _, err := w.store.Exec(`delete from people`); err != nil { // as the command erase does
		t.Fatal(err)
	}
	finds("zoe")
}

// A hold that ends before it is sold may be taken again at another price. The amount that was taken counts.
func TestTheBooksHaveWhatTheTillTook(t *testing.T) {
	w := newWorld(t)
	shop := w.shop(t, http.DefaultTransport)
	if err := shop.Start(t.Context(), newPurchase("p1")); err != nil {
		t.Fatal(err)
	}
	const earlier = 12_000 // two places cost 10,000 now
	if _, err := w.store.Exec(`update purchases set amount = $1`, earlier); err != nil {
		t.Fatal(err)
	}
	has := func(taken, toGiveBack int64) {
		t.Helper()
		if p := w.find(t, "p1"); p.Taken() != taken || p.ToGiveBack() != toGiveBack {
			t.Errorf("taken %d, to give back %d: %s %s", p.Taken(), p.ToGiveBack(), p.Step, p.Reason)
		}
	}
	action := &orderhistory.Action{Who: "olga", What: "Sold by staff"}
	cart := w.find(t, "p1")
	if err := shop.CheckoutFor(t.Context(), cart, sale.Person{Name: "Ann"}, cash(cart), action); err != nil {
		t.Fatal(err)
	}
	has(earlier, 2000)
	if _, cases := w.openCases(t, "p1"); cases != "give_back 2000" {
		t.Errorf("staff see %q", cases)
	}
	if err := returnOne(t.Context(), shop, w.find(t, "p1")); err != nil {
		t.Fatal(err)
	}
	has(earlier, earlier-5000)
}

// A payment that the provider refuses, such as an amount in thousandths of a dinar, is not retried until the hold ends.
func TestAnUnpayablePurchaseEndsAtOnce(t *testing.T) {
	w := newWorld(t)
	shop := w.shop(t, http.DefaultTransport)
	if err := shop.Start(t.Context(), newPurchase("p1")); err != nil {
		t.Fatal(err)
	}
	if _, err := w.store.Exec(`update purchases set amount = 5124, currency = 'KWD'`); err != nil {
		t.Fatal(err)
	}
	if err := shop.Checkout(t.Context(), "p1", sale.Person{Name: "Ann", Mail: "ann@buyer.test"}); err != nil {
		t.Fatal(err)
	}
	if p := w.find(t, "p1"); p.Step != jobs.Failed || p.Reason != sale.ReasonNotPayable {
		t.Errorf("%s %s", p.Step, p.Reason)
	}
}
