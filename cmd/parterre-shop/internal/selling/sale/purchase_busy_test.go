package sale_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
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
	return s.ChangeOrder(ctx, p, &orderhistory.Action{Who: "olga", What: "Other seats", Why: "A pillar"}, func() error {
		_, err := s.Core.ChangeOrder(ctx, p.Event, p.Hold, change)
		return err
	})
}

// A hold that ends before it is sold may be taken again at another price. The amount that was taken counts.
func TestTheBooksHaveWhatTheTillTook(t *testing.T) {
	w := saletest.NewWorld(t)
	shop := w.NewShop(t, http.DefaultTransport)
	if err := shop.Start(t.Context(), saletest.NewPurchase("p1")); err != nil {
		t.Fatal(err)
	}
	const earlier = 12_000 // two places cost 10,000 now
	if _, err := w.DB.Exec(`update purchases set amount = $1`, earlier); err != nil {
		t.Fatal(err)
	}
	has := func(taken, toGiveBack int64) {
		t.Helper()
		if p := w.Purchase(t, "p1"); p.Taken() != taken || p.ToGiveBack() != toGiveBack {
			t.Errorf("taken %d, to give back %d: %s %s", p.Taken(), p.ToGiveBack(), p.Step, p.Reason)
		}
	}
	action := &orderhistory.Action{Who: "olga", What: "Sold by staff"}
	cart := w.Purchase(t, "p1")
	if err := shop.CheckoutFor(t.Context(), cart, sale.Person{Name: "Ann"}, saletest.Cash(cart), action); err != nil {
		t.Fatal(err)
	}
	has(earlier, 2000)
	if _, cases := w.CasesFor(t, "p1"); cases != "give_back 2000" {
		t.Errorf("staff see %q", cases)
	}
	if err := returnOne(t.Context(), shop, w.Purchase(t, "p1")); err != nil {
		t.Fatal(err)
	}
	has(earlier, earlier-5000)
}

// A payment that the provider refuses, such as an amount in thousandths of a dinar, is not retried until the hold ends.
func TestAnUnpayablePurchaseEndsAtOnce(t *testing.T) {
	w := saletest.NewWorld(t)
	shop := w.NewShop(t, http.DefaultTransport)
	if err := shop.Start(t.Context(), saletest.NewPurchase("p1")); err != nil {
		t.Fatal(err)
	}
	if _, err := w.DB.Exec(`update purchases set amount = 5124, currency = 'KWD'`); err != nil {
		t.Fatal(err)
	}
	if err := shop.Checkout(t.Context(), "p1", sale.Person{Name: "Ann", Mail: "ann@buyer.test"}); err != nil {
		t.Fatal(err)
	}
	if p := w.Purchase(t, "p1"); p.Step != jobs.Failed || p.Reason != sale.ReasonNotPayable {
		t.Errorf("%s %s", p.Step, p.Reason)
	}
}
