//go:build peers

package operations

import (
	"database/sql"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

var drillRounds = flag.Int("drill-rounds", 1, "how often the drill tells each story in each act")

// A loss notes the moment to which a part of the system falls back. It returns the operator's way back to that moment.
type loss func(*drill) (restore func())

// disaster has a loss for the end of each act of a storm, but the last. That act ends with the death of the shops.
type disaster struct {
	losses                          []loss
	isClusterOlder, isDatabaseOlder bool
}

// drill is a storm with a disaster. Its bank is reliable, so that each movement of money has a known cause.
type drill struct {
	*storm
	disaster
	dir, database, staffKey string
	guests                  []*guest
	resume                  func() // puts a restored cluster on sale again; nil = it is

	oldSeats chan string // for imported orders
	moving   sync.Mutex  // a shop keeps only a few uploaded files

	isDown atomic.Bool
	// isBackedUp is set once the database may forget what happens.
	isBackedUp atomic.Bool
	// isForgetting is set once neither the cluster nor the database may keep what happens.
	isForgetting atomic.Bool

	lost      stock                       // the cluster at the disaster
	money     map[string]fakestripe.Money // the bank at the disaster
	recovered time.Time
}

// The operator follows the manual after each disaster. Buyers, mailbox and bank are the witnesses.
func TestDrill(t *testing.T) {
	t.Parallel()
	database, majority, all := (*drill).loseDatabase, (*drill).loseMajority, (*drill).loseCluster
	for name, what := range map[string]disaster{
		"cluster":               {[]loss{all}, true, false},
		"database":              {[]loss{database}, false, true},
		"both, database oldest": {[]loss{database, all}, true, true},
		"both, cluster oldest":  {[]loss{majority, database}, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDrill(t, what)
			for _, restore := range d.play() {
				restore()
			}
			d.recoverShop()
			d.reopen()
			d.judge()
		})
	}
}

const giftEvent = "gifts"

var drillEvents = []string{shoptest.Event, shoptest.Parking, giftEvent}

func newDrill(t *testing.T, what disaster) *drill {
	d := &drill{storm: planStorm(t, 10*len(stories)**drillRounds), disaster: what, dir: t.TempDir()}
	database := &d.args[slices.Index(d.args, "--database")+1]
	if storetest.OnPostgres() { // with the manual's names
		for _, statement := range []string{`create user shop`, `create database shop owner shop`} {
			_, err := d.db.Exec(statement)
			e2e.Succeeds(t, err)
		}
		d.administer(*database)
		*database += " user=shop database=shop"
	}
	e2e.Succeeds(t, d.db.Close())
	d.database, d.staffKey = *database, d.makeKey("olga", "box_office", "planner", "gate")
	d.core = d.core.As(d.staffKey)
	d.installPrograms()
	_, err := d.core.PutEvent(t.Context(), giftEvent, client.Settings{
		Chart: "garage", Currency: "CHF", Prices: map[string]int64{"P": seatPrice}, State: "on_sale",
	})
	e2e.Succeeds(t, err)
	for _, event := range drillEvents { // carts last from one act to the next
		_, err := d.core.PatchEvent(t.Context(), event, client.Settings{HoldTTLSeconds: new(3600)})
		e2e.Succeeds(t, err)
	}
	d.keepOldSeats()
	d.startShops()
	d.makeCodes()
	e2e.Succeeds(t, shows.Show{Kind: shows.GiftCard}.Save(d.books, giftEvent, shows.KindColumn))
	e2e.Succeeds(t, d.books.DB.Close())
	d.killShops() // they have cached the event without its kind
	d.startShops()
	return d
}

func (d *drill) killShops() {
	for _, shop := range d.shops {
		shop.Kill()
	}
}

// play tells each story from each act on. Each act ends in the middle of a crowd.
func (d *drill) play() (restores []func()) {
	acts := len(d.losses) + 1
	halves := make([][]func(), acts)
	for i, s := range slices.Repeat(stories, *drillRounds) {
		for first := range acts {
			second := first + (1+i/len(stories))%(acts-first) // in the first round, the next act
			if g := d.newGuest(s, fmt.Sprint("acts", first+1, "and", second+1)); first == second {
				halves[first] = append(halves[first], g.live)
			} else {
				halves[first], halves[second] = append(halves[first], g.begin), append(halves[second], g.end)
			}
		}
	}
	for act := range acts {
		d.together(halves[act])
		d.isForgetting.Store(act > 0 && d.isClusterOlder && d.isDatabaseOlder)
		d.amidCrowd(act, func() {
			if act == acts-1 {
				d.isDown.Store(true)
				d.killShops()
			} else {
				restores = append(restores, d.losses[act](d))
			}
		})
	}
	d.lost, d.money = d.readStock(), d.bank.Books()
	return restores
}

// together runs functions in a random order, some at once. It ends the test if one fails.
func (d *drill) together(all []func()) {
	var running sync.WaitGroup
	turns, hadFailed := make(chan struct{}, 12), d.t.Failed()
	for _, i := range rand.Perm(len(all)) {
		turns <- struct{}{}
		running.Go(func() {
			defer func() { <-turns }()
			all[i]()
		})
	}
	running.Wait()
	if d.t.Failed() && !hadFailed && d.recovered.IsZero() {
		d.t.FailNow()
	}
}

// amidCrowd calls strike when some of a crowd have finished, and the others are in the middle of their stories.
func (d *drill) amidCrowd(act int, strike func()) {
	var crowd []func()
	var finished atomic.Int64
	moment := 1 + rand.Int64N(int64(len(stories)**drillRounds/2))
	for _, s := range slices.Repeat(stories, *drillRounds) {
		g := d.newGuest(s, fmt.Sprint("crowd", act+1))
		crowd = append(crowd, func() {
			g.live()
			if finished.Add(1) == moment {
				strike()
			}
		})
	}
	d.together(crowd)
}

// reopen starts the shops, and lets them finish their work.
func (d *drill) reopen() {
	d.recovered = time.Now()
	if d.resume != nil {
		d.resume()
	}
	d.isDown.Store(false)
	d.startShops()
	d.ask("/", nil)
	driver, database := "sqlite", d.database+"?_pragma=busy_timeout(60000)"
	if storetest.OnPostgres() {
		driver, database = "pgx", d.database
	}
	var err error
	d.db, err = sql.Open(driver, database)
	e2e.Succeeds(d.t, err)
	d.awaitRest()
	if d.isDatabaseOlder { // the manual asks for the bank's files again
		for _, g := range d.guests {
			if g.statement != "" {
				g.importStatement()
			}
		}
		d.awaitRest()
	}
}

// awaitRest lets all carts expire but reservations, and waits until the other work waits for a transfer or for staff.
func (d *drill) awaitRest() {
	const waiting = `step in ('cart', 'pay') and busy = 0 and reserved_until = 0`
	var left string
	rests := poll.ComesTrue(func() bool {
		_, err := d.db.Exec(`update purchases set pay_until = 1, due = 1 where pay_until != 1 and ` + waiting)
		e2e.Succeeds(d.t, err)
		e2e.Succeeds(d.t, d.db.QueryRow(`select coalesce(string_agg(purchase || ' ' || step, ', '), '') from (
			select purchase, step from purchases p where due is not null and step != 'owed' and not (due > $1
				and (step = 'cart' and reserved_until > 0
					or exists (select 1 from money_cases c where c.purchase = p.purchase and settled_at = 0)))
			union all select purchase, template from mails where due is not null) pending`,
			time.Now().Add(time.Hour).UnixMilli()).Scan(&left))
		return left == ""
	}, poll.Every(500*time.Millisecond))
	if !rests {
		d.t.Errorf("this work does not end: %s", left)
	}
}
