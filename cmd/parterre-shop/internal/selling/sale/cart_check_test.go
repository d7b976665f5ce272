package sale_test

import (
	"errors"
	"net/http"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestASaleWhosePlacesAreNotTheCartsIsUndone(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	w.PutEvent(t, "free", 0)
	w.PutEvent(t, "gala", 5000)

	c := mapCart(w, t, "invited", "free", func(p *sale.Purchase) {
		p.Code, p.Request.HasCodeRights = w.Code(t, "GUEST", codes.Code{Uses: 1}), true
	}, "A-1-1")
	c.Tamper(saletest.Adding("A-1-2", "A-1-3"))
	c.Buys()
	c.IsUndone(sale.ReasonPriceChanged)

	c = mapCart(w, t, "school", "gala", func(p *sale.Purchase) {
		p.Code = w.Code(t, "SCHOOL", codes.Code{Bank: true, Uses: 1})
	}, "A-2-1")
	c.Tamper(saletest.Adding("A-2-2"))
	c.Must(c.CheckoutByBank(ctx, c.ID, saletest.Ann, saletest.School))
	c.IsUndone(sale.ReasonPriceChanged)

	c = mapCart(w, t, "till", "gala", func(p *sale.Purchase) { p.Request.ByStaff = true }, "A-3-1")
	c.Tamper(saletest.Adding("A-3-2"))
	c.Must(c.CheckoutFor(ctx, c.Now(), saletest.Ann, saletest.Cash(c.Now()), saletest.ByOlga))
	c.IsUndone(sale.ReasonPriceChanged)
	if c.Now().ToGiveBack() != 5000 {
		t.Errorf("the till gives %d back", c.Now().ToGiveBack())
	}

	c = mapCart(w, t, "other-seat", "gala", nil, "A-4-1")
	c.Tamper(client.ChangeRequest{Add: saletest.Adding("A-5-1").Add, Remove: saletest.Adding("A-4-1").Add})
	c.Buys()
	c.IsUndone(sale.ReasonPriceChanged)

	c = mapCart(w, t, "extra", "gala", nil, "A-6-1")
	c.Must(c.SetExtra(ctx, c.ID, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1}))
	more := &client.Selection{Areas: []client.AreaQuantity{{Area: "Parking", Quantity: 3, Price: new(int64)}}}
	_, err := c.Core.Change(ctx, shoptest.Parking, c.Now().Lines[1].Hold, client.ChangeRequest{Add: more})
	c.Must(err)
	c.Buys()
	c.IsUndone(sale.ReasonPriceChanged)
}

// A node of an earlier release lets anybody name a price while access is warn.
func TestNoCartHasAPriceOfTheBuyersChoice(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	w.PutEvent(t, "gala", 5000)
	free := func(seat, ticketType string) client.Selection {
		return client.Selection{Tickets: []client.SeatTicket{{Seat: seat, Type: ticketType, Price: new(int64)}}}
	}
	c := &saletest.Counter{World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: "at-first"}
	h, err := c.Core.Hold(ctx, "gala", client.HoldRequest{Buyer: c.ID, Selection: free("A-1-1", "adult")})
	c.Must(err)
	c.Must(c.Start(ctx, &sale.Purchase{ID: c.ID, Event: "gala", Hold: h.Hold}))
	c.IsUndone(sale.ReasonPriceChanged)

	for _, ticketType := range []string{"adult", "child"} {
		c = mapCart(w, t, "later-"+ticketType, "gala", nil, "A-2-1")
		c.Tamper(client.ChangeRequest{Add: new(free("A-2-1", ticketType))})
		c.Must(c.ReadCartAgain(ctx, c.ID))
		c.IsUndone(sale.ReasonPriceChanged)
	}
}

func TestACartKeepsItsPricesWhenTheyRise(t *testing.T) {
	w := saletest.NewWorld(t)
	w.PutEvent(t, "gala", 5000)
	c := mapCart(w, t, "p1", "gala", nil, "A-1-1", "A-1-2")
	err := saletest.PatchEvent(t.Context(), c.Core, "gala", client.Settings{
		Prices:      map[string]int64{"1": 9000},
		TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "child", Price: new(int64(4000))}},
	})
	c.Must(err)
	c.Must(c.EditCart(t.Context(), c.ID, sale.CartEdit{Types: []client.SeatTicket{{Seat: "A-1-2", Type: "child"}}}))
	if p := c.Buys(); p.Captured != 5000+2000 {
		t.Errorf("%s %s with %d", p.Step, p.Reason, p.Captured)
	}
}

func TestAnExtraForMembersIsForMembers(t *testing.T) {
	w := saletest.NewWorld(t)
	_, err := w.NewShop(t, http.DefaultTransport).Core.PutEvent(t.Context(), "lounge", client.Settings{
		Chart: "garage", Currency: "CHF", Prices: map[string]int64{"P": 0}, State: "on_sale",
		TicketTypes: []client.TicketType{{Key: "member"}},
	})
	for seat, isMember := range map[string]bool{"A-1-1": true, "A-2-1": false} {
		c := mapCart(w, t, seat, shoptest.Event, func(p *sale.Purchase) {
			p.Request.IsMember, p.Request.ByStaff = isMember, true // as a link for paying
		}, seat)
		c.Must(errors.Join(err, c.SetExtra(t.Context(), c.ID, sale.Extra{Event: "lounge", Area: "Parking", Quantity: 1})))
		if p := c.Buys(); p.SoldAt == 0 || (len(p.Extras()) > 0) != isMember {
			t.Errorf("a member: %t; %s with %+v", isMember, p.Step, p.Extras())
		}
	}
}

func TestEachPlaceOnAnInvoiceNeedsAUse(t *testing.T) {
	w := saletest.NewWorld(t)
	code := w.Code(t, "SCHOOL", codes.Code{Bank: true, Uses: 1})
	c := mapCart(w, t, "p1", shoptest.Event, func(p *sale.Purchase) { p.Code = code }, "A-1-1", "A-1-2")
	may, err := c.MayPayByBank(t.Context(), c.Now())
	c.Must(err)
	if may || !errors.Is(c.CheckoutByBank(t.Context(), c.ID, saletest.Ann, saletest.School),
		sale.ErrNoTransfer) {
		t.Fatalf("one use pays for two places: %+v", c.Now())
	}
	c.Must(c.EditCart(t.Context(), c.ID, sale.CartEdit{Remove: client.Selection{Seats: []string{"A-1-2"}}}))
	c.Must(c.CheckoutByBank(t.Context(), c.ID, saletest.Ann, saletest.School))
	if c.Now().Step != sale.Owed {
		t.Errorf("%+v", c.Now())
	}
}

// Tickets that are passed on are another order, which undoing the sale would not reach.
func TestTicketsAreNotPassedOnBeforeTheyAreJudged(t *testing.T) {
	c := saletest.NewWorld(t).Counter(t)
	c.Bank.Pay(c.Now().Payment, fakestripe.Good)
	var passing error
	shop := c.NewShop(t, &afterConfirm{func() {
		o, err := c.Core.Order(t.Context(), shoptest.Event, c.Now().Hold)
		c.Must(err)
		passing = saletest.Transfer(t.Context(), c.Sale, c.Now(), []string{o.Places[0].Ticket}, "friend", saletest.Ann)
	}})
	c.Must(shop.LookAtPayment(t.Context(), c.ID))
	if !errors.Is(passing, sale.ErrUnpaid) {
		t.Error(passing)
	}
}

func TestHiddenTicketTypesKeepToTheLimitOfTheirCode(t *testing.T) {
	w := saletest.NewWorld(t)
	putDates(w, t)
	for _, event := range []string{seagull, tempest} {
		err := saletest.PatchEvent(t.Context(), w.NewShop(t, http.DefaultTransport).Core, event,
			client.Settings{TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "code-guest", Price: new(int64(1000))}}})
		must(t, err)
	}
	code := w.Code(t, "GUEST", codes.Code{Types: []string{"code-"}, PerOrder: 2})
	withCode := func(p *sale.Purchase) { p.Code = code }
	guests := func(event string, quantity int) *sale.Line {
		l := saletest.BestOf(event, quantity)
		l.BestAvailable = &client.BestAvailable{Types: map[string]int{"code-guest": quantity}}
		return l
	}
	c := w.CartOf(t, "two", withCode, guests(seagull, 2), guests(tempest, 2), saletest.BestOf(seagull, 3))
	c.Adds(guests(seagull, 1))
	c.HasRefused(seagull, sale.ReasonTooMany, 4000+18000+350)
	if c.Now().CodeUses != 4 {
		t.Errorf("%d uses", c.Now().CodeUses)
	}
	w.CartOf(t, "three", withCode, guests(seagull, 3)).IsUndone(sale.ReasonTooMany)
}
