package sale_test

import (
	"context"
	"errors"
	"net/http"
	"path"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// codeCart begins a purchase of some best seats with a code. instead may be "".
func (w *world) codeCart(t *testing.T, id, code, instead string, quantity int) *counter {
	t.Helper()
	c, p := &counter{w, w.shop(t, http.DefaultTransport), t, id}, newPurchase(id)
	p.Code, p.Request.Instead, p.Request.BestAvailable.Quantity = code, instead, quantity
	if instead != "" {
		p.Request.InsteadEdition = w.find(t, instead).Edition
	}
	c.must(c.Start(t.Context(), p))
	return c
}

// ticketAt returns a valid ticket with a price.
func (c *counter) ticketAt(price int64) sale.Ticket {
	c.t.Helper()
	tickets, err := c.Tickets(c.t.Context(), c.now())
	c.must(err)
	for _, t := range tickets {
		if t.Price == price {
			return t
		}
	}
	c.t.Fatalf("%s has no ticket for %d: %v", c.id, price, tickets)
	return sale.Ticket{}
}

func (c *counter) returnsAt(price int64) {
	c.t.Helper()
	c.must(c.GiveBack(c.t.Context(), c.id, []string{c.ticketAt(price).Name}))
	c.finish(c.t, c.id)
}

func (c *counter) passesOn(price int64) {
	c.t.Helper()
	c.must(c.TakeOver(c.t.Context(), c.now(), []string{c.ticketAt(price).Name}, c.id+"-friend", "en", ann))
	c.finish(c.t, c.id+"-friend")
	c.finish(c.t, c.id)
}

// hasUsed checks how often a code is used, and that as many valid tickets of its purchases are free.
func (c *counter) hasUsed(code string, want int64) {
	c.t.Helper()
	var used, free int64
	c.must(c.store.QueryRow(`select used, (select count(*) from tickets t join orders o on o.order_id = t.order_id
		join purchases p on p.purchase = o.reference where p.code = $1 and t.price = 0 and t.cancelled_at is null)
		from codes where code = $1`, code).Scan(&used, &free))
	if used != want || free != want {
		c.t.Errorf("%s: the code has %d uses and %d free tickets, want %d", c.id, used, free, want)
	}
}

func TestAUseBelongsToItsTicket(t *testing.T) {
	w := newWorld(t)
	for _, id := range []string{"new", "released"} {
		code := w.code(t, id, codes.Code{Percent: codes.Whole, Uses: 1})
		c := w.codeCart(t, id, code, "", 3)
		c.buys()
		asStored := func() {
			if id == "released" { // 85c52e85 stored the number of uses only
				c.exec(`code_tickets = ''`)
			}
		}
		asStored()
		c.returnsAt(5000)
		c.hasUsed(code, 1)

		asStored()
		swap := client.OrderChangeRequest{Swap: map[string]string{c.ticketAt(0).Place: "A-40-1"}}
		c.must(c.Change(t.Context(), c.now(), byOlga, func() error {
			_, err := c.Core.ChangeOrder(t.Context(), shoptest.Event, c.now().Hold, swap)
			return err
		}))
		c.hasUsed(code, 1)

		asStored()
		c.returnsAt(0)
		c.hasUsed(code, 0)
	}
}

func TestAnEndedCodeGivesNoFurtherTickets(t *testing.T) {
	w := newWorld(t)
	code := w.code(t, "LEAKED", codes.Code{Percent: codes.Whole})
	old, open := w.codeCart(t, "old", code, "", 1), w.codeCart(t, "open", code, "", 1)
	old.buys()
	old.exec(`code_tickets = ''`)
	old.must(old.CorrectAddress(t.Context(), old.now(), "anne@buyer.test", "2")) // the ticket moves to another order
	old.must((codes.List{Store: w.store}).End(code))

	open.tamper(adding("A-40-1"))
	if open.must(open.ReadCartAgain(t.Context(), open.id)); open.now().Amount != 5000 {
		t.Errorf("a cart with one use costs %d with a second place", open.now().Amount)
	}
	open.must(open.LeaveCart(t.Context(), open.id))

	first, second := w.codeCart(t, "first", "", old.id, 8), w.codeCart(t, "second", "", old.id, 1)
	if p := first.buys(); p.Captured != 7*5000 || second.now().Amount != 5000 {
		t.Errorf("the exchanges cost %d and %d", p.Captured, second.now().Amount)
	}
	w.finish(t, old.id)
	first.hasUsed(code, 1)

	first.passesOn(0)
	if third := w.codeCart(t, "third", "", first.id, 1); third.now().Amount != 5000 {
		t.Errorf("a ticket that was passed on lends its use: %+v", third.now())
	}
}

func TestAnExchangeMovesOnlyTheUsesOfTicketsThatItCancels(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	begin := func(name string, c codes.Code, quantity int) (code string, old, next *counter) {
		c.Percent = codes.Whole
		code = w.code(t, name, c)
		old = w.codeCart(t, name, code, "", 1)
		old.buys()
		return code, old, w.codeCart(t, name+"-next", "", old.id, quantity)
	}

	code, old, next := begin("passed", codes.Code{Uses: 1}, 1)
	old.passesOn(0)
	next.buys()
	next.isUndone(sale.ReasonCodeKept)
	next.hasUsed(code, 1)

	code, old, next = begin("inside", codes.Code{Uses: 1}, 1)
	_, err := w.store.Exec(`insert into admissions (event, order_id, ticket, gate, at) values ($1, $2, $3, 'N', $4)`,
		shoptest.Event, old.now().Hold, old.ticketAt(0).Name, time.Now())
	old.must(err)
	next.buys()
	next.isUndone(client.CodeAlreadyInside)
	next.hasUsed(code, 1)

	// A friend accepts the old ticket after the exchange was judged, and before it has cancelled that ticket.
	code, old, next = begin("race", codes.Code{Uses: 1}, 2)
	next.must(next.Checkout(ctx, next.id, ann))
	w.bank.Pay(next.now().Payment, fakestripe.Good)
	ticket := old.ticketAt(0).Name
	next.must(w.shop(t, beforeCapture(func() {
		old.must(old.TakeOver(ctx, old.now(), []string{ticket}, "quick", "en", ann))
	})).LookAtPayment(ctx, next.id))
	w.finish(t, old.id)
	if p, undone := w.finish(t, "quick"), w.finish(t, next.id); p.SoldAt == 0 || undone.Refunded != 5000 {
		t.Errorf("the friend: %s; the exchange: %+v", p.Step, undone)
	}
	next.hasUsed(code, 1)

	// The guest goes in with the old ticket at that moment.
	code, old, next = begin("gate", codes.Code{Uses: 1}, 2)
	next.must(next.Checkout(ctx, next.id, ann))
	w.bank.Pay(next.now().Payment, fakestripe.Good)
	ticket = old.ticketAt(0).Name
	next.must(w.shop(t, beforeCapture(func() {
		_, err := old.Core.CheckIn(ctx, shoptest.Event, ticket, client.Scan{})
		old.must(err)
	})).LookAtPayment(ctx, next.id))
	w.finish(t, old.id)
	if p := w.finish(t, next.id); p.Captured != 5000 || p.Refunded != 5000 {
		t.Errorf("%d of %d came back", p.Refunded, p.Captured)
	}
	next.hasUsed(code, 1)

	// The limit for each buyer counts a ticket that was passed on, also in an exchange of its order.
	code, old, next = begin("each", codes.Code{PerBuyer: 1}, 1)
	next.must(next.LeaveCart(ctx, next.id))
	old.passesOn(0)
	next = w.codeCart(t, "each-again", "", old.id, 1)
	next.must(next.Checkout(ctx, next.id, ann))
	if p := next.now(); p.Step != sale.Cart || p.Amount != 5000 {
		t.Errorf("%s for %d", p.Step, p.Amount)
	}
	next.hasUsed(code, 1)
}

func TestAnExchangeRefundsNoTicketThatWasUsedMeanwhile(t *testing.T) {
	w := newWorld(t)
	for _, c := range []struct {
		id                string
		byStaff, isUndone bool
		scanned           time.Duration // after the exchange began
	}{
		{"buyer", false, true, time.Minute},
		{"offline", false, true, -time.Minute},
		{"link", true, true, time.Minute},
		{"goodwill", true, false, -time.Minute},
	} {
		old := w.codeCart(t, c.id, "", "", 1)
		old.buys()
		next, p := &counter{w, old.Sale, t, c.id + "-next"}, newPurchase(c.id+"-next")
		p.Request.Instead, p.Request.ByStaff = old.id, c.byStaff
		next.must(next.Start(t.Context(), p))
		_, err := w.store.Exec(`insert into admissions (event, order_id, ticket, gate, at, left_at)
			values ($1, $2, $3, 'N', $4, $4)`,
			shoptest.Event, old.now().Hold, old.ticketAt(5000).Name, time.Now().Add(c.scanned).UTC())
		old.must(err)
		if next.buys(); c.isUndone {
			next.isUndone(client.CodeAlreadyInside)
		}
		if refunded := w.finish(t, old.id).Refunded; (refunded == 0) != c.isUndone {
			t.Errorf("%s: %d were refunded", c.id, refunded)
		}
	}
}

// The scan reaches the shop's copy only when the shop waits for it.
func TestAScanThatIsNotCopiedYetStopsReturnAndExchange(t *testing.T) {
	w := newWorld(t)
	old := w.codeCart(t, "old", "", "", 1)
	old.buys()
	ticket := old.ticketAt(5000).Name
	copyScan := func(context.Context, string) error {
		_, err := w.store.Exec(`insert into admissions (event, order_id, ticket, gate, at, left_at)
			values ($1, $2, $3, 'N', $4, $4) on conflict do nothing`, shoptest.Event, old.now().Hold, ticket, time.Now().UTC())
		return err
	}
	next := w.codeCart(t, "next", "", old.id, 1)
	next.AwaitCopy, old.AwaitCopy = copyScan, copyScan
	next.buys()
	next.isUndone(client.CodeAlreadyInside)
	_, err := w.store.Exec(`delete from admissions`)
	old.must(err)
	if err := old.ReturnTickets(t.Context(), old.now(), []string{ticket}); !errors.Is(err, sale.ErrTicketUsed) {
		t.Errorf("the return gives %v", err)
	}
	if refunded := w.finish(t, old.id).Refunded; refunded != 0 {
		t.Errorf("%d were refunded", refunded)
	}
}

// beforeCapture is a network that calls a function before a payment is captured.
type beforeCapture func()

func (do beforeCapture) RoundTrip(r *http.Request) (*http.Response, error) {
	if path.Base(r.URL.Path) == "capture" {
		do()
	}
	return http.DefaultTransport.RoundTrip(r)
}
