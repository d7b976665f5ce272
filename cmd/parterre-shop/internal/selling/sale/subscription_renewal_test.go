package sale_test

import (
	"fmt"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func refundSeat(c *saletest.Counter, seat string, events ...string) {
	for _, event := range events {
		c.Grants(sale.ChangeRequest{Kind: sale.ToRefund, ByStaff: true, Tickets: []string{c.TicketFor(event, seat).Name}})
	}
}

func forGood(c *saletest.Counter, event, change string) sale.ChangeRequest {
	request := c.RequestTo(sale.ToOtherSeats, event, change)
	request.AreRegular = true
	return request
}

func exchangeFor(f *saletest.Fair, c *saletest.Counter, next *sale.Purchase, tickets ...sale.Ticket) *saletest.Counter {
	request := sale.ChangeRequest{Kind: sale.ToExchange}
	for _, t := range tickets {
		request.Tickets = append(request.Tickets, t.Name)
	}
	pl, err := c.Plan(f.T.Context(), c.Now(), request)
	must(f.T, err, pl.Err())
	next.MakeExchange(c.Now(), pl)
	cart := f.Start(next)
	cart.Buys()
	f.Rest()
	return cart
}

// wantKept checks the seats that are kept for the next season, and those that several subscribers have.
func wantKept(f *saletest.Fair, want string) {
	f.T.Helper()
	seats, shared, err := f.Sale.SeatsToKeep(f.T.Context(), shoptest.Season, func(string) bool { return true })
	must(f.T, err)
	if got := fmt.Sprint(seats, shared); got != want {
		f.T.Errorf("the kept seats are %s, want %s", got, want)
	}
}

func TestASeatRenewsAfterAllItsEveningsWereExchanged(t *testing.T) {
	f := saletest.NewFair(t)
	c := f.Subscribes("ann", "A-9-1")
	var singles []*saletest.Counter
	for i, evening := range f.TicketsOf(t, c.ID) {
		singles = append(singles, exchangeFor(f, c, saletest.WithLines(fmt.Sprint("x", i), saletest.BestOf("a", 1)), evening))
	}
	f.Has(c, 0, 7500, 0, "")
	c.Renews("A-9-1")
	wantKept(f, "[A-9-1] []")

	ben := f.Subscribes("ben", "A-9-1")
	wantKept(f, "[A-9-1] [A-9-1]")
	exchangeFor(f, ben, saletest.NewSeason("other"), f.TicketsOf(t, ben.ID)...)
	ben.Renews()
	for _, single := range singles {
		c.Renews("A-9-1")
		single.Grants(sale.ChangeRequest{Kind: sale.ToRefund, ByStaff: true, Event: "a"})
	}
	c.Renews()
}

func TestAnEveningOnAnothersSeatChangesNoRenewal(t *testing.T) {
	f, evening := saletest.NewFair(t), shoptest.Season[1]
	a, b := f.Subscribes("ann", "A-1-10"), f.Subscribes("ben", "A-1-11")
	refundSeat(b, "A-1-11", evening)
	wantObstacle(a, forGood(a, evening, "A-1-10>A-1-11"), sale.ErrOthersSeat)
	a.Reseats(evening, "A-1-10>A-1-11")
	a.Renews("A-1-10")
	b.Renews("A-1-11")
	wantKept(f, "[A-1-10 A-1-11] []")

	refundSeat(b, "A-1-11", shoptest.Season[0], shoptest.Season[2])
	a.Grants(forGood(a, evening, "A-1-11>A-1-11"))
	wantKept(f, "[A-1-11] []")
}

func TestTheRightEndsWithTheTicketsOfItsOwnSeat(t *testing.T) {
	f := saletest.NewFair(t)
	c := f.Subscribes("ann", "A-1-1", "A-1-2")
	for _, event := range shoptest.Season {
		c.Reseats(event, "A-1-1>A-2-9", "A-1-2>A-2-3")
	}
	f.Corrects(t, c.ID, "right@buyer.test")
	c.Renews("A-1-1", "A-1-2")
	c.Grants(sale.ChangeRequest{Kind: sale.ToRefund, Tickets: []string{c.TicketFor(shoptest.Season[0], "A-2-9").Name}})
	f.Has(c, 3, 15000, 7500, "") // a buyer returns that place whole, and no other
	c.Renews("A-1-2")
}

func TestARegularSeatChangesWithItsMoveOrNotAtAll(t *testing.T) {
	f := saletest.NewFair(t)
	withEachKill(f, func(n int, grant func(*saletest.Counter, sale.ChangeRequest)) {
		sold, next := fmt.Sprint("A-1-", n), fmt.Sprint("A-2-", n)
		c := f.Subscribes(fmt.Sprint("p", n), sold)
		grant(c, forGood(c, shoptest.Season[1], sold+">"+next))
		c.Renews(next)
	})
	c := f.Subscribes("ann", "A-3-1")
	_, err := c.Core.Block(t.Context(), shoptest.Season[0], client.Selection{Seats: []string{"A-3-2"}})
	c.Must(err)
	_, err = c.Accept(t.Context(), c.Now(), forGood(c, shoptest.Season[0], "A-3-1>A-3-2"), sale.Consent{})
	if client.CodeOf(err) != client.CodeSeatUnavailable {
		t.Error(err)
	}
	refundSeat(c, "A-3-1", shoptest.Season[2])
	c.Renews("A-3-1")
}

// Release 0.4.0 removed one seat and added another, and left no note.
func TestSubscribersWhomAnEarlierReleaseMovedRenewOneSeat(t *testing.T) {
	f := saletest.NewFair(t)
	c := f.Subscribes("ann", "A-1-1", "A-1-2")
	for _, part := range c.Now().Parts() {
		c.Renews("A-1-1", "A-1-2")
		_, err := c.Core.ChangeOrder(t.Context(), part.Event, part.Hold, client.OrderChangeRequest{
			Remove: &client.Selection{Seats: []string{"A-1-1"}},
			Add:    &client.Selection{Tickets: []client.SeatTicket{{Seat: "A-4-4", Type: "season"}}},
		})
		c.Must(err)
		copyChanges(f, c)
	}
	c.Renews("A-4-4", "A-1-2")
}

// subscriberWithOneTicket returns a subscription, and the purchase for which its only remaining evening was exchanged.
func (h playhouse) subscriberWithOneTicket(lines ...*sale.Line) (subscription, single *saletest.Counter) {
	c := h.Subscribes("ann", "A-9-1")
	refundSeat(c, "A-9-1", shoptest.Season[1:]...)
	return c, h.pays(c.Exchanges(sale.ChangeRequest{Event: shoptest.Season[0], ByStaff: true}, lines...))
}

func TestADonationKeepsNoRightToRenew(t *testing.T) {
	c, single := newPlayhouse(t).subscriberWithOneTicket(oneSeat("equal"), oneAddOn("donation"))
	c.Renews("A-9-1")
	single.Grants(staffsRefund(single.NamesAt("equal")...))
	c.Renews()
}

func TestASeatRenewsAfterAFriendHasExchangedItsLastTicket(t *testing.T) {
	h := newPlayhouse(t)
	c, single := h.subscriberWithOneTicket(oneSeat("equal"))
	_, err := single.Accept(t.Context(), single.Now(),
		sale.ChangeRequest{Kind: sale.ToTransfer, Event: "equal", ByStaff: true},
		sale.Consent{NewID: "ben", NewOwner: sale.Person{Name: "Ben", Mail: "ben@buyer.test"}})
	must(t, err)
	h.Rest()
	ben := &saletest.Counter{World: h.World, Sale: h.Sale, T: t, ID: "ben"}
	last := h.pays(ben.Exchanges(sale.ChangeRequest{Event: "equal", ByStaff: true}, oneSeat("cheap")))
	c.Renews("A-9-1")
	last.Grants(staffsRefund(last.NamesAt("cheap")...))
	c.Renews()
}

func TestSeatsThatWereExchangedTogetherRenewEachByItself(t *testing.T) {
	h := newPlayhouse(t)
	seats := []string{"A-9-1", "A-9-2", "A-9-3", "A-9-4"}
	c := h.Subscribes("ann", seats...)
	for _, seat := range seats {
		refundSeat(c, seat, shoptest.Season[1:]...)
	}
	singles := h.pays(c.Exchanges(sale.ChangeRequest{Event: shoptest.Season[0], ByStaff: true},
		saletest.BestOf("equal", 3)))
	c.Renews(seats[:3]...)

	singles.Reseats("equal", h.TicketsOf(t, singles.ID)[0].Place+">A-9-9")
	refundSeat(singles, "A-9-9", "equal")
	c.Renews(seats[1:3]...)

	last := h.pays(singles.Exchanges(sale.ChangeRequest{Event: "equal", ByStaff: true}, saletest.BestOf("cheap", 2)))
	c.Renews(seats[1:3]...)
	last.Grants(staffsRefund(last.NamesAt("cheap")[0]))
	c.Renews(seats[2])
}
