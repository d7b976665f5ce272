package main

// This file tests that `parterre season sync` lets no fan come between a cancellation and the sale of its place, and
// that a refused cancellation leads to no sale.

import (
	"fmt"
	"net/http"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

const saysKept = "keeps the place from other buyers"

var handoverStories = map[string]func(c *club){
	"a seat and the last standing place stay with their season tickets": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		bob := c.sell("season", "bob", terrace(1))
		c.sync(2, 0)
		c.sell("m1", "crowd", terrace(99))
		c.pass(ann, "ann")
		c.pass(bob, "cy")
		c.besideFans(seatsNamed("A-1-1"), terrace(1)).syncWith(cli.ExitOK, "Orders: 2 sold, 2 cancelled.")
		c.sync(0, 0)
	},
	"a standing place stays with its season ticket while fans buy the others": func(c *club) {
		bob := c.sell("season", "bob", terrace(1))
		c.sync(1, 0)
		c.sell("m1", "crowd", terrace(97))
		c.offer(c.sell("m1", "seller", terrace(1)))
		c.pass(bob, "cy")
		c.besideFans(terrace(1)).syncWith(cli.ExitOK, "Orders: 1 sold, 1 cancelled.")
		c.sync(0, 0)
	},
	"two members exchange their seats": func(c *club) {
		c.shiftMembers(2)
		c.besideFans(seatsNamed("A-1-1"), seatsNamed("A-1-2")).syncWith(cli.ExitOK, "Orders: 2 sold, 2 cancelled.")
		c.wantTickets("m1", "member-1=A-1-2 member-2=A-1-1")
	},
	"a new member gets the places of a former member": func(c *club) {
		places := client.Selection{Seats: []string{"A-1-1"}, Areas: terrace(1).Areas}
		ann := c.sell("season", "ann", places)
		c.sync(2, 0)
		c.sell("m1", "crowd", terrace(99))
		c.cancel(ann)
		c.sell("season", "bob", places)
		c.besideFans(seatsNamed("A-1-1"), terrace(1)).syncWith(cli.ExitOK, "Orders: 2 sold, 2 cancelled.")
	},
	"a refused cancellation does not use up the key of its sale": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(1, 0)
		used := c.orderFor("m1", ann).Places[0].Ticket
		c.ok(c.api.CheckIn(c.Context(), c.event("m1"), used, client.Scan{}))
		c.pass(ann, "bob")
		c.syncWith(cli.ExitFailure, client.CodeAlreadyInside)

		c.ok(c.api.CheckOut(c.Context(), c.event("m1"), used, client.Scan{}))
		c.besideFans(seatsNamed("A-1-1")).syncWith(cli.ExitOK, "Orders: 1 sold, 1 cancelled.")
	},
	"an offer that is made during the run stays open": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(1, 0)
		anns := c.orderFor("m1", ann)
		c.pass(ann, "ann")
		c.beforeFirstBatch(func() { c.offer(anns) }).syncWith(cli.ExitFailure, "Orders: 0 sold, 0 cancelled.")
		if o := c.orderFor("m1", ann); len(o.Places) != 1 || o.Places[0].OfferedAt.IsZero() {
			c.Fatalf("the order is %+v", o)
		}
		c.sync(0, 0)
	},
	"a standing place that is resold during the run is not given again": func(c *club) {
		ann := c.sell("season", "ann", terrace(1))
		c.sync(1, 0)
		crowd := c.sell("m1", "crowd", terrace(99))
		anns := c.orderFor("m1", ann)
		c.pass(ann, "ann")
		c.beforeFirstBatch(func() {
			c.resell(anns)
			c.cancel(crowd)
		}).syncWith(cli.ExitFailure, "Orders: 0 sold, 0 cancelled.")
		c.sync(0, 0)
		c.wantTickets("m1", "fan=Kop")
	},
	"a guest who is inside has the only ticket, although places are free": func(c *club) {
		ann := c.sell("season", "ann", terrace(1))
		c.sync(1, 0)
		c.ok(c.api.CheckIn(c.Context(), c.event("m1"), c.orderFor("m1", ann).Places[0].Ticket, client.Scan{}))
		c.pass(ann, "bob")
		c.syncWith(cli.ExitFailure, client.CodeAlreadyInside)
		c.wantTickets("m1", "ann=Kop")
	},
	"a seat is not freed while its sale waits for another problem": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1", "A-1-2"))
		c.sync(2, 0)
		paid := c.addGuest(ann, "A-1-8")
		second := *ann
		second.Places = ann.Places[1:]
		c.pass(ann, "bob")
		c.pass(&second, "bob")
		c.syncWith(cli.ExitFailure, saysKept, "--dry-run")
		c.besideFans(seatsNamed("A-1-2")).syncWith(cli.ExitFailure, saysKept)

		c.cancel(paid)
		c.sync(2, 1)
		c.wantTickets("m1", "bob=A-1-1 bob=A-1-2")
	},
	"more members than fit into a batch move only while the match is not on sale": func(c *club) {
		setState := func(state string) {
			c.ok(c.api.PatchEvent(c.Context(), c.event("m1"), client.Settings{State: state}))
		}
		c.shiftMembers(101)
		setState("on_sale")
		c.syncWith(cli.ExitFailure, "Orders: 0 sold, 0 cancelled.")
		c.syncWith(cli.ExitFailure, "Pause the match for one run")

		setState("paused")
		c.sync(101, 101)
	},
}

func TestSeasonSyncHandsPlacesOver(t *testing.T) { playWithOffers(t, handoverStories) }

// shiftMembers syncs some members, and then gives each of them the season seat of the next.
func (c *club) shiftMembers(count int) {
	c.Helper()
	seat := func(number int) string { return fmt.Sprint("A-1-", number) }
	cards := map[int]*client.Order{}
	for number := 1; number <= count; number++ {
		cards[number] = c.sell("season", fmt.Sprint("member-", number), seatsNamed(seat(number)))
	}
	c.sync(count, 0)

	for number := count; number >= 1; number-- {
		c.swap(cards[number], seat(number), seat(number+1))
	}
	c.swap(cards[count], seat(count+1), seat(1))
}

// besideFans returns the club with a proxy behind which fans buy all that they can get of some places, after each batch.
func (c *club) besideFans(places ...client.Selection) *club {
	return c.through(func(r *http.Request, pass func()) {
		pass()
		if !isBatch(r) {
			return
		}

		for _, place := range places {
			sale := client.SaleRequest{Buyer: "fan", Selection: place, Allotments: []string{"season"}, Override: true}
			for err := error(nil); err == nil; {
				_, err = c.api.Sell(c.Context(), c.event("m1"), sale)
			}
		}
	})
}

// beforeFirstBatch returns the club with a proxy that calls meanwhile after a run has made its plan.
func (c *club) beforeFirstBatch(meanwhile func()) *club {
	meanwhile = sync.OnceFunc(meanwhile)
	return c.through(func(r *http.Request, pass func()) {
		if isBatch(r) {
			meanwhile()
		}
		pass()
	})
}
