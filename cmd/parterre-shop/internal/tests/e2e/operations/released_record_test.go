package operations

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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/released"
	"github.com/parterre/parterre/httpapi/client"
)

// TestRecordReleaseTextKeys lists the texts that --texts can replace, each with the values that are put into it.
func TestRecordReleaseTextKeys(t *testing.T) {
	file := e2e.InRepository("cmd/parterre-shop/internal/base/i18n/testdata/keys-" + released.Recording(t) + ".txt")
	texts, err := i18n.Load("")
	e2e.Succeeds(t, err)
	value := regexp.MustCompile(`%.?`)
	var lines []string
	for key, text := range texts["de"] {
		lines = append(lines, strings.TrimSpace(key+" "+strings.Join(value.FindAllString(text, -1), "")))
	}
	slices.Sort(lines)
	e2e.Succeeds(t, os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o600))
}

// TestRecordReleaseShop runs a shop through an evening, and keeps its database, its keys and its node's data directory.
func TestRecordReleaseShop(t *testing.T) {
	recordShop(t, "", func(t *testing.T, node string, stored *e2e.StoredShop) *givenOut {
		return recordEvening(t, e2e.OpenAt(t, node, stored.Use))
	})
}

// recordShop starts a node, lets use run a shop in front of it, and saves both as a fixture whose name has a prefix.
func recordShop(t *testing.T, prefix string, use func(t *testing.T, node string, stored *e2e.StoredShop) *givenOut) {
	released.Recording(t)
	dir := t.TempDir()
	stored := e2e.NewStoredShop(t, dir)
	t.Run("node", func(t *testing.T) {
		node := released.StartNode(t, filepath.Join(dir, "node"))
		api := e2e.PlainClient(t, node)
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
	if stored.OnPostgres {
		released.DumpPostgres(t, stored.Database, filepath.Join(dir, "shop.sql"))
	}
	released.Save(t, prefix+stored.Fixture(), released.Pack(t, dir))
}

// recordEvening uses the shop as buyers and staff do, and returns the links and tickets that they got.
func recordEvening(t *testing.T, s *e2e.Street) *givenOut {
	given := &givenOut{Orders: map[string]*e2e.GivenOrder{}, OperatorKey: s.Key(t, "operator", "operator")}
	db, buyers := s.OpenBooks(t), map[string]*e2e.Buyer{}
	olga := s.SignIn(t, "/staff/orders", s.Key(t, "olga", "box_office", "planner", "gate"))

	anna := e2e.NewBuyer(t).Buy(s, "anna", "3")
	anna.Send("Return for a refund", url.Values{"ticket": anna.Tickets()[:1]}).Sees("to your original payment method")
	order := anna.At.String()
	offer := anna.Send("Create a link", url.Values{"ticket": anna.Tickets()[:1]}).Link("/take/")
	buyers["ben"] = e2e.NewBuyer(t).Get(offer).Send("Accept the tickets", e2e.Who("ben")).Sees("Your tickets")
	buyers["anna"] = anna.Get(order)

	buyers["carla"] = e2e.NewBuyer(t).Choose(s, "2").Sees("Add").Send(">Add<", url.Values{"quantity": {"1"}}).
		Sees("CHF\u00a0115.00").Pay("carla")
	olga.Find("carla").Press("Other seats")
	olga.Fill("New seat 1", "A-10-1")
	olga.Fill("Why", "A pillar before her")
	olga.Press("Change the seats")
	olga.Sees("Row 10 · Seat 1")

	dora := e2e.NewBuyer(t).Get(s.Shop + "/season/league/season")
	buyers["dora"] = dora.Send("type:season", url.Values{"type:season": {"1"}}).Pay("dora")

	fields := url.Values{"name": {"Zoë Müller"}, "mail": {"zoe@buyer.test"}, "letters": {"1"}}
	buyers["zoe"] = e2e.NewBuyer(t).Choose(s, "1").Send("checkout", fields).
		Send("card", url.Values{"card": {fakestripe.Good}}).Sees("Your tickets")
	consent := e2e.LettersPage.FindString(s.Mail(t, "zoe@buyer.test", "Your tickets").Text)
	given.Letters = e2e.NewBuyer(t).Get(consent).Send("Yes, email me", url.Values{}).Sees("You are subscribed").At.Path
	olga.Write("newsletter subscribers", "Spring").Press("Send it to 1 reader")
	s.Mail(t, "zoe@buyer.test", "Spring")

	olga.Open("/staff/members")
	olga.Fill("Email addresses", "mia@buyer.test")
	olga.Fill("Until", "31 December 2099, 23:59")
	olga.Press("Make them members")
	given.Membership = regexp.MustCompile(`/members/\S+`).FindString(s.Mail(t, "mia@buyer.test", "Your membership").Text)

	booth := e2e.OpenBooth(t, s)
	e2e.BuyBooth(t, booth)
	e2e.NewBuyer(t).Get(booth).Sees("Sold out").AskForPlaces("finn@buyer.test")
	e2e.NewBuyer(t).Get(s.Question(t, "finn@buyer.test")).Send("Yes", url.Values{}).Sees("email you when tickets")
	s.OpenStall(t)
	s.SetVAT(t)
	e2e.NewBuyer(t).Choose(s, "1").Send("checkout", e2e.Who("gil")).GoToPayment() // this buyer never pays

	for name, b := range buyers {
		s.Mail(t, name+"@buyer.test", "Your tickets")
		given.Orders[name] = &e2e.GivenOrder{Path: b.At.Path, Tickets: b.Get(b.At.String()).Tickets()}
	}
	given.Code = ticket.Code(db.TicketSigner, shoptest.Event, given.Orders["zoe"].Tickets[0])
	_, given.PushKey = db.Push()
	ben := buyers["ben"]
	taking, err := url.Parse(ben.Resolve(ben.Send("Create a link", url.Values{"ticket": ben.Tickets()}).Link("/take/")))
	if err != nil {
		t.Fatal(err)
	}
	given.Offer = taking.RequestURI()
	given.Office = recordOffice(t, &e2e.House{Street: s, DB: db, Olga: olga})
	return given
}
