package operations

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/cmd/released"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/fakebeacon"
)

// venueFixture begins the names of the fixtures that TestRecordReleaseShopOfAVenue writes.
const venueFixture = "venue-"

// venueRoles has the role of each person whom the venue's admin has hired.
var venueRoles = map[string]string{"Carla": "box_office", "Paula": "planner", "Rita": "reader"}

// Today's shop goes on with a release's settings, people, closed books, orders and ballots.
func TestAReleasedVenueGoesOn(t *testing.T) {
	t.Parallel()
	fixture := venueFixture + (&e2e.StoredShop{OnPostgres: storetest.OnPostgres()}).Fixture()
	released.Each(t, fixture, func(t *testing.T, file string) {
		dir, out := released.Unpack(t, file), &givenOut{}
		released.ReadJSON(t, filepath.Join(dir, "given.json"), out)
		given, stored := out.Venue, e2e.NewStoredShop(t, dir)
		db, err := store.OpenAsIs(stored.Database, migrate(t, stored, dir), nil)
		e2e.Succeeds(t, err)
		checkSecrets(t, given, db) // before the shop deletes what has expired since the recording
		for _, renewal := range []string{
			`update staff_links set until = until - created + $1, created = $1 where until > 0`,
			`update greetings set created = $1`,
		} {
			_, err = db.Exec(renewal, time.Now().UnixMilli())
			e2e.Succeeds(t, err)
		}
		e2e.Succeeds(t, db.Close())

		s := open(t, stored, dir, out, e2e.AllowPasskeys, func(c *app.Config) { c.Beacon.Chain = fakebeacon.New().Chain })
		s.Shop = s.URL
		h := &e2e.House{Street: s, DB: s.OpenBooks(t), Olga: s.SignIn(t, "/staff/", out.OperatorKey)}
		e2e.NewBuyer(t).Get(s.Shop+"/terms").Says("New Playhouse", "Terms of the playhouse")
		checkPeople(t, given, &e2e.Team{Street: s, T: t, DB: h.DB})
		checkOrders(t, given, h)
		checkBooks(t, given, &e2e.Office{Street: s, PlainBrowser: h.Olga, DB: h.DB})
		checkBallots(t, given, s)
	})
}

func hashSealedValues(t *testing.T, db *store.Store) map[string]string {
	hashes := map[string]string{}
	for place, value := range e2e.SealedValues(t, db, 1) {
		hashes[place] = fmt.Sprintf("%x", sha256.Sum256([]byte(value)))
	}
	return hashes
}

func checkSealedValues(t *testing.T, recorded map[string]string, db *store.Store) {
	today := hashSealedValues(t, db)
	for place, hash := range recorded {
		if today[place] != hash {
			t.Errorf("the sealed value in %s is lost or changed", place)
		}
	}
}

func checkSecrets(t *testing.T, given *e2e.GivenByVenue, db *store.Store) {
	checkSealedValues(t, given.Sealed, db)
	saved, err := shopsettings.Read(t.Context(), db, db.Keys, nil)
	e2e.Succeeds(t, err)
	if key, webhookSecret := shopsettings.StripeKeys(saved); key != e2e.LiveKey || webhookSecret == "" {
		t.Errorf("Stripe's key is %q, and its webhook's secret %q", key, webhookSecret)
	}
	server, err := url.Parse(shopsettings.MailServer(saved))
	e2e.Succeeds(t, err)
	if password, _ := server.User.Password(); password != e2e.MailPassword {
		t.Errorf("the mail server is %s", server)
	}
}

func checkPeople(t *testing.T, given *e2e.GivenByVenue, m *e2e.Team) {
	olga := given.SignInWithPasskey(m.NewBrowser(t))
	olga.Open(e2e.TeamPath)
	olga.Says("Carla Muster", "Paula Muster", "Rita Muster", "Ines Muster", "Kurt Muster").Lacks("Rolf" + e2e.TeamDomain)
	keys := m.StaffKeys()
	for name, key := range given.People {
		hasRole := func(k client.Key) bool { return k.Key == key && slices.Contains(k.Roles, venueRoles[name]) }
		if !slices.ContainsFunc(keys, hasRole) {
			t.Errorf("%s has lost the role %s", name, venueRoles[name])
		}
	}
	m.Ask("Carla")
	link, _ := m.LastMail()
	m.Use(link).Says("Carla Muster")
	m.Use(m.Shop + given.InvitedByPerson).Says("Ines Muster")
	m.Use(m.Shop + given.InvitedByKey).Says("Kurt Muster")
}

func checkOrders(t *testing.T, given *e2e.GivenByVenue, h *e2e.House) {
	b := e2e.NewBuyer(t)
	for name, order := range given.Orders {
		got := b.Get(h.Shop + order.Path).Sees("Your tickets").Tickets()
		if len(got) == 0 || !slices.Equal(got, order.Tickets) {
			t.Errorf("%s had the tickets %v and has %v", name, order.Tickets, got)
		}
	}
	if status := b.Status(b.HTTP.Get(h.Shop + given.EndedOrder)); status != http.StatusNotFound {
		t.Errorf("the link of a corrected address is answered with %d", status)
	}
	b.Get(h.Shop + given.Present).Says("Enjoy it, Zoë")
	b.Get(h.Shop + given.Bound).Says("The code appears here")
	h.Cart(e2e.NewBuyer(t), "gig", "adult", "1").Send("checkout", e2e.Who("emil")).Says("more than the limit per person")
	e2e.NewBuyer(t).Get(h.AwaitSubscription(t, "Spring", 2)).
		Send("type:season", url.Values{"type:season-Spring": {"1"}}).Sees(e2e.Francs("79.00"))
	if room := b.Get(h.Shop + given.Guest).At; !strings.Contains(room.Fragment, "invitation=") {
		t.Errorf("the invitation to a waiting room leads to %s", room)
	}
}

// readClosedFiles returns the CSV files of the closed days.
func readClosedFiles(given *e2e.GivenByVenue, b *e2e.PlainBrowser) map[string]string {
	files := map[string]string{}
	for _, report := range e2e.ReportsOfJournal {
		b.Open("/staff/reports/" + report + "?as=csv&from=2020-01-01&until=" + given.ClosedUntil)
		files[report] = b.Says("CHF").Page
	}
	return files
}

func checkBooks(t *testing.T, given *e2e.GivenByVenue, o *e2e.Office) {
	o.Uploads(given.BankFile)
	o.Reads("Booked: 0. Listed for you: 0. Already known: 2.")
	next := o.Invoices("Egg", "1")
	o.MailSays(next, "Invoice R-0002")
	o.IsTill("Foyer")
	o.Open("/staff/till")
	o.Reads("Opening float CHF 12.00")
	o.Holds("1")
	o.Reads("In cash, rounded CHF 12.35")
	o.Open("/staff/reports/books")
	o.Says("The books are closed up to "+given.ClosedUntil, `"tickets" selected`, `value="2.6"`, `value="3200"`)
	for kind, want := range map[string]int64{"fee": 320, "payout": 5000} {
		if got := e2e.NumberOf(t, o.DB, `select sum(amount) from journal where kind = $1`, kind); got != want {
			t.Errorf("the provider's %s was %d and is %d", kind, want, got)
		}
	}
	today := readClosedFiles(given, o.PlainBrowser)
	for report, file := range given.ClosedFiles {
		was, is := strings.Split(file, "\n"), strings.Split(today[report], "\n")
		if storetest.OnPostgres() { // the server's collation orders the lines of one moment, and servers differ
			slices.Sort(was)
			slices.Sort(is)
		}

		if diff := cmp.Diff(was, is); diff != "" {
			t.Errorf("the closed days of the report %s have changed: %s", report, diff)
		}
	}
}

func checkBallots(t *testing.T, given *e2e.GivenByVenue, s *e2e.Street) {
	b := e2e.NewBuyer(t)
	b.Get(s.Shop + given.WonEntry).Says("You have bought")
	if diff := cmp.Diff(given.Draw, b.Get(s.Shop+"/b/derby/record.json").Page); diff != "" {
		t.Errorf("the record of a draw has changed: %s", diff)
	}
	b.Get(s.Shop+given.OpenEntry).Send("Yes, end", url.Values{}).Sees("Your entry has ended")
}
