package sale_test

import (
	"net/http"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestPassingOnBarsNoOtherSeasonWithTheSameSeat(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	c, p := &counter{w, w.shop(t, http.DefaultTransport), t, "anna"}, &sale.Purchase{ID: "anna", Language: "en"}
	for _, day := range []string{"tuesday", "friday"} {
		r := &sale.SeasonRequest{
			Type: "adult", Events: []string{day + "1", day + "2"}, Seats: []client.SeatTicket{{Seat: "A-1-1", Type: "adult"}},
		}
		for _, event := range r.Events {
			w.putEvent(t, event, 4000)
		}
		p.Lines = append(p.Lines, &sale.Line{ID: day, Event: r.Events[0], Choice: sale.Choice{Season: r}})
	}
	c.must(c.Start(ctx, p))
	p = c.buys()
	tickets := w.ticketsOf(t, c.id)
	c.must(c.TakeOver(ctx, p, []string{tickets[0].Name}, "ben", "en", ann))
	w.finish(t, "ben")
	p = w.finish(t, c.id)
	if places, err := c.PassedOn(ctx, p); len(places) != 1 || !slices.Equal(places["tuesday"], []string{"A-1-1"}) {
		t.Errorf("passed on: %v %v", places, err)
	}
	must(t, c.ReturnTickets(ctx, p, []string{tickets[1].Name}),
		c.ReturnTickets(ctx, p, []string{tickets[2].Name, tickets[3].Name}))
	if p = w.finish(t, c.id); p.Refunded != 8000 {
		t.Errorf("%d came back, want the price of the Fridays", p.Refunded)
	}
}

func TestAGiftCardJoinsNoCartOfAnotherCurrency(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	c, list := &counter{w, w.shop(t, http.DefaultTransport), t, "anna"}, codes.List{Store: w.store}
	c.must(c.Start(ctx, newPurchase(c.id)))
	for _, currency := range []string{"EUR", "CHF"} {
		c.must(list.MakeMany(ctx, &codes.Code{Kind: codes.GiftCard, Batch: currency, Amount: 5000, Currency: currency}, 1))
		card, err := list.FirstOf(ctx, currency)
		c.must(err)
		l := &sale.Line{ID: currency, Event: shoptest.Event, Choice: c.now().Request.Choice}
		c.must(c.ChangeCart(ctx, c.id, sale.Change{Add: []*sale.Line{l}, GiftCard: card.ID}))
		if p := c.now(); (p.GiftCard == card.ID) != (currency == p.Currency) {
			t.Errorf("a cart in %s and a card in %s: the cart has the card %q", p.Currency, currency, p.GiftCard)
		}
	}
}
