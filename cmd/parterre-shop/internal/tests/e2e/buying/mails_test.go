package buying

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// fresh waits until a number of mails have come for a buyer and the shop has nothing left to do. It returns subject and
// text of all that are new.
func fresh(t *testing.T, in *e2e.Inbox, name string, least int) (mails []string) {
	t.Helper()
	const query = `select (select count(*) from purchases where due is not null)
		+ (select count(*) from mails where due is not null) + (select count(*) from notices where due is not null)`
	poll.Until(t, func() error {
		var due int
		if err := in.Books.QueryRow(query).Scan(&due); err != nil {
			t.Fatal(err)
		}
		mails = nil
		all := in.Box.Mails()
		slices.SortStableFunc(all, func(a, b *fakesmtp.Mail) int { return a.At.Compare(b.At) })
		for _, m := range all {
			if m.To == name+"@buyer.test" {
				mails = append(mails, m.Subject+"\n"+strings.ReplaceAll(m.Text, "\u00a0", " "))
			}
		}
		return poll.Expect(due == 0 && len(mails) >= in.Read[name]+least,
			"%d rows are due, and %s has %q", due, name, mails)
	})
	mails, in.Read[name] = mails[in.Read[name]:], len(mails)
	return mails
}

// gets wants exactly one new mail, with some texts. A text that begins with ! must not be in it.
func gets(t *testing.T, in *e2e.Inbox, name string, texts ...string) {
	t.Helper()
	mails := fresh(t, in, name, 1)
	if len(mails) != 1 {
		t.Fatalf("%s has %d new mails, want one: %s", name, len(mails), mails)
	}
	for _, text := range texts {
		if text, isWrong := strings.CutPrefix(text, "!"); strings.Contains(mails[0], text) == isWrong {
			t.Errorf("%q is in the mail: %v\n%s", text, isWrong, mails[0])
		}
	}
}

func getsNone(t *testing.T, in *e2e.Inbox, name string) {
	t.Helper()
	if mails := fresh(t, in, name, 0); len(mails) > 0 {
		t.Errorf("%s has mails: %s", name, mails)
	}
}

func cancelTicket(t *testing.T, s *e2e.Street, ticket string) {
	t.Helper()
	order, _, _ := strings.Cut(ticket, "-")
	if _, err := s.Core.CancelTickets(t.Context(), shoptest.Event, order, []string{ticket}); err != nil {
		t.Fatal(err)
	}
}

func TestEachMailSaysTheOneThingThatHappened(t *testing.T) {
	s := e2e.Open(t)
	in := s.NewInbox(t)
	anna := e2e.NewBuyer(t).Buy(s, "anna", "5")
	places, tickets := anna.PlaceNames(), anna.Tickets()
	gets(t, in, "anna", "Your tickets for Opening night", places[4])

	cancelTicket(t, s, tickets[4])
	gets(t, in, "anna", "Tickets returned", "no longer valid:\n"+places[4]+"\n\n", "CHF 50.00")

	ben := anna.Passes("ben")
	gets(t, in, "ben", "Your tickets for", "passed on to you", places[0])
	gets(t, in, "anna", "Tickets passed on", "no longer valid:\n"+places[0]+"\n\n", "!"+places[4], "!refund", "!back")

	carla := ben.Passes("carla")
	gets(t, in, "carla", "passed on to you")
	gets(t, in, "ben", "Tickets passed on")
	getsNone(t, in, "anna")

	cancelTicket(t, s, carla.Tickets()[0])
	gets(t, in, "carla", "Tickets returned", "goes to the person who paid")
	gets(t, in, "anna", "which you had passed on", "CHF 50.00", "!100.00")
	getsNone(t, in, "ben")

	// An earlier version did not write down what it had told.
	if _, err := in.Books.Exec(`update purchases set told = ''`); err != nil {
		t.Fatal(err)
	}
	cancelTicket(t, s, tickets[3])
	gets(t, in, "anna", "no longer valid:\n"+places[3]+"\n\n", "!"+places[4], "!passed on")

	anna.Exchanges("").Send("quantity", url.Values{"quantity": {"1"}}).Confirms("anna")
	gets(t, in, "anna", "Your new tickets for", "current tickets:\n\n"+anna.PlaceNames()[0], "refunding CHF 50.00",
		"exchanged, and their codes are no longer valid:\n"+places[1]+"\n"+places[2], "!no tickets")

	order, again := anna.At.Path, e2e.NewBuyer(t).Get(anna.At.String()).Exchanges("").At.String()
	if _, err := s.Core.CheckIn(t.Context(), shoptest.Event, anna.Tickets()[0], client.Scan{}); err != nil {
		t.Fatal(err)
	}
	// The shop refuses the exchange if it knows of the scan. Here it does not, as when the guest goes in at that moment.
	(&e2e.House{DB: in.Books}).Becomes(t, 1, `select count(*) from admissions`)
	_, err := in.Books.Exec(`delete from admissions`)
	e2e.Succeeds(t, err)
	anna.Get(again).Send("quantity", url.Values{"quantity": {"1"}}).Sees("checkout").Send("checkout", e2e.Who("anna"))
	if got := anna.Sees("Order not completed").Get(order).Sees("Your tickets").Tickets(); len(got) != 1 {
		t.Errorf("she has %v", got)
	}
}

func TestACancellationIsOneMailForBuyerFriendAndGuest(t *testing.T) {
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.NoticeDelay = 2 * time.Second })
	in := s.NewInbox(t)
	e2e.NewBuyer(t).Buy(s, "anna", "1").Passes("ben")
	e2e.NewBuyer(t).Buy(s, "carla", "2")
	o := s.SignIn(t, "/staff/events/"+shoptest.Event+"/sell", s.Key(t, "olga", "box_office", "planner"))
	o.Take(o.HTTP.PostForm(s.Shop+"/staff/events/"+shoptest.Event+"/sell", url.Values{
		"id": {"guest"}, "quantity": {"1"}, "name": {"Gus"}, "mail": {"gus@buyer.test"}, "pay": {"till"},
	}))
	for _, name := range []string{"anna", "ben", "carla", "gus"} {
		fresh(t, in, name, 1)
	}
	o.Open("/staff/events/" + shoptest.Event + "/cancel")
	o.CancelsForGood()
	o.Sees("No orders are left")
	poll.For(t, "the cancellation to be noticed", func() bool {
		const query = `select exists (select 1 from watched_events where cancelled = 1)` // then all notices are written
		var isKnown bool
		e2e.Succeeds(t, in.Books.QueryRow(query).Scan(&isKnown))
		return isKnown
	})
	const subject = "Opening night has been cancelled"
	gets(t, in, "anna", subject, "CHF 50.00")
	gets(t, in, "ben", subject, "goes to the person who paid")
	gets(t, in, "carla", subject, "CHF 100.00", "!box office")
	gets(t, in, "gus", subject, "CHF 50.00", "box office", "!need not", "!card")
}

func TestABuyerHearsOfACancellationThatTheShopCopiesLate(t *testing.T) {
	copying := make(chan struct{})
	node := e2e.Proxy(t, shoptest.StartNode(t), func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/v1/changes" && r.URL.Query().Has("wait") { // the comparison at the start does not wait
			select {
			case <-copying:
			case <-r.Context().Done():
			}
		}
		return false
	})
	s := e2e.OpenAt(t, node, func(*app.Config) {})
	in := s.NewInbox(t)
	e2e.NewBuyer(t).Buy(s, "anna", "1")
	gets(t, in, "anna", "Your tickets")
	_, err := s.Core.PatchEvent(t.Context(), shoptest.Event, client.Settings{State: "cancelled"})
	e2e.Succeeds(t, err)
	close(copying)
	gets(t, in, "anna", "has been cancelled")
}

func TestMoneyThatFollowsACancellationLaterHasItsOwnMail(t *testing.T) {
	s := e2e.Open(t)
	in := s.NewInbox(t)
	anna := e2e.NewBuyer(t).Buy(s, "anna", "1")
	gets(t, in, "anna", "Your tickets")
	if _, err := s.Core.PatchEvent(t.Context(), shoptest.Event, client.Settings{State: "cancelled"}); err != nil {
		t.Fatal(err)
	}
	gets(t, in, "anna", "has been cancelled", "Once the organiser has cancelled your order", "CHF 50.00")
	cancelTicket(t, s, anna.Tickets()[0])
	gets(t, in, "anna", "Your refund for Opening night", "CHF 50.00")
}
