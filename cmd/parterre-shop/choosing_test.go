package main

import (
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// studio is an event in a small hall: row 1 is dear, row 2 is cheap, and row W has a wheelchair place.
const studio = "tour:studio"

// openStudio puts the studio on sale, with a fee of 2 francs for each ticket and 3.50 for each order.
func (s *street) openStudio(t *testing.T) {
	t.Helper()
	const hall = `{"categories": [{"key": "1", "name": "Front"}, {"key": "2", "name": "Back"}],
		"sections": [{"key": "A", "category": "1", "rows": [
			{"key": "1", "seats": {"count": 8, "y": 1, "dx": 1}},
			{"key": "2", "category": "2", "seats": {"count": 2, "y": 2, "dx": 1}},
			{"key": "W", "seats": [{"key": "1", "y": 3, "accessible": true},
				{"key": "2", "x": 1, "y": 3, "companion": true}]}]}]}`
	name, begins, member := "Studio", time.Now().AddDate(0, 1, 0), int64(3000)
	_, err := s.core.PutChart(t.Context(), "studio", client.Drawing(hall))
	if err == nil {
		_, err = s.core.PutEvent(t.Context(), studio, client.Settings{
			Chart: "studio", Name: &name, StartsAt: &begins, Currency: "CHF", State: "on_sale",
			Prices:      map[string]int64{"1": 9000, "2": 4000},
			TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "member", Price: &member}},
			Fees:        []client.Fee{{Key: "booking", Per: "order", Amount: 350}, {Key: "system", Per: "ticket", Amount: 200}},
		})
	}
	if err != nil {
		t.Fatal(err)
	}
}

// holdAt holds seats of the studio for another buyer.
func (s *street) holdAt(t *testing.T, seats ...string) *client.Hold {
	t.Helper()
	hold, err := s.core.Hold(t.Context(), studio, client.HoldRequest{Selection: client.Selection{Seats: seats}})
	if err != nil {
		t.Fatal(err)
	}
	return hold
}

// memberLink creates a member, and returns the link that shows it to a browser.
func (s *street) memberLink(t *testing.T) string {
	t.Helper()
	o := s.signIn(t, "/staff/members", s.key(t, "mona", "box_office", "planner"))
	o.fill("Email addresses", "mia@buyer.test")
	o.fill("Until", "31 December 2099, 23:59")
	o.press("Make them members")
	return regexp.MustCompile(`http\S+/members/\S+`).FindString(s.mail(t, "mia@buyer.test", "").Text)
}

func (b *buyer) lacks(text string) *buyer {
	b.t.Helper()
	if strings.Contains(b.page, text) {
		b.t.Errorf("%s says %q: %s", b.at, text, b.page)
	}
	return b
}

func TestPricesIncludeFeesAndSoldOutMeansSold(t *testing.T) {
	s := open(t)
	s.openStudio(t)
	list, page := newBuyer(t).get(s.shop), newBuyer(t).get(s.shop+"/e/"+studio)
	list.sees("from CHF\u00a045.50")
	page.sees("Front · CHF\u00a092.00").sees("CHF\u00a03.50 per order")
	newBuyer(t).get(s.memberLink(t)).sees("from CHF\u00a035.50")

	holds := []*client.Hold{
		s.holdAt(t, "A-2-1", "A-2-2"), s.holdAt(t, "A-W-1", "A-W-2"),
		s.holdAt(t, "A-1-1", "A-1-2", "A-1-3", "A-1-4", "A-1-5", "A-1-6", "A-1-7", "A-1-8"),
	}
	page.sees("All remaining tickets are reserved").lacks("Sold out").sees(`<button class="main" disabled>`)
	list.sees("All remaining tickets are reserved").lacks("Sold out")
	for _, hold := range holds {
		if _, err := s.core.Confirm(t.Context(), studio, client.ConfirmRequest{Hold: hold.Hold}); err != nil {
			t.Fatal(err)
		}
	}
	page.sees("Sold out")
	list.sees("Sold out").lacks("CHF\u00a045.50")
}

func TestTheFormFindsAWheelchairPlaceOrSaysThatNoneIsFree(t *testing.T) {
	s := open(t)
	s.openStudio(t)
	ask := func() *buyer {
		return newBuyer(t).get(s.shop+"/e/"+studio).sees(`<option value="wheelchair">`).
			send("type:adult", url.Values{"type:adult": {"2"}, "where": {"wheelchair"}})
	}
	ask().sees("Row W · Seat 1").sees("Wheelchair space").sees("Row W · Seat 2")
	ask().sees("No wheelchair space is free")
	newBuyer(t).get(s.shop + "/e/" + shoptest.Event).lacks("wheelchair")
}

func TestTheFormOffersMembersTheirPrice(t *testing.T) {
	s := open(t)
	s.openPresale(t)
	mia := newBuyer(t).get(s.memberLink(t)).get(s.shop + "/e/" + shoptest.Event)
	mia.sees("More tickets go on sale").sees("Stalls · CHF\u00a020.00")
	for field, want := range map[string]string{"type:member": "2", "type:adult": "0"} {
		got := regexp.MustCompile(`name="` + field + `"[^>]* value="(\d)"`).FindStringSubmatch(mia.page)
		if got == nil || got[1] != want {
			t.Errorf("%s: %v, want %s", field, got, want)
		}
	}
}

func TestABrowserFindsItsCartAndKeepsItsNextPurchase(t *testing.T) {
	s := open(t)
	anna, event := newBuyer(t), s.shop+"/e/"+shoptest.Event
	next := func() string {
		return regexp.MustCompile(`name="id" value="([^.]+)\.`).FindStringSubmatch(anna.get(event).page)[1]
	}
	id := next()
	if again := next(); again != id {
		t.Errorf("after a reload the map holds for %s, and cannot find what it held for %s", again, id)
	}
	stale := *anna
	cart := anna.choose(s, "2").at.Path
	second := next()
	if anna.choose(s, "1").sees("3 tickets"); anna.at.Path != cart || next() == second {
		t.Errorf("the second choice is in %s, or its name is used again", anna.at)
	}
	anna.sees(cart)

	// A tab that was open before holds other places for the purchase that has begun.
	sendStale := func(seat, shown, wantCode string) {
		t.Helper()
		hold, err := s.core.Hold(t.Context(), shoptest.Event, client.HoldRequest{
			Buyer: id, Selection: client.Selection{Seats: []string{seat}},
		})
		if err != nil {
			t.Fatal(err)
		}
		tab := stale
		tab.send("quantity", url.Values{"hold": {hold.Hold}}).sees(shown)
		_, err = s.core.GetHold(t.Context(), shoptest.Event, hold.Hold, client.Strong())
		if client.CodeOf(err) != wantCode {
			t.Errorf("the hold of %s: %v, want %q", seat, err, wantCode)
		}
	}
	sendStale("A-30-1", "4 tickets", "")

	// A purchase that has failed with a payment cannot begin again, so it takes no other places either.
	const fail = `update purchases set step = 'failed', due = null, reason = 'not_paid', payment = 'cs_1' where purchase = $1`
	if _, err := s.openBooks(t).Exec(fail, id); err != nil {
		t.Fatal(err)
	}
	sendStale("A-29-1", "reservation expired", client.CodeHoldReleased)
}

func TestTheCartKeepsWhatWasTyped(t *testing.T) {
	s := open(t)
	anna := newBuyer(t).choose(s, "2")
	typed := func(mail string) url.Values {
		return url.Values{"name": {`Zoë "Z" Muster`}, "mail": {mail}, "letters": {"1"}}
	}
	has := func(mail string) {
		t.Helper()
		anna.sees(`value="Zoë &#34;Z&#34; Muster"`).sees(`value="` + mail + `"`).sees(" checked>")
	}
	anna.send("/add?", typed("zoe@")).sees("CHF\u00a0115.00")
	has("zoe@")
	anna.send("quantity=0", typed("zoe@b")).sees("Pay CHF\u00a0100.00")
	has("zoe@b")
	anna.send("checkout", typed("refused"))
	has("refused")
	anna.send("/leave", typed("zoe@buyer.test")).choose(s, "1")
	has("zoe@buyer.test")
	anna.pay("zoe").choose(s, "1").lacks("Muster")
}
