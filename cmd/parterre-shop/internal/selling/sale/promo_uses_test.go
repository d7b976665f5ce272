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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// codeCart begins a purchase of some best seats with a code. instead may be "".
func codeCart(w *saletest.World, t *testing.T, id, code, instead string, quantity int) *saletest.Counter {
	t.Helper()
	c, p := &saletest.Counter{World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: id}, saletest.NewPurchase(id)
	p.Code, p.Request.Instead, p.Request.BestAvailable.Quantity = code, instead, quantity
	if instead != "" {
		p.Request.InsteadEdition = w.Purchase(t, instead).Edition
	}
	c.Must(c.Start(t.Context(), p))
	return c
}

func TestAUseBelongsToItsTicket(t *testing.T) {
	w := saletest.NewWorld(t)
	for _, id := range []string{"new", "released"} {
		code := w.Code(t, id, codes.Code{Percent: codes.Whole, Uses: 1})
		c := codeCart(w, t, id, code, "", 3)
		c.Buys()
		asStored := func() {
			if id == "released" { // 85c52e85 stored the number of uses only
				c.Exec(`code_tickets = ''`)
			}
		}
		asStored()
		c.ReturnsAt(5000)
		c.HasUsed(code, 1)

		asStored()
		swap := client.OrderChangeRequest{Swap: map[string]string{c.TicketAt(0).Place: "A-40-1"}}
		c.Must(c.ChangeOrder(t.Context(), c.Now(), saletest.ByOlga, func() error {
			_, err := c.Core.ChangeOrder(t.Context(), shoptest.Event, c.Now().Hold, swap)
			return err
		}))
		c.HasUsed(code, 1)

		asStored()
		c.ReturnsAt(0)
		c.HasUsed(code, 0)
	}
}

func TestAnEndedCodeGivesNoFurtherTickets(t *testing.T) {
	w := saletest.NewWorld(t)
	code := w.Code(t, "LEAKED", codes.Code{Percent: codes.Whole})
	old, open := codeCart(w, t, "old", code, "", 1), codeCart(w, t, "open", code, "", 1)
	old.Buys()
	old.Exec(`code_tickets = ''`)
	old.Must(old.CorrectAddress(t.Context(), old.Now(), "anne@buyer.test", "2")) // the ticket moves to another order
	old.Must(w.EndCode(code))

	open.Tamper(saletest.Adding("A-40-1"))
	open.Must(open.ReadCartAgain(t.Context(), open.ID))
	if open.Now().Amount != 5000 {
		t.Errorf("a cart with one use costs %d with a second place", open.Now().Amount)
	}
	open.Must(open.LeaveCart(t.Context(), open.ID))

	first, second := codeCart(w, t, "first", "", old.ID, 8), codeCart(w, t, "second", "", old.ID, 1)
	if p := first.Buys(); p.Captured != 7*5000 || second.Now().Amount != 5000 {
		t.Errorf("the exchanges cost %d and %d", p.Captured, second.Now().Amount)
	}
	w.Finish(t, old.ID)
	first.HasUsed(code, 1)

	first.PassesOn(0)
	if third := codeCart(w, t, "third", "", first.ID, 1); third.Now().Amount != 5000 {
		t.Errorf("a ticket that was passed on lends its use: %+v", third.Now())
	}
}

func TestAnExchangeMovesOnlyTheUsesOfTicketsThatItCancels(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	begin := func(name string, c codes.Code, quantity int) (code string, old, next *saletest.Counter) {
		c.Percent = codes.Whole
		code = w.Code(t, name, c)
		old = codeCart(w, t, name, code, "", 1)
		old.Buys()
		return code, old, codeCart(w, t, name+"-next", "", old.ID, quantity)
	}

	code, old, next := begin("passed", codes.Code{Uses: 1}, 1)
	old.PassesOn(0)
	next.Buys()
	next.IsUndone(sale.ReasonCodeKept)
	next.HasUsed(code, 1)

	code, old, next = begin("inside", codes.Code{Uses: 1}, 1)
	_, err := w.DB.Exec(`insert into admissions (event, order_id, ticket, gate, at) values ($1, $2, $3, 'N', $4)`,
		shoptest.Event, old.Now().Hold, old.TicketAt(0).Name, time.Now())
	old.Must(err)
	next.Buys()
	next.IsUndone(client.CodeAlreadyInside)
	next.HasUsed(code, 1)

	// A friend accepts the old ticket after the exchange was judged, and before it has cancelled that ticket.
	code, old, next = begin("race", codes.Code{Uses: 1}, 2)
	next.Must(next.Checkout(ctx, next.ID, saletest.Ann))
	w.Bank.Pay(next.Now().Payment, fakestripe.Good)
	ticket := old.TicketAt(0).Name
	next.Must(w.NewShop(t, beforeCapture(func() {
		old.Must(saletest.Transfer(ctx, old.Sale, old.Now(), []string{ticket}, "quick", saletest.Ann))
	})).LookAtPayment(ctx, next.ID))
	w.Finish(t, old.ID)
	if p, undone := w.Finish(t, "quick"), w.Finish(t, next.ID); p.SoldAt == 0 || undone.Refunded != 5000 {
		t.Errorf("the friend: %s; the exchange: %+v", p.Step, undone)
	}
	next.HasUsed(code, 1)

	// The guest goes in with the old ticket at that moment.
	code, old, next = begin("gate", codes.Code{Uses: 1}, 2)
	next.Must(next.Checkout(ctx, next.ID, saletest.Ann))
	w.Bank.Pay(next.Now().Payment, fakestripe.Good)
	ticket = old.TicketAt(0).Name
	next.Must(w.NewShop(t, beforeCapture(func() {
		_, err := old.Core.CheckIn(ctx, shoptest.Event, ticket, client.Scan{})
		old.Must(err)
	})).LookAtPayment(ctx, next.ID))
	w.Finish(t, old.ID)
	if p := w.Finish(t, next.ID); p.Captured != 5000 || p.Refunded != 5000 {
		t.Errorf("%d of %d came back", p.Refunded, p.Captured)
	}
	next.HasUsed(code, 1)

	// The limit for each buyer counts a ticket that was passed on, also in an exchange of its order.
	code, old, next = begin("each", codes.Code{PerBuyer: 1}, 1)
	next.Must(next.LeaveCart(ctx, next.ID))
	old.PassesOn(0)
	next = codeCart(w, t, "each-again", "", old.ID, 1)
	next.Must(next.Checkout(ctx, next.ID, saletest.Ann))
	if p := next.Now(); p.Step != sale.Cart || p.Amount != 5000 {
		t.Errorf("%s for %d", p.Step, p.Amount)
	}
	next.HasUsed(code, 1)
}

func TestAnExchangeRefundsNoTicketThatWasUsedMeanwhile(t *testing.T) {
	w := saletest.NewWorld(t)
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
		old := codeCart(w, t, c.id, "", "", 1)
		old.Buys()
		next, p := &saletest.Counter{World: w, Sale: old.Sale, T: t, ID: c.id + "-next"}, saletest.NewPurchase(c.id+"-next")
		p.Request.Instead, p.Request.ByStaff = old.ID, c.byStaff
		next.Must(next.Start(t.Context(), p))
		_, err := w.DB.Exec(`insert into admissions (event, order_id, ticket, gate, at, left_at)
			values ($1, $2, $3, 'N', $4, $4)`,
			shoptest.Event, old.Now().Hold, old.TicketAt(5000).Name, time.Now().Add(c.scanned).UTC())
		old.Must(err)
		next.Buys()
		if c.isUndone {
			next.IsUndone(client.CodeAlreadyInside)
		}
		if refunded := w.Finish(t, old.ID).Refunded; (refunded == 0) != c.isUndone {
			t.Errorf("%s: %d were refunded", c.id, refunded)
		}
	}
}

// The scan reaches the shop's copy only when the shop waits for it.
func TestAScanThatIsNotCopiedYetStopsReturnAndExchange(t *testing.T) {
	w := saletest.NewWorld(t)
	old := codeCart(w, t, "old", "", "", 1)
	old.Buys()
	ticket := old.TicketAt(5000).Name
	copyScan := func(context.Context, string) error {
		_, err := w.DB.Exec(`insert into admissions (event, order_id, ticket, gate, at, left_at)
			values ($1, $2, $3, 'N', $4, $4) on conflict do nothing`, shoptest.Event, old.Now().Hold, ticket, time.Now().UTC())
		return err
	}
	next := codeCart(w, t, "next", "", old.ID, 1)
	next.Copier = salestub.CopierFunc(copyScan)
	old.Copier = salestub.CopierFunc(copyScan)
	next.Buys()
	next.IsUndone(client.CodeAlreadyInside)
	_, err := w.DB.Exec(`delete from admissions`)
	old.Must(err)
	if err := saletest.Return(t.Context(), old.Sale, old.Now(), []string{ticket}); !errors.Is(err, sale.ErrTicketUsed) {
		t.Errorf("the return gives %v", err)
	}
	if refunded := w.Finish(t, old.ID).Refunded; refunded != 0 {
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
