package main

import (
	"crypto/ed25519"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/retire"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/fakebeacon"
)

// TestRecordReleaseShopOfAVenue records a shop that was set up in its pages, and whose staff sign in as people.
func TestRecordReleaseShopOfAVenue(t *testing.T) {
	recordShop(t, venueFixture, func(t *testing.T, node string, stored *storedShop) *givenOut {
		drand := fakebeacon.New()
		ballots := &ballotHouse{t: t, chain: drand.Chain}
		drand.Now = func() time.Time { return time.Now().Add(time.Duration(ballots.ahead.Load())) }
		beacon := httptest.NewServer(drand)
		t.Cleanup(beacon.Close)
		s := openBare(t, node, func(c *config) {
			stored.use(c)
			allowPasskeys(c)
			c.beacon = ballot.Source{URL: beacon.URL, Chain: drand.Chain, Now: drand.Now}
		})
		s.shop = s.url
		operatorKey := s.key(t, "operator", "operator", "planner", "box_office")
		s.admin = s.signIn(t, "/staff/", operatorKey)
		recordSettings(s)

		given, h := &givenByVenue{}, &house{s.street, s.db, s.admin}
		o := &office{s.street, s.admin, s.db}
		given.recordClosedMonth(t, o)
		given.recordOrders(t, h)
		given.recordGuest(t, h)
		recordRetiredEvent(t, h)
		ballots.house = h
		given.recordBallots(t, ballots)
		given.recordPeople(t, s)
		h.becomes(t, 2, `select count(*) from purchases where step not in ('done', 'failed')`) // a cart and an offer
		s.stop()
		given.Sealed = hashSealedValues(t, s.db)
		return &givenOut{OperatorKey: operatorKey, Venue: given}
	})
}

// inFarFuture dates an event so that it is never over.
func inFarFuture(s *client.Settings) { s.StartsAt = new(time.Date(2099, 6, 1, 19, 30, 0, 0, time.UTC)) }

func recordSettings(s *bareShop) {
	s.admin.sets("/staff/organisation", playhouse...)
	s.admin.sets("/staff/legal", "Terms (en)", "Terms of the playhouse", "Privacy (en)", "Privacy at the playhouse")
	s.admin.sets("/staff/branding", "Colour", "#7c2d12")
	s.admin.sets("/staff/rounding", "Smallest coin in CHF", "CHF 0.05")
	s.allowReturns("1")
	s.setPayments("online", liveKey)
	s.setMail()
}

// recordClosedMonth fills the tables of the journal, the bank import and the provider's payouts, and closes the books.
func (given *givenByVenue) recordClosedMonth(t *testing.T, o *office) {
	o.sets("/staff/paper", "VAT in prices and fees", "2.6")
	o.setsAccount("IBAN", "CH93 0076 2011 6238 5295 7", "Prefix", "R-")
	newBuyer(t).buy(o.street, "paul", "2")
	rain := o.invoices("Rain", "2")
	o.setPrice(t, 1233)
	o.isTill("Foyer")
	o.holds("1")
	o.press("Cash")
	o.open("/staff/till")
	o.fill("Cash counted", "12")
	o.press("Close the till")
	o.press("Yes, close it")
	o.awaitSettled()
	o.awaitCopy(t, shoptest.Event)

	then := time.Now().AddDate(0, 0, -40).UTC() // only past days can be closed
	for _, move := range []string{
		`postings set at = $1`, `payments set at = $1, booked = $1`, `invoices set at = $1`,
		`purchases set created = $1, sold_at = $1`,
	} {
		succeeds(t, o.db.ExecTx(`update `+move, then.UnixMilli()))
	}
	day := time.Now().UTC().Format(time.DateOnly)
	given.BankFile = "Dag;Omschrijving;Bedrag;Af Bij\n" +
		day + ";" + rain.reference + ";100,00;Bij\n" + day + ";Thank you;7,00;Bij\n" + day + ";Huur;900,00;Af\n"
	o.uploads(given.BankFile)
	o.fills("Column 1: Dag", "Day of the booking", "Column 2: Omschrijving", "Text",
		"Column 3: Bedrag", "Amount, with a sign or a direction", "Column 4: Af Bij", "Direction: credit or debit")
	o.press("Show how the rows are read")
	o.fills("“bij” in column 4 means", "Money that arrives", "“af” in column 4 means", "Money that leaves")
	o.press("Show how the rows are read")
	o.press("Save these columns and read the file")
	o.reads("Booked: 1. Listed for you: 1.")
	rain.page.sees(ticketCode)
	o.uploads(day + ";Spende;25.00;\n" + day + ";Miete;;900.00\n")
	o.reads("Nothing of this file is booked yet")

	o.bank.Add(fakestripe.Transaction{Type: "stripe_fee", Category: "fee", Currency: "chf", Amount: -320})
	o.bank.Add(fakestripe.Transaction{Type: "payout", Category: "payout", Currency: "chf", Amount: -5000})
	o.open("/staff/reports/books")
	o.fill("Your numbers", "tickets 2.6 = 3200")
	o.press("Save the numbers")
	last := then.AddDate(0, 0, 1) // the shop's zone is ahead of UTC
	o.fill("Close the books up to", last.Format(typedDay))
	o.press("Close the books")
	o.press("Yes, close them")
	given.ClosedUntil = last.Format(time.DateOnly)
	o.says("The books are closed up to " + given.ClosedUntil)
	given.ClosedFiles = given.readClosedFiles(o.plainBrowser)
}

// recordOrders sells a cart of two dates, an exchange, a subscription, a gift card with a greeting, and tickets with a
// limit for each person. It also corrects an address.
func (given *givenByVenue) recordOrders(t *testing.T, h *house) {
	for _, event := range []string{"hamlet", "lear", "gig"} {
		h.putEvent(t, event, inFarFuture)
	}
	buyers := map[string]*buyer{}
	buyers["anna"] = h.cart(h.cart(newBuyer(t), "hamlet", "adult", "1", "child", "1"), "lear", "adult", "2").pay("anna")
	h.cart(h.cart(newBuyer(t), "hamlet", "adult", "1"), "lear", "adult", "1").sees("Pay " + chf("93.50")) // never paid

	ben := h.cart(newBuyer(t), "hamlet", "adult", "1", "child", "1").pay("ben")
	buyers["ben before his exchange"] = newBuyer(t).get(ben.at.String())
	ben.exchanges("", ben.ticketOf("Child")).send("type:adult", url.Values{"type:adult": {"1"}, "type:child": {"0"}})
	buyers["ben"] = ben.sees("You give back").pay("ben")
	h.mail(t, "ben@buyer.test", "Your new tickets")

	cleo := h.cart(newBuyer(t), "lear", "adult", "1").pay("wrong")
	given.EndedOrder = cleo.at.Path
	h.mail(t, "wrong@buyer.test", "Your tickets")
	buyers["cleo"] = cleo.send("/address", url.Values{"mail": {"cleo@buyer.test"}})
	h.mail(t, "cleo@buyer.test", "Your tickets")

	h.olga.subscription("", "Spring", "20", "hamlet", "lear")
	dora := newBuyer(t).get(h.awaitSubscription(t, "Spring", 2))
	buyers["dora"] = dora.send("type:season", url.Values{"type:season-Spring": {"1"}}).pay("dora")

	h.putClub(t)
	h.sellGiftCards(t)
	given.Present = h.wraps(t, present("70", "Enjoy it, Zoë")).pay("gina").at.Path

	h.setsPrices("gig", personField, "2", boundField, "yes")
	given.Bound = h.cart(newBuyer(t), "gig", "adult", "2").pay("emil").at.Path

	given.Orders = map[string]*givenOrder{}
	for name, b := range buyers {
		given.Orders[name] = &givenOrder{Path: b.at.Path, Tickets: b.get(b.at.String()).tickets()}
	}
}

// recordGuest invites a customer to a waiting room.
func (given *givenByVenue) recordGuest(t *testing.T, h *house) {
	h.putEvent(t, "presale", inFarFuture)
	h.olga.open("/staff/events/presale/room")
	h.olga.fills("Opens", "1 January 2099, 10:00", "Who may join", "Only invited people")
	h.olga.press("Open a waiting room")
	h.olga.press("Invite people")
	h.olga.fill("Email addresses", "mia@buyer.test")
	h.olga.press("Invite this list")
	h.olga.press("Send the invitations")
	given.Guest = strings.TrimPrefix(guestLink.FindString(h.mail(t, "mia@buyer.test", "Your invitation").Text), h.shop)
}

// recordRetiredEvent stores a past event's chart. The cluster does not delete the event, since it was made today.
func recordRetiredEvent(t *testing.T, h *house) {
	h.putEvent(t, "past", func(s *client.Settings) { s.StartsAt = new(time.Now().AddDate(-1, 0, 0)) })
	h.awaitCopy(t, "past")
	retirer := h.retirer(h.sellingAlone(h.db, h.usualChoices(nil)), time.Now)
	retirer.Days = 30
	plan, err := retirer.Plan(t.Context())
	succeeds(t, err)
	succeeds(t, retirer.CarryOut(t.Context(), plan, func(v retire.Verdict) { t.Log(v.Key(), v.Stays) }))
	h.becomes(t, 1, `select count(*) from retired_events`)
}

// recordBallots leaves one ballot open. It draws another one, in which entries were set aside and a winner has bought.
func (given *givenByVenue) recordBallots(t *testing.T, h *ballotHouse) {
	open := func(event string, closes time.Time) *lottery {
		h.putEvent(t, event, inFarFuture)
		l := &lottery{street: h.street, t: t, name: event, olga: h.olga, closes: closes, draws: closes.AddDate(0, 0, 2)}
		h.olga.open("/staff/events/" + event + "/ballot")
		l.fillTimes(l.draws)
		h.olga.press("Save the ballot")
		return l
	}
	enter := func(event, name string) *buyer {
		newBuyer(t).get(h.shop+"/b/"+event).send("Enter the ballot", wishOf(name, name+"@buyer.test", event))
		return h.entryOf(t, name+"@buyer.test").send("Confirm my", url.Values{})
	}
	open("final", time.Date(2099, 1, 1, 12, 0, 0, 0, time.UTC))
	given.OpenEntry = enter("final", "lea").at.Path

	derby := open("derby", time.Now().AddDate(0, 0, 1))
	winner := enter("derby", "wim")
	given.WonEntry = winner.at.Path
	derby.enterFarm("derby")
	h.event, h.service = "derby", h.parts(t).Ballots
	h.service.Source = h.beacon
	h.reach(derby.closes, ballot.Review)
	h.olga.open("/staff/events/derby/ballot")
	h.olga.press("Count as one")
	h.olga.press("Yes, count as one")
	h.reach(derby.draws, ballot.Drawn)
	winner.get(winner.sees("These seats are kept").link("/o/")).pay("wim")
	winner.get(h.shop + given.WonEntry).sees("You have bought")
	given.Draw = newBuyer(t).get(h.shop + "/b/derby/record.json").page
}

// recordPeople leaves the admin Olga with a passkey, the people of venueRoles, a removed person, and open invitations.
func (given *givenByVenue) recordPeople(t *testing.T, s *bareShop) {
	m := teamOf(t, s.street)
	given.People = map[string]string{}
	for name, role := range venueRoles {
		given.People[name], _ = m.hire(name, role)
	}
	left, _ := m.hire("Rolf", "gate")
	m.remove(left)
	_, link := m.olga.invite("Ines", "gate")
	given.InvitedByPerson = strings.TrimPrefix(link, s.shop)
	_, link = s.admin.invite("Kurt", "box_office")
	given.InvitedByKey = strings.TrimPrefix(link, s.shop)
	m.signInMails()

	public, private, err := ed25519.GenerateKey(nil)
	succeeds(t, err)
	given.Passkey, given.PasskeyUser = private, readChallenge(m.olga, passkeysPath+"/challenge").Options.User.ID
	m.olga.take(m.olga.http.PostForm(m.shop+passkeysPath, m.passkeyWith(m.olga, public)))
}
