package sale_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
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
	old := l.TicketsOf(l.t, l.had)
	moveTicket(l.World, l.t, old[len(old)/len(shoptest.Season)])
}

// moveTicket gives a ticket the best free seat, with the type and price that it has.
func moveTicket(w *saletest.World, t *testing.T, ticket sale.Ticket) {
	core := w.NewShop(t, http.DefaultTransport).Core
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
	f := saletest.NewFair(t)
	for name, wanted := range map[string]func(string) *sale.Purchase{
		"group": saletest.NewSeason, "shows": newSubscription,
	} {
		for date, isExchanged := range []bool{false, true, true} {
			old := f.Start(wanted(name + shoptest.Season[date][len("league:"):]))
			old.Buys()
			used := f.TicketsOf(t, old.ID)[2*date]
			must(t, swaps(1, 3)(t.Context(), f.Sale, old.Now(), old.ID+"-next"))
			next := &saletest.Counter{World: f.World, Sale: f.Sale, T: t, ID: old.ID + "-next"}
			f.Asks(next, 7500, 0)
			next.PaysThrough(&before{"cancel", func() {
				_, err := f.Sale.Core.CheckIn(t.Context(), used.Event, used.Name, client.Scan{})
				must(t, err)
			}})
			if !isExchanged {
				f.Has(next, 0, 7500, 7500, "")
				f.Has(old, 6, 15000, 0, "")
				continue
			}
			f.Has(next, 9, 7500, 0, "")
			f.Has(old, 0, 15000, 0, "")
		}
	}
}

// The box office makes the new seat dearer while the old ticket is cancelled.
func TestAnExchangeIsNotUndoneOnceItsOldTicketsAreCancelled(t *testing.T) {
	f := saletest.NewFair(t)
	old := f.CartOfExample1("old")
	old.Buys()
	next := f.Swap("next", old, saletest.LineAt("a", "adult"), 6000)
	next.PaysThrough(&before{"cancel", func() {
		l := next.Now().Lines[0]
		moveTicket(f.World, t, sale.Ticket{Event: "a", Name: l.Hold, Place: l.Places[0].Seat, Type: "adult", Price: 7000})
	}})
	f.Has(next, 1, 0, 0, "missing 1000")
	f.Has(old, 3, 24950, 0, "")
}

// The box office cancels the new order while the old ticket is cancelled.
func TestAnExchangeThatFailsAfterItsSwapIsAReturn(t *testing.T) {
	f := saletest.NewFair(t)
	old := f.CartOfExample1("old")
	old.Buys()
	next := f.Swap("next", old, saletest.LineAt("a", "adult"), 6000)
	next.PaysThrough(&before{"cancel", func() {
		_, err := f.Sale.Core.CancelOrder(t.Context(), "a", next.Now().Hold)
		must(t, err)
	}})
	f.Has(next, 0, 0, 0, "")
	f.Has(old, 3, 24950, 6000, "")
	rows, err := f.DB.Texts(t.Context(), `select purchase from exchanges`)
	must(t, err)
	if len(rows) > 0 {
		t.Errorf("the report Refunds leaves out the tickets of %v", rows)
	}

	// Its name has moved money, so it begins nothing again.
	if p := f.Swap("next", old, saletest.LineAt("a", "adult"), 7500).Now(); p.Step != jobs.Failed {
		t.Fatalf("it has begun again, with the payments %+v", p.Payments)
	}
	again := f.Swap("again", old, saletest.LineAt("a", "adult"), 7500)
	again.Buys()
	f.Has(again, 1, 0, 0, "")
	f.Has(old, 2, 24950, 7500, "")
}

func TestAnExchangeThatTheCoreRefusedBeginsAgain(t *testing.T) {
	f := saletest.NewFair(t)
	old := f.CartOfExample1("old")
	old.Buys()
	next := f.Swap("next", old, saletest.LineAt("a", "adult"), 6000)
	next.PaysThrough(&before{"cancel", func() { moveTicket(f.World, t, old.TicketAt(3600)) }})
	next.IsUndone(sale.ReasonNotExchanged)
	f.Rest()
	next = f.Swap("next", old, saletest.LineAt("a", "adult"), 7500)
	if len(next.Now().Cancelling) > 0 {
		t.Errorf("it still names %v", next.Now().Cancelling)
	}
	next.Buys()
	f.Has(next, 1, 0, 0, "")
	f.Has(old, 3, 24950, 1500, "")
}

func TestABuyersExchangeEndsWithTheDeadlineForReturns(t *testing.T) {
	f := saletest.NewFair(t)
	deadline := &salestub.ReturnDeadline{}
	f.Sale.Ticketing = deadline
	for _, c := range []struct {
		lateAt string // a call, or else "start" or "checkout"
		taken  int64  // and refunded
	}{{"start", 0}, {"checkout", 0}, {"orders", 0}, {"capture", 1500}} {
		old := f.CartOfExample1(c.lateAt)
		old.Buys()
		deadline.HasPassed = c.lateAt == "start"
		next := f.Swap(c.lateAt+"-next", old, saletest.LineAt("b", "adult"), 6000)
		deadline.HasPassed = deadline.HasPassed || c.lateAt == "checkout"
		wasLate := deadline.HasPassed
		next.PaysThrough(&before{c.lateAt, func() { deadline.HasPassed = true }})
		f.Has(next, 0, c.taken, c.taken, "")
		f.Has(old, 4, 24950, 0, "")
		if p := next.Now(); p.Reason != sale.ReasonTooLate || wasLate != (p.Payment == "") {
			t.Errorf("%s: %q, with the payment %q", c.lateAt, p.Reason, p.Payment)
		}
	}
}

// Staff exchange the subscription after the deadline, for one that costs more.
func TestStaffExchangeAfterTheDeadlineForReturns(t *testing.T) {
	f, ctx := saletest.NewFair(t), t.Context()
	f.Sale.Ticketing = &salestub.ReturnDeadline{HasPassed: true}
	old := f.Start(newSubscription("old"))
	old.Buys()
	x, err := saletest.PlanExchange(ctx, f.Sale, old.Now(), namesOf(f.TicketsOf(t, old.ID)))
	must(t, err)
	p := newSubscription("next")
	p.Request.ByStaff, p.Request.BestAvailable.Types["season"] = true, 3
	p.MakeExchange(old.Now(), x)
	next := f.Start(p)
	f.Asks(next, 7500, 0)
	must(t, f.Sale.CheckoutFor(ctx, next.Now(), saletest.Ann, saletest.Cash(next.Now()), saletest.ByOlga))
	f.Has(next, 9, 0, 0, "")
	f.Has(old, 0, 15000, 0, "")

	must(t, returnEvery(ctx, f.Sale, next.Now()))
	f.Has(next, 0, 0, 0, "give_back 7500")
	f.Has(old, 0, 15000, 15000, "")
}

func TestSeatsThatJoinedADateAreExchangedWithTheOthers(t *testing.T) {
	f := saletest.NewFair(t)
	code := f.Code(t, "FREE", codes.Code{Percent: codes.Whole, Uses: 1})
	first, later := saletest.LineAt("a", "student", "student"), saletest.LineAt("a", "adult")
	later.ID = "later"
	old := f.Start(&sale.Purchase{ID: "old", Lines: []*sale.Line{first, later}, Code: code})
	old.Buys()
	if x, err := f.Sale.Plan(t.Context(), old.Now(), sale.ChangeRequest{
		Kind: sale.ToExchange, Key: later.ID,
	}); err != nil || len(x.Tickets) != 3 {
		t.Errorf("the exchange of the whole date is %+v: %v", x, err)
	}
	next := f.Swap("next", old, saletest.LineAt("b", "adult", "student"), 0, 3600)
	f.Asks(next, 900, 0)
	next.Buys()
	f.Has(next, 2, 900, 0, "")
	f.Has(old, 1, 7550, 0, "")
	next.HasUsed(code, 1)
}

// A friend accepts a ticket for the last date while the first date is cancelled.
func TestNoTicketIsPassedOnInTheMiddleOfItsExchange(t *testing.T) {
	f := saletest.NewFair(t)
	old := f.Start(newSubscription("old"))
	old.Buys()
	must(t, swaps(1, 2)(t.Context(), f.Sale, old.Now(), "next"))
	next := &saletest.Counter{World: f.World, Sale: f.Sale, T: t, ID: "next"}
	next.PaysThrough(&before{"cancel", func() {
		impatient, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		last := namesOf(f.TicketsOf(t, old.ID)[5:])
		_ = saletest.Transfer(impatient, f.Sale, old.Now(), last, "friend", saletest.Ann) // it may be refused at once, or later
	}})
	f.Has(next, 6, 0, 0, "")
	f.Has(old, 0, 15000, 0, "")
}
