package main

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/cmd/released"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/fakebeacon"
)

// venueFixture begins the names of the fixtures that TestRecordReleaseShopOfAVenue writes.
const venueFixture = "venue-"

// venueRoles has the role of each person whom the venue's admin has hired.
var venueRoles = map[string]string{"Carla": "box_office", "Paula": "planner", "Rita": "reader"}

// givenByVenue is what a released shop gave to its staff and customers. Links are without their host.
type givenByVenue struct {
	Sealed map[string]string // a hash of each sealed value, by column and row

	People                        map[string]string // the names of their keys
	InvitedByPerson, InvitedByKey string            // by the admin Olga, and by givenOut.OperatorKey
	Passkey                       ed25519.PrivateKey
	PasskeyUser                   string // the user handle that Olga's device keeps

	BankFile    string
	ClosedUntil string
	ClosedFiles map[string]string // by report

	Orders                            map[string]*givenOrder
	EndedOrder, Present, Bound, Guest string

	OpenEntry, WonEntry string
	Draw                string // the public record
}

// Today's shop goes on with a release's settings, people, closed books, orders and ballots.
func TestAReleasedVenueGoesOn(t *testing.T) {
	t.Parallel()
	fixture := venueFixture + (&storedShop{onPostgres: storetest.OnPostgres()}).fixture()
	released.Each(t, fixture, func(t *testing.T, file string) {
		dir, out := released.Unpack(t, file), &givenOut{}
		released.ReadJSON(t, filepath.Join(dir, "given.json"), out)
		given, stored := out.Venue, newStoredShop(t, dir)
		db, err := store.OpenAsIs(stored.database, stored.migrate(t, dir), nil)
		succeeds(t, err)
		given.checkSecrets(t, db) // before the shop deletes what has expired since the recording
		for _, renewal := range []string{
			`update staff_links set until = until - created + $1, created = $1 where until > 0`,
			`update greetings set created = $1`,
		} {
			_, err = db.Exec(renewal, time.Now().UnixMilli())
			succeeds(t, err)
		}
		succeeds(t, db.Close())

		s := stored.open(t, dir, out, allowPasskeys, func(c *config) { c.beacon.Chain = fakebeacon.New().Chain })
		s.shop = s.url
		h := &house{s, s.openBooks(t), s.signIn(t, "/staff/", out.OperatorKey)}
		newBuyer(t).get(s.shop+"/terms").says("New Playhouse", "Terms of the playhouse")
		given.checkPeople(t, &team{street: s, t: t, db: h.db})
		given.checkOrders(t, h)
		given.checkBooks(t, &office{s, h.olga, h.db})
		given.checkBallots(t, s)
	})
}

// allowPasskeys moves a shop to localhost, where passkeys need no certificate.
func allowPasskeys(c *config) { c.url = strings.Replace(c.url, "127.0.0.1", "localhost", 1) }

func hashSealedValues(t *testing.T, db *store.Store) map[string]string {
	hashes := map[string]string{}
	for place, value := range sealedValues(t, db, 1) {
		hashes[place] = fmt.Sprintf("%x", sha256.Sum256([]byte(value)))
	}
	return hashes
}

func (given *givenByVenue) checkSecrets(t *testing.T, db *store.Store) {
	today := hashSealedValues(t, db)
	for place, hash := range given.Sealed {
		if today[place] != hash {
			t.Errorf("the sealed value in %s is lost or changed", place)
		}
	}
	saved, err := shopsettings.Read(t.Context(), db, db.Keys, nil)
	succeeds(t, err)
	if key, webhookSecret := shopsettings.StripeKeys(saved); key != liveKey || webhookSecret == "" {
		t.Errorf("Stripe's key is %q, and its webhook's secret %q", key, webhookSecret)
	}
	server, err := url.Parse(shopsettings.MailServer(saved))
	succeeds(t, err)
	if password, _ := server.User.Password(); password != mailPassword {
		t.Errorf("the mail server is %s", server)
	}
}

func (given *givenByVenue) checkPeople(t *testing.T, m *team) {
	olga := given.signInWithPasskey(m.newBrowser(t))
	olga.open(teamPath)
	olga.says("Carla Muster", "Paula Muster", "Rita Muster", "Ines Muster", "Kurt Muster").lacks("Rolf" + teamDomain)
	keys := m.staffKeys()
	for name, key := range given.People {
		hasRole := func(k client.Key) bool { return k.Key == key && slices.Contains(k.Roles, venueRoles[name]) }
		if !slices.ContainsFunc(keys, hasRole) {
			t.Errorf("%s has lost the role %s", name, venueRoles[name])
		}
	}
	m.ask("Carla")
	link, _ := m.lastMail()
	m.use(link).says("Carla Muster")
	m.use(m.shop + given.InvitedByPerson).says("Ines Muster")
	m.use(m.shop + given.InvitedByKey).says("Kurt Muster")
}

// deviceChallenge is what the shop asks of a device that makes or has a passkey.
type deviceChallenge struct {
	State   string
	Options struct {
		Challenge string
		User      struct{ ID string }
	}
}

func readChallenge(b *plainBrowser, path string) (asked deviceChallenge) {
	answer, err := b.http.Get(b.shop + path)
	succeeds(b.t, err)
	defer answer.Body.Close()
	succeeds(b.t, json.NewDecoder(answer.Body).Decode(&asked))
	return asked
}

// signInWithPasskey answers the shop's challenge as Olga's device does (Web Authentication, 6.3.3).
func (given *givenByVenue) signInWithPasskey(b *plainBrowser) *plainBrowser {
	asked := readChallenge(b, "/staff/sign-in/challenge")
	host, presentAndVerified, counter := sha256.Sum256([]byte("localhost")), []byte{0x05}, make([]byte, 4)
	device := slices.Concat(host[:], presentAndVerified, counter)
	browser := fmt.Appendf(nil, `{"type":"webauthn.get","challenge":%q,"origin":%q}`, asked.Options.Challenge, b.shop)
	browserHash := sha256.Sum256(browser)
	signature := ed25519.Sign(given.Passkey, slices.Concat(device, browserHash[:]))
	text := base64.RawURLEncoding.EncodeToString
	answer := fmt.Sprintf(`{"id":%q,"rawId":%[1]q,"type":"public-key",
		"response":{"clientDataJSON":%q,"authenticatorData":%q,"signature":%q,"userHandle":%q}}`,
		text(given.Passkey.Public().(ed25519.PublicKey)), text(browser), text(device), text(signature), given.PasskeyUser)
	b.take(b.http.PostForm(b.shop+"/staff/sign-in/passkey", url.Values{"state": {asked.State}, "answer": {answer}}))
	return b
}

func (given *givenByVenue) checkOrders(t *testing.T, h *house) {
	b := newBuyer(t)
	for name, order := range given.Orders {
		got := b.get(h.shop + order.Path).sees("Your tickets").tickets()
		if len(got) == 0 || !slices.Equal(got, order.Tickets) {
			t.Errorf("%s had the tickets %v and has %v", name, order.Tickets, got)
		}
	}
	if status := b.status(b.http.Get(h.shop + given.EndedOrder)); status != http.StatusNotFound {
		t.Errorf("the link of a corrected address is answered with %d", status)
	}
	b.get(h.shop + given.Present).says("Enjoy it, Zoë")
	b.get(h.shop + given.Bound).says("The code appears here")
	h.cart(newBuyer(t), "gig", "adult", "1").send("checkout", who("emil")).says("more than the limit per person")
	newBuyer(t).get(h.awaitSubscription(t, "Spring", 2)).
		send("type:season", url.Values{"type:season-Spring": {"1"}}).sees(chf("79.00"))
	if room := b.get(h.shop + given.Guest).at; !strings.Contains(room.Fragment, "invitation=") {
		t.Errorf("the invitation to a waiting room leads to %s", room)
	}
}

// readClosedFiles returns the CSV files of the closed days.
func (given *givenByVenue) readClosedFiles(b *plainBrowser) map[string]string {
	files := map[string]string{}
	for _, report := range reportsOfJournal {
		b.open("/staff/reports/" + report + "?as=csv&from=2020-01-01&until=" + given.ClosedUntil)
		files[report] = b.says("CHF").page
	}
	return files
}

func (given *givenByVenue) checkBooks(t *testing.T, o *office) {
	o.uploads(given.BankFile)
	o.reads("Booked: 0. Listed for you: 0. Already known: 2.")
	next := o.invoices("Egg", "1")
	o.mailSays(next, "Invoice R-0002")
	o.isTill("Foyer")
	o.open("/staff/till")
	o.reads("Opening float CHF 12.00")
	o.holds("1")
	o.reads("In cash, rounded CHF 12.35")
	o.open("/staff/reports/books")
	o.says("The books are closed up to "+given.ClosedUntil, "tickets 2.6 = 3200")
	for kind, want := range map[string]int64{"fee": 320, "payout": 5000} {
		if got := numberOf(t, o.db, `select sum(amount) from journal where kind = $1`, kind); got != want {
			t.Errorf("the provider's %s was %d and is %d", kind, want, got)
		}
	}
	today := given.readClosedFiles(o.plainBrowser)
	for report, file := range given.ClosedFiles {
		if diff := cmp.Diff(file, today[report]); diff != "" {
			t.Errorf("the closed days of the report %s have changed: %s", report, diff)
		}
	}
}

func (given *givenByVenue) checkBallots(t *testing.T, s *street) {
	b := newBuyer(t)
	b.get(s.shop + given.WonEntry).says("You have bought")
	if diff := cmp.Diff(given.Draw, b.get(s.shop+"/b/derby/record.json").page); diff != "" {
		t.Errorf("the record of a draw has changed: %s", diff)
	}
	b.get(s.shop+given.OpenEntry).send("Yes, end", url.Values{}).sees("Your entry has ended")
}
