package notices

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/pauses"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/steptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

const cancelled = "cancelled" // a state of events

// world is what goes on while a shop crashes.
type world struct {
	t     *testing.T
	node  string
	core  *client.Client
	store *store.Store
	box   *fakesmtp.Mailbox
	mails string // address of its server
	phone *shoptest.Device
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{t: t, node: shoptest.StartNode(t), box: &fakesmtp.Mailbox{}, phone: shoptest.NewDevice(t)}
	w.store = storetest.Open(t, storetest.Database(t))
	w.store.Pauses = pauses.Short()
	steptest.Watch(t, w.store)
	mails, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = mails.Close() })
	go w.box.Serve(mails)
	w.mails = mails.Addr().String()
	if w.core, err = client.New(client.Options{Endpoints: []string{w.node}}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.core.Close)
	return w
}

// crash ends the shop at its n-th call: before it is made, or after it was answered but before the answer arrives.
type crash struct {
	n        int
	answered bool
	at       string // the call; "" = it was never made
	network  http.RoundTripper
}

func (c *crash) RoundTrip(r *http.Request) (*http.Response, error) {
	c.n--
	if c.n != 0 {
		return c.network.RoundTrip(r)
	}
	c.at = r.Method + " " + r.URL.Path
	if c.answered {
		if a, err := c.network.RoundTrip(r); err == nil {
			_, _ = io.Copy(io.Discard, a.Body)
			_ = a.Body.Close()
		}
	}
	runtime.Goexit()
	return nil, nil
}

// dial connects to the mail server.
func (c *crash) dial(ctx context.Context, network, address string) (net.Conn, error) {
	c.n--
	if c.n == 0 {
		c.at = "mail"
		if !c.answered {
			runtime.Goexit()
		}
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
	if c.n == 0 && err == nil {
		conn = deaf{conn}
	}
	return conn, err
}

// deaf is a connection that ends the shop once the mail server has a mail, before the shop has written that down.
type deaf struct{ net.Conn }

func (d deaf) Write(b []byte) (int, error) {
	n, err := d.Conn.Write(b)
	if bytes.HasSuffix(b, []byte("\r\n.\r\n")) { // the end of the mail's text
		_, _ = d.Read(make([]byte, 1))
		runtime.Goexit()
	}
	return n, err
}

// shop returns a shop that may crash.
func (w *world) shop(c *crash) *Notify {
	w.t.Helper()
	c.network = w.phone.HTTP.Transport
	h := &http.Client{Transport: c}
	core, err := client.New(client.Options{Endpoints: []string{w.node}, HTTP: h, Attempts: 1})
	if err != nil {
		w.t.Fatal(err)
	}
	server, err := mailer.Dial("smtp://" + w.mails)
	if err != nil {
		w.t.Fatal(err)
	}
	server.Connect = c.dial
	log := slog.New(slog.DiscardHandler)
	tickets := &ticket.Maker{Catalog: &catalog.Catalog{Core: core}, URL: "https://shop.test", Zone: time.UTC}
	tickets.Sale = salestub.Complete(&sale.Sale{Store: w.store, Core: core, Pay: &stripe.Client{}, Log: log})
	n := &Notify{
		Post: &mailer.Post{Store: w.store, Tickets: tickets, From: "Shop <tickets@shop.test>", Server: server, Log: log},
		Push: Push{HTTP: h, Services: []string{shoptest.DeviceHost}}, Log: log,
	}
	tickets.Sale.Audience = salestub.Watcher{Watch: n.Watch}
	return n
}

// event puts an event on sale that costs nothing, with a hall of that name and so many places. The shop looks at it.
func (w *world) event(name, hall string, places int) {
	w.t.Helper()
	w.unreportedEvent(name, hall, places)
	w.report(name)
	w.work(w.shop(&crash{}))
}

// unreportedEvent puts such an event on sale while the shop's copy of changes is behind.
func (w *world) unreportedEvent(name, hall string, places int) {
	w.t.Helper()
	drawing := fmt.Sprintf(`{"name": "%s", "categories": [{"key": "1"}],
		"areas": [{"key": "Floor", "category": "1", "capacity": %d}]}`, hall, places)
	if _, err := w.core.PutChart(w.t.Context(), name, client.Drawing(drawing)); err != nil {
		w.t.Fatal(err)
	}
	begins := time.Now().AddDate(0, 1, 0)
	_, err := w.core.PutEvent(w.t.Context(), name, client.Settings{
		Chart: name, Name: &name, StartsAt: &begins, Currency: "CHF", Prices: map[string]int64{"1": 0},
		State: "on_sale",
	})
	w.must(err)
}

// change changes an event, and reports the change.
func (w *world) change(event string, do func(context.Context) error) {
	w.t.Helper()
	if err := do(w.t.Context()); err != nil {
		w.t.Fatal(err)
	}
	w.report(event)
}

// report reports a change of an event twice, as the copier may.
func (w *world) report(event string) {
	w.t.Helper()
	changes := []client.Change{{Event: event, Type: client.ChangeEventChanged, Settings: &client.Event{}}}
	for range 2 {
		err := w.store.Tx(func(tx *sql.Tx) error { return w.shop(&crash{}).Follow(w.t.Context(), tx, changes) })
		if err != nil {
			w.t.Fatal(err)
		}
	}
}

func (w *world) set(event string, s client.Settings) {
	w.t.Helper()
	w.change(event, func(ctx context.Context) error {
		_, err := w.core.PatchEvent(ctx, event, s)
		return err
	})
}

// revive puts a cancelled event on sale again.
func (w *world) revive(event string) {
	w.t.Helper()
	w.set(event, client.Settings{State: "paused"})
	w.set(event, client.Settings{State: "on_sale"})
}

// buy buys a place, and subscribes the phone to its news.
func (w *world) buy(event, id string) *sale.Purchase {
	w.t.Helper()
	return w.buyAt(w.shop(&crash{}), event, id)
}

// buyAt works like buy, in a shop that is running already.
func (w *world) buyAt(n *Notify, event, id string) *sale.Purchase {
	w.t.Helper()
	ctx := w.t.Context()
	p := &sale.Purchase{ID: id, Event: event, Language: "en"}
	p.Request.Areas = []client.AreaQuantity{{Area: "Floor", Quantity: 1}}
	shop, who := n.Post.Tickets.Sale, sale.Person{Name: "Ann", Mail: id + "@buyer.test"}
	if err := errors.Join(shop.Start(ctx, p), shop.Checkout(ctx, id, who)); err != nil {
		w.t.Fatal(err)
	}
	p, err := shop.Find(ctx, id)
	if err != nil || p.SoldAt == 0 {
		w.t.Fatalf("%s has no ticket: %s %s %v", id, p.Step, p.Reason, err)
	}
	device := &Subscriber{Event: event, Purchase: id, Language: "en", Device: w.phone.Subscription()}
	if err := n.Subscribe(ctx, device); err != nil {
		w.t.Fatal(err)
	}
	return p
}

// work runs a shop's due tasks until no task is due. Tasks that were due when a shop was killed are due again.
func (w *world) work(n *Notify) {
	w.t.Helper()
	sales := n.Post.Tickets.Sale
	for _, q := range []*jobs.Queue{n.events(), n.notices(), sales.CancelledEvents(), sales.Queue()} {
		if _, err := w.store.Exec(`update ` + q.Table + ` set due = 1 where busy = 1`); err != nil {
			w.t.Fatal(err)
		}
		for _, id := range w.list(`select `+q.Key+` from `+q.Table+` where due <= $1`, jobs.Now()) {
			ended := make(chan struct{})
			go func() {
				defer close(ended)
				q.Run(w.t.Context(), id)
			}()
			<-ended
		}
	}
}

func (w *world) list(query string, values ...any) []string {
	w.t.Helper()
	list, err := w.store.Texts(w.t.Context(), query, values...)
	if err != nil {
		w.t.Fatal(err)
	}
	return list
}

// told returns the subjects of the mails to an address. A mail that came twice under the same id counts once.
func (w *world) told(to string) (subjects []string) {
	seen := map[string]bool{}
	for _, m := range w.box.Mails() {
		if m.To == to && !seen[m.ID] {
			seen[m.ID] = true
			subjects = append(subjects, m.Subject)
		}
	}
	return subjects
}

// titles returns the titles of the notices on the phone.
func (w *world) titles() (titles []string) {
	w.t.Helper()
	for _, text := range w.phone.Got() {
		n := pushed{}
		if err := json.Unmarshal([]byte(text), &n); err != nil {
			w.t.Fatal(err)
		}
		titles = append(titles, n.Title)
	}
	return titles
}

// stories are changes of which buyers are told.
var stories = map[string]struct {
	change   func() client.Settings
	told     string
	isRefund bool
}{
	"moved": {told: "New date for %s", change: func() client.Settings {
		later := time.Now().AddDate(0, 2, 0)
		return client.Settings{StartsAt: &later}
	}},
	"cancelled": {told: "%s has been cancelled", isRefund: true, change: func() client.Settings {
		return client.Settings{State: cancelled}
	}},
}

// The shop is killed before and after each of its calls while it tells a buyer what has changed, and gives the money
// back. The buyer is told once, by mail and on the phone.
func TestKilledAtEveryCall(t *testing.T) {
	w := newWorld(t)
	for story := range stories {
		for _, answered := range []bool{false, true} {
			for n, more := 1, true; more; n++ {
				c := &crash{n: n, answered: answered}
				w.live(fmt.Sprintf("%s-%v-%d", story, answered, n), story, c)
				more = c.at != "" && !t.Failed()
			}
		}
	}
	t.Log(len(w.phone.Got()), "messages to the phone")
}

// live plays one event's story with a shop that crashes once.
func (w *world) live(name, story string, c *crash) {
	w.t.Helper()
	is := stories[story]
	shop := func(c *crash) *Notify {
		n := w.shop(c)
		if is.isRefund {
			n.RefundAfter = time.Nanosecond
		}
		return n
	}
	w.event(name, "Hall", 1)
	p := w.buy(name, name)
	change := is.change()
	w.set(name, change)
	const open = `select notice from notices where due is not null`
	for left := []string{"a look"}; left != nil; left = w.list(open) {
		w.work(shop(c))
		w.work(shop(&crash{}))
		w.set(name, change) // it is nothing new
	}
	want := []string{fmt.Sprintf(is.told, name)}
	if got := w.told(name + "@buyer.test"); !slices.Equal(got, want) {
		w.t.Errorf("killed at %s: the buyer was told %q", c.at, got)
	}
	if got := slices.Compact(w.titles()); len(got) == 0 || got[len(got)-1] != want[0] {
		w.t.Errorf("killed at %s: the phone shows %q", c.at, got)
	}
	o, err := w.core.Order(w.t.Context(), name, p.Hold)
	if err != nil || (o.State == cancelled) != is.isRefund {
		w.t.Errorf("killed at %s: the order is %+v, %v", c.at, o, err)
	}
}

func TestBuyersHearNothingOfARenamedHall(t *testing.T) {
	w := newWorld(t)
	w.event("show", "Small hall", 10)
	w.event("renamed", "Studio", 10)
	w.event("elsewhere", "Large hall", 10)
	w.buy("show", "ann")
	w.set("show", client.Settings{State: "paused"})
	w.work(w.shop(&crash{}))
	w.must(w.shop(&crash{}).ExpectRename("show", "Small hall", "Studio"))

	for mails, chart := range []string{"renamed", "elsewhere", "renamed"} { // the way back is a real move
		w.change("show", func(ctx context.Context) error {
			_, err := w.core.MoveEvent(ctx, "show", client.MoveRequest{Chart: chart})
			return err
		})
		w.work(w.shop(&crash{}))
		if got := w.told("ann@buyer.test"); len(got) != mails {
			t.Errorf("after the move to %s, the buyer was told %q", chart, got)
		}
	}
}

// Each change of an event leads to the right notice for its buyer.
func TestBuyersAreNotifiedOfChanges(t *testing.T) {
	w := newWorld(t)
	w.event("show", "Small hall", 10)
	w.buy("show", "ann")
	w.buy("show", "ben")
	hears := func(want ...string) {
		t.Helper()
		w.work(w.shop(&crash{}))
		if got := w.told("ann@buyer.test"); !slices.Equal(got, want) {
			t.Errorf("the buyer was told %q, want %q", got, want)
		}
	}
	w.event("elsewhere", "Large hall", 10) // whose chart is used below
	hears()
	w.change("show", func(ctx context.Context) error {
		_, paused := w.core.PatchEvent(ctx, "show", client.Settings{State: "paused"})
		_, err := w.core.MoveEvent(ctx, "show", client.MoveRequest{Chart: "elsewhere"})
		return errors.Join(paused, err)
	})
	hears("New venue for show")
	w.set("show", client.Settings{State: cancelled})
	hears("New venue for show", "show has been cancelled")
	w.set("show", client.Settings{State: "paused"})
	hears("New venue for show", "show has been cancelled", "show is going ahead after all")

	w.erase("ben@buyer.test")
	doors := time.Now().Add(11 * time.Hour)
	begins := doors.Add(time.Hour)
	w.isPostponedFrom("show", nil)
	was, err := w.core.Event(t.Context(), "show", client.Strong())
	if err != nil {
		t.Fatal(err)
	}
	w.set("show", client.Settings{StartsAt: &begins, DoorsOpenAt: &doors})
	w.isPostponedFrom("show", was.StartsAt)
	hears("New venue for show", "show has been cancelled", "show is going ahead after all", "New date for show")
	if _, err := w.store.Exec(`update watched_events set reminded = 0, due = 1 where event = 'show'`); err != nil {
		t.Fatal(err)
	}
	hears("New venue for show", "show has been cancelled", "show is going ahead after all", "New date for show",
		"Reminder: show")
	w.isPostponedFrom("show", was.StartsAt)
	if got := w.told("ben@buyer.test"); len(got) != 3 {
		t.Errorf("who was erased was told %v", got)
	}
	last := w.box.Mails()[len(w.box.Mails())-1]
	for _, text := range []string{"Doors open: ", "Large hall", "Floor", "https://shop.test/o/ann."} {
		if !strings.Contains(last.Text, text) {
			t.Errorf("the reminder lacks %q: %s", text, last.Text)
		}
	}
}

// An event is sold and then changed before the shop's first look at it has ended. The buyer is told, and paid back.
func TestBuyersAreNotifiedOfChangesBeforeTheFirstLook(t *testing.T) {
	w := newWorld(t)
	for story, is := range stories {
		for _, look := range []string{"unreported", "due", "running"} {
			name, shop := story+"-"+look, w.shop(&crash{})
			shop.RefundAfter = time.Nanosecond
			w.unreportedEvent(name, "Hall", 2)
			if look != "unreported" {
				w.report(name)
			}
			var p *sale.Purchase
			sellAndChange := func() {
				p = w.buy(name, name)
				w.set(name, is.change())
			}
			if look == "running" {
				q := shop.events()
				q.Do = func(ctx context.Context, task *jobs.Task) (jobs.Next, error) {
					sellAndChange()
					return shop.look(ctx, task)
				}
				q.Run(t.Context(), name)
			} else {
				sellAndChange()
			}
			w.work(shop)
			if got := w.told(name + "@buyer.test"); !slices.Equal(got, []string{fmt.Sprintf(is.told, name)}) {
				t.Errorf("%s: the buyer was told %q", name, got)
			}
			o, err := w.core.Order(t.Context(), name, p.Hold)
			w.must(err)
			if (o.State == cancelled) != is.isRefund {
				t.Errorf("%s: the order is %s", name, o.State)
			}
		}
	}
}

// Shops sell while they catch up on changes. Buyers are told of those after the first sale only.
func TestOnlyTheFirstSaleSetsWhatBuyersKnow(t *testing.T) {
	w := newWorld(t)
	w.unreportedEvent("show", "Hall", 2)
	w.set("show", stories["moved"].change())
	w.buy("show", "ann")
	w.report("show")
	w.work(w.shop(&crash{}))
	if got := w.told("ann@buyer.test"); got != nil {
		t.Errorf("of a change before the sale the buyer was told %q", got)
	}
	w.set("show", client.Settings{StartsAt: new(time.Now().AddDate(0, 3, 0))})
	w.buy("show", "ben") // in another shop
	w.work(w.shop(&crash{}))
	if got := w.told("ann@buyer.test"); !slices.Equal(got, []string{"New date for show"}) {
		t.Errorf("of a change between two sales the first buyer was told %q", got)
	}
}

// A cancelled event is put on sale again, sold, and cancelled once more before the shop has looked at it.
func TestABuyerOfAResumedEventIsPaidBack(t *testing.T) {
	w := newWorld(t)
	shop := w.shop(&crash{})
	shop.RefundAfter = time.Nanosecond
	w.event("show", "Hall", 2)
	w.set("show", client.Settings{State: cancelled})
	w.work(shop)
	w.must(shop.Watch(t.Context(), "show")) // a late payment
	w.revive("show")
	p := w.buyAt(shop, "show", "ann")
	w.set("show", client.Settings{State: cancelled})
	w.work(shop)
	if got := w.told("ann@buyer.test"); !slices.Equal(got, []string{"show has been cancelled"}) {
		t.Errorf("the buyer was told %q", got)
	}
	o, err := w.core.Order(t.Context(), "show", p.Hold)
	w.must(err)
	if o.State != cancelled {
		t.Errorf("the order is %s", o.State)
	}
}

// The refunds of the first cancellation are still to come when the event is sold and cancelled again.
func TestTheRefundsOfAResoldEventWaitTheirFullTime(t *testing.T) {
	w := newWorld(t)
	shop := w.shop(&crash{})
	shop.RefundAfter = time.Hour
	w.event("show", "Hall", 2)
	w.set("show", client.Settings{State: cancelled})
	w.work(shop)
	_, err := w.store.Exec(`update cancelled_events set due = due - 1800000, created = created - 1800000`)
	w.must(err)
	w.revive("show")
	w.buyAt(shop, "show", "ann")
	again := time.Now()
	w.set("show", client.Settings{State: cancelled})
	w.work(shop)
	if !w.refundsWaitUntil(again.Add(time.Hour)) {
		t.Error("the time of the first cancellation counts")
	}
}

// refundsWaitUntil reports whether the refunds of an event are scheduled, for that time or later.
func (w *world) refundsWaitUntil(at time.Time) bool {
	return len(w.list(`select event from cancelled_events where due >= $1`, at.UnixMilli())) == 1
}

// The cancellation is told together with an earlier change, whose delay is over.
func TestRefundsWaitTheirFullTimeAfterAnotherChange(t *testing.T) {
	w := newWorld(t)
	shop := w.shop(&crash{})
	w.event("show", "Hall", 2)
	w.work(shop)
	shop.Delay, shop.RefundAfter = time.Minute, time.Hour
	_, err := w.store.Exec(`update watched_events set differs_at = 1`)
	w.must(err)
	at := time.Now()
	w.set("show", client.Settings{State: cancelled})
	w.work(shop)
	if !w.refundsWaitUntil(at.Add(time.Hour)) {
		t.Error("the refunds begin early, or never")
	}
}

// Staff cancel an event that was sold again, before the shop has looked at it.
func TestALateLookDoesNotPutOffTheRefundsOfStaff(t *testing.T) {
	w := newWorld(t)
	shop := w.shop(&crash{})
	shop.RefundAfter = time.Hour
	w.event("show", "Hall", 2)
	w.set("show", client.Settings{State: cancelled})
	w.work(shop)
	w.revive("show")
	p := w.buyAt(shop, "show", "ann")
	w.must(w.store.Tx(sale.RefundEvent("show", time.Now())))
	w.set("show", client.Settings{State: cancelled})
	w.work(shop)
	o, err := w.core.Order(t.Context(), "show", p.Hold)
	w.must(err)
	if o.State != cancelled {
		t.Errorf("the order is %s", o.State)
	}
}

// An event is paused just when its refunds are due, and is cancelled again before buyers hear of it.
func TestAShortPauseDoesNotEndTheRefunds(t *testing.T) {
	w := newWorld(t)
	shop := w.shop(&crash{})
	shop.RefundAfter = time.Hour
	w.event("show", "Hall", 2)
	p := w.buy("show", "ann")
	for _, state := range []string{cancelled, "paused", cancelled} {
		w.set("show", client.Settings{State: state})
		w.work(shop)
		_, err := w.store.Exec(`update cancelled_events set due = 1, created = 1 where due is not null`)
		w.must(err)
		shop.Delay = time.Hour
	}
	w.work(shop)
	o, err := w.core.Order(t.Context(), "show", p.Hold)
	w.must(err)
	if o.State != cancelled {
		t.Errorf("the order is %s", o.State)
	}
}

// The second cancellation is reported during a look that still waits for the delay.
func TestARepeatedLookRemembersThatAnEventWasSoldAgain(t *testing.T) {
	w := newWorld(t)
	shop := w.shop(&crash{})
	w.event("show", "Hall", 2)
	w.set("show", client.Settings{State: cancelled})
	w.work(shop)
	w.revive("show")
	w.buy("show", "ann")
	shop.Delay = time.Hour
	q := shop.events()
	q.Do = func(ctx context.Context, task *jobs.Task) (jobs.Next, error) {
		w.set("show", client.Settings{State: cancelled})
		return shop.look(ctx, task)
	}
	q.Run(t.Context(), "show")
	shop.Delay = 0
	w.work(shop)
	if got := w.told("ann@buyer.test"); !slices.Equal(got, []string{"show has been cancelled"}) {
		t.Errorf("the buyer was told %q", got)
	}
}

func TestAnEventInheritsNothingFromADeletedOneOfItsName(t *testing.T) {
	w := newWorld(t)
	w.event("old", "Hall", 2)
	w.set("old", client.Settings{State: cancelled})
	w.work(w.shop(&crash{}))
	// The core deletes an event only after a day, so the row gets the name of an event that the core does not have.
	_, err := w.store.Exec(`update watched_events set event = 'show'`)
	w.must(err)
	deletion := []client.Change{{Event: "show", Type: client.ChangeEventDeleted}}
	w.must(w.store.Tx(func(tx *sql.Tx) error { return w.shop(&crash{}).Follow(t.Context(), tx, deletion) }))
	w.work(w.shop(&crash{}))
	w.unreportedEvent("show", "Hall", 2)
	w.buy("show", "ann")
	w.report("show")
	w.work(w.shop(&crash{}))
	if got := w.told("ann@buyer.test"); got != nil {
		t.Errorf("the buyer was told %q", got)
	}
	w.isPostponedFrom("show", nil)
}

func TestANoticeOfANewDateNeverShowsTheCachedOne(t *testing.T) {
	w := newWorld(t)
	w.event("show", "Small hall", 10)
	p, shop := w.buy("show", "ann"), w.shop(&crash{})
	if _, err := shop.Post.Tickets.Catalog.Event(t.Context(), "show"); err != nil { // a visitor fills the cache
		t.Fatal(err)
	}
	begins := time.Now().Add(99 * time.Hour).Truncate(time.Minute)
	w.set("show", client.Settings{StartsAt: &begins, DoorsOpenAt: &begins})
	x := &notice{event: "show", template: newsDate, purchase: p.ID}
	if err := shop.prepare(t.Context(), x); !errors.Is(err, errStale) && (err != nil || !x.of.StartsAt.Equal(begins)) {
		t.Errorf("the notice has the date %v, want %v or a pause: %v", x.of.StartsAt, begins, err)
	}
}

// isPostponedFrom checks an event's previous start; nil = it has the date that it always had.
func (w *world) isPostponedFrom(event string, want *time.Time) {
	w.t.Helper()
	shop := w.shop(&crash{})
	e, err := shop.Post.Tickets.Catalog.Event(w.t.Context(), event, client.Strong())
	if err != nil {
		w.t.Fatal(err)
	}
	got, err := shop.PostponedFrom(w.t.Context(), e)
	if err != nil || (got == nil) != (want == nil) || got != nil && !got.Equal(*want) {
		w.t.Errorf("%s was postponed from %v, want %v: %v", event, got, want, err)
	}
}

// A season ticket holder is reminded of each event, not of the first one only.
func TestSeasonTicketsAreRemindedOfEachEvent(t *testing.T) {
	w := newWorld(t)
	w.event("arena", "Arena", 10)
	begins, free := time.Now().AddDate(0, 1, 0), int64(0)
	for _, name := range []string{"cup:first", "cup:second"} {
		w.change(name, func(ctx context.Context) error {
			_, err := w.core.PutEvent(ctx, name, client.Settings{
				Chart: "arena", StartsAt: &begins, Currency: "CHF", Prices: map[string]int64{"1": 0}, State: "on_sale",
				TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "season", Price: &free}},
			})
			return err
		})
	}
	w.work(w.shop(&crash{}))
	p := &sale.Purchase{ID: "ann", Event: "cup:first", Language: "en"}
	p.Request.Season = &sale.SeasonRequest{Group: "cup", Type: "season", Events: []string{"first", "second"}}
	p.Request.Areas = []client.AreaQuantity{{Area: "Floor", Quantity: 1, Type: "season"}}
	shop, who := w.shop(&crash{}).Post.Tickets.Sale, sale.Person{Name: "Ann", Mail: "ann@buyer.test"}
	if err := errors.Join(shop.Start(t.Context(), p), shop.Checkout(t.Context(), p.ID, who)); err != nil {
		t.Fatal(err)
	}
	soon := time.Now().Add(12 * time.Hour)
	w.set("cup:second", client.Settings{StartsAt: &soon})
	w.work(w.shop(&crash{}))
	if _, err := w.store.Exec(`update watched_events set reminded = 0, due = 1 where event = 'cup:second'`); err != nil {
		t.Fatal(err)
	}
	w.work(w.shop(&crash{}))
	if got := w.told("ann@buyer.test"); !slices.Equal(got, []string{"New date for cup:second", "Reminder: cup:second"}) {
		t.Errorf("the buyer was told %q", got)
	}
}

func (w *world) erase(address string) {
	w.t.Helper()
	if _, err := personaldata.Erase(w.t.Context(), w.store, address, nameindex.HasName); err != nil {
		w.t.Fatal(err)
	}
}

// A change that is undone at once causes no notice.
func TestAChangeThatIsUndoneCausesNoNotice(t *testing.T) {
	w := newWorld(t)
	w.event("show", "Hall", 1)
	w.buy("show", "ann")
	shop := w.shop(&crash{})
	shop.Delay = time.Hour
	for _, state := range []string{cancelled, "paused"} {
		w.set("show", client.Settings{State: state})
		w.work(shop)
	}
	shop.Delay = 0
	w.set("show", client.Settings{State: "on_sale"})
	w.work(shop)
	if got := w.told("ann@buyer.test"); got != nil {
		t.Errorf("the buyer was told %v", got)
	}
}

// The organiser has set automatic refunds for cancelled events.
func TestACancelledEventIsPaidBack(t *testing.T) {
	w := newWorld(t)
	w.event("show", "Hall", 2)
	p := w.buy("show", "ann")
	shop := w.shop(&crash{})
	shop.RefundAfter = time.Hour
	w.set("show", client.Settings{State: cancelled})
	w.work(shop)
	state := func() string {
		t.Helper()
		o, err := w.core.Order(t.Context(), "show", p.Hold)
		if err != nil {
			t.Fatal(err)
		}
		return o.State
	}
	// Once it goes back, no mail about the order follows, so this one has to say that.
	says := func(want string) {
		t.Helper()
		x := &notice{event: "show", created: jobs.Now(), words: shop.Post.Tickets.Words("en")}
		x.purchase = w.list(`select purchase from purchases`)[0]
		x.order = &ticket.Order{Purchase: &sale.Purchase{Currency: "CHF"}}
		got, err := shop.aboutMoney(t.Context(), x, sale.RefundSplit{ByProvider: 100})
		if err != nil || !slices.Equal(got, []string{x.words.T(want), "The amount is CHF\u00a01.00."}) {
			t.Errorf("of the money it says %q, %v", got, err)
		}
	}
	if got := state(); got != "confirmed" {
		t.Errorf("at once the order is %s", got)
	}
	says("news_money")
	// It takes place after all, and is cancelled again: there is an hour from then on.
	_, err := w.store.Exec(`update cancelled_events set due = due - 1800000, created = created - 1800000, tries = 1`)
	w.must(err)
	again := time.Now()
	for _, state := range []string{"paused", cancelled} {
		w.set("show", client.Settings{State: state})
		w.work(shop)
	}
	if !w.refundsWaitUntil(again.Add(time.Hour)) {
		t.Error("the time of the first cancellation counts")
	}
	says("news_money")
	_, err = w.store.Exec(`update cancelled_events set tries = 1`) // the job has begun, and waits for another try
	w.must(err)
	says("news_refund")
	if _, err := w.store.Exec(`update cancelled_events set due = 1, tries = 0`); err != nil {
		t.Fatal(err)
	}
	says("news_refund")
	w.report("show") // another look puts nothing off
	w.work(shop)
	says("news_refund")
	if got := state(); got != cancelled {
		t.Errorf("later the order is %s", got)
	}
}

// For each free place some waiting subscribers are notified, the earliest first, and only if they have confirmed.
func TestPlacesAreFreeAgain(t *testing.T) {
	w := newWorld(t)
	w.event("show", "Hall", 1)
	p := w.buy("show", "ann")
	shop := w.shop(&crash{})
	names := []string{"a", "b", "c", "d", "e"}
	for i, name := range names {
		s := &Subscriber{Event: "show", Language: "en", Mail: name + "@waits.test"}
		for range 2 { // a double click asks once
			if err := shop.Subscribe(t.Context(), s); err != nil {
				t.Fatal(err)
			}
		}
		w.work(shop)
		question := w.box.Mails()[i]
		if name == "b" {
			continue
		}
		_, link, _ := strings.Cut(question.Text, "https://shop.test/news/")
		if err := shop.Decide(strings.TrimSpace(link), true); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := w.core.CancelOrder(t.Context(), "show", p.Hold); err != nil {
		t.Fatal(err)
	}
	freed := []client.Change{{Event: "show", Places: []client.ChangedPlace{{Was: "sold", Is: "free"}}}}
	for range 2 {
		if err := w.store.Tx(func(tx *sql.Tx) error { return shop.Follow(t.Context(), tx, freed) }); err != nil {
			t.Fatal(err)
		}
		w.work(shop)
	}
	for name, want := range map[string]int{"a": 2, "b": 1, "c": 2, "d": 2, "e": 1} {
		if got := w.told(name + "@waits.test"); len(got) != want {
			t.Errorf("%s was told %q", name, got)
		}
	}
	last := w.box.Mails()[len(w.box.Mails())-1]
	link := strings.TrimPrefix(last.Stop, "https://shop.test/news/")
	if err := shop.Decide(link, false); err != nil {
		t.Fatal(err)
	}
	if _, err := shop.Subscribed(t.Context(), link); !errors.Is(err, sql.ErrNoRows) {
		t.Errorf("who wants no more mails is still there: %v", err)
	}
}

// Visitors of the waiting room are told on their phones. A device that is gone is forgotten.
func TestVisitorsAreNotifiedBeforeTheirTurn(t *testing.T) {
	w := newWorld(t)
	w.event("show", "Hall", 100)
	_, err := w.core.PutRoom(t.Context(), "show", client.RoomSettings{Mode: "fifo"})
	if err == nil {
		_, err = w.core.PauseRoom(t.Context(), "show") // nobody is called, so nobody knows how fast it goes
	}
	if err != nil {
		t.Fatal(err)
	}
	shop := w.shop(&crash{})
	const visitors = nearPlaces + 5
	for i := range visitors {
		v, err := w.core.JoinRoom(t.Context(), "show", client.JoinRequest{})
		if err != nil {
			t.Fatal(err)
		}
		if i != 2 && i != visitors-1 {
			continue
		}
		s := &Subscriber{Event: "show", Language: "en", Device: w.phone.Subscription(), Visitor: v.Token}
		if err := shop.Subscribe(t.Context(), s); err != nil {
			t.Fatal(err)
		}
		const placed = `select subscriber from subscribers where place >= 0`
		for first := true; first || w.list(placed) == nil; first = false {
			w.lookAgain(shop) // nodes know new numbers a moment later
		}
	}
	w.lookAgain(shop)
	if got := w.titles(); !slices.Equal(got, []string{"Nearly your turn: show"}) {
		t.Errorf("the phone shows %q", got)
	}
	w.phone.Leave()
	if _, err := w.store.Exec(`update subscribers set told = 0, place = 0`); err != nil {
		t.Fatal(err)
	}
	w.lookAgain(shop)
	if left := w.list(`select subscriber from subscribers`); left != nil {
		t.Errorf("a phone that is gone is still to be told: %v", left)
	}
}

// lookAgain lets time pass, until all events are looked at.
func (w *world) lookAgain(shop *Notify) {
	w.t.Helper()
	if _, err := w.store.Exec(`update watched_events set due = 1`); err != nil {
		w.t.Fatal(err)
	}
	w.work(shop)
}

func TestNearEstimatesThePlacesCalledSoon(t *testing.T) {
	room := &client.Room{RatePerMinute: 300, Lanes: []client.LaneFigure{
		{Share: 1, CalledUpTo: 1000, Waiting: 8000, Present: 4000}, // half of them are passed over
		{Share: 2, CalledUpTo: 500, Waiting: 100, Present: 100},
		{Share: 7, CalledUpTo: 70},
	}}
	for lane, want := range []int64{1000 + 2*500, 500 + 1000, 70 + 1050} {
		if got := near(room, lane); got != want {
			t.Errorf("in lane %d up to %d, want %d", lane, got, want)
		}
	}
}

func TestNoticesGoToPushServicesOnly(t *testing.T) {
	good := shoptest.NewDevice(t).Subscription()
	for _, endpoint := range []string{
		"http://updates.push.services.mozilla.com/x", "https://10.0.0.1/x", "https://notmozilla.com/x",
	} {
		text := strings.Replace(good, "https://127.0.0.1", endpoint+"?", 1)
		if _, err := new(Push).read(text); !errors.Is(err, ErrNoDevice) {
			t.Errorf("%s: %v", endpoint, err)
		}
	}
	text := strings.Replace(good, "https://127.0.0.1", "https://updates.push.services.mozilla.com/?", 1)
	if _, err := new(Push).read(text); err != nil {
		t.Error(err)
	}
}
