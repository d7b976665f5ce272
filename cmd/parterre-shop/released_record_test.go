package main

import (
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/released"
	"github.com/parterre/parterre/httpapi/client"
)

// TestRecordReleaseTextKeys lists the texts that --texts can replace, each with the values that are put into it.
func TestRecordReleaseTextKeys(t *testing.T) {
	file := "internal/base/i18n/testdata/keys-" + released.Recording(t) + ".txt"
	texts, err := i18n.Load("")
	succeeds(t, err)
	value := regexp.MustCompile(`%.?`)
	var lines []string
	for key, text := range texts["de"] {
		lines = append(lines, strings.TrimSpace(key+" "+strings.Join(value.FindAllString(text, -1), "")))
	}
	slices.Sort(lines)
	succeeds(t, os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o600))
}

// TestRecordReleaseShop runs a shop through an evening, and keeps its database, its keys and its node's data directory.
func TestRecordReleaseShop(t *testing.T) {
	recordShop(t, "", func(t *testing.T, node string, stored *storedShop) *givenOut {
		return recordEvening(t, openAt(t, node, stored.use))
	})
}

// recordShop starts a node, lets use run a shop in front of it, and saves both as a fixture whose name has a prefix.
func recordShop(t *testing.T, prefix string, use func(t *testing.T, node string, stored *storedShop) *givenOut) {
	released.Recording(t)
	dir := t.TempDir()
	stored := newStoredShop(t, dir)
	t.Run("node", func(t *testing.T) {
		node := released.StartNode(t, filepath.Join(dir, "node"))
		api := plainClient(t, node)
		shoptest.OpenSale(t, api, 10, 300)
		shoptest.OpenSeason(t, api)
		begins := time.Date(2099, 5, 1, 19, 30, 0, 0, time.UTC) // so that no event is ever over
		for _, event := range append([]string{shoptest.Event, shoptest.Parking}, shoptest.Season...) {
			begins = begins.Add(time.Hour)
			if _, err := api.PatchEvent(t.Context(), event, client.Settings{StartsAt: &begins}); err != nil {
				t.Fatal(err)
			}
		}
		var given *givenOut
		if !t.Run("shop", func(t *testing.T) { given = use(t, node, stored) }) {
			return
		}
		released.WriteJSON(t, filepath.Join(dir, "given.json"), given)
		for _, name := range []string{"shop", "boss"} { // openAt makes them anew
			if _, err := api.As(given.OperatorKey).DeleteKey(t.Context(), name); err != nil {
				t.Fatal(err)
			}
		}
	})
	if stored.onPostgres {
		released.DumpPostgres(t, stored.database, filepath.Join(dir, "shop.sql"))
	}
	released.Save(t, prefix+stored.fixture(), released.Pack(t, dir))
}

// recordEvening uses the shop as buyers and staff do, and returns the links and tickets that they got.
func recordEvening(t *testing.T, s *street) *givenOut {
	given := &givenOut{Orders: map[string]*givenOrder{}, OperatorKey: s.key(t, "operator", "operator")}
	db, buyers := s.openBooks(t), map[string]*buyer{}
	olga := s.signIn(t, "/staff/orders", s.key(t, "olga", "box_office", "planner", "gate"))

	anna := newBuyer(t).buy(s, "anna", "3")
	anna.send("Return for a refund", url.Values{"ticket": anna.tickets()[:1]}).sees("to your original payment method")
	order := anna.at.String()
	offer := anna.send("Create a link", url.Values{"ticket": anna.tickets()[:1]}).link("/take/")
	buyers["ben"] = newBuyer(t).get(offer).send("Accept the tickets", who("ben")).sees("Your tickets")
	buyers["anna"] = anna.get(order)

	buyers["carla"] = newBuyer(t).choose(s, "2").sees("Add").send(">Add<", url.Values{"quantity": {"1"}}).
		sees("CHF\u00a0115.00").pay("carla")
	olga.find("carla").press("Other seats")
	olga.fill("New seat 1", "A-10-1")
	olga.fill("Why", "A pillar before her")
	olga.press("Change the seats")
	olga.sees("Row 10 · Seat 1")

	dora := newBuyer(t).get(s.shop + "/season/league/season")
	buyers["dora"] = dora.send("type:season", url.Values{"type:season": {"1"}}).pay("dora")

	fields := url.Values{"name": {"Zoë Müller"}, "mail": {"zoe@buyer.test"}, "letters": {"1"}}
	buyers["zoe"] = newBuyer(t).choose(s, "1").send("checkout", fields).
		send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets")
	consent := lettersPage.FindString(s.mail(t, "zoe@buyer.test", "Your tickets").Text)
	given.Letters = newBuyer(t).get(consent).send("Yes, email me", url.Values{}).sees("You are subscribed").at.Path
	olga.write("newsletter subscribers", "Spring").press("Send it to 1 reader")
	s.mail(t, "zoe@buyer.test", "Spring")

	olga.open("/staff/members")
	olga.fill("Email addresses", "mia@buyer.test")
	olga.fill("Until", "31 December 2099, 23:59")
	olga.press("Make them members")
	given.Membership = regexp.MustCompile(`/members/\S+`).FindString(s.mail(t, "mia@buyer.test", "Your membership").Text)

	booth := openBooth(t, s)
	buyBooth(t, booth)
	newBuyer(t).get(booth).sees("Sold out").askForPlaces("finn@buyer.test")
	newBuyer(t).get(s.question(t, "finn@buyer.test")).send("Yes", url.Values{}).sees("email you when tickets")
	s.openStall(t)
	s.setVAT(t)
	newBuyer(t).choose(s, "1").send("checkout", who("gil")).goToPayment() // this buyer never pays

	for name, b := range buyers {
		s.mail(t, name+"@buyer.test", "Your tickets")
		given.Orders[name] = &givenOrder{Path: b.at.Path, Tickets: b.get(b.at.String()).tickets()}
	}
	given.Code = ticket.Code(db.TicketSigner, shoptest.Event, given.Orders["zoe"].Tickets[0])
	_, given.PushKey = db.Push()
	ben := buyers["ben"]
	taking, err := url.Parse(ben.resolve(ben.send("Create a link", url.Values{"ticket": ben.tickets()}).link("/take/")))
	if err != nil {
		t.Fatal(err)
	}
	given.Offer = taking.RequestURI()
	given.Office = recordOffice(t, &house{s, db, olga})
	return given
}
