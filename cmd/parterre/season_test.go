package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// Each story has a club of its own, with the matches m1 and m2.
var seasonStories = map[string]func(c *club){
	"each kind of place is copied at no price": func(c *club) {
		child := c.sell("season", "ann", client.Selection{Tickets: []client.SeatTicket{{Seat: "A-1-7", Type: "child"}}})
		c.sell("season", "bob", terrace(2))
		c.sell("season", "cy", client.Selection{Seats: []string{"T-2"}, Tables: []client.Table{{Table: "Box"}}})
		c.syncWith(cli.ExitOK, "m2: sent 5 of 5 sales", "--metadata", "credit=3000")
		c.wantTickets("m2", "ann=A-1-7 bob=Kop bob=Kop cy=Box cy=T-2")
		if o := c.orderFor("m1", child); o.Total != 0 || o.Places[0].Type != "child" || o.Metadata["credit"] != "3000" {
			c.Errorf("the order is %+v", o)
		}

		c.addMatch("m3")
		c.sync(5, 0)
	},
	"a dry run says what a run does, and changes nothing": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(2, 0)
		bob := c.pass(ann, "bob")
		before := c.revision("m1")
		cache := c.TempDir()
		out := c.syncWith(cli.ExitOK, "2 to sell, 2 to cancel. Nothing was changed.", "--dry-run", "--cache", cache)
		if !strings.Contains(out, `m1: would sell A-1-1, season ticket `+bob.Places[0].Ticket+`, to "bob"`) ||
			!strings.Contains(out, "m1: would cancel the order "+c.orderFor("m1", ann).Order) {
			c.Error(out)
		}
		if files, _ := os.ReadDir(cache); len(files) > 0 || c.revision("m1") != before {
			c.Errorf("it has changed the match, or written %v", files)
		}
		c.syncWith(cli.ExitOK, "2 to sell, 2 to cancel", "--dry-run")
		c.sync(2, 2)
	},
	"transfers, swaps and cancellations are followed": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1", "A-1-2"))
		bob := c.sell("season", "bob", terrace(2))
		cy := c.sell("season", "cy", seatsNamed("A-1-3"))
		c.sync(10, 0)
		c.pass(c.pass(ann, "dan"), "eve")
		c.change(ann, client.OrderChangeRequest{Swap: map[string]string{"A-1-2": "A-1-9"}})
		c.pass(bob, "fay")
		c.cancel(cy)
		c.sell("season", "gus", seatsNamed("A-1-3"))
		c.sync(8, 8)
		c.wantTickets("m1", "ann=A-1-9 bob=Kop eve=A-1-1 fay=Kop gus=A-1-3")
	},
	"a cancelled ticket does not return with a new id": func(c *club) {
		var cards []*client.Order
		for _, places := range []client.Selection{terrace(1), seatsNamed("A-1-1"), seatsNamed("A-1-2"), seatsNamed("A-1-3")} {
			cards = append(cards, c.sell("season", "ann", places))
		}
		c.sync(8, 0)
		for _, card := range cards {
			c.cancel(c.orderFor("m1", card))
		}
		c.sync(0, 0)

		reissued := c.pass(cards[0], "ann")
		c.pass(cards[1], "bob")
		swapped := c.change(cards[2], client.OrderChangeRequest{Swap: map[string]string{"A-1-2": "A-1-8"}})
		c.change(cards[3], client.OrderChangeRequest{
			Replace: []client.Replacement{{Ticket: cards[3].Places[0].Ticket, Seat: "A-1-9"}},
		})
		c.syncWith(cli.ExitOK, "with an earlier ticket: 4.", "--dry-run")
		c.sync(4, 4)
		c.pass(reissued, "cy")
		c.pass(swapped, "dan")
		c.sync(2, 2)
		c.wantTickets("m1", "")
		c.wantTickets("m2", "ann=A-1-9 bob=A-1-1 cy=Kop dan=A-1-8")
	},
	"an unclear swap is listed": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1", "A-1-2"))
		c.sync(4, 0)
		c.cancel(c.orderFor("m1", ann))
		ann = c.change(ann, client.OrderChangeRequest{Swap: map[string]string{"A-1-1": "A-1-8", "A-1-2": "A-1-9"}})
		c.syncWith(cli.ExitFailure, "it may replace a ticket")
		c.ok(c.api.Sell(c.Context(), c.event("m1"), client.SaleRequest{
			Buyer: "ann", Reference: ann.Places[1].Ticket, Selection: seatsNamed(ann.Places[1].Seat),
			Allotments: []string{"season"}, Override: true,
		}))
		c.sync(0, 0)
	},
	"a seat that returns to its order is listed": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(2, 0)
		c.change(ann, client.OrderChangeRequest{Swap: map[string]string{"A-1-1": "A-1-2"}})
		c.sync(2, 2)
		c.change(ann, client.OrderChangeRequest{Swap: map[string]string{"A-1-2": "A-1-1"}})
		c.syncWith(cli.ExitFailure, "it was removed and added again")
	},
	"a friend keeps a match's ticket until the season ticket ends": func(c *club) {
		ann := c.sell("season", "ann", terrace(1))
		c.sync(2, 0)
		c.pass(c.orderFor("m1", ann), "friend")
		c.sync(0, 0)
		ann = c.pass(ann, "ann")
		c.sync(1, 1)
		c.wantTickets("m1", "friend=Kop")
		c.cancel(ann)
		c.sync(0, 2)
		c.wantTickets("m1", "")
	},
	"a paid or used ticket is not cancelled": func(c *club) {
		ann := c.sell("season", "ann", terrace(1))
		c.sync(2, 0)
		paid := c.change(c.orderFor("m1", ann),
			client.OrderChangeRequest{Add: new(seatsNamed("A-1-5")), Allotments: []string{"season"}})
		used := c.orderFor("m2", ann).Places[0].Ticket
		c.ok(c.api.CheckIn(c.Context(), c.event("m2"), used, client.Scan{}))
		c.pass(ann, "bob")
		c.syncWith(cli.ExitFailure, "has gained places or a price")
		c.syncWith(cli.ExitFailure, client.CodeAlreadyInside)
		c.wantTickets("m1", "ann=A-1-5 ann=Kop")
		c.wantTickets("m2", "ann=Kop")

		c.cancel(paid)
		c.ok(c.api.CheckOut(c.Context(), c.event("m2"), used, client.Scan{}))
		c.sync(2, 1)
	},
	"nothing is sent for a taken place": func(c *club) {
		single := c.sell("m1", "zed", client.Selection{Seats: []string{"A-1-1"}, Areas: terrace(99).Areas})
		c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sell("season", "bob", terrace(2))
		c.syncWith(cli.ExitFailure, "Orders: 4 sold")
		c.through(func(r *http.Request, pass func()) {
			if r.Method != http.MethodGet {
				c.Errorf("it has sent %s", r.URL)
			}
			pass()
		}).syncWith(cli.ExitFailure, "problems listed: 2")

		c.cancel(single)
		c.sync(2, 0)
	},
	"a remembered refusal is followed by the next key": func(c *club) {
		c.sell("season", "ann", seatsNamed("A-1-1"))
		for _, flags := range [][]string{nil, {"--metadata", "credit=1"}} {
			// The seat is taken only while the run's sale is decided.
			c.through(func(r *http.Request, pass func()) {
				if !isBatch(r) {
					pass()
					return
				}
				single := c.sell("m1", "zed", seatsNamed("A-1-1"))
				pass()
				c.cancel(single)
			}).syncWith(cli.ExitFailure, "the place is taken", flags...)
		}
		c.sync(1, 0)
		c.wantTickets("m1", "ann=A-1-1")
	},
	"a second order for a ticket is listed": func(c *club) {
		ann := c.sell("season", "ann", terrace(1))
		c.sync(2, 0)
		c.ok(c.api.Sell(c.Context(), c.event("m1"),
			client.SaleRequest{Reference: ann.Places[0].Ticket, Selection: terrace(1), Override: true}))
		c.syncWith(cli.ExitFailure, "Cancel one of them")
	},
	"an unfit match does not stop the others": func(c *club) {
		c.sell("season", "ann", seatsNamed("A-1-1"))
		for name, settings := range map[string]client.Settings{
			"begun":     {StartsAt: new(time.Now().Add(-time.Hour))},
			"cancelled": {State: "cancelled"},
			"fee":       {Fees: []client.Fee{{Key: "system", Per: "ticket", Amount: 100}}},
			"types":     {TicketTypes: []client.TicketType{{Key: "full"}}},
		} {
			c.addMatch(name)
			c.ok(c.api.PatchEvent(c.Context(), c.event(name), settings))
		}
		c.ok(c.api.PutChart(c.Context(), "other", client.Drawing(ground)))
		c.ok(c.api.PutEvent(c.Context(), c.event("away"), client.Settings{Chart: "other", Currency: "GBP"}))
		c.ok(c.api.PutEvent(c.Context(), c.event("open"), client.Settings{Chart: "ground", Currency: "GBP"}))
		c.matches = append([]string{"away", "open", "missing"}, c.matches...)

		out := c.syncWith(cli.ExitFailure, "Matches: 3 compared, 2 skipped, 4 refused. Orders: 2 sold, 0 cancelled.")
		for _, want := range []string{
			"away: not synced: it has the chart other", "open: not synced: --allotment", "missing: not synced: 404",
			`its fee "system"`, `lacks the ticket type "adult"`, "begun: skipped", "cancelled: skipped",
		} {
			if !strings.Contains(out, want) {
				c.Errorf("%q is missing:\n%s", want, out)
			}
		}

		c.matches = []string{"open"}
		c.sync(1, 0, "--allotment", "open")
	},
	"bad input changes nothing": func(c *club) {
		c.sell("season", "ann", seatsNamed("A-1-1"))
		c.syncWith(cli.ExitUsage, "NAME=VALUE", "--metadata", "credit")
		c.syncWith(cli.ExitUsage, "a name has", "--metadata", "the credit=1")
		c.syncWith(cli.ExitUsage, "named twice", "--metadata", "a=1", "--metadata", "a=2")
		c.syncWith(cli.ExitUsage, "--allotment", "--allotment", "")
		c.syncWith(cli.ExitUsage, "named twice", c.event("season"))
		c.ok(c.api.PatchEvent(c.Context(), c.event("season"), client.Settings{State: "cancelled"}))
		c.syncWith(cli.ExitFailure, "the season is cancelled")
		c.wantTickets("m1", "")
	},
	"a split between two pages waits for the next run": func(c *club) {
		ann := c.sell("season", "ann", terrace(1))
		c.sell("season", "bob", seatsNamed("A-1-1"))
		var once sync.Once
		c.through(func(r *http.Request, pass func()) {
			r.URL.RawQuery = strings.Replace(r.URL.RawQuery, "limit=1000", "limit=1", 1)
			pass()
			if strings.HasSuffix(r.URL.Path, "season/orders") {
				once.Do(func() { c.pass(ann, "cy") })
			}
		}).syncWith(cli.ExitOK, "wait for the next run: 2.")
		c.wantTickets("m1", "bob=A-1-1")
		c.sync(2, 0)
		c.wantTickets("m1", "bob=A-1-1 cy=Kop")
	},
	"a late sale of a killed run is noticed": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.syncUntilKilled(func() {
			c.cancel(ann)
			c.sync(0, 0)
		})
		c.wantTickets("m1", "ann=A-1-1")
		c.sync(0, 1)
	},
	"a run that is killed after its cancellations loses no ticket": func(c *club) {
		ann := c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(2, 0)
		c.swap(ann, "A-1-1", "A-1-2")
		c.syncUntilKilled(func() {})
		c.wantTickets("m1", "")
		c.sync(2, 1)
	},
	"a run without changes lists no orders, unless its checkpoint is unfit": func(c *club) {
		c.sell("season", "ann", seatsNamed("A-1-1"))
		c.sync(2, 0)
		c.sell("m1", "zed", seatsNamed("A-1-2"))
		c.through(func(r *http.Request, pass func()) {
			if strings.HasSuffix(r.URL.Path, "/orders") && !r.URL.Query().Has("after") {
				c.Errorf("it has read %s", r.URL)
			}
			pass()
		}).syncWith(cli.ExitOK, "Matches: 2 compared")

		files, err := filepath.Glob(filepath.Join(c.cache, "*"))
		noError(c.T, err)
		for field, unfit := range map[string]string{
			// The position is from another cluster, or from before a restore.
			`("position":"[^.]+)\.\w+`: "$1.00000001",
			// The last order is from a deleted match.
			`"revision":\d+,"last_order":"\w+`: `"revision":0,"last_order":"` + strings.Repeat("1", 26),
			// The position is damaged.
			`"position":"`: `"position":"?`,
			// The file is cut short.
			`}\s*$`: "",
		} {
			text, err := os.ReadFile(files[0])
			noError(c.T, err)
			noError(c.T, os.WriteFile(files[0], regexp.MustCompile(field).ReplaceAll(text, []byte(unfit)), 0o600))
			c.syncWith(cli.ExitOK, "m2: reading all orders")
		}
		c.syncWith(cli.ExitOK, "The checkpoint was not saved", "--cache", files[0])
	},
}

func TestSeasonSync(t *testing.T) {
	p := startNodes(t, 1)
	p.atNewestLevel(t)
	clubs := 0
	for name, story := range seasonStories {
		clubs++
		t.Run(name, func(t *testing.T) { story(newClub(t, p, fmt.Sprint("fc", clubs), "m1", "m2")) })
	}
}

func TestSeasonSyncNeedsTheRoleBoxOffice(t *testing.T) {
	p := startNodes(t, 1)
	c := newClub(t, p, "fc", "m1")
	ann := c.sell("season", "ann", seatsNamed("A-1-1", "A-1-2"))
	keyFile := func(role string) string {
		_, secret, _ := call(t, "key", "make", role, "--role", role, "--events", "fc:*", "--allotments", "season",
			"--data", p.Nodes[0].Dir)
		return file(t, secret)
	}

	seller := keyFile("seller")
	boxOffice := keyFile("box_office")
	syncWrongly := func() {
		c.syncWith(cli.ExitFailure, "m1: not synced: 403", "--key-file", seller)
		c.syncWith(cli.ExitFailure, "m1: not synced: 422", "--key-file", boxOffice, "--metadata", "email=a@example.com")
	}

	syncWrongly()
	c.sync(2, 0, "--key-file", boxOffice)

	// Both runs could cancel the old order, but must not free a seat that they cannot sell.
	secret, err := os.ReadFile(boxOffice)
	noError(t, err)
	c.api = c.api.As(strings.TrimSpace(string(secret)))
	c.pass(ann, "bob")
	syncWrongly()
	c.sync(1, 1, "--key-file", boxOffice)
}

// syncTwiceAtOnce runs the command twice. Neither run sends a batch before both have made their plans.
func (c *club) syncTwiceAtOnce() {
	var planned, runs sync.WaitGroup
	planned.Add(2)
	for range 2 {
		hasPlanned := sync.OnceFunc(planned.Done)
		proxied := c.through(func(r *http.Request, pass func()) {
			if isBatch(r) {
				hasPlanned()
				planned.Wait()
			}
			pass()
		})
		runs.Go(func() {
			defer hasPlanned()
			if code, out, errs := call(c.T, proxied.syncArgs()...); code != cli.ExitOK {
				c.Errorf("exit code %d:\n%s%s", code, out, errs)
			}
		})
	}
	runs.Wait()
}

func TestSeasonSyncRunsTwiceAtOnceIsKilledAndRunsTwoDaysLater(t *testing.T) {
	clock := filepath.Join(t.TempDir(), "clock")
	p := startNodes(t, 1, "--fault-clock", clock)
	p.atNewestLevel(t)
	c := newClub(t, p, "fc", "m1")

	const members = 120 // more than one batch
	var cards []*client.Order
	for i := range members {
		places := terrace(1)
		if i%2 == 0 {
			places = seatsNamed(fmt.Sprint("A-1-", i+1))
		}
		cards = append(cards, c.sell("season", fmt.Sprint("member-", i), places))
	}
	c.syncTwiceAtOnce()
	cards[2] = c.pass(cards[2], "heir-2")
	cards[3] = c.pass(cards[3], "heir-3")
	c.syncTwiceAtOnce()

	// A seat and a standing place go to other buyers.
	c.cancel(c.orderFor("m1", cards[0]))
	c.cancel(c.orderFor("m1", cards[1]))
	fan := c.sell("m1", "fan", client.Selection{Seats: []string{"A-1-1"}, Areas: terrace(1).Areas})
	c.addMatch("m2")
	c.syncUntilKilled(func() {})
	if sold := len(c.orders("m2", client.ListQuery{})); sold == 0 || sold == members {
		t.Fatalf("the killed run has made %d orders", sold)
	}

	// The probe's key is younger than all keys of the runs, so it is forgotten last.
	probeOrders := func(match string) int {
		sale := client.SaleRequest{Buyer: "probe", Selection: terrace(1), Override: true}
		c.ok(c.api.Sell(t.Context(), c.event(match), sale, client.WithKey("probe")))
		return len(c.orders(match, client.ListQuery{Buyer: "probe"}))
	}
	for _, match := range c.matches {
		probeOrders(match)
	}
	p.restartTwoDaysLater(t, clock)
	for _, match := range c.matches {
		poll.For(t, "the keys to be forgotten", func() bool { return probeOrders(match) == 2 })
	}
	c.sync(members-len(c.orders("m2", client.ListQuery{}))+2, 0) // two orders are the probe's

	for _, match := range c.matches {
		for i, card := range cards {
			isGivenUp := match == "m1" && i < 2
			if o := c.orderFor(match, card); o.Buyer != card.Buyer || isGivenUp != (o.State == "cancelled") {
				t.Errorf("%s has the order %+v for %s", match, o, card.Buyer)
			}
		}
	}
	if kept := c.orders("m1", client.ListQuery{Buyer: "fan"}); len(kept[0].Places) != len(fan.Places) {
		t.Errorf("the fan has %+v", kept[0])
	}
}
