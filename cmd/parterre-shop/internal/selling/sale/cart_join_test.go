package sale_test

import (
	"errors"
	"net/http"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestPassingOnBarsNoOtherSeasonWithTheSameSeat(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	c, p := &saletest.Counter{
		World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: "anna",
	}, &sale.Purchase{ID: "anna", Language: "en"}
	for _, day := range []string{"tuesday", "friday"} {
		r := &sale.SeasonRequest{
			Type: "adult", Events: []string{day + "1", day + "2"}, Seats: []client.SeatTicket{{Seat: "A-1-1", Type: "adult"}},
		}
		for _, event := range r.Events {
			w.PutEvent(t, event, 4000)
		}
		p.Lines = append(p.Lines, &sale.Line{ID: day, Event: r.Events[0], Choice: sale.Choice{Season: r}})
	}
	c.Must(c.Start(ctx, p))
	p = c.Buys()
	tickets := w.TicketsOf(t, c.ID)
	c.Must(saletest.Transfer(ctx, c.Sale, p, []string{tickets[0].Name}, "ben", saletest.Ann))
	w.Finish(t, "ben")
	p = w.Finish(t, c.ID)
	places, err := brokenPlaces(ctx, c.Sale, p)
	must(t, err)
	if len(places) != 1 || !slices.Equal(places["tuesday"], []string{"A-1-1"}) {
		t.Errorf("passed on: %v", places)
	}
	if err := saletest.Return(ctx, c.Sale, p, []string{tickets[1].Name}); !errors.Is(err, sale.ErrSeasonBroken) {
		t.Errorf("the return of the other Tuesday gives %v", err)
	}
	must(t, saletest.Return(ctx, c.Sale, p, []string{tickets[2].Name, tickets[3].Name}))
	p = w.Finish(t, c.ID)
	if p.Refunded != 8000 {
		t.Errorf("%d came back, want the price of the Fridays", p.Refunded)
	}
}

func TestAGiftCardJoinsNoCartOfAnotherCurrency(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	c, list := &saletest.Counter{
		World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: "anna",
	}, codes.List{Store: w.DB}
	c.Must(c.Start(ctx, saletest.NewPurchase(c.ID)))
	for _, currency := range []string{"EUR", "CHF"} {
		c.Must(list.MakeMany(ctx, &codes.Code{Kind: codes.GiftCard, Batch: currency, Amount: 5000, Currency: currency}, 1))
		card, err := list.FirstOf(ctx, currency)
		c.Must(err)
		l := &sale.Line{ID: currency, Event: shoptest.Event, Choice: c.Now().Request.Choice}
		c.Must(c.ChangeCart(ctx, c.ID, sale.CartChange{Add: []*sale.Line{l}, GiftCard: card.ID}))
		if p := c.Now(); (p.GiftCard == card.ID) != (currency == p.Currency) {
			t.Errorf("a cart in %s and a card in %s: the cart has the card %q", p.Currency, currency, p.GiftCard)
		}
	}
}
