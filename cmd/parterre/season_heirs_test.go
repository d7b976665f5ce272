package main

// This file tests which new season tickets get an order from `parterre season sync`.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	saysUnclear  = "it may replace a ticket that was resold or cancelled"
	saysWithheld = ": gets no order"
)

var heirStories = map[string]func(c *club){
	"a returned seat does not silently cost another seat its ticket": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1", "A-1-2"))
		c.sync(2, 0)
		c.resell(c.orderFor("m1", ann))
		c.change(ann, client.OrderChangeRequest{Remove: new(seatsNamed("A-1-1"))})
		c.sync(0, 0)
		ann = c.swap(ann, "A-1-2", "A-1-3")
		c.syncWith(cli.ExitFailure, saysUnclear)
		c.syncWith(cli.ExitFailure, saysUnclear)

		c.sellByHand(ann)
		c.sync(0, 0)
		c.wantTickets("m1", "ann=A-1-3 fan=A-1-1")
	},
	"a resale costs another member no ticket": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1", "A-1-2"))
		cy := c.pass(ann, "cy")
		ann.Places = ann.Places[1:]
		c.sync(2, 0)
		c.resell(c.orderFor("m1", ann))
		c.change(ann, client.OrderChangeRequest{Add: new(terrace(1)), Remove: new(seatsNamed("A-1-2"))})
		c.swap(cy, "A-1-1", "A-1-3")
		c.sync(1, 1)
		c.wantTickets("m1", "cy=A-1-3 fan=A-1-2")
	},
	"an earlier swap leaves no doubt, and the withheld ticket is named": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(1, 0)
		ann = c.swap(ann, "A-1-1", "A-1-2")
		c.sync(1, 1)
		c.resell(c.orderFor("m1", ann))
		ann = c.swap(ann, "A-1-2", "A-1-3")
		c.syncWith(cli.ExitOK, "m1: A-1-3, season ticket "+ann.Places[0].Ticket+saysWithheld)
	},
	"a resold ticket does not return with a swap back": func(c *club) {
		c.resellBetweenTwoMoves(c.swap)
	},
	"a resold ticket does not return with a replacement back": func(c *club) {
		c.resellBetweenTwoMoves(func(card *client.Order, _, seat string) *client.Order {
			return c.change(card, client.OrderChangeRequest{
				Replace: []client.Replacement{{Ticket: card.Places[0].Ticket, Seat: seat}},
			})
		})
	},
	"a seat is listed each time that it returns": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(1, 0)
		ann = c.swap(ann, "A-1-1", "A-1-2")
		c.sync(1, 1)
		for _, seat := range []string{"A-1-1", "A-1-2", "A-1-1"} {
			ann = c.swap(ann, ann.Places[0].Seat, seat)
			c.syncWith(cli.ExitFailure, "it was removed and added again")
			c.sellByHand(ann)
			c.sync(0, 0)
		}
	},
	"a guest's ticket does not stand for the member's": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		bob := c.sell("season", "bob", terrace(1))
		c.sync(2, 0)
		anns := c.orderFor("m1", ann)
		c.pass(c.addGuest(ann, "A-1-8"), "guest")
		bobs := c.orderFor("m1", bob)
		c.addGuest(bob, "A-1-9")
		c.sell("m1", "crowd", terrace(99))
		c.resell(bobs)

		c.pass(ann, "ann")
		c.pass(bob, "bob")
		c.syncWith(cli.ExitFailure, "has gained places or a price")
		c.cancel(anns)
		c.cancel(bobs)
		c.sync(1, 0)
		if orders := c.orders("m1", client.ListQuery{Buyer: "ann", State: "confirmed"}); len(orders) != 1 {
			c.Errorf("Ann has %d orders", len(orders))
		}
	},
	"a friend's cancelled ticket does not return to a replaced card": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(1, 0)
		friends := c.pass(c.orderFor("m1", ann), "friend")
		c.pass(ann, "ann")
		c.sync(0, 0)
		c.cancel(friends)
		c.sync(0, 0)
	},
	"a friend's cancelled ticket does not return to a renamed seat": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(1, 0)
		friends := c.pass(c.orderFor("m1", ann), "friend")
		c.swap(ann, "A-1-1", "A-1-2")
		c.swap(friends, "A-1-1", "A-1-2")
		c.sync(0, 0)
		c.cancel(friends)
		c.sync(0, 0)
		if out := c.syncWith(cli.ExitOK, ""); strings.Contains(out, "reading all orders") {
			c.Errorf("the run is not idle:\n%s", out)
		}
	},
	"a friend's cancelled ticket returns to a standing place that was added again": func(c *club) {
		ann := c.sell("season", "ann", client.Selection{Seats: []string{"A-1-1"}, Areas: terrace(1).Areas})
		c.sync(2, 0)
		ann.Places = ann.Places[1:]
		friends := c.pass(c.orderFor("m1", ann), "friend")
		c.change(ann, client.OrderChangeRequest{Remove: new(terrace(1))})
		c.change(ann, client.OrderChangeRequest{Add: new(terrace(1))})
		c.sync(0, 0)
		c.cancel(friends)
		c.sync(1, 0)
	},
	"a member who was given a seat has no standing place to pass on": func(c *club) {
		c.sell("m1", "crowd", terrace(99))
		c.offer(c.sell("m1", "fan", terrace(1)))
		ann := c.sell("season", "ann", terrace(1))
		c.syncWith(cli.ExitFailure, saysResale)
		ann.Places[0].Seat = "A-1-1"
		c.sellByHand(ann)
		c.sync(0, 0)

		c.pass(ann, "ann")
		c.syncWith(cli.ExitFailure, "Orders: 0 sold, 1 cancelled.")
		c.syncWith(cli.ExitFailure, saysResale)
	},
	"a card that was replaced during an offer gets its seat after the withdrawal": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(1, 0)
		anns := c.orderFor("m1", ann)
		c.offer(anns)
		card := c.pass(ann, "ann")
		c.syncWith(cli.ExitOK, card.Places[0].Ticket+saysWithheld)
		c.ok(c.api.Withdraw(c.Context(), c.event("m1"), anns.Order, client.OfferRequest{}))

		c.syncUntilKilled(func() {})
		if o := c.orderFor("m1", card); len(o.Places) != 1 {
			c.Errorf("the order is %+v", o)
		}
		c.sync(0, 0)
	},
}

func TestSeasonSyncFindsATicketsHeir(t *testing.T) { playWithOffers(t, heirStories) }

// playWithOffers plays each story in a club of its own, whose match m1 allows offers.
func playWithOffers(t *testing.T, stories map[string]func(c *club)) {
	p := startNodes(t, 1)
	p.atNewestLevel(t)
	clubs := 0
	for name, story := range stories {
		clubs++
		t.Run(name, func(t *testing.T) {
			c := newClub(t, p, fmt.Sprint("fc", clubs), "m1")
			c.ok(c.api.PatchEvent(t.Context(), c.event("m1"), client.Settings{Offers: new(true)}))
			story(c)
		})
	}
}

// resellBetweenTwoMoves moves a member to another seat, resells that seat, and moves the member back.
func (c *club) resellBetweenTwoMoves(move func(card *client.Order, from, to string) *client.Order) {
	ann := c.sell("season", "ann", seatsNamed("A-1-1"))
	c.sync(1, 0)
	ann = move(ann, "A-1-1", "A-1-2")
	c.sync(1, 1)
	c.resell(c.orderFor("m1", ann))
	ann = move(ann, "A-1-2", "A-1-1")
	c.syncWith(cli.ExitOK, ann.Places[0].Ticket+saysWithheld)
	c.sync(0, 0)
	c.wantTickets("m1", "fan=A-1-2")
}

func (c *club) swap(order *client.Order, from, to string) *client.Order {
	c.Helper()
	change := client.OrderChangeRequest{Swap: map[string]string{from: to}}
	if order.Event != c.event("season") {
		change.Allotments = []string{"season"}
	}
	return c.change(order, change)
}

// offer offers the first ticket of an order.
func (c *club) offer(order *client.Order) {
	c.Helper()
	c.ok(c.api.Offer(c.Context(), order.Event, order.Order, client.OfferRequest{Tickets: []string{order.Places[0].Ticket}}))
}

// resell sells the first place of an order in m1 to a fan.
func (c *club) resell(order *client.Order) {
	c.Helper()
	c.offer(order)
	place := terrace(1)
	if seat := order.Places[0].Seat; seat != "" {
		place = seatsNamed(seat)
	}
	c.sell("m1", "fan", place)
}

// addGuest adds a paid seat to a card's order in m1. It returns that order with only the new seat.
func (c *club) addGuest(card *client.Order, seat string) *client.Order {
	c.Helper()
	order := c.change(c.orderFor("m1", card),
		client.OrderChangeRequest{Add: new(seatsNamed(seat)), Allotments: []string{"season"}})
	for _, place := range order.Places {
		if place.Seat == seat {
			order.Places = []client.Place{place}
		}
	}
	return order
}

// sellByHand gives a card its seat in m1, as staff do after a problem.
func (c *club) sellByHand(card *client.Order) {
	c.Helper()
	c.ok(c.api.Sell(c.Context(), c.event("m1"), client.SaleRequest{
		Buyer: card.Buyer, Reference: card.Places[0].Ticket, Allotments: []string{"season"}, Override: true,
		Tickets: []client.SeatTicket{{Seat: card.Places[0].Seat, Price: new(int64)}},
	}))
}
