package sale_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestAStandingTicketThatKeptItsTypeIsNotReportedAsChanged(t *testing.T) {
	f, ctx, event := saletest.NewFair(t), t.Context(), shoptest.Parking
	err := saletest.PatchEvent(ctx, f.Sale.Core, event, client.Settings{
		TicketTypes: []client.TicketType{{Key: "car"}, {Key: "bike", Price: new(int64(500))}},
	})
	must(t, err)
	first, second := &sale.Line{ID: "first", Event: event}, &sale.Line{ID: "second", Event: event}
	first.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 2, Type: "car"}}
	second.Areas = slices.Clone(first.Areas)
	c := f.Start(saletest.WithLines("p", first, second))
	c.Buys()
	names := c.NamesAt(event)

	// Another program changes the other ticket of the order that follows, just before the shop gets to that order.
	shop := f.NewShop(t, &saletest.Between{Then: func(_, order string) {
		for _, other := range []string{names[1], names[3]} {
			if strings.HasPrefix(other, order+"-") {
				change := client.OrderChangeRequest{Replace: []client.Replacement{{Ticket: other, Type: "bike"}}}
				_, err := c.Core.ChangeOrder(ctx, event, order, change)
				c.Must(err)
			}
		}
	}})
	request := sale.ChangeRequest{
		Kind: sale.ToTicketType, ByStaff: true, To: map[string]string{names[0]: "bike", names[2]: "bike"},
	}
	r, err := shop.Accept(ctx, c.Now(), request, sale.Consent{})
	must(t, err)
	if len(r.Done) != 1 || len(r.Stayed) != 1 {
		t.Errorf("%v were changed, and %v have stayed", r.Done, r.Stayed)
	}
	wantUnfinished(c, "type: Parking → bike")
}

func TestWithLivePricesAnotherTypeCostsTodaysPriceAndAnotherSeatTheOldOne(t *testing.T) {
	f, ctx := saletest.NewFair(t), t.Context()
	c := partyAt(f, "play", "", "A-1-1 A-1-2")
	c.Grants(c.RequestTo(sale.ToTicketType, "play", "A-1-1>child"))
	setPrice := func(price int64) {
		err := saletest.PatchEvent(ctx, c.Core, "play",
			client.Settings{LivePrices: new(true), Prices: map[string]int64{"1": price}})
		must(t, err)
	}
	setPrice(6000)
	request := c.RequestTo(sale.ToTicketType, "play", "A-1-1>adult")
	shown := c.Plans(request)
	setPrice(7000)
	if _, err := c.Accept(ctx, c.Now(), request,
		sale.Consent{Digest: shown.Digest()}); !errors.Is(err, sale.ErrPlanChanged) {
		t.Fatalf("the plan at an old price gets %v", err)
	}
	c.Reseats("play", "A-1-2>A-1-3")
	if r := c.Grants(request); shown.ToPay != 4500 || r.Plan.ToPay != 5500 || r.Payer.Outstanding != 5500 {
		t.Errorf("first %d and then %d were to be taken, and %d are", shown.ToPay, r.Plan.ToPay, r.Payer.Outstanding)
	}
}
