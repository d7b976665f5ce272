package notices

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

func TestAnOfferLastsThroughTheNight(t *testing.T) {
	zone, err := time.LoadLocation("Europe/Zurich")
	if err != nil {
		t.Fatal(err)
	}
	at := func(text string) time.Time {
		at, err := time.ParseInLocation("2006-01-02 15:04", "2027-03-"+text, zone)
		if err != nil {
			t.Fatal(err)
		}
		return at
	}
	for _, c := range []struct{ now, begins, want string }{
		{"10 14:00", "30 20:00", "10 16:00"},
		{"10 20:30", "30 20:00", "11 09:00"},
		{"11 03:00", "30 20:00", "11 09:00"},
		{"11 08:00", "30 20:00", "11 10:00"},
		{"27 23:00", "30 20:00", "28 09:00"}, // the clocks change
		{"10 23:00", "11 11:00", "11 05:00"}, // half of the time that is left
		{"10 17:00", "10 20:00", "10 18:30"},
	} {
		e := &catalog.Event{Event: client.Event{StartsAt: new(at(c.begins))}, Show: shows.Show{Keep: 2 * time.Hour}}
		if got := offerEnds(at(c.now), e); !got.Equal(at(c.want)) {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

// The shop is killed before and after each call that begins a list and makes an offer. The first person in line gets
// one offer, one hold and one mail.
func TestKilledWhileMakingAnOffer(t *testing.T) {
	w := newWorld(t)
	shop := func(c *crash) *Notify {
		n := w.shop(c)
		n.Post.Tickets.Catalog.Store = w.store
		return n
	}
	for _, answered := range []bool{false, true} {
		for n, more := 1, true; more; n++ {
			event, c := fmt.Sprintf("e-%t-%d", answered, n), &crash{n: n, answered: answered}
			w.openList(shop(&crash{}), event)
			w.serve(shop(c), event)
			for range 3 {
				w.serve(shop(&crash{}), event)
			}
			w.expectOneOffer(event, c.at)
			more = c.at != "" && !t.Failed()
		}
	}
}

// The shop is killed before and after each call that begins a list while only a wheelchair place is free.
func TestKilledWhileLeavingASpecialSeatOnSale(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	_, err := w.core.PutChart(ctx, "mixed", client.Drawing(`{"categories": [{"key": "1"}], "sections": [{"key": "A",
		"category": "1", "rows": [{"key": "1", "seats": [{"key": "1", "x": 1}, {"key": "2", "x": 2, "accessible": true}]}]}]}`))
	w.must(err)
	shop := func(c *crash) *Notify {
		n := w.shop(c)
		n.Post.Tickets.Catalog.Store = w.store
		return n
	}
	look := func(n *Notify, event string) {
		w.must(w.store.ExecTx(`update watched_events set due = 1 where event = $1`, event))
		var ended sync.WaitGroup
		ended.Go(func() { n.events().Run(ctx, event) })
		ended.Wait()
	}
	expect := func(event, when string) {
		places, err := w.core.Availability(ctx, event, client.Strong())
		kept, failed := w.core.Allotments(ctx, event, client.Strong())
		w.must(err, failed)
		if all := kept.Allotments; places.Total.Free != 1 || len(all) != 2 || all[1].Sold != 1 { // the first is “blocked”
			t.Errorf("%s: %d places are on sale, and the allotments are %+v", when, places.Total.Free, all)
		}
	}
	for _, answered := range []bool{false, true} {
		for n, more := 1, true; more; n++ {
			event, c := fmt.Sprintf("e-%t-%d", answered, n), &crash{n: n, answered: answered}
			_, err := w.core.PutEvent(ctx, event, client.Settings{
				Chart: "mixed", Currency: "CHF", Prices: map[string]int64{"1": 0}, State: "on_sale",
			})
			w.must(err, shows.Show{Keep: time.Hour}.Save(w.store, event, shows.KeepColumn))
			_, err = w.core.Sell(ctx, event, client.SaleRequest{Selection: client.Selection{Seats: []string{"A-1-1"}}})
			w.report(event)
			w.must(err, w.store.ExecTx(`update watched_events set sold_out_at = 1 where event = $1`, event))
			look(shop(c), event)
			_, err = w.core.PatchEvent(ctx, event, client.Settings{Name: &event}) // the core catches up with its clock
			w.must(err)
			look(shop(&crash{}), event)
			expect(event, "killed at "+c.at)
			more = c.at != "" && !t.Failed()
			if !more {
				w.must(shop(&crash{}).KeepAgain(ctx, event))
				expect(event, "after a move")
			}
		}
	}
}

// The last place is sold during the look that finds out that the event has a list.
func TestASaleDuringTheFirstLookAtAListIsNoticed(t *testing.T) {
	w := newWorld(t)
	n := w.shop(&crash{})
	n.Post.Tickets.Catalog.Store = w.store
	w.event("gala", "Club", 1)
	w.must(shows.Show{Keep: time.Hour}.Save(w.store, "gala", shows.KeepColumn), n.LookAt("gala"))
	q := n.events()
	q.Do = func(ctx context.Context, task *jobs.Task) (jobs.Next, error) {
		next, err := n.look(ctx, task)
		_, sold := w.core.Sell(ctx, "gala", client.SaleRequest{
			Selection: client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}}},
		})
		w.must(sold, w.store.Tx(func(tx *sql.Tx) error { return n.Follow(ctx, tx, []client.Change{{Event: "gala"}}) }))
		return next, err
	}
	q.Run(t.Context(), "gala")
	w.work(n)
	if len(w.list(`select event from watched_events where sold_out_at > 0`)) != 1 {
		t.Error("the shop has not noticed that the event is sold out")
	}
}

// openList makes an event whose list is due, with two people in line. Its only place is sold.
func (w *world) openList(n *Notify, event string) {
	w.t.Helper()
	w.event(event, "Club", 1)
	_, err := w.core.Sell(w.t.Context(), event, client.SaleRequest{
		Selection: client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}}},
	})
	w.must(err, shows.Show{Keep: time.Hour}.Save(w.store, event, shows.KeepColumn))
	for i, name := range []string{"first", "second"} {
		w.must(n.Subscribe(w.t.Context(), &Subscriber{Event: event, Language: "en", Mail: name + "@" + event + ".test"}))
		_, err = w.store.Exec(`update subscribers set confirmed = 1, created = $1 where confirmed = 0`, i+1)
		w.must(err)
	}
	_, err = w.store.Exec(`delete from notices`) // the requests to confirm
	w.must(err)
	_, err = w.store.Exec(`update watched_events set sold_out_at = 1 where event = $1`, event)
	w.must(err)
}

func (w *world) must(errs ...error) {
	w.t.Helper()
	for _, err := range errs {
		if err != nil {
			w.t.Fatal(err)
		}
	}
}

// serve lets leases end, and does the work of an event's list twice. The sold place comes back once the list has begun.
func (w *world) serve(n *Notify, event string) {
	w.t.Helper()
	ctx, ended := w.t.Context(), make(chan struct{})
	run := func(table, key, which string, do func(id string)) {
		ids, err := w.store.Texts(ctx, `update `+table+` set due = 1 where event = $1 and due is not null`+which+
			` returning `+key, event)
		if err != nil {
			w.t.Error(err)
		}
		for _, id := range ids {
			do(id)
		}
	}
	go func() {
		defer close(ended)
		for range 2 {
			run("watched_events", "event", "", func(id string) { n.events().Run(ctx, id) })
			run("purchases", "purchase", " and step != 'cart'", func(id string) { n.Post.Tickets.Sale.Queue().Run(ctx, id) })
			run("notices", "notice", "", func(id string) { n.notices().Run(ctx, id) })
			w.cancelOnceKept(event)
		}
	}()
	<-ended
}

func (w *world) cancelOnceKept(event string) {
	kept, err := w.store.Texts(w.t.Context(), `select kept from watched_events where event = $1 and kept != ''`, event)
	if err != nil || len(kept) == 0 {
		return
	}
	for order, err := range w.core.AllOrders(w.t.Context(), event, client.ListQuery{}) {
		if err == nil && order.State != "cancelled" {
			_, err = w.core.CancelOrder(w.t.Context(), event, order.Order)
		}
		if err != nil {
			w.t.Error(err)
		}
	}
}

func (w *world) expectOneOffer(event, killedAt string) {
	w.t.Helper()
	steps, err := w.store.Texts(w.t.Context(), `select step from purchases where event = $1`, event)
	places, failed := w.core.Availability(w.t.Context(), event, client.Strong())
	w.must(err, failed)
	mails := map[string]string{} // a mail that is sent again keeps its ID
	for _, m := range w.box.Mails() {
		if to, isIt := strings.CutSuffix(m.To, "@"+event+".test"); isIt {
			mails[m.ID] = to
		}
	}
	got := fmt.Sprint(steps, places.Total.Held, slices.Collect(maps.Values(mails)))
	if got != "[cart] 1 [first]" {
		w.t.Errorf("killed at %q: offers, held places and mails are %s", killedAt, got)
	}
}

// The cluster reports the end of an offer before the shop has written it. The look then has to be repeated.
func TestAnOfferThatIsEndingIsLookedAtAgain(t *testing.T) {
	w := newWorld(t)
	n := w.shop(&crash{})
	n.Post.Tickets.Catalog.Store = w.store
	w.openList(n, "gala")
	w.serve(n, "gala")
	for _, statement := range []string{
		`delete from subscribers where offer = ''`, `update purchases set step = 'undo'`, `update watched_events set due = 1`,
	} {
		_, err := w.store.Exec(statement)
		w.must(err)
	}
	n.events().Run(t.Context(), "gala")
	var due int64
	w.must(w.store.QueryRow(`select due from watched_events where event = 'gala'`).Scan(&due))
	if next := time.Until(time.UnixMilli(due)); next > listPause {
		t.Errorf("the next look is in %v", next)
	}
}

// A person stays first in line if the shop's mail server has kept the offer from them, but not with a full mailbox.
func TestAnOfferWithoutItsMailCostsNoPlaceInLine(t *testing.T) {
	for name, c := range map[string]struct {
		fail   func(*world, *Notify)
		inLine int
	}{
		"away": {func(_ *world, n *Notify) {
			n.Post.Server.Connect = func(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed }
		}, 2},
		"over its quota": {func(w *world, _ *Notify) { w.box.Set(fakesmtp.OverQuota) }, 2},
		"busy":           {func(w *world, _ *Notify) { w.box.Set(fakesmtp.Throttling) }, 2},
		"a full mailbox": {func(w *world, _ *Notify) {
			id := w.list(`select subscriber from subscribers order by created`)[0]
			to, err := json.Marshal(address{Mail: "full@gala.test"})
			w.must(err, w.store.ExecTx(`update subscribers set address = $2 where subscriber = $1`,
				id, w.store.Seal(string(to), "address", id)))
		}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			n := w.shop(&crash{})
			n.Post.Tickets.Catalog.Store = w.store
			w.openList(n, "gala")
			n.Post.Server.CloseIdle()
			c.fail(w, n)
			w.serve(n, "gala")
			first := w.list(`update purchases set due = 1 where step = 'cart' returning purchase`)
			if len(first) != 1 {
				t.Fatalf("there are %d offers", len(first))
			}
			n.Post.Tickets.Sale.Queue().Run(t.Context(), first[0])
			n.notices().Run(t.Context(), w.list(`update notices set due = 1 returning notice`)[0])
			w.serve(n, "gala")
			line := w.list(`select offer from subscribers order by created`)
			if len(line) != c.inLine || line[0] == first[0] || line[0] == "" {
				t.Errorf("the line has the offers %q after %s", line, first[0])
			}
		})
	}
}

// The cluster frees the seat of an offer before the shop has written its end.
func TestTheSeatOfAnUnmailedOfferWaitsForItsPerson(t *testing.T) {
	w := newWorld(t)
	n := w.shop(&crash{})
	n.Post.Tickets.Catalog.Store = w.store
	w.openList(n, "gala")
	w.box.Set(fakesmtp.Throttling)
	w.serve(n, "gala")
	hold := w.list(`update purchases set pay_until = $1 where step = 'cart' returning hold`, jobs.Now())[0]
	w.must(w.core.Release(t.Context(), "gala", hold))
	w.serve(n, "gala")
	first := w.list(`update purchases set due = 1 where hold = $1 returning purchase`, hold)[0]
	n.Post.Tickets.Sale.Queue().Run(t.Context(), first)
	w.serve(n, "gala")
	line := w.list(`select offer from subscribers order by created`)
	if line[0] == "" || line[0] == first || line[1] != "" {
		t.Errorf("the line has the offers %q", line)
	}
}
