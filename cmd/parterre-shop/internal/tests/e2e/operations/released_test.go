package operations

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

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/cmd/released"
)

// rewrittenByMigrations names the tables and columns whose old values a migration changes on purpose, each with its
// reason.
var rewrittenByMigrations = []string{
	"webhook_positions.next_attempt",           // renamed
	"purchases.captured", "purchases.refunded", // the money of the till has moved to payments
}

// givenOut is what a released shop gave to buyers: links without their host, and tickets.
type givenOut struct {
	Orders                     map[string]*e2e.GivenOrder // by the name in the buyer's mail address
	Offer, Letters, Membership string
	Code                       string            // the QR code of zoe's ticket
	PushKey                    string            // browsers' subscriptions are bound to it
	OperatorKey                string            // an API key of the fixture's node
	Office                     *givenByOffice    // nil for 49a68660
	Venue                      *e2e.GivenByVenue // only in the fixtures of a venue
	Moved                      *givenAfterMove   // only in the fixtures of a shop that has moved in
}

// migrate brings the fixture's database to today's schema, and checks that every row is still there.
func migrate(t *testing.T, s *e2e.StoredShop, dir string) (keys *store.Keys) {
	t.Helper()
	open, columns := func(file string) (*sql.DB, error) { return sql.Open("sqlite", file) }, released.SQLiteColumns
	if s.OnPostgres {
		open, columns = salesdb.OpenPostgres, released.PostgresColumns
	}
	db, err := open(s.Database)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }()
	if s.OnPostgres {
		released.LoadPostgres(t, db, filepath.Join(dir, "shop.sql"))
	}
	checkRows := released.NoteRows(t, db, columns, rewrittenByMigrations...)
	if keys, err = store.ReadKeys(s.Keys); err != nil {
		t.Fatal(err)
	}
	migrated, err := store.Open(t.Context(), s.Database, keys, slog.New(slog.NewTextHandler(t.Output(), nil)))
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
	e2e.Succeeds(t, err)
	return keys
}

// startStoredNode starts the fixture's node, and returns an address for [e2e.OpenAt].
func startStoredNode(t *testing.T, dir, operatorKey string, changes ...func(*cluster.Config)) string {
	t.Helper()
	return e2e.Proxy(t, released.StartNode(t, filepath.Join(dir, "node"), changes...),
		func(_ http.ResponseWriter, r *http.Request) bool {
			if r.URL.Path == "/v1/keys/boss" { // OpenAt expects a cluster without keys
				r.Header.Set("Authorization", "Bearer "+operatorKey)
			}
			return false
		})
}

// open starts today's shop in front of the fixture's node.
func open(t *testing.T, s *e2e.StoredShop, dir string, given *givenOut, changes ...func(*app.Config)) *e2e.Street {
	t.Helper()
	node := startStoredNode(t, dir, given.OperatorKey)
	return e2e.OpenAt(t, node, func(c *app.Config) {
		s.Use(c)
		for _, change := range changes {
			change(c)
		}
	})
}

// Today's shop starts on the database and keys of each release: every row is kept, and every link and ticket that was
// given out still works.
func TestAReleasedShopGoesOn(t *testing.T) {
	t.Parallel()
	fixture := (&e2e.StoredShop{OnPostgres: storetest.OnPostgres()}).Fixture()
	released.Each(t, fixture, func(t *testing.T, file string) {
		dir := released.Unpack(t, file)
		var given givenOut
		released.ReadJSON(t, filepath.Join(dir, "given.json"), &given)
		stored := e2e.NewStoredShop(t, dir)
		if _, public := migrate(t, stored, dir).Push(); public != given.PushKey {
			t.Errorf("the key for push services was %s and is %s", given.PushKey, public)
		}
		s := open(t, stored, dir, &given)
		checkOpened(t, s.OpenBooks(t))
		olga := s.SignIn(t, "/staff/orders", s.Key(t, "today", "box_office", "gate"))
		for name, order := range given.Orders {
			b := e2e.NewBuyer(t).Get(s.Shop + order.Path).Sees("Your tickets")
			if got := b.Tickets(); len(got) == 0 || !slices.Equal(got, order.Tickets) {
				t.Errorf("%s had the tickets %v and has %v", name, order.Tickets, got)
			}
			olga.Find(order.Tickets[0]).Sees(name + "@buyer.test")
			number := sale.ShortNumber(b.CartID())
			olga.Find(strings.ToLower(strings.ReplaceAll(number, "-", " "))).Says(name+"@buyer.test", "History")
			olga.Get(s.Shop + "/staff/orders").Says(number)
		}
		for _, text := range []string{"Müller", "Mueller zoe", "zoe@buyer.test"} {
			olga.Find(text).Sees("Zoë Müller")
		}
		olga.Find("carla").Sees("A pillar before her")
		olga.Find(given.Orders["anna"].Tickets[0]).Sees("Refunded: CHF\u00a050.00")
		if paper := e2e.NewBuyer(t).Get(s.Shop + given.Orders["zoe"].Path).
			File("tickets.pdf"); !strings.HasPrefix(paper, "%PDF") {
			t.Error("an old order has no tickets to print")
		}
		var answers []struct{ Good bool }
		scans := []map[string]string{{"id": "first", "code": given.Code, "gate": "N1"}}
		if err := s.NewSteward(t, "stella").Exchange(scans, &answers); err != nil || len(answers) != 1 || !answers[0].Good {
			t.Errorf("the gate refuses a ticket that was printed before the upgrade: %v, %v", answers, err)
		}
		e2e.NewBuyer(t).Get(s.Shop + given.Letters).Sees("You are subscribed")
		e2e.NewBuyer(t).Get(s.Shop + given.Membership).Sees("prices and seats for members")
		e2e.NewBuyer(t).Get(s.Shop+given.Offer).Send("Accept the tickets", e2e.Who("hans")).Sees("Your tickets")
		e2e.NewBuyer(t).Get(s.Shop+"/e/"+shoptest.Event).Send("quantity", url.Values{"quantity": {"1"}}).Pay("ida")
		if given.Office != nil {
			given.Office.stillHolds(t, s)
		}
	})
}

func TestAnUpgradedShopStaysOpenAndGetsTasks(t *testing.T) {
	t.Parallel()
	released.Each(t, (&e2e.StoredShop{OnPostgres: storetest.OnPostgres()}).Fixture(), func(t *testing.T, file string) {
		dir, given := released.Unpack(t, file), &givenOut{}
		released.ReadJSON(t, filepath.Join(dir, "given.json"), given)
		stored := e2e.NewStoredShop(t, dir)
		migrate(t, stored, dir)
		s := open(t, stored, dir, given)
		e2e.Succeeds(t, shopsettings.BeginClosed(t.Context(), s.OpenBooks(t)))
		if shop := s.Parts(t); shop.House.IsClosed || given.Office != nil && shop.Tickets.InvoiceZone == nil {
			t.Errorf("closed: %v; the zone of its invoices: %p", shop.House.IsClosed, shop.Tickets.InvoiceZone)
		}
		e2e.NewBuyer(t).Get(s.Shop+"/e/"+shoptest.Event).Send("quantity", url.Values{"quantity": {"1"}}).Pay("ida")
		s.SignIn(t, "/staff/payments", given.OperatorKey).Says("How customers pay")
		paula := s.SignIn(t, "/staff/", s.Key(t, "paula", "planner"))
		paula.Says("Terms and privacy").Lacks("Get ready to sell")
		paula.Press("Add the texts")
		paula.Fills("Terms (en)", "Ours", "Privacy (en)", "Yours")
		paula.Press("Save")
		paula.Get(s.Shop + "/staff/").Lacks("Terms and privacy")
	})
}
