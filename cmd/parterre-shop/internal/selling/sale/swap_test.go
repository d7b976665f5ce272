package sale_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func init() {
	stories["swaps-a-subscription-that-changes"] = story{
		begin: swaps(1, 1), had: "subscribes-to-shows", inSwap: moveAtSecondDate, outcome: "0 for 7500, 3 for 0",
	}
}

// moveAtSecondDate gives the first old ticket for the season's second date another seat, as the box office can.
func moveAtSecondDate(l *life) {
	old := l.ticketsOf(l.t, l.had)
	l.move(l.t, old[len(old)/len(shoptest.Season)])
}

// move gives a ticket the best free seat, with the type and price that it has.
func (w *world) move(t *testing.T, ticket sale.Ticket) {
	core := w.shop(t, http.DefaultTransport).Core
	h, err := core.Hold(t.Context(), ticket.Event, client.HoldRequest{BestAvailable: &client.BestAvailable{Quantity: 1}})
	must(t, err)
	must(t, core.Release(t.Context(), ticket.Event, h.Hold))
	order, _, _ := strings.Cut(ticket.Name, "-")
	_, err = core.ChangeOrder(t.Context(), ticket.Event, order, client.OrderChangeRequest{
		Remove: &client.Selection{Seats: []string{ticket.Place}}, Override: true,
		Add: &client.Selection{Tickets: []client.SeatTicket{{Seat: h.Places[0].Seat, Type: ticket.Type, Price: &ticket.Price}}},
	})
	must(t, err)
}

// swapWatch is a network that plays a story's inSwap before the first cancellation.
type swapWatch struct {
	*life
	next http.RoundTripper
}

func (w swapWatch) RoundTrip(r *http.Request) (*http.Response, error) {
	if w.story.inSwap != nil && !w.hasSwapBegun && strings.HasSuffix(r.URL.Path, "/cancel") {
		w.hasSwapBegun = true
		w.story.inSwap(w.life)
	}
	return w.next.RoundTrip(r)
}

// A guest goes in with an old ticket after the exchange was judged.
func TestASeasonIsExchangedWholeOrNotAtAll(t *testing.T) {
	f := newFair(t)
	for name, wish := range map[string]func(string) *sale.Purchase{"group": newSeason, "shows": newSubscription} {
		for date, isExchanged := range []bool{false, true, true} {
			old := f.start(wish(name + shoptest.Season[date][len("league:"):]))
			old.buys()
			used := f.ticketsOf(t, old.id)[2*date]
			must(t, swaps(1, 3)(t.Context(), f.s, old.now(), old.id+"-next"))
			next := &counter{f.world, f.s, t, old.id + "-next"}
			f.asks(next, 7500, 0)
			next.paysThrough(&before{"cancel", func() {
				_, err := f.s.Core.CheckIn(t.Context(), used.Event, used.Name, client.Scan{})
				must(t, err)
			}})
			if !isExchanged {
				f.has(next, 0, 7500, 7500, "")
				f.has(old, 6, 15000, 0, "")
				continue
			}
			f.has(next, 9, 7500, 0, "")
			f.has(old, 1, 15000, 0, "missing 2500")
			_, err := f.s.Core.CheckOut(t.Context(), used.Event, used.Name, client.Scan{})
			must(t, err, f.s.Refund(t.Context(), old.id, []string{used.Name}, byOlga))
			f.has(old, 0, 15000, 0, "")
		}
	}
}

// paysThrough checks a cart out, and pays it if it asks for money. The shop's calls go through a network.
func (c *counter) paysThrough(network http.RoundTripper) {
	c.t.Helper()
	shop := c.shop(c.t, network)
	shop.MayReturn = c.MayReturn
	if c.must(shop.Checkout(c.t.Context(), c.id, ann)); c.now().Step == sale.Pay {
		c.bank.Pay(c.now().Payment, fakestripe.Good)
		c.must(shop.LookAtPayment(c.t.Context(), c.id))
	}
}

// The box office makes the new seat dearer while the old ticket is cancelled.
func TestAnExchangeIsNotUndoneOnceItsOldTicketsAreCancelled(t *testing.T) {
	f := newFair(t)
	old := f.cartOfExample1("old")
	old.buys()
	next := f.swap("next", old, lineAt("a", "adult"), 6000)
	next.paysThrough(&before{"cancel", func() {
		l := next.now().Lines[0]
		f.move(t, sale.Ticket{Event: "a", Name: l.Hold, Place: l.Places[0].Seat, Type: "adult", Price: 7000})
	}})
	f.has(next, 1, 0, 0, "missing 1000")
	f.has(old, 3, 24950, 0, "")
}

// The box office cancels the new order while the old ticket is cancelled.
func TestAnExchangeThatFailsAfterItsSwapIsAReturn(t *testing.T) {
	f := newFair(t)
	old := f.cartOfExample1("old")
	old.buys()
	next := f.swap("next", old, lineAt("a", "adult"), 6000)
	next.paysThrough(&before{"cancel", func() {
		_, err := f.s.Core.CancelOrder(t.Context(), "a", next.now().Hold)
		must(t, err)
	}})
	f.has(next, 0, 0, 0, "")
	f.has(old, 3, 24950, 6000, "")
	if rows, err := f.store.Texts(t.Context(), `select purchase from exchanges`); len(rows) > 0 || err != nil {
		t.Errorf("the report Refunds leaves out the tickets of %v: %v", rows, err)
	}

	// Its name has moved money, so it begins nothing again.
	if p := f.swap("next", old, lineAt("a", "adult"), 7500).now(); p.Step != jobs.Failed {
		t.Fatalf("it has begun again, with the payments %+v", p.Payments)
	}
	again := f.swap("again", old, lineAt("a", "adult"), 7500)
	again.buys()
	f.has(again, 1, 0, 0, "")
	f.has(old, 2, 24950, 7500, "")
}

func TestAnExchangeThatTheCoreRefusedBeginsAgain(t *testing.T) {
	f := newFair(t)
	old := f.cartOfExample1("old")
	old.buys()
	next := f.swap("next", old, lineAt("a", "adult"), 6000)
	next.paysThrough(&before{"cancel", func() { f.move(t, old.ticketAt(3600)) }})
	next.isUndone(sale.ReasonNotExchanged)
	f.rest()
	if next = f.swap("next", old, lineAt("a", "adult"), 7500); len(next.now().Cancelling) > 0 {
		t.Errorf("it still names %v", next.now().Cancelling)
	}
	next.buys()
	f.has(next, 1, 0, 0, "")
	f.has(old, 3, 24950, 1500, "")
}

func TestABuyersExchangeEndsWithTheDeadlineForReturns(t *testing.T) {
	f := newFair(t)
	isLate := false
	f.s.MayReturn = func(context.Context, *sale.Purchase, []sale.Ticket) (bool, error) { return !isLate, nil }
	for _, c := range []struct {
		lateAt string // a call, or else "start" or "checkout"
		taken  int64  // and refunded
	}{{"start", 0}, {"checkout", 0}, {"orders", 0}, {"capture", 1500}} {
		old := f.cartOfExample1(c.lateAt)
		old.buys()
		isLate = c.lateAt == "start"
		next := f.swap(c.lateAt+"-next", old, lineAt("b", "adult"), 6000)
		isLate = isLate || c.lateAt == "checkout"
		wasLate := isLate
		next.paysThrough(&before{c.lateAt, func() { isLate = true }})
		f.has(next, 0, c.taken, c.taken, "")
		f.has(old, 4, 24950, 0, "")
		if p := next.now(); p.Reason != sale.ReasonTooLate || wasLate != (p.Payment == "") {
			t.Errorf("%s: %q, with the payment %q", c.lateAt, p.Reason, p.Payment)
		}
	}
}

// Staff exchange the subscription after the deadline, for one that costs more.
func TestStaffExchangeAfterTheDeadlineForReturns(t *testing.T) {
	f, ctx := newFair(t), t.Context()
	f.s.MayReturn = func(context.Context, *sale.Purchase, []sale.Ticket) (bool, error) { return false, nil }
	old := f.start(newSubscription("old"))
	old.buys()
	x, err := f.s.PlanExchange(ctx, old.now(), namesOf(f.ticketsOf(t, old.id)))
	must(t, err)
	p := newSubscription("next")
	p.Request.ByStaff, p.Request.BestAvailable.Types["season"] = true, 3
	p.Replace(old.now(), x)
	next := f.start(p)
	f.asks(next, 7500, 0)
	must(t, f.s.CheckoutFor(ctx, next.now(), ann, cash(next.now()), byOlga))
	f.has(next, 9, 0, 0, "")
	f.has(old, 0, 15000, 0, "")

	must(t, returnEvery(ctx, f.s, next.now()))
	f.has(next, 0, 0, 0, "give_back 7500")
	f.has(old, 0, 15000, 15000, "")
}

func TestSeatsThatJoinedADateAreExchangedWithTheOthers(t *testing.T) {
	f := newFair(t)
	code := f.code(t, "FREE", codes.Code{Percent: codes.Whole, Uses: 1})
	first, later := lineAt("a", "student", "student"), lineAt("a", "adult")
	later.ID = "later"
	old := f.start(&sale.Purchase{ID: "old", Lines: []*sale.Line{first, later}, Code: code})
	old.buys()
	if x, err := f.s.PlanExchangeAt(t.Context(), old.now(), later.ID); err != nil || len(x.Tickets) != 3 {
		t.Errorf("the exchange of the whole date is %+v: %v", x, err)
	}
	next := f.swap("next", old, lineAt("b", "adult", "student"), 0, 3600)
	f.asks(next, 900, 0)
	next.buys()
	f.has(next, 2, 900, 0, "")
	f.has(old, 1, 7550, 0, "")
	next.hasUsed(code, 1)
}

// A friend accepts a ticket for the last date while the first date is cancelled.
func TestNoTicketIsPassedOnInTheMiddleOfItsExchange(t *testing.T) {
	f := newFair(t)
	old := f.start(newSubscription("old"))
	old.buys()
	must(t, swaps(1, 2)(t.Context(), f.s, old.now(), "next"))
	next := &counter{f.world, f.s, t, "next"}
	next.paysThrough(&before{"cancel", func() {
		impatient, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		last := namesOf(f.ticketsOf(t, old.id)[5:])
		_ = f.s.TakeOver(impatient, old.now(), last, "friend", "en", ann) // it may be refused at once, or later
	}})
	f.has(next, 6, 0, 0, "")
	f.has(old, 0, 15000, 0, "")
}
