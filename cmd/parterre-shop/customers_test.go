package main

import (
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/httpapi/signin/signintest"
	"github.com/parterre/parterre/internal/poll"
)

// buyWithLetters buys a ticket, and ticks that letters are wanted.
func (s *street) buyWithLetters(t *testing.T, name string) {
	t.Helper()
	fields := who(name)
	fields.Set("letters", "1")
	newBuyer(t).choose(s, "1").send("checkout", fields).send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets")
}

var lettersPage = regexp.MustCompile(`http\S+/letters/\S+`)

// write writes a letter to some readers, up to the page that shows it.
func (b *plainBrowser) write(to, subject string) *plainBrowser {
	b.t.Helper()
	b.open("/staff/letters")
	b.fill("To", to)
	b.fill("Of the event", b.optionWith("Opening night"))
	b.fill("Subject", subject)
	b.fill("Text", "Dear friends,\n\nthe spring begins.")
	b.press("Preview")
	return b
}

// Letters go to buyers who confirmed in the mail with their tickets, and stop when they opt out.
func TestLettersAndTheirReaders(t *testing.T) {
	s := open(t)
	s.buyWithLetters(t, "anna")
	s.buyWithLetters(t, "ben") // Ben only ticks the box, as anybody can for any address
	newBuyer(t).buy(s, "carl", "1")
	if text := s.mail(t, "carl@buyer.test", "Your tickets").Text; lettersPage.MatchString(text) {
		t.Errorf("who has ticked nothing is asked: %s", text)
	}
	question := lettersPage.FindString(s.mail(t, "anna@buyer.test", "Your tickets").Text)
	reader := newBuyer(t).get(question).sees("May we email you")
	reader.send("Yes, email me", url.Values{}).sees("You are subscribed")

	o := s.signIn(t, "/staff/letters", s.key(t, "olga", "planner", "box_office"))
	o.write("newsletter subscribers", "Spring")
	o.fill("Your email", "olga@theatre.test")
	o.press("Send me a test")
	o.sees("The test is on its way to olga@theatre.test")
	s.mail(t, "olga@theatre.test", "Spring")
	o.press("Send it to 1 reader")
	o.sees("The newsletter is on its way")
	letter := s.mail(t, "anna@buyer.test", "Spring")
	if !strings.HasPrefix(letter.Text, "Dear friends,") || letter.Stop != question {
		t.Errorf("%+v", letter)
	}

	o.write("everybody with tickets, about their visit", "Doors")
	o.press("Send it to 3 readers")
	if visit := s.mail(t, "carl@buyer.test", "Doors").Text; !strings.Contains(visit, s.shop+"/o/") {
		t.Errorf("it does not lead to the tickets: %s", visit)
	}
	o.unsubscribe(letter)
	o.write("everybody with tickets, about their visit", "More").sees("Send it to 2 readers")
	o.write("newsletter subscribers", "Summer").sees("Nobody would get it")

	o.find("anna@buyer.test")
	o.press("All of this customer’s orders")
	o.sees("Paid: CHF\u00a050.00").sees("Unsubscribed since").sees("Opening night")
	o.find("ben@buyer.test")
	o.press("All of this customer’s orders")
	o.sees("has not confirmed it")
	o.press("Unsubscribe")
	o.press("Yes, unsubscribe")
	o.sees("Unsubscribed since")

	lena := s.signIn(t, "/staff/orders", s.keyFor(t, "lena", []string{"league:*"}, "box_office"))
	if page := lena.find("anna@buyer.test").sees("Nothing was found").page; strings.Contains(page, "1 order") {
		t.Errorf("a key for other events learns of the order: %s", page)
	}
	erased := o.find("anna@buyer.test").at.String()
	s.eraseAnna(t)
	o.get(erased).sees("<strong>No name</strong>") // she bought online, so it is no walk-up sale
}

// unsubscribe presses the button of a mail program that ends such mails.
func (b *buyer) unsubscribe(m *fakesmtp.Mail) {
	b.t.Helper()
	program := &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	if got := b.status(program.PostForm(m.Stop, url.Values{"List-Unsubscribe": {"One-Click"}})); got != http.StatusOK {
		b.t.Fatal(got)
	}
}

// eraseAnna erases Anna, and checks that no data about her letters is left.
func (s *street) eraseAnna(t *testing.T) {
	t.Helper()
	db := s.openBooks(t)
	count := func() (rows int) {
		t.Helper()
		err := db.QueryRow(`select count(*) from
			(select mail_hash from consents union all select mail_hash from letter_mails) l
			where mail_hash not in (select mail_hash from people)`).Scan(&rows)
		if err != nil {
			t.Fatal(err)
		}
		return rows
	}
	erase := newErase(cli.Streams{Out: io.Discard, Err: io.Discard})
	erase.SetArgs([]string{"anna@buyer.test", "--keys", s.keys, "--database", s.database})
	if err := erase.ExecuteContext(t.Context()); err != nil || count() > 0 {
		t.Errorf("%d rows are left of who was erased, %v", count(), err)
	}
	subjects := []string{}
	for _, m := range s.box.Mails() {
		if m.To == "ben@buyer.test" {
			subjects = append(subjects, m.Subject)
		}
	}
	if slices.Contains(subjects, "Spring") {
		t.Errorf("who has not confirmed it got letters: %v", subjects)
	}
}

// openPresale delays an event's sale except for members, who have a row and a price of their own.
func (s *street) openPresale(t *testing.T) {
	t.Helper()
	later, before, price := time.Now().AddDate(0, 0, 7), time.Now().Add(-time.Hour), int64(2000)
	_, err := s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{
		SaleOpensAt: &later, TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "member", Price: &price}},
	})
	if err == nil {
		_, err = s.core.PutAllotment(t.Context(), shoptest.Event, "members", client.AllotmentRequest{
			Add: &client.AllottedPlaces{Where: &client.Where{Rows: []string{"A-7"}}}, OpensAt: &client.Moment{Time: before},
		})
	}
	if err == nil { // as docs/how-to/staff/members.md says
		_, err = s.core.PutKey(t.Context(), "shop", client.KeySettings{
			Roles: []string{"seller"}, Allotments: []string{"members", "open"},
		})
	}
	if err == nil {
		_, err = s.core.SetAccess(t.Context(), "on")
	}
	if err != nil {
		t.Fatal(err)
	}
}

// askForMap asks for the event as the page's seat map does.
func (b *buyer) askForMap() string {
	b.t.Helper()
	token := regexp.MustCompile(` token="([^"]+)"`).FindStringSubmatch(b.page)
	r, err := http.NewRequestWithContext(b.t.Context(), http.MethodGet, b.resolve("/v1/events/"+shoptest.Event), nil)
	if err != nil || token == nil {
		b.t.Fatal(b.page, err)
	}
	r.Header.Set("Authorization", "Bearer "+token[1])
	answer, err := b.http.Do(r)
	if err != nil {
		b.t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		b.t.Fatalf("%s: %s, %v", answer.Status, text, err)
	}
	return string(text)
}

// Members buy in the presale, at their price. Other buyers neither see that price, nor get it by asking the cluster.
func TestMembersHavePricesAndPlaces(t *testing.T) {
	provider := signintest.Start(t)
	s := openAt(t, shoptest.StartNode(t), func(c *config) {
		c.members.Issuer, c.members.Client = provider.URL, "parterre"
	})
	s.openPresale(t)
	event := s.shop + "/e/" + shoptest.Event
	o := s.signIn(t, "/staff/members", s.key(t, "olga", "box_office", "planner"))
	o.fill("Email addresses", "mia@buyer.test; max@buyer.test")
	o.fill("Until", "31 December 2099, 23:59")
	o.press("Make them members")
	o.press("Set 2 memberships")
	o.sees("2 memberships set").sees("2 members now")

	link := regexp.MustCompile(`http\S+/members/\S+`).FindString(s.mail(t, "mia@buyer.test", "Your membership").Text)
	mia := newBuyer(t).get(link).sees("prices and seats for members").get(event)
	mia.send("type:member", url.Values{"type:member": {"2"}}).sees("Your cart").sees("Row 7").sees("CHF\u00a040.00")
	mia.pay("mia")
	if offer := mia.get(event).askForMap(); !strings.Contains(offer, `"member"`) {
		t.Errorf("the seat map does not offer the price to members: %s", offer)
	}
	provider.Say(time.Hour, map[string]any{"email": "max@buyer.test", "email_verified": true})
	newBuyer(t).get(s.shop + "/members").get(event).sees("type:member")

	t.Run("the token of a member's map is of no use to others", func(t *testing.T) {
		mia.get(event)
		seat := client.HoldRequest{Selection: client.Selection{Seats: []string{"A-7-50"}}}
		fields := (&house{street: s}).holdByHand(mia, shoptest.Event, seat)
		fields.Set("id", regexp.MustCompile(`name="id" value="([^"]+)"`).FindStringSubmatch(mia.page)[1])
		newBuyer(t).isRefused(event, fields, http.StatusNotFound, "")
		mia.send("type:member", fields).sees("Row 7")
	})
	t.Run("others do not", func(t *testing.T) {
		now := time.Now().Add(-time.Minute)
		if _, err := s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{SaleOpensAt: &now}); err != nil {
			t.Fatal(err)
		}
		thief := newBuyer(t).get(event)
		if offer := thief.askForMap(); strings.Contains(thief.page, "type:member") || strings.Contains(offer, `"member"`) {
			t.Errorf("others see the price: %s", offer)
		}
		id := regexp.MustCompile(`name="id" value="([^.]+)\.`).FindStringSubmatch(thief.page)[1]
		hold, err := s.core.Hold(t.Context(), shoptest.Event, client.HoldRequest{
			Buyer: id, Selection: client.Selection{Tickets: []client.SeatTicket{{Seat: "A-9-1", Type: "member"}}},
		})
		if err != nil {
			t.Fatal(err)
		}
		thief.send("type:adult", url.Values{"hold": {hold.Hold}}).sees("need a valid code or a membership")
	})
	t.Run("nor when it has ended", func(t *testing.T) {
		o.t, mia.t = t, t
		o.open("/staff/members")
		o.fill("Email addresses", "mia@buyer.test")
		o.press("End their memberships now")
		o.sees("1 member now")
		if mia.get(event); strings.Contains(mia.page, "type:member") {
			t.Error("it still counts")
		}
	})
}

// A season ticket holder is offered the same seats in the next season, before anybody else can buy them.
func TestSeasonTicketsAreRenewed(t *testing.T) {
	s := open(t)
	shoptest.OpenSeason(t, s.core)
	price, begins, sale := int64(3000), time.Now().AddDate(1, 0, 0), time.Now().AddDate(0, 6, 0)
	for _, event := range []string{"next:first", "next:second"} {
		_, err := s.core.PutEvent(t.Context(), event, client.Settings{
			Chart: "hall", StartsAt: &begins, SaleOpensAt: &sale, Currency: "CHF", Prices: map[string]int64{"1": 5000},
			State: "on_sale", TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "season", Price: &price}},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	seller := client.KeySettings{Roles: []string{"seller"}, Allotments: []string{"renewal-*", "open"}}
	if _, err := s.core.PutKey(t.Context(), "shop", seller); err != nil {
		t.Fatal(err)
	}
	anna := newBuyer(t).get(s.shop + "/season/league/season")
	anna.send(`id="chosen"`, url.Values{"choice": {`{"seats": ["A-9-1"]}`}}).pay("anna")
	if order := anna.at.String(); strings.Contains(anna.page, "next season") {
		t.Errorf("%s: nothing is kept yet", order)
	}

	o := s.signIn(t, "/staff/renewal", s.key(t, "olga", "planner"))
	o.fill("Season that ends", "league")
	o.fill("Next season", "next: Season ticket")
	o.fill("Kept until", "31 December 2099, 23:59")
	o.press("Keep the seats")
	o.sees("1 seat kept")

	anna.sees("Keep your seats for next season").send("Renew", url.Values{}).pay("anna")
	if got := anna.tickets(); len(got) != 2 || !strings.Contains(anna.page, "next:second: A · Row 9 · Seat 1") {
		t.Errorf("%v: %s", got, anna.page)
	}
}

func TestAPresaleNamesThePriceOfItsOwnPlaces(t *testing.T) {
	s := open(t)
	const hall = `{"categories": [{"key": "1"}, {"key": "2"}], "sections": [{"key": "A", "rows": [
		{"key": "7", "category": "1", "seats": {"count": 4, "dx": 1}},
		{"key": "8", "category": "2", "seats": {"count": 4, "y": 1, "dx": 1}}]}]}`
	later, before := time.Now().AddDate(0, 0, 7), time.Now().Add(-time.Hour)
	_, err := s.core.PutChart(t.Context(), "two", client.Drawing(hall))
	if err == nil {
		_, err = s.core.PutEvent(t.Context(), "first", client.Settings{
			Chart: "two", Name: new("First night"), StartsAt: new(later.AddDate(0, 0, 7)), SaleOpensAt: &later,
			Currency: "CHF", Prices: map[string]int64{"1": 9100, "2": 6100}, State: "on_sale",
		})
	}
	if err == nil {
		_, err = s.core.PutAllotment(t.Context(), "first", "members", client.AllotmentRequest{
			Add: &client.AllottedPlaces{Where: &client.Where{Rows: []string{"A-7"}}}, OpensAt: &client.Moment{Time: before},
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	o := s.signIn(t, "/staff/members", s.key(t, "olga", "box_office", "planner"))
	o.fill("Email addresses", "mia@buyer.test")
	o.fill("Until", "31 December 2099, 23:59")
	o.press("Make them members")
	mia := newBuyer(t).get(linkIn(s.mail(t, "mia@buyer.test", "Your membership"), "members"))
	poll.Until(t, func() error {
		mia.get(s.shop)
		return poll.Expect(strings.Contains(mia.page, "91.00"), "the members' price is missing: %s", mia.page)
	})
	mia.sees("from " + chf("91.00")).lacks("61.00")
}
