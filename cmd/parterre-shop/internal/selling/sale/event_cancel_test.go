package sale_test

import (
	"net/http"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// setFees gives the event a fee for each ticket and a fee for each order.
func setFees(w *saletest.World, t *testing.T) {
	t.Helper()
	fees := []client.Fee{{Key: "ticket", Per: "ticket", Amount: 200}, {Key: "order", Per: "order", Amount: 350}}
	err := saletest.PatchEvent(t.Context(), w.NewShop(t, http.DefaultTransport).Core, shoptest.Event,
		client.Settings{Fees: fees})
	if err != nil {
		t.Fatal(err)
	}
}

// settleAsFollowed settles a purchase, as the change feed has it done.
func settleAsFollowed(w *saletest.World, t *testing.T, id string) {
	t.Helper()
	if _, err := w.DB.Exec(`update purchases set step = 'settle', due = 1 where purchase = $1`, id); err != nil {
		t.Fatal(err)
	}
	w.NewShop(t, http.DefaultTransport).Queue().Run(t.Context(), id)
}

// Before an event is cancelled, staff read the sums that really go back afterwards.
func TestACancellationCountsPaymentsAndNotPrices(t *testing.T) {
	w := saletest.NewWorld(t)
	shop := w.NewShop(t, http.DefaultTransport)
	var want sale.CancellationImpact
	adds := func(what string, more sale.CancellationImpact) {
		t.Helper()
		want = sale.CancellationImpact{
			Orders: want.Orders + more.Orders, Tickets: want.Tickets + more.Tickets, AddOns: want.AddOns + more.AddOns,
			RefundSplit: sale.RefundSplit{
				ByProvider: want.ByProvider + more.ByProvider, ToGiftCards: want.ToGiftCards + more.ToGiftCards,
				AtTill: want.AtTill + more.AtTill, ByBank: want.ByBank + more.ByBank,
			},
		}
		if got, err := shop.ImpactOfCancelling(t.Context(), shoptest.Event); err != nil || *got != want {
			t.Fatalf("with %s: %+v, want %+v: %v", what, got, want, err)
		}
	}
	for story, more := range map[string]sale.CancellationImpact{
		"comes-by-car":             {Orders: 1, Tickets: 2, AddOns: 1, RefundSplit: sale.RefundSplit{ByProvider: 11_500}},
		"pays-a-part-by-gift-card": {Orders: 1, Tickets: 1, RefundSplit: sale.RefundSplit{ToGiftCards: 5000}},
		"pays-at-the-till": {
			Orders: 1, Tickets: 1, RefundSplit: sale.RefundSplit{AtTill: 5000},
		}, // as much waits for its buyer already
		"pays-an-invoice":         {Orders: 1, Tickets: 2, RefundSplit: sale.RefundSplit{ByBank: 10_000}},
		"pays-half-of-an-invoice": {Orders: 1, Tickets: 2, RefundSplit: sale.RefundSplit{ByBank: 5000}},
		"takes-a-friends-ticket":  {Orders: 2, Tickets: 2, RefundSplit: sale.RefundSplit{ByProvider: 10_000}},
	} {
		live(w, t, story, story)
		adds(story, more)
	}
	if err := shop.Start(t.Context(), saletest.NewPurchase("open")); err != nil {
		t.Fatal(err)
	}
	who := sale.Person{Name: "Rain"}
	err := shop.CheckoutByInvoice(t.Context(), w.Purchase(t, "open"), who, saletest.School, sale.Withheld, saletest.ByOlga)
	if err != nil {
		t.Fatal(err)
	}
	adds("an open invoice", sale.CancellationImpact{Orders: 1, Tickets: 2})
	part := sale.Payment{Purchase: "open", Means: sale.Bank, Amount: 3000, Currency: "CHF"}
	must(t, shop.PayInvoice(t.Context(), part, 10_000, saletest.ByOlga))
	adds("a part of it", sale.CancellationImpact{RefundSplit: sale.RefundSplit{ByBank: 3000}})

	ids, err := w.DB.Texts(t.Context(), `select purchase from purchases`)
	if err != nil {
		t.Fatal(err)
	}
	sums := func() (byItself, byHand int64) {
		for _, id := range ids {
			p := w.Purchase(t, id)
			byItself, byHand = byItself+p.Refunded+p.ToGiftCard(), byHand+p.ToGiveBack()
		}
		return byItself, byHand
	}
	itselfBefore, handBefore := sums()
	if err := shop.CancelEvent(t.Context(), shop.Core, shoptest.Event, 0); err != nil {
		t.Fatal(err)
	}
	for sweepOrders(w, t, shop) {
	}
	for _, id := range ids {
		shop.Queue().Run(t.Context(), id) // it may have add-ons to end
		settleAsFollowed(w, t, id)
	}
	byItself, byHand := sums()
	if byItself-itselfBefore != want.ByProvider+want.ToGiftCards || byHand-handBefore != want.AtTill+want.ByBank {
		t.Errorf("%d went back by itself, and %d by hand, want %+v", byItself-itselfBefore, byHand-handBefore, want)
	}
}

func TestTicketsThatWerePassedOnAreWorthWhatTheirPayerGetsBack(t *testing.T) {
	w := saletest.NewWorld(t)
	setFees(w, t)
	shop := w.NewShop(t, http.DefaultTransport)
	for _, order := range [][2]string{{"a", "a-1"}, {"b-1", "b"}} { // the friend returns first, or the payer
		l := live(w, t, "takes-a-friends-ticket", order[0][:1])
		for i, want := range []int64{5200, 5550} { // the order's fee goes back with the last ticket
			p, before := w.Purchase(t, order[i]), w.Purchase(t, l.had).Refunded
			tickets, err := shop.Tickets(t.Context(), p)
			if err != nil {
				t.Fatal(err)
			}
			worth, err := worthOf(t.Context(), shop, p, []string{tickets[0].Name})
			if err == nil {
				err = saletest.Refund(t.Context(), shop, p.ID, []string{tickets[0].Name})
			}
			settleAsFollowed(w, t, l.had)
			if back := w.Purchase(t, l.had).Refunded - before; err != nil || worth != want || back != want {
				t.Errorf("the ticket of %s is worth %d, and %d went back, want %d: %v", p.ID, worth, back, want, err)
			}
		}
	}
}
