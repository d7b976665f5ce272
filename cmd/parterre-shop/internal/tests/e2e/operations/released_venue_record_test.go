package operations

import (
	"crypto/ed25519"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/retire"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/fakebeacon"
)

// TestRecordReleaseShopOfAVenue records a shop that was set up in its pages, and whose staff sign in as people.
func TestRecordReleaseShopOfAVenue(t *testing.T) {
	recordShop(t, venueFixture, func(t *testing.T, node string, stored *e2e.StoredShop) *givenOut {
		drand := fakebeacon.New()
		ballots := &e2e.BallotHouse{T: t, Chain: drand.Chain}
		drand.Now = func() time.Time { return time.Now().Add(time.Duration(ballots.Ahead.Load())) }
		beacon := httptest.NewServer(drand)
		t.Cleanup(beacon.Close)
		s := e2e.OpenBare(t, node, func(c *app.Config) {
			stored.Use(c)
			e2e.AllowPasskeys(c)
			c.Beacon = ballot.Source{URL: beacon.URL, Chain: drand.Chain, Now: drand.Now}
		})
		s.Shop = s.URL
		operatorKey := s.Key(t, "operator", "operator", "planner", "box_office")
		s.Admin = s.SignIn(t, "/staff/", operatorKey)
		recordSettings(s)

		given, h := &e2e.GivenByVenue{}, &e2e.House{Street: s.Street, DB: s.DB, Olga: s.Admin}
		o := &e2e.Office{Street: s.Street, PlainBrowser: s.Admin, DB: s.DB}
		recordClosedMonth(t, given, o)
		recordOrders(t, given, h)
		recordGuest(t, given, h)
		recordRetiredEvent(t, h)
		ballots.House = h
		recordBallots(t, given, ballots)
		recordPeople(t, given, s)
		h.Becomes(t, 2, `select count(*) from purchases where step not in ('done', 'failed')`) // a cart and an offer
		s.Stop()
		given.Sealed = hashSealedValues(t, s.DB)
		return &givenOut{OperatorKey: operatorKey, Venue: given}
	})
}

// inFarFuture dates an event so that it is never over.
func inFarFuture(s *client.Settings) { s.StartsAt = new(time.Date(2099, 6, 1, 19, 30, 0, 0, time.UTC)) }

func recordSettings(s *e2e.BareShop) {
	s.Admin.Sets("/staff/organisation", e2e.Playhouse...)
	s.Admin.Sets("/staff/legal", "Terms (en)", "Terms of the playhouse", "Privacy (en)", "Privacy at the playhouse")
	s.Admin.Sets("/staff/branding", "Colour", "#7c2d12")
	s.Admin.Sets("/staff/rounding", "Smallest coin in CHF", "CHF 0.05")
	s.AllowReturns("1")
	s.SetPayments("online", e2e.LiveKey)
	s.SetMail()
}

// recordClosedMonth fills the tables of the journal, the bank import and the provider's payouts, and closes the books.
func recordClosedMonth(t *testing.T, given *e2e.GivenByVenue, o *e2e.Office) {
	o.Sets("/staff/paper", "VAT in prices and fees", "2.6")
	o.SetsAccount("IBAN", "CH93 0076 2011 6238 5295 7", "Prefix", "R-")
	e2e.NewBuyer(t).Buy(o.Street, "paul", "2")
	rain := o.Invoices("Rain", "2")
	o.SetPrice(t, 1233)
	o.IsTill("Foyer")
	o.Holds("1")
	o.Press("Cash")
	o.Open("/staff/till")
	o.Fill("Cash counted", "12")
	o.Press("Close the till")
	o.Press("Yes, close it")
	o.AwaitSettled()
	o.AwaitCopy(t, shoptest.Event)

	then := time.Now().AddDate(0, 0, -40).UTC() // only past days can be closed
	for _, move := range []string{
		`postings set at = $1`, `payments set at = $1, booked = $1`, `invoices set at = $1`,
		`purchases set created = $1, sold_at = $1`,
	} {
		e2e.Succeeds(t, o.DB.ExecTx(`update `+move, then.UnixMilli()))
	}
	day := time.Now().UTC().Format(time.DateOnly)
	given.BankFile = "Dag;Omschrijving;Bedrag;Af Bij\n" +
		day + ";" + rain.Reference + ";100,00;Bij\n" + day + ";Thank you;7,00;Bij\n" + day + ";Huur;900,00;Af\n"
	o.Uploads(given.BankFile)
	o.Fills("Column 1: Dag", "Day of the booking", "Column 2: Omschrijving", "Text",
		"Column 3: Bedrag", "Amount, with a sign or a direction", "Column 4: Af Bij", "Direction: credit or debit")
	o.Press("Show how the rows are read")
	o.Fills("“bij” in column 4 means", "Money that arrives", "“af” in column 4 means", "Money that leaves")
	o.Press("Show how the rows are read")
	o.Press("Save these columns and read the file")
	o.Reads("Booked: 1. Listed for you: 1.")
	rain.Page.Sees(e2e.TicketCode)
	o.Uploads(day + ";Spende;25.00;\n" + day + ";Miete;;900.00\n")
	o.Reads("Nothing of this file is booked yet")

	o.Bank.Add(fakestripe.Transaction{Type: "stripe_fee", Category: "fee", Currency: "chf", Amount: -320})
	o.Bank.Add(fakestripe.Transaction{Type: "payout", Category: "payout", Currency: "chf", Amount: -5000})
	o.Open("/staff/reports/books")
	o.Fills("Account", "Tickets", "Rate or till", "2.6", "Your number", "3200")
	o.Press("Save the numbers")
	last := then.AddDate(0, 0, 1) // the shop's zone is ahead of UTC
	o.Fill("Close the books up to", last.Format(e2e.TypedDay))
	o.Press("Close the books")
	o.Press("Yes, close them")
	given.ClosedUntil = last.Format(time.DateOnly)
	o.Says("The books are closed up to " + given.ClosedUntil)
	given.ClosedFiles = readClosedFiles(given, o.PlainBrowser)
}

// recordOrders sells a cart of two dates, an exchange, a subscription, a gift card with a greeting, and tickets with a
// limit for each person. It also corrects an address.
func recordOrders(t *testing.T, given *e2e.GivenByVenue, h *e2e.House) {
	for _, event := range []string{"hamlet", "lear", "gig"} {
		h.PutEvent(t, event, inFarFuture)
	}
	buyers := map[string]*e2e.Buyer{}
	buyers["anna"] = h.Cart(h.Cart(e2e.NewBuyer(t), "hamlet", "adult", "1", "child", "1"), "lear", "adult", "2").
		Pay("anna")
	h.Cart(h.Cart(e2e.NewBuyer(t), "hamlet", "adult", "1"), "lear", "adult", "1").
		Sees("Pay " + e2e.Francs("93.50")) // never paid

	ben := h.Cart(e2e.NewBuyer(t), "hamlet", "adult", "1", "child", "1").Pay("ben")
	buyers["ben before his exchange"] = e2e.NewBuyer(t).Get(ben.At.String())
	ben.Exchanges("", ben.TicketOf("Child")).Send("type:adult", url.Values{"type:adult": {"1"}, "type:child": {"0"}})
	buyers["ben"] = ben.Sees("You give back").Pay("ben")
	h.Mail(t, "ben@buyer.test", "Your new tickets")

	cleo := h.Cart(e2e.NewBuyer(t), "lear", "adult", "1").Pay("wrong")
	given.EndedOrder = cleo.At.Path
	h.Mail(t, "wrong@buyer.test", "Your tickets")
	buyers["cleo"] = cleo.Send("/address", url.Values{"mail": {"cleo@buyer.test"}})
	h.Mail(t, "cleo@buyer.test", "Your tickets")

	h.Olga.Subscription("", "Spring", "20", "hamlet", "lear")
	dora := e2e.NewBuyer(t).Get(h.AwaitSubscription(t, "Spring", 2))
	buyers["dora"] = dora.Send("type:season", url.Values{"type:season-Spring": {"1"}}).Pay("dora")

	h.PutClub(t)
	h.SellGiftCards(t)
	given.Present = h.Wraps(t, e2e.Present("70", "Enjoy it, Zoë")).Pay("gina").At.Path

	h.SetsAgainstTouts("gig", e2e.PersonField, "2", e2e.BoundField, "yes")
	given.Bound = h.Cart(e2e.NewBuyer(t), "gig", "adult", "2").Pay("emil").At.Path

	given.Orders = map[string]*e2e.GivenOrder{}
	for name, b := range buyers {
		given.Orders[name] = &e2e.GivenOrder{Path: b.At.Path, Tickets: b.Get(b.At.String()).Tickets()}
	}
}

// recordGuest invites a customer to a waiting room.
func recordGuest(t *testing.T, given *e2e.GivenByVenue, h *e2e.House) {
	h.PutEvent(t, "presale", inFarFuture)
	h.Olga.Open("/staff/events/presale/room")
	h.Olga.Fills("Opens", "1 January 2099, 10:00", "Who may join", "Only invited people")
	h.Olga.Press("Open a waiting room")
	h.Olga.Press("Invite people")
	h.Olga.Fill("Email addresses", "mia@buyer.test")
	h.Olga.Press("Invite this list")
	h.Olga.Press("Send the invitations")
	given.Guest = strings.TrimPrefix(e2e.GuestLink.FindString(h.Mail(t, "mia@buyer.test", "Your invitation").Text), h.Shop)
}

// recordRetiredEvent stores a past event's chart. The cluster does not delete the event, since it was made today.
func recordRetiredEvent(t *testing.T, h *e2e.House) {
	h.PutEvent(t, "past", func(s *client.Settings) { s.StartsAt = new(time.Now().AddDate(-1, 0, 0)) })
	h.AwaitCopy(t, "past")
	retirer := h.Retirer(h.SellingAlone(h.DB, h.UsualChoices(nil)), time.Now)
	retirer.Days = 30
	plan, err := retirer.Plan(t.Context())
	e2e.Succeeds(t, err)
	e2e.Succeeds(t, retirer.CarryOut(t.Context(), plan, func(v retire.Verdict) { t.Log(v.Key(), v.Stays) }))
	h.Becomes(t, 1, `select count(*) from retired_events`)
}

// recordBallots leaves one ballot open. It draws another one, in which entries were set aside and a winner has bought.
func recordBallots(t *testing.T, given *e2e.GivenByVenue, h *e2e.BallotHouse) {
	open := func(event string, closes time.Time) *e2e.Lottery {
		h.PutEvent(t, event, inFarFuture)
		l := &e2e.Lottery{Street: h.Street, T: t, Name: event, Olga: h.Olga, Closes: closes, Draws: closes.AddDate(0, 0, 2)}
		h.Olga.Open("/staff/events/" + event + "/ballot")
		l.FillTimes(l.Draws)
		h.Olga.Press("Save the ballot")
		return l
	}
	enter := func(event, name string) *e2e.Buyer {
		e2e.NewBuyer(t).Get(h.Shop+"/b/"+event).Send("Enter the ballot", e2e.WishOf(name, name+"@buyer.test", event))
		return h.EntryOf(t, name+"@buyer.test").Send("Confirm my", url.Values{})
	}
	open("final", time.Date(2099, 1, 1, 12, 0, 0, 0, time.UTC))
	given.OpenEntry = enter("final", "lea").At.Path

	derby := open("derby", time.Now().AddDate(0, 0, 1))
	winner := enter("derby", "wim")
	given.WonEntry = winner.At.Path
	derby.EnterFarm("derby")
	h.Event, h.Service = "derby", h.Parts(t).Ballots
	h.Service.Source = h.Beacon
	h.Reach(derby.Closes, ballot.Review)
	h.Olga.Open("/staff/events/derby/ballot")
	h.Olga.Press("Count as one")
	h.Olga.Press("Yes, count as one")
	h.Reach(derby.Draws, ballot.Drawn)
	winner.Get(winner.Sees("These seats are kept").Link("/o/")).Pay("wim")
	winner.Get(h.Shop + given.WonEntry).Sees("You have bought")
	given.Draw = e2e.NewBuyer(t).Get(h.Shop + "/b/derby/record.json").Page
}

// recordPeople leaves the admin Olga with a passkey, the people of venueRoles, a removed person, and open invitations.
func recordPeople(t *testing.T, given *e2e.GivenByVenue, s *e2e.BareShop) {
	m := e2e.TeamOf(t, s.Street)
	given.People = map[string]string{}
	for name, role := range venueRoles {
		given.People[name], _ = m.Hire(name, role)
	}
	left, _ := m.Hire("Rolf", "gate")
	m.Remove(left)
	_, link := m.Olga.Invite("Ines", "gate")
	given.InvitedByPerson = strings.TrimPrefix(link, s.Shop)
	_, link = s.Admin.Invite("Kurt", "box_office")
	given.InvitedByKey = strings.TrimPrefix(link, s.Shop)
	m.SignInMails()

	public, private, err := ed25519.GenerateKey(nil)
	e2e.Succeeds(t, err)
	given.Passkey, given.PasskeyUser = private, e2e.ReadChallenge(m.Olga, e2e.PasskeysPath+"/challenge").Options.User.ID
	m.Olga.Take(m.Olga.HTTP.PostForm(m.Shop+e2e.PasskeysPath, m.PasskeyWith(m.Olga, public)))
}
