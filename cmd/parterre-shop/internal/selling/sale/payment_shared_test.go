package sale_test

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestACancellationCountsThePaymentsOfAnExchangeOnce(t *testing.T) {
	f, p := saletest.NewFair(t), saletest.NewPurchase("old")
	p.GiftCard = f.GiftCardOf(t, 5000)
	old := f.Start(p)
	old.Buys()
	old.Exchanges(sale.ChangeRequest{Tickets: old.NamesAt(shoptest.Event)[:1]}, saletest.BestOf(shoptest.Event, 1)).Buys()
	f.Rest()
	shown, err := f.Sale.ImpactOfCancelling(t.Context(), shoptest.Event)
	if want := (sale.RefundSplit{ByProvider: 5000, ToGiftCards: 5000}); err != nil || shown.RefundSplit != want {
		t.Errorf("the page shows %+v, want %+v: %v", shown, want, err)
	}
}

func TestARefundThatTheHouseHasKeptPaysForADearerType(t *testing.T) {
	f := saletest.NewFair(t)
	f.PutEvent(t, "play", 5000)
	c := f.CartOf(t, "p", nil, saletest.BestOf("play", 1))
	c.Must(c.CheckoutFor(t.Context(), c.Now(), saletest.Ann, saletest.Cash(c.Now()), saletest.ByOlga))
	becomes := func(kind string) sale.ChangeRequest {
		return sale.ChangeRequest{Kind: sale.ToTicketType, ByStaff: true, To: map[string]string{c.NamesAt("play")[0]: kind}}
	}
	c.Grants(becomes("child"))
	c.Has("give_back 3000", 0).Settles()
	if toPay := c.Plans(becomes("adult")).ToPay; toPay != 0 {
		t.Errorf("the plan asks for %d, which nobody could book", toPay)
	}
	c.Grants(becomes("adult"))
	c.Has("", 0)
}
