package main

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

// inbox reads the mails of a shop, each of them once.
type inbox struct {
	*street
	books *store.Store
	read  map[string]int // by address
}

func (s *street) newInbox(t *testing.T) *inbox { return &inbox{s, s.openBooks(t), map[string]int{}} }

// fresh waits until a number of mails have come for a buyer and the shop has nothing left to do. It returns subject and
// text of all that are new.
func (in *inbox) fresh(t *testing.T, name string, least int) (mails []string) {
	t.Helper()
	const query = `select (select count(*) from purchases where due is not null)
		+ (select count(*) from mails where due is not null) + (select count(*) from notices where due is not null)`
	poll.Until(t, func() error {
		var due int
		if err := in.books.QueryRow(query).Scan(&due); err != nil {
			t.Fatal(err)
		}
		mails = nil
		all := in.box.Mails()
		slices.SortStableFunc(all, func(a, b *fakesmtp.Mail) int { return a.At.Compare(b.At) })
		for _, m := range all {
			if m.To == name+"@buyer.test" {
				mails = append(mails, m.Subject+"\n"+strings.ReplaceAll(m.Text, "\u00a0", " "))
			}
		}
		return poll.Expect(due == 0 && len(mails) >= in.read[name]+least,
			"%d rows are due, and %s has %q", due, name, mails)
	})
	mails, in.read[name] = mails[in.read[name]:], len(mails)
	return mails
}

// gets wants exactly one new mail, with some texts. A text that begins with ! must not be in it.
func (in *inbox) gets(t *testing.T, name string, texts ...string) {
	t.Helper()
	mails := in.fresh(t, name, 1)
	if len(mails) != 1 {
		t.Fatalf("%s has %d new mails, want one: %s", name, len(mails), mails)
	}
	for _, text := range texts {
		if text, isWrong := strings.CutPrefix(text, "!"); strings.Contains(mails[0], text) == isWrong {
			t.Errorf("%q is in the mail: %v\n%s", text, isWrong, mails[0])
		}
	}
}

func (in *inbox) getsNone(t *testing.T, name string) {
	t.Helper()
	if mails := in.fresh(t, name, 0); len(mails) > 0 {
		t.Errorf("%s has mails: %s", name, mails)
	}
}

// placeNames returns what the places of the tickets on the page are called.
func (b *buyer) placeNames() []string { return seat.FindAllString(b.page, len(b.tickets())) }

// places returns the labels of the places of the tickets on the page.
func (b *buyer) places() (places []string) {
	for _, found := range seat.FindAllStringSubmatch(b.page, len(b.tickets())) {
		places = append(places, strings.Join(found[1:], "-"))
	}
	return places
}

// passes passes the first ticket on the page on, and returns the new owner.
func (b *buyer) passes(name string) *buyer {
	b.t.Helper()
	order := b.sees(`name="ticket"`).at.String() // an order that is being settled shows no tickets
	b.take(b.http.PostForm(order+"/pass", url.Values{"ticket": b.tickets()[:1]}))
	friend := newBuyer(b.t).get(b.link("/take/")).send(`name="mail"`, who(name)).sees("Your tickets")
	b.get(order)
	return friend
}

func (s *street) cancelTicket(t *testing.T, ticket string) {
	t.Helper()
	order, _, _ := strings.Cut(ticket, "-")
	if _, err := s.core.CancelTickets(t.Context(), shoptest.Event, order, []string{ticket}); err != nil {
		t.Fatal(err)
	}
}

func TestEachMailSaysTheOneThingThatHappened(t *testing.T) {
	s := open(t)
	in := s.newInbox(t)
	anna := newBuyer(t).buy(s, "anna", "5")
	places, tickets := anna.placeNames(), anna.tickets()
	in.gets(t, "anna", "Your tickets for Opening night", places[4])

	s.cancelTicket(t, tickets[4])
	in.gets(t, "anna", "Tickets returned", "no longer valid:\n"+places[4]+"\n\n", "CHF 50.00")

	ben := anna.passes("ben")
	in.gets(t, "ben", "Your tickets for", "passed on to you", places[0])
	in.gets(t, "anna", "Tickets passed on", "no longer valid:\n"+places[0]+"\n\n", "!"+places[4], "!refund", "!back")

	carla := ben.passes("carla")
	in.gets(t, "carla", "passed on to you")
	in.gets(t, "ben", "Tickets passed on")
	in.getsNone(t, "anna")

	s.cancelTicket(t, carla.tickets()[0])
	in.gets(t, "carla", "Tickets returned", "goes to the person who paid")
	in.gets(t, "anna", "which you had passed on", "CHF 50.00", "!100.00")
	in.getsNone(t, "ben")

	// An earlier version did not write down what it had told.
	if _, err := in.books.Exec(`update purchases set told = ''`); err != nil {
		t.Fatal(err)
	}
	s.cancelTicket(t, tickets[3])
	in.gets(t, "anna", "no longer valid:\n"+places[3]+"\n\n", "!"+places[4], "!passed on")

	anna.exchanges("").send("quantity", url.Values{"quantity": {"1"}}).confirms("anna")
	in.gets(t, "anna", "Your new tickets for", "current tickets:\n\n"+anna.placeNames()[0], "refunding CHF 50.00",
		"exchanged, and their codes are no longer valid:\n"+places[1]+"\n"+places[2], "!no tickets")

	order, again := anna.at.Path, newBuyer(t).get(anna.at.String()).exchanges("").at.String()
	if _, err := s.core.CheckIn(t.Context(), shoptest.Event, anna.tickets()[0], client.Scan{}); err != nil {
		t.Fatal(err)
	}
	// The shop refuses the exchange if it knows of the scan. Here it does not, as when the guest goes in at that moment.
	(&house{db: in.books}).becomes(t, 1, `select count(*) from admissions`)
	_, err := in.books.Exec(`delete from admissions`)
	succeeds(t, err)
	anna.get(again).send("quantity", url.Values{"quantity": {"1"}}).sees("checkout").send("checkout", who("anna"))
	if got := anna.sees("Order not completed").get(order).sees("Your tickets").tickets(); len(got) != 1 {
		t.Errorf("she has %v", got)
	}
}

func TestACancellationIsOneMailForBuyerFriendAndGuest(t *testing.T) {
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.noticeDelay = 2 * time.Second })
	in := s.newInbox(t)
	newBuyer(t).buy(s, "anna", "1").passes("ben")
	newBuyer(t).buy(s, "carla", "2")
	o := s.signIn(t, "/staff/events/"+shoptest.Event+"/sell", s.key(t, "olga", "box_office", "planner"))
	o.take(o.http.PostForm(s.shop+"/staff/events/"+shoptest.Event+"/sell", url.Values{
		"id": {"guest"}, "quantity": {"1"}, "name": {"Gus"}, "mail": {"gus@buyer.test"}, "pay": {"till"},
	}))
	for _, name := range []string{"anna", "ben", "carla", "gus"} {
		in.fresh(t, name, 1)
	}
	o.open("/staff/events/" + shoptest.Event + "/cancel")
	o.press("Cancel the event for good")
	o.sees("No orders are left")
	poll.For(t, "the cancellation to be noticed", func() bool {
		const query = `select exists (select 1 from watched_events where cancelled = 1)` // then all notices are written
		var isKnown bool
		succeeds(t, in.books.QueryRow(query).Scan(&isKnown))
		return isKnown
	})
	const subject = "Opening night has been cancelled"
	in.gets(t, "anna", subject, "CHF 50.00")
	in.gets(t, "ben", subject, "goes to the person who paid")
	in.gets(t, "carla", subject, "!box office")
	in.gets(t, "gus", subject, "box office", "!need not", "!card")
}

func TestABuyerHearsOfACancellationThatTheShopCopiesLate(t *testing.T) {
	copying := make(chan struct{})
	node := proxy(t, shoptest.StartNode(t), func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/v1/changes" && r.URL.Query().Has("wait") { // the comparison at the start does not wait
			select {
			case <-copying:
			case <-r.Context().Done():
			}
		}
		return false
	})
	s := openAt(t, node, func(*config) {})
	in := s.newInbox(t)
	newBuyer(t).buy(s, "anna", "1")
	in.gets(t, "anna", "Your tickets")
	_, err := s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{State: "cancelled"})
	succeeds(t, err)
	close(copying)
	in.gets(t, "anna", "has been cancelled")
}

func TestMoneyThatFollowsACancellationLaterHasItsOwnMail(t *testing.T) {
	s := open(t)
	in := s.newInbox(t)
	anna := newBuyer(t).buy(s, "anna", "1")
	in.gets(t, "anna", "Your tickets")
	if _, err := s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{State: "cancelled"}); err != nil {
		t.Fatal(err)
	}
	in.gets(t, "anna", "has been cancelled", "!CHF")
	s.cancelTicket(t, anna.tickets()[0])
	in.gets(t, "anna", "Your refund for Opening night", "CHF 50.00")
}
