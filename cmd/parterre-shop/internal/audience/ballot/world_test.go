package ballot

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/waitroom/beacon"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/fakebeacon"
)

const (
	friday, saturday = "blue-hour-fri", "blue-hour-sat"
	// round1000 is a real signature of quicknet.
	round1000 = "b44679b9a59af2ec876b1a6b1ad52ea9b1615fc3982b19576350f93447cb1125e342b73a8dd2bacbe47e4b6b63ed5e39"
	day       = 24 * time.Hour
)

var (
	draws = beacon.Quicknet().TimeOf(1000)
	usual = Settings{Opens: draws.Add(-8 * day), Closes: draws.Add(-day), Draws: draws, OfferHours: 24}
	quiet = slog.New(slog.DiscardHandler)
)

// world is a show with two dates, a node, a database, a mail server, a beacon, and a clock that stands still.
type world struct {
	*Ballots
	t                     *testing.T
	ctx                   context.Context
	db                    *store.Store
	database, secret      string
	node, smtp, beaconURL string
	core                  *client.Client
	box                   fakesmtp.Mailbox
	seen                  int // mails
	fake                  *fakebeacon.Beacon
	clock                 atomic.Int64
	name                  string // of the ballot
}

// got returns a value, and panics for an error.
func got[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func (w *world) ok(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// is compares two values as they are printed.
func (w *world) is(what string, has, want any) {
	w.t.Helper()
	if fmt.Sprint(has) != fmt.Sprint(want) {
		w.t.Errorf("%s: got %v, want %v", what, has, want)
	}
}

func (w *world) refused(err error, field, text string) {
	w.t.Helper()
	if r, is := errors.AsType[*i18n.Refusal](err); !is || r.Field != field || !strings.Contains(r.Error(), text) {
		w.t.Errorf("got %v (%#v), want a refusal at %q with %q", err, err, field, text)
	}
}

func openStore(t *testing.T, database, secrets string) *store.Store {
	db := got(store.Open(t.Context(), database, got(store.ParseKeys([]byte(secrets))), quiet))
	t.Cleanup(func() { _ = db.Close() })
	return db
}

// newWorld returns a world whose ballot has just opened.
func newWorld(t *testing.T) *world {
	t.Parallel()
	w := &world{t: t, ctx: t.Context(), node: shoptest.StartEmptyNode(t), fake: fakebeacon.New()}
	w.database, w.secret = storetest.Database(t), store.NewSecret()
	w.db = openStore(t, w.database, w.secret)
	mails := got((&net.ListenConfig{}).Listen(w.ctx, "tcp", "127.0.0.1:0"))
	go w.box.Serve(mails)
	w.fake.Now = func() time.Time { return time.UnixMilli(w.clock.Load()) }
	drand := httptest.NewServer(w.fake)
	t.Cleanup(func() { _ = mails.Close(); drand.Close() })
	w.smtp, w.beaconURL = mails.Addr().String(), drand.URL
	w.Ballots = w.shop(nil)
	w.core = w.Post.Tickets.Catalog.Core
	got(w.core.PutChart(w.ctx, "hall", client.Drawing(`{"categories": [{"key": "1"}, {"key": "empty"}],
		"sections": [{"key": "A", "category": "1", "rows": [{"key": "1", "seats": {"count": 20, "dx": 1}}]}]}`)))
	w.open("blue-hour")
	return w
}

func (w *world) shop(network *http.Client) *Ballots {
	core := got(client.New(client.Options{Endpoints: []string{w.node}, HTTP: network}))
	server := got(mailer.Dial("smtp://" + w.smtp))
	w.t.Cleanup(func() { core.Close(); server.CloseIdle() })
	tickets := &ticket.Maker{
		Catalog: &catalog.Catalog{Core: core, Store: w.db}, URL: "https://shop.test", Zone: time.UTC,
		Sale: salestub.Complete(&sale.Sale{Store: w.db}),
	}
	return &Ballots{
		Post:   &mailer.Post{Store: w.db, Tickets: tickets, From: "office@shop.test", Server: server, Log: quiet},
		Log:    slog.New(slog.NewTextHandler(w.t.Output(), nil)),
		Source: Source{URL: w.beaconURL, Chain: w.fake.Chain, Now: w.fake.Now},
	}
}

// open creates a show with two dates and a ballot, which becomes the world's.
func (w *world) open(show string) {
	w.name = show
	w.clock.Store(usual.Opens.UnixMilli())
	w.date(show+"-fri", "/"+show, nil)
	w.date(show+"-sat", "/"+show, nil)
	w.ok(w.save(show+"-fri", usual))
}

func (w *world) date(key, show string, change func(*client.Settings)) {
	s := client.Settings{
		Chart: "hall", Name: new("Blue Hour"), StartsAt: new(time.Now().Add(30 * day)), Currency: "CHF", State: "on_sale",
		Prices: map[string]int64{"1": 8500, "empty": 100}, MaxPlacesPerBuyer: new(4),
	}
	if change != nil {
		change(&s)
	}
	got(w.core.PutEvent(w.ctx, key, s))
	w.ok(shows.Show{DateOf: show}.Save(w.db, key, shows.DateOfColumn))
}

func (w *world) event(key string) *catalog.Event {
	return got(w.Post.Tickets.Catalog.Event(w.ctx, key, client.Strong()))
}

func (w *world) save(event string, to Settings) error { return w.Save(w.ctx, w.event(event), to, nil) }

func (w *world) ballot() *Ballot { return got(w.Named(w.ctx, w.name)) }

func (w *world) record() *beacon.Record { return got(w.Record(w.ctx, w.ballot())) }

func (w *world) entry(number uint64) *Entry { return got(w.Numbered(w.ctx, w.ballot(), number)) }

func (w *world) count(from string) string {
	return got(w.db.Texts(w.ctx, `select count(*) from `+from))[0]
}

// at sets the clock to each of some times, and lets the shop work.
func (w *world) at(times ...time.Time) {
	for _, t := range times {
		w.clock.Store(t.UnixMilli())
		w.ok(w.Look(w.ctx, w.name))
	}
}

func (w *world) request(address string) *Request {
	wish := Wish{Dates: []string{w.name + "-fri", w.name + "-sat"}, Quantity: 2, Category: "1", Name: address}
	return &Request{Wish: wish, Address: address, Language: "en"}
}

// ask sends a form, and returns the entry of its mailbox.
func (w *world) ask(r *Request) *Entry {
	w.t.Helper()
	w.ok(w.Enter(w.ctx, w.ballot(), r))
	return got(w.ByID(w.ctx, got(w.db.Texts(w.ctx, `select entry from entries where ballot = $1 and mailbox = $2`,
		w.name, w.hash(mailaddr.NarrowMailbox(r.Address))))[0]))
}

// enter confirms entries of a domain, with different names, and drops their mails.
func (w *world) enter(count int, domain string) {
	for i := range count {
		w.ok(w.Confirm(w.ctx, w.ask(w.request(fmt.Sprintf("%c@%s", 'a'+i, domain)))))
	}
	w.ok(w.db.ExecTx(`delete from entry_mails`))
}

// deliver lets a shop send the mails that are due.
func (w *world) deliver(s *Ballots) {
	for _, id := range got(w.db.Texts(w.ctx, `select mail from entry_mails where due is not null order by due`)) {
		s.Mails().Run(w.ctx, id)
	}
}

// mails sends what is due, and returns the new mails, of which there must be so many.
func (w *world) mails(want int) []*fakesmtp.Mail {
	w.t.Helper()
	w.deliver(w.Ballots)
	fresh := w.box.Mails()[w.seen:]
	w.seen += len(fresh)
	if len(fresh) != want {
		w.t.Fatalf("%d mails came, want %d", len(fresh), want)
	}
	return fresh
}

func (w *world) says(m *fakesmtp.Mail, texts ...string) {
	w.t.Helper()
	for _, text := range texts {
		if !strings.Contains(m.To+m.Subject+m.Text, text) {
			w.t.Errorf("the mail lacks %q: %s\n%s", text, m.Subject, m.Text)
		}
	}
}

// backUp copies the tables of ballots, and returns a function that restores them.
func (w *world) backUp() (restore func()) {
	var back []func(*sql.Tx) error
	for _, table := range []string{"ballots", "ballot_dates", "entries", "set_aside", "entry_mails"} {
		copied := table + rand.Text()
		w.ok(w.db.ExecTx(`create table ` + copied + ` as select * from ` + table))
		back = append(back, store.Statement(`delete from `+table),
			store.Statement(`insert into `+table+` select * from `+copied))
	}
	return func() { w.ok(w.db.Tx(store.InOrder(back...))); w.Ballots = w.shop(nil) }
}
