package main

import (
	"database/sql"
	"log/slog"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/cmd/released"
	"github.com/parterre/parterre/httpapi/client"
)

// rewrittenByMigrations names the tables and columns whose old values a migration changes on purpose, each with its
// reason.
var rewrittenByMigrations = []string{
	"purchases.captured", "purchases.refunded", // the money of the till has moved to payments
}

// givenOut is what a released shop gave to buyers: links without their host, and tickets.
type givenOut struct {
	Orders                     map[string]*givenOrder // by the name in the buyer's mail address
	Offer, Letters, Membership string
	Code                       string         // the QR code of zoe's ticket
	PushKey                    string         // browsers' subscriptions are bound to it
	OperatorKey                string         // an API key of the fixture's node
	Office                     *givenByOffice // nil for 49a68660
	Venue                      *givenByVenue  // only in the fixtures of a venue
}

type givenOrder struct {
	Path    string
	Tickets []string
}

// storedShop is where a shop's fixture keeps its database and keys.
type storedShop struct {
	database, keys string
	onPostgres     bool
}

func newStoredShop(t *testing.T, dir string) *storedShop {
	s := &storedShop{database: filepath.Join(dir, "shop.db"), keys: filepath.Join(dir, "shop.keys")}
	if storetest.OnPostgres() {
		s.database, s.onPostgres = storetest.Empty(t), true
	}
	return s
}

func (s *storedShop) use(c *config) { c.database, c.keys = s.database, s.keys }

func (s *storedShop) fixture() string {
	if s.onPostgres {
		return "postgres.tar.gz"
	}
	return "sqlite.tar.gz"
}

func plainClient(t *testing.T, node string) *client.Client {
	t.Helper()
	api, err := client.New(client.Options{Endpoints: []string{node}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(api.Close)
	return api
}

// migrate brings the fixture's database to today's schema, and checks that every row is still there.
func (s *storedShop) migrate(t *testing.T, dir string) (keys *store.Keys) {
	t.Helper()
	open, columns := func(file string) (*sql.DB, error) { return sql.Open("sqlite", file) }, released.SQLiteColumns
	if s.onPostgres {
		open, columns = salesdb.OpenPostgres, released.PostgresColumns
	}
	db, err := open(s.database)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }()
	if s.onPostgres {
		released.LoadPostgres(t, db, filepath.Join(dir, "shop.sql"))
	}
	checkRows := released.NoteRows(t, db, columns, rewrittenByMigrations...)
	if keys, err = store.ReadKeys(s.keys); err != nil {
		t.Fatal(err)
	}
	migrated, err := store.Open(t.Context(), s.database, keys, slog.New(slog.NewTextHandler(t.Output(), nil)))
	if err != nil {
		t.Fatal(err)
	}
	if err := migrated.Close(); err != nil {
		t.Fatal(err)
	}
	checkRows()
	// A fixture's unpaid invoice would lapse as soon as the shop starts, once its day has passed.
	_, err = db.Exec(`update purchases set pay_until = $1 where billing != '' and outstanding > 0 and pay_until > 0`,
		time.Now().AddDate(0, 0, 14).UnixMilli())
	succeeds(t, err)
	return keys
}

// open starts today's shop in front of the fixture's node.
func (s *storedShop) open(t *testing.T, dir string, given *givenOut, changes ...func(*config)) *street {
	t.Helper()
	node := proxy(t, released.StartNode(t, filepath.Join(dir, "node")), func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/v1/keys/boss" { // openAt expects a cluster without keys
			r.Header.Set("Authorization", "Bearer "+given.OperatorKey)
		}
		return false
	})
	return openAt(t, node, func(c *config) {
		s.use(c)
		for _, change := range changes {
			change(c)
		}
	})
}

// Today's shop starts on the database and keys of each release: every row is kept, and every link and ticket that was
// given out still works.
func TestAReleasedShopGoesOn(t *testing.T) {
	t.Parallel()
	fixture := (&storedShop{onPostgres: storetest.OnPostgres()}).fixture()
	released.Each(t, fixture, func(t *testing.T, file string) {
		dir := released.Unpack(t, file)
		var given givenOut
		released.ReadJSON(t, filepath.Join(dir, "given.json"), &given)
		stored := newStoredShop(t, dir)
		if _, public := stored.migrate(t, dir).Push(); public != given.PushKey {
			t.Errorf("the key for push services was %s and is %s", given.PushKey, public)
		}
		s := stored.open(t, dir, &given)
		checkOpened(t, s.openBooks(t))
		olga := s.signIn(t, "/staff/orders", s.key(t, "today", "box_office", "gate"))
		for name, order := range given.Orders {
			b := newBuyer(t).get(s.shop + order.Path).sees("Your tickets")
			if got := b.tickets(); len(got) == 0 || !slices.Equal(got, order.Tickets) {
				t.Errorf("%s had the tickets %v and has %v", name, order.Tickets, got)
			}
			olga.find(order.Tickets[0]).sees(name + "@buyer.test")
		}
		for _, text := range []string{"Müller", "Mueller zoe", "zoe@buyer.test"} {
			olga.find(text).sees("Zoë Müller")
		}
		olga.find("carla").sees("A pillar before her")
		olga.find(given.Orders["anna"].Tickets[0]).sees("Refunded: CHF\u00a050.00")
		if paper := newBuyer(t).get(s.shop + given.Orders["zoe"].Path).file("tickets.pdf"); !strings.HasPrefix(paper, "%PDF") {
			t.Error("an old order has no tickets to print")
		}
		var answers []struct{ Good bool }
		scans := []map[string]string{{"id": "first", "code": given.Code, "gate": "N1"}}
		if err := s.newSteward(t, "stella").exchange(scans, &answers); err != nil || len(answers) != 1 || !answers[0].Good {
			t.Errorf("the gate refuses a ticket that was printed before the upgrade: %v, %v", answers, err)
		}
		newBuyer(t).get(s.shop + given.Letters).sees("You are subscribed")
		newBuyer(t).get(s.shop + given.Membership).sees("prices and seats for members")
		newBuyer(t).get(s.shop+given.Offer).send("Accept the tickets", who("hans")).sees("Your tickets")
		newBuyer(t).get(s.shop+"/e/"+shoptest.Event).send("quantity", url.Values{"quantity": {"1"}}).pay("ida")
		if given.Office != nil {
			given.Office.stillHolds(t, s)
		}
	})
}
