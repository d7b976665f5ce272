package sale_test

import (
	"errors"
	"net/http"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// putEvent puts an event on sale in the hall. Children pay 20.00.
func (w *world) putEvent(t *testing.T, key string, price int64) {
	t.Helper()
	_, err := w.shop(t, http.DefaultTransport).Core.PutEvent(t.Context(), key, client.Settings{
		Chart: "hall", Currency: "CHF", Prices: map[string]int64{"1": price}, State: "on_sale",
		TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "child", Price: new(min(price, 2000))}},
	})
	if err != nil {
		t.Fatal(err)
	}
}

// code makes a code, and returns its key.
func (w *world) code(t *testing.T, name string, c codes.Code) string {
	t.Helper()
	c.Kind, c.Name, c.Batch = codes.Plain, name, name
	if err := (codes.List{Store: w.store}).Make(&c); err != nil {
		t.Fatal(err)
	}
	return codes.IDOf(w.store.Keys, name)
}

// tamper changes the cart's hold behind the shop's back.
func (c *counter) tamper(change client.ChangeRequest) {
	c.t.Helper()
	p := c.now()
	_, err := c.Core.Change(c.t.Context(), p.Event, p.Hold, change)
	c.must(err)
}

// buys checks the cart out, and pays what the provider asks for.
func (c *counter) buys() *sale.Purchase {
	c.t.Helper()
	if c.must(c.Checkout(c.t.Context(), c.id, ann)); c.now().Step == sale.Pay {
		c.pays(fakestripe.Good)
	}
	return c.finish(c.t, c.id)
}

// isUndone checks that a purchase has ended without tickets, money or uses.
func (c *counter) isUndone(reason string) {
	c.t.Helper()
	if c.now().SoldAt > 0 { // an invoice would wait for ever
		c.t.Fatalf("%s was sold", c.id)
	}
	p, money := c.finish(c.t, c.id), c.bank.Books()[c.id]
	if p.Step != jobs.Failed || p.Reason != reason || p.CodeUses > 0 || money.Captured+money.Reserved > 0 {
		c.t.Errorf("%s: %s %q with %d uses, and the bank has %+v", c.id, p.Step, p.Reason, p.CodeUses, money)
	}
	for _, part := range p.Parts() {
		event, hold := part.Event, part.Hold
		if h, err := c.Core.GetHold(c.t.Context(), event, hold); err == nil && h.State != "cancelled" {
			c.t.Errorf("%s: its places at %s are %s", c.id, event, h.State)
		}
	}
}

func adding(seats ...string) client.ChangeRequest {
	return client.ChangeRequest{Add: &client.Selection{Seats: seats}}
}

func TestASaleWhosePlacesAreNotTheCartsIsUndone(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.putEvent(t, "free", 0)
	w.putEvent(t, "gala", 5000)

	c := w.mapCart(t, "invited", "free", func(p *sale.Purchase) {
		p.Code, p.Request.HasCodeRights = w.code(t, "GUEST", codes.Code{Uses: 1}), true
	}, "A-1-1")
	c.tamper(adding("A-1-2", "A-1-3"))
	c.buys()
	c.isUndone(sale.ReasonPriceChanged)

	c = w.mapCart(t, "school", "gala", func(p *sale.Purchase) {
		p.Code = w.code(t, "SCHOOL", codes.Code{Bank: true, Uses: 1})
	}, "A-2-1")
	c.tamper(adding("A-2-2"))
	c.must(c.CheckoutByBank(ctx, c.id, ann, school))
	c.isUndone(sale.ReasonPriceChanged)

	c = w.mapCart(t, "till", "gala", func(p *sale.Purchase) { p.Request.ByStaff = true }, "A-3-1")
	c.tamper(adding("A-3-2"))
	c.must(c.CheckoutFor(ctx, c.now(), ann, cash(c.now()), byOlga))
	if c.isUndone(sale.ReasonPriceChanged); c.now().ToGiveBack() != 5000 {
		t.Errorf("the till gives %d back", c.now().ToGiveBack())
	}

	c = w.mapCart(t, "other-seat", "gala", nil, "A-4-1")
	c.tamper(client.ChangeRequest{Add: adding("A-5-1").Add, Remove: adding("A-4-1").Add})
	c.buys()
	c.isUndone(sale.ReasonPriceChanged)

	c = w.mapCart(t, "extra", "gala", nil, "A-6-1")
	c.must(c.SetExtra(ctx, c.id, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1}))
	more := &client.Selection{Areas: []client.AreaQuantity{{Area: "Parking", Quantity: 3, Price: new(int64)}}}
	_, err := c.Core.Change(ctx, shoptest.Parking, c.now().Lines[1].Hold, client.ChangeRequest{Add: more})
	c.must(err)
	c.buys()
	c.isUndone(sale.ReasonPriceChanged)
}

// A node of an earlier release lets anybody name a price while access is warn.
func TestNoCartHasAPriceOfTheBuyersChoice(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.putEvent(t, "gala", 5000)
	free := func(seat, ticketType string) client.Selection {
		return client.Selection{Tickets: []client.SeatTicket{{Seat: seat, Type: ticketType, Price: new(int64)}}}
	}
	c := &counter{w, w.shop(t, http.DefaultTransport), t, "at-first"}
	h, err := c.Core.Hold(ctx, "gala", client.HoldRequest{Buyer: c.id, Selection: free("A-1-1", "adult")})
	c.must(err)
	c.must(c.Start(ctx, &sale.Purchase{ID: c.id, Event: "gala", Hold: h.Hold}))
	c.isUndone(sale.ReasonPriceChanged)

	for _, ticketType := range []string{"adult", "child"} {
		c = w.mapCart(t, "later-"+ticketType, "gala", nil, "A-2-1")
		c.tamper(client.ChangeRequest{Add: new(free("A-2-1", ticketType))})
		c.must(c.ReadCartAgain(ctx, c.id))
		c.isUndone(sale.ReasonPriceChanged)
	}
}

func TestACartKeepsItsPricesWhenTheyRise(t *testing.T) {
	w := newWorld(t)
	w.putEvent(t, "gala", 5000)
	c := w.mapCart(t, "p1", "gala", nil, "A-1-1", "A-1-2")
	_, err := c.Core.PatchEvent(t.Context(), "gala", client.Settings{
		Prices:      map[string]int64{"1": 9000},
		TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "child", Price: new(int64(4000))}},
	})
	c.must(err)
	c.must(c.EditCart(t.Context(), c.id, sale.CartEdit{Types: []client.SeatTicket{{Seat: "A-1-2", Type: "child"}}}))
	if p := c.buys(); p.Captured != 5000+2000 {
		t.Errorf("%s %s with %d", p.Step, p.Reason, p.Captured)
	}
}

func TestAnExtraForMembersIsForMembers(t *testing.T) {
	w := newWorld(t)
	_, err := w.shop(t, http.DefaultTransport).Core.PutEvent(t.Context(), "lounge", client.Settings{
		Chart: "garage", Currency: "CHF", Prices: map[string]int64{"P": 0}, State: "on_sale",
		TicketTypes: []client.TicketType{{Key: "member"}},
	})
	for seat, isMember := range map[string]bool{"A-1-1": true, "A-2-1": false} {
		c := w.mapCart(t, seat, shoptest.Event, func(p *sale.Purchase) {
			p.Request.IsMember, p.Request.ByStaff = isMember, true // as a link for paying
		}, seat)
		c.must(errors.Join(err, c.SetExtra(t.Context(), c.id, sale.Extra{Event: "lounge", Area: "Parking", Quantity: 1})))
		if p := c.buys(); p.SoldAt == 0 || (len(p.Extras()) > 0) != isMember {
			t.Errorf("a member: %t; %s with %+v", isMember, p.Step, p.Extras())
		}
	}
}

func TestEachPlaceOnAnInvoiceNeedsAUse(t *testing.T) {
	w := newWorld(t)
	code := w.code(t, "SCHOOL", codes.Code{Bank: true, Uses: 1})
	c := w.mapCart(t, "p1", shoptest.Event, func(p *sale.Purchase) { p.Code = code }, "A-1-1", "A-1-2")
	may, err := c.MayPayByBank(t.Context(), c.now())
	if c.must(err); may || !errors.Is(c.CheckoutByBank(t.Context(), c.id, ann, school), sale.ErrNoTransfer) {
		t.Fatalf("one use pays for two places: %+v", c.now())
	}
	c.must(c.EditCart(t.Context(), c.id, sale.CartEdit{Remove: client.Selection{Seats: []string{"A-1-2"}}}))
	if c.must(c.CheckoutByBank(t.Context(), c.id, ann, school)); c.now().Step != sale.Owed {
		t.Errorf("%+v", c.now())
	}
}

// Tickets that are passed on are another order, which undoing the sale would not reach.
func TestTicketsAreNotPassedOnBeforeTheyAreJudged(t *testing.T) {
	c := newWorld(t).counter(t)
	c.bank.Pay(c.now().Payment, fakestripe.Good)
	var passing error
	shop := c.shop(t, &afterConfirm{func() {
		o, err := c.Core.Order(t.Context(), shoptest.Event, c.now().Hold)
		c.must(err)
		passing = c.TakeOver(t.Context(), c.now(), []string{o.Places[0].Ticket}, "friend", "en", ann)
	}})
	if c.must(shop.LookAtPayment(t.Context(), c.id)); !errors.Is(passing, sale.ErrUnpaid) {
		t.Error(passing)
	}
}

func TestHiddenTicketTypesKeepToTheLimitOfTheirCode(t *testing.T) {
	w := newWorld(t)
	w.putDates(t)
	for _, event := range []string{seagull, tempest} {
		_, err := w.shop(t, http.DefaultTransport).Core.PatchEvent(t.Context(), event,
			client.Settings{TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "code-guest", Price: new(int64(1000))}}})
		must(t, err)
	}
	code := w.code(t, "GUEST", codes.Code{Types: []string{"code-"}, PerOrder: 2})
	withCode := func(p *sale.Purchase) { p.Code = code }
	guests := func(event string, quantity int) *sale.Line {
		l := bestOf(event, quantity)
		l.BestAvailable = &client.BestAvailable{Types: map[string]int{"code-guest": quantity}}
		return l
	}
	c := w.cartOf(t, "two", withCode, guests(seagull, 2), guests(tempest, 2), bestOf(seagull, 3))
	c.adds(guests(seagull, 1))
	if c.hasRefused(seagull, sale.ReasonTooMany, 4000+18000+350); c.now().CodeUses != 4 {
		t.Errorf("%d uses", c.now().CodeUses)
	}
	w.cartOf(t, "three", withCode, guests(seagull, 3)).isUndone(sale.ReasonTooMany)
}
