package main

// This file tests that `parterre season sync` lets no fan come between a cancellation and the sale of its place, and
// that a refused cancellation leads to no sale.

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/testbuild"
)

const (
	saysKept   = "keeps the place from other buyers"
	saysResale = "could resell an offered ticket"
)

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
	"a card is replaced although another seat of its order has a problem": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1", "A-1-2"))
		c.sync(2, 0)
		c.addGuest(ann, "A-1-8")
		c.pass(ann, "bob")
		ann.Places = ann.Places[1:]
		c.pass(ann, "ann")
		c.syncWith(cli.ExitFailure, "1 to sell, 1 to cancel", "--dry-run")
		c.besideFans(seatsNamed("A-1-2")).syncWith(cli.ExitFailure, "Orders: 1 sold, 1 cancelled.")
	},
	"a seat is not freed while the match lacks its ticket type": func(c *club) {
		setTypes := func(types ...client.TicketType) {
			c.ok(c.api.PatchEvent(c.Context(), c.event("m1"), client.Settings{TicketTypes: types}))
		}
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(1, 0)
		c.cancel(ann)
		c.sell("season", "bob", client.Selection{Tickets: []client.SeatTicket{{Seat: "A-1-1", Type: "child"}}})
		setTypes(client.TicketType{Key: "adult"})
		c.syncWith(cli.ExitFailure, saysKept, "--dry-run")
		c.besideFans(seatsNamed("A-1-1")).syncWith(cli.ExitFailure, `lacks the ticket type "child"`)

		setTypes(client.TicketType{Key: "adult"}, client.TicketType{Key: "child"})
		c.sync(1, 1)
	},
	"a seat is not freed for a sale that lacks a required buyer": func(c *club) {
		requireBuyer := func(is bool) {
			c.ok(c.api.PatchEvent(c.Context(), c.event("m1"), client.Settings{BuyerRequired: &is}))
		}
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(1, 0)
		c.cancel(ann)
		c.sell("season", "", seatsNamed("A-1-1"))
		requireBuyer(true)
		out := c.besideFans(seatsNamed("A-1-1")).syncWith(cli.ExitFailure, saysKept)
		if strings.Contains(out, "m1: sent ") {
			c.Errorf("the run claims to have sent something:\n%s", out)
		}

		requireBuyer(false)
		c.syncWith(cli.ExitOK, "m1: sent 1 of 1 cancellations with their sales")
	},
	"a sale that was refused before gets a freed place with its next key": func(c *club) {
		ann := c.sell("season", "ann", terrace(1))
		c.sync(1, 0)
		c.sell("season", "bob", terrace(1))
		c.beforeFirstBatch(func() { c.sell("m1", "crowd", terrace(99)) }).syncWith(cli.ExitFailure, "the place is taken")

		c.cancel(ann)
		c.besideFans(terrace(1)).syncWith(cli.ExitOK, "Orders: 1 sold, 1 cancelled.")
	},
	"a standing place is not exchanged for an offer of another allotment": func(c *club) {
		both := []string{"--allotment", "season,wheels"}
		c.allotWheels(2)
		seller := c.sell("m1", "seller", terrace(1))
		c.sell("m1", "crowd", terrace(99))
		ann := c.sell("season", "ann", terrace(2))
		c.sync(2, 0, both...)
		c.offer(seller)

		bob := c.pass(ann, "bob")
		c.sync(1, 1, both...)

		// Now both allotments have a free place.
		c.ok(c.api.CancelTickets(c.Context(), ann.Event, ann.Order, []string{ann.Places[1].Ticket}))
		c.sync(0, 1, both...)
		cy := c.pass(bob, "cy")
		c.sync(1, 1, both...)

		c.cancel(cy)
		c.sell("season", "dan", terrace(2))
		c.sync(2, 1, both...)
		c.wantOffered(1)
	},
	"an order from an allotment that the run does not name is not exchanged for an offer": func(c *club) {
		c.allotWheels(1)
		ann := c.sell("season", "ann", terrace(1))
		c.sync(1, 0, "--allotment", "wheels")
		c.sell("m1", "crowd", terrace(99))
		c.offer(c.sell("m1", "seller", terrace(1)))

		c.pass(ann, "bob")
		c.syncWith(cli.ExitFailure, saysResale) // it cancels the old order
		c.syncWith(cli.ExitFailure, saysResale) // an earlier run has cancelled it
		c.syncWith(cli.ExitFailure, saysResale, "--dry-run")
		c.wantOffered(1)

		c.sync(1, 0, "--allotment", "season,wheels")
		c.wantOffered(1)
	},
	"a new member gets the last fresh place beside an offer of another allotment": func(c *club) {
		sale := client.SaleRequest{Buyer: "seller", Selection: terrace(1), Override: true}
		open, err := c.api.Sell(c.Context(), c.event("m1"), sale)
		noError(c.T, err)
		c.offer(open)
		c.sell("m1", "crowd", terrace(99))

		c.sell("season", "ann", terrace(1))
		c.sync(1, 0)
		c.wantOffered(1)
	},
	"a standing place that was freed before the run goes to its successor, not to a new member": func(c *club) {
		dan := c.sell("season", "dan", seatsNamed("A-1-1"))
		ann := c.sell("season", "ann", terrace(1))
		c.sync(2, 0)
		c.sell("m1", "crowd", terrace(98))
		c.offer(c.sell("m1", "seller", terrace(1)))

		c.change(dan, client.OrderChangeRequest{Add: new(terrace(1))})
		bob := c.pass(ann, "bob")

		// Within the transfer's millisecond, the cancellation would count as Ann's own, and Bob would get no order.
		time.Sleep(2 * time.Millisecond)
		c.cancel(c.orderFor("m1", ann))
		c.syncWith(cli.ExitFailure, "Orders: 1 sold, 0 cancelled.")
		c.orderFor("m1", bob)
	},
	"a new member gets no offered place after fans have bought the fresh ones during the run": func(c *club) {
		c.offer(c.sell("m1", "seller", terrace(1)))
		c.sell("season", "ann", terrace(1))
		c.beforeFirstBatch(func() { c.sell("m1", "crowd", terrace(99)) }).syncWith(cli.ExitFailure, saysResale)
		c.wantOffered(1)
	},
	"a new member gets no seat that is sold and offered during the run": func(c *club) {
		c.sell("season", "ann", seatsNamed("A-1-1"))
		sellAndOffer := func() { c.offer(c.sell("m1", "seller", seatsNamed("A-1-1"))) }
		c.beforeFirstBatch(sellAndOffer).syncWith(cli.ExitFailure, saysResale)
		c.wantOffered(1)
	},
	"a match with offers gets no sale without no_resale, although a node refuses that field": func(c *club) {
		c.sell("season", "ann", seatsNamed("A-1-1"))
		c.withUnknownField("no_resale").syncWith(cli.ExitFailure, "no_resale")
		c.wantTickets("m1", "")
		c.sync(1, 0)
	},
	"a closed exchange with an open offer frees no place for a sale that has lost its condition": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(1, 0)
		c.offer(c.sell("m1", "seller", terrace(1)))
		c.ok(c.api.PatchEvent(c.Context(), c.event("m1"), client.Settings{Offers: new(false)}))

		c.pass(ann, "bob")
		c.withUnknownField("if_cancelled").syncWith(cli.ExitFailure, saysKept)
		c.wantTickets("m1", "ann=A-1-1 seller=Kop")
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

func TestSeasonSyncHandsAPlaceOverInTwoRequestsDuringAnUpgrade(t *testing.T) {
	t.Parallel()
	const level = int(feature.Offers) - 1
	cluster, err := nodes.Start(nodes.Options{
		Binary: testbuild.Program(t, "parterre", testbuild.Faults), Dir: shortTempDir(t), Count: 1,
		PrefixOf: func(string) []string { return []string{"env", fmt.Sprint("FAULTS_FEATURE_LEVEL=", level)} },
	})
	noError(t, err)
	t.Cleanup(func() { noError(t, cluster.Close()) })
	api, err := client.New(client.Options{Endpoints: cluster.Endpoints(), Attempts: 1_000})
	noError(t, err)
	t.Cleanup(api.Close)
	waitLevel(t, api, level)

	c := newClub(t, &processes{Cluster: cluster, api: api}, "fc", "m1")
	c.shiftMembers(2)
	c.sync(2, 2)
	c.wantTickets("m1", "member-1=A-1-2 member-2=A-1-1")
}

func TestAnUpgradeLetsTheSeasonSyncHandPlacesOverAtBothVersions(t *testing.T) {
	needRelease(t)
	p := startNodes(t, 2, "--partitions", "1")
	sessionOf(t, p.Nodes[0]) // waits for the release's feature level
	status, err := p.api.Cluster(t.Context())
	noError(t, err)
	if status.FeatureLevel < int(feature.Offers)-1 {
		t.Skip("the sync needs release 1.0.0; make upgrade also tries that")
	}
	noError(t, errors.Join(p.Nodes[1].Stop(t.Context()), p.Nodes[1].Start(), p.WaitReady(t.Context())))

	for i, version := range []string{"release", "today"} {
		c := newClub(t, p, version, "m1")
		c.endpoint = p.Endpoints()[i]
		c.shiftMembers(2)
		c.sync(2, 2)
		c.wantTickets("m1", "member-1=A-1-2 member-2=A-1-1")
	}
}

// allotWheels gives the match a second allotment, of standing places.
func (c *club) allotWheels(places int) {
	c.Helper()
	add := &client.AllottedPlaces{Selection: terrace(places)}
	c.ok(c.api.PutAllotment(c.Context(), c.event("m1"), "wheels", client.AllotmentRequest{Add: add}))
}

func (c *club) wantOffered(tickets int64) {
	c.Helper()
	places, err := c.api.Availability(c.Context(), c.event("m1"), client.Strong())
	noError(c.T, err)
	if places.Offered != tickets {
		c.Fatalf("%d tickets are offered, want %d", places.Offered, tickets)
	}
}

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
			var err error
			for err == nil {
				_, err = c.api.Sell(c.Context(), c.event("m1"), sale)
			}
			if code := client.CodeOf(err); code != client.CodeSeatUnavailable && code != client.CodeNotEnoughSeats {
				c.Errorf("a fan gets %v", err)
			}
		}
	})
}

// withUnknownField returns the club with a proxy that lengthens a field's name, so that the node does not know it.
func (c *club) withUnknownField(name string) *club {
	return c.through(func(r *http.Request, pass func()) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}

		renamed := strings.ReplaceAll(string(body), name, name+"_unknown")
		r.Body = io.NopCloser(strings.NewReader(renamed))
		r.ContentLength = int64(len(renamed))
		pass()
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
