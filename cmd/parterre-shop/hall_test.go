package main

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

// clubHall has two rows of eight seats, and a floor of 200.
const clubHall = `{"name": "Club", "categories": [{"key": "1", "name": "Seats"}, {"key": "F", "name": "Standing"}],
	"sections": [{"key": "A", "category": "1", "rows": [
		{"key": "1", "seats": {"count": 8, "dx": 1}}, {"key": "2", "seats": {"count": 8, "y": 1, "dx": 1}}]}],
	"areas": [{"key": "Floor", "category": "F", "capacity": 200}]}`

// houseManager is a planner who changes halls.
type houseManager struct {
	*plainBrowser
	*street
	event string
}

// opensClub puts an event on sale in the club, sells some of its places, and opens its page Hall.
func (m *houseManager) opensClub(t *testing.T, event string, days, standing int, seats ...string) {
	t.Helper()
	m.t, m.event = t, event
	_, err := m.core.PutEvent(t.Context(), event, client.Settings{
		Chart: "club", Name: new("Club night"), StartsAt: new(time.Now().AddDate(0, 0, days)), Currency: "CHF", State: "on_sale",
		Prices: map[string]int64{"1": 5000, "F": 2000}, MaxPlacesPerHold: new(200),
	})
	sold := client.Selection{Seats: seats}
	if standing > 0 {
		sold.Areas = []client.AreaQuantity{{Area: "Floor", Quantity: standing}}
	}
	if err == nil && standing+len(seats) > 0 {
		_, err = m.core.Sell(t.Context(), event, client.SaleRequest{Selection: sold})
	}
	if err != nil {
		t.Fatal(err)
	}
	m.open("/staff/events/" + event + "/hall")
}

// finds checks the state of the event, whether it has left the club's first chart, and its places.
func (m *houseManager) finds(state string, hasMoved bool, want client.Counts) {
	m.t.Helper()
	e, err := m.core.Event(m.t.Context(), m.event, client.Strong())
	if err != nil {
		m.t.Fatal(err)
	}
	places, err := m.core.Availability(m.t.Context(), m.event, client.Strong())
	if err != nil || e.State != state || e.Chart != "club" != hasMoved || places.Total != want {
		m.t.Errorf("%s is %s in %s with %+v: %v", m.event, e.State, e.Chart, places, err)
	}
}

func (m *houseManager) asksForFloor(places string) {
	m.t.Helper()
	m.fill("Places in Floor", places)
	m.press("Change the numbers")
}

func (m *houseManager) ticksLater() {
	for _, box := range m.all(isField) {
		if name, _ := attribute(box, "name"); name == "later" {
			set(box, "checked", "")
		}
	}
}

func TestTheHallChangesDuringTheSale(t *testing.T) {
	s := open(t)
	if _, err := s.core.PutChart(t.Context(), "club", client.Drawing(clubHall)); err != nil {
		t.Fatal(err)
	}
	db := s.openBooks(t)
	m := &houseManager{plainBrowser: s.signIn(t, "/staff/", s.key(t, "olga", "planner")), street: s}
	const goOn = "Pause the sale and go on"

	t.Run("a floor gets more places", func(t *testing.T) {
		m.opensClub(t, "more", 30, 180)
		m.asksForFloor("250")
		m.says("The seating plan has 266 places instead of 216", "All sold tickets stay valid")
		m.finds("on_sale", false, client.Counts{Free: 36, Sold: 180})
		m.press(goOn)
		m.says("The seating plan is changed")
		m.finds("on_sale", true, client.Counts{Free: 70 + 16, Sold: 180})
	})
	t.Run("a floor cannot get fewer than are sold", func(t *testing.T) {
		m.opensClub(t, "fewer", 30, 180)
		m.fill("Places in Floor", "150")
		m.pressRefused("Change the numbers", http.StatusUnprocessableEntity, "180 are sold")
		m.has("Places in Floor", "150", true)
		m.finds("on_sale", false, client.Counts{Free: 36, Sold: 180})
	})
	t.Run("a ninth change in a day has to wait", func(t *testing.T) {
		m.opensClub(t, "often", 30, 180)
		_, err := s.core.PatchEvent(t.Context(), "often", client.Settings{State: "paused"})
		for i := 0; i < 8 && err == nil; i++ {
			_, err = s.core.MoveEvent(t.Context(), "often", client.MoveRequest{Chart: "club"})
		}
		if err == nil {
			_, err = s.core.PatchEvent(t.Context(), "often", client.Settings{State: "on_sale"})
		}
		if err != nil {
			t.Fatal(err)
		}
		m.open("/staff/events/often/hall")
		m.asksForFloor("250")
		m.press(goOn)
		m.says("stays as it is: Its seating plan was changed eight times in a day. The next change is possible from")
		m.finds("on_sale", false, client.Counts{Free: 36, Sold: 180})
	})
	t.Run("a sold seat is broken", func(t *testing.T) {
		m.t = t
		anna := newBuyer(t).buy(s, "anna", "1")
		old, err := s.core.Ticket(t.Context(), shoptest.Event, anna.tickets()[0])
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.core.Sell(t.Context(), shoptest.Event,
			client.SaleRequest{Selection: client.Selection{Seats: []string{"A-40-8"}}}); err != nil {
			t.Fatal(err)
		}
		m.open("/staff/events/" + shoptest.Event + "/hall")
		m.fill("Seats", old.Seat)
		m.press("Take them out of use")
		m.press(goOn)
		field := "Instead of " + strings.Replace(strings.Replace(old.Seat, "-", " · Row ", 1), "-", " · Seat ", 1)
		m.fill(field, "A-40-8")
		m.pressRefused("Give these seats", http.StatusUnprocessableEntity, "A-40-8 is taken")
		m.fill(field, "A-40-7")
		m.press("Give these seats")
		m.says("The seating plan is changed")
		order, err := s.core.Order(t.Context(), shoptest.Event, old.Order)
		if err != nil || order.Places[0].Seat != "A-40-7" || order.Total != 5000 {
			t.Errorf("%+v %v", order, err)
		}
		if mail := s.mail(t, "anna@buyer.test", "Your new tickets"); !strings.Contains(mail.Text, "Row 40 · Seat 7") {
			t.Error(mail.Text)
		}
		steward := s.newSteward(t, "stella")
		steward.fill("Code", ticket.Code(db.TicketSigner, shoptest.Event, old.Ticket))
		steward.press("Check the ticket")
		steward.says(`class="answer bad"`, "<strong>Exchanged</strong>")
	})
	t.Run("six sold seats of a row are listed first", func(t *testing.T) {
		m.opensClub(t, "row", 30, 0, "A-1-1", "A-1-2", "A-1-3", "A-1-4", "A-1-5", "A-1-6")
		m.fill("Rows", "A-1")
		m.press("Take them out of use")
		m.says("Sold seats that are replaced: 6")
		m.press(goOn)
		if got := strings.Count(m.page, "Proposed: A · Row 2 · Seat"); got != 6 {
			t.Errorf("%d new seats are listed: %s", got, m.page)
		}
		m.finds("paused", false, client.Counts{Free: 210, Sold: 6})
		m.press("Leave the seating plan as it was")
		m.finds("on_sale", false, client.Counts{Free: 210, Sold: 6})
		m.fill("Rows", "A-1")
		m.press("Take them out of use")
		m.press(goOn)
		m.press("Give these seats")
		m.finds("on_sale", true, client.Counts{Free: 202, Sold: 6})
	})
	t.Run("free seats are blocked without a pause", func(t *testing.T) {
		m.opensClub(t, "free", 30, 0, "A-1-1")
		m.fill("Seats", "A-2-1, A-2-2")
		m.press("Take them out of use")
		m.press("Block")
		m.says("The seats are blocked")
		m.finds("on_sale", false, client.Counts{Free: 213, Sold: 1, Blocked: 2})
		if e, err := s.core.Event(t.Context(), m.event, client.Strong()); err != nil || e.Version != 1 {
			t.Errorf("its settings were changed: %+v %v", e, err)
		}
	})
	t.Run("new dates have the blocked seats, and the kept seats that are left", func(t *testing.T) {
		m.t = t
		m.open("/staff/events/free/allotments")
		m.fill("Allotment for", "press")
		m.fill("Seats", "A-1-1, A-1-2")
		m.press("Add to the allotment")
		m.open("/staff/events/free/hall")
		m.fill("Seats", "A-1-1")
		m.press("Take them out of use")
		m.press(goOn)
		m.press("Give these seats")
		m.open("/staff/events/free/dates")
		m.fill("Days and times", "2030-06-01 20:00")
		m.press("Show the performances")
		m.press("Make 1 performance")
		m.event = "free-2030-06-01"
		m.finds("on_sale", true, client.Counts{Free: 212, Blocked: 3})
	})
	t.Run("an open cart is waited for, also by a user who comes back", func(t *testing.T) {
		m.opensClub(t, "cart", 30, 0)
		hold, err := s.core.Hold(t.Context(), m.event, client.HoldRequest{Selection: client.Selection{Seats: []string{"A-1-1"}}})
		if err != nil {
			t.Fatal(err)
		}
		m.asksForFloor("250")
		m.press(goOn)
		m.says("Carts that are open: 1", hold.ExpiresAt.UTC().Format("15:04"), "data-again")
		m.open("/staff/")
		m.press("Finish it")
		m.press("Look again")
		m.finds("paused", false, client.Counts{Free: 215, Held: 1})
		if _, err := s.core.Confirm(t.Context(), m.event, client.ConfirmRequest{Hold: hold.Hold}); err != nil {
			t.Fatal(err)
		}
		m.press("Look again")
		m.finds("on_sale", true, client.Counts{Free: 265, Sold: 1})
	})
	t.Run("an offer of the waiting list is ended, and the new places are for the line", func(t *testing.T) {
		m.t, m.event = t, "line"
		list := (&house{s, db, m.plainBrowser}).sellOut(t, m.event, 2, true)
		list.join("first", "1")
		list.join("second", "2")
		list.giveBack(1)
		list.offer("first")
		m.open("/staff/events/line/hall")
		m.asksForFloor("6")
		m.press(goOn)
		m.says("An offer of the waiting list is open until")
		m.press("End it")
		const changed = "The seating plan is changed"
		poll.Until(t, func() error {
			if !strings.Contains(m.page, changed) {
				m.press("Look again")
			}
			return poll.Expect(strings.Contains(m.page, changed), "the plan is not changed: %s", m.page)
		})
		if list.isOpen() {
			t.Error("the new places are open to everybody")
		}
		list.becomes(t, 2, `select count(*) from subscribers s join purchases p on p.purchase = s.offer
			where s.event = $1 and p.step = 'cart'`, m.event)
		list.becomes(t, 1, `select s.quantity from subscribers s join purchases p on p.purchase = s.offer
			where s.event = $1 order by p.created, s.created limit 1`, m.event)
	})
	t.Run("a new category needs its price first", func(t *testing.T) {
		m.opensClub(t, "other", 30, 0, "A-1-1")
		lounge := strings.NewReplacer(`"F"`, `"L"`, "Standing", "Lounge", "Club", "Lounge club").Replace(clubHall)
		_, err := s.core.PutChart(t.Context(), "lounge", client.Drawing(lounge))
		if err == nil {
			types := []client.TicketType{{Key: "adult"}, {Key: "child", Prices: map[string]int64{"1": 2500, "F": 1000}}}
			_, err = s.core.PatchEvent(t.Context(), m.event, client.Settings{TicketTypes: types})
		}
		if err != nil {
			t.Fatal(err)
		}
		m.open(m.at.Path)
		m.fill("New seating plan", "Lounge club")
		m.press("Move the event")
		m.says("has moved to <strong>Lounge club</strong>")
		m.pressRefused(goOn, http.StatusUnprocessableEntity, "The price of Lounge")
		m.finds("on_sale", false, client.Counts{Free: 215, Sold: 1})
		m.fill("Price of Lounge, in CHF", "35")
		m.press(goOn)
		e, err := s.core.Event(t.Context(), m.event, client.Strong())
		if err != nil || e.State != "on_sale" || fmt.Sprint(e.Prices, e.TicketTypes[1].Prices) != "map[1:5000 L:3500] map[1:2500]" {
			t.Errorf("%+v %v", e, err)
		}
	})
	t.Run("a change that others interrupt gives the ticket types their prices back", func(t *testing.T) {
		m.opensClub(t, "types", 30, 0)
		types := []client.TicketType{{Key: "adult"}, {Key: "child", Prices: map[string]int64{"1": 2500, "F": 1000}}}
		_, err := s.core.PatchEvent(t.Context(), m.event, client.Settings{TicketTypes: types})
		succeeds(t, err)
		_, err = s.core.Hold(t.Context(), m.event, client.HoldRequest{Selection: client.Selection{Seats: []string{"A-1-1"}}})
		succeeds(t, err)
		m.open(m.at.Path)
		m.fill("New seating plan", "Lounge club")
		m.press("Move the event")
		m.fill("Price of Lounge, in CHF", "35")
		m.press(goOn)
		_, err = s.core.PatchEvent(t.Context(), m.event, client.Settings{Name: new("Renamed")})
		succeeds(t, err)
		m.press("Look again")
		if e, err := s.core.Event(t.Context(), m.event, client.Strong()); err != nil || e.TicketTypes[1].Prices["F"] != 1000 {
			t.Errorf("%+v %v", e, err)
		}
	})
	t.Run("one of ten dates is refused", func(t *testing.T) {
		for day := 10; day > 0; day-- {
			event := fmt.Sprint("date-", day)
			if err := (shows.Show{DateOf: "/club"}).Save(db, event, shows.DateOfColumn); err != nil {
				t.Fatal(err)
			}
			m.opensClub(t, event, day, map[int]int{4: 180}[day])
		}
		m.fill("Places in Floor", "150")
		m.ticksLater()
		m.press("Change the numbers")
		m.press(goOn)
		m.says("Performances whose seating plan is changed: 9 of 10", time.Now().UTC().AddDate(0, 0, 4).Format("2 January 2006, "),
			"stays as it is: Floor: 180 are sold")
		m.event = "date-10"
		m.finds("on_sale", true, client.Counts{Free: 166})
		m.event = "date-4"
		m.finds("on_sale", false, client.Counts{Free: 36, Sold: 180})
	})
	t.Run("a key for one date learns nothing of the others", func(t *testing.T) {
		for _, event := range []string{"foreign", "own"} {
			succeeds(t, shows.Show{DateOf: "/pair"}.Save(db, event, shows.DateOfColumn))
		}
		m.opensClub(t, "foreign", 21, 180)
		m.opensClub(t, "own", 20, 0)
		cart := client.HoldRequest{Selection: client.Selection{Seats: []string{"A-1-1"}}}
		_, err := s.core.Hold(t.Context(), "own", cart)
		succeeds(t, err)
		m.ticksLater()
		m.asksForFloor("150")
		m.press(goOn)
		m.says("180 are sold")
		una := s.signIn(t, "/staff/events/own/hall", s.keyFor(t, "una", []string{"own"}, "planner"))
		una.lacks("180 are sold")
		una.press("Leave the seating plan as it was")
		una.sees("The change was given up.").lacks("180 are sold")
	})
	t.Run("somebody else has changed the event", func(t *testing.T) {
		rename := func(name string) {
			if _, err := s.core.PatchEvent(t.Context(), m.event, client.Settings{Name: &name}); err != nil {
				t.Fatal(err)
			}
		}
		m.opensClub(t, "changed", 30, 0, "A-1-1")
		m.fill("Seats", "A-1-1")
		m.press("Take them out of use")
		rename("Before the pause")
		m.pressRefused(goOn, http.StatusConflict, "changed by others")
		m.has("Seats", "A-1-1", false)
		m.press("Take them out of use")
		m.press(goOn)
		rename("During the pause")
		m.press("Give these seats")
		m.says("changed by others")
		m.finds("on_sale", false, client.Counts{Free: 215, Sold: 1})
	})
	t.Run("the editor saves a new hall", func(t *testing.T) {
		m.opensClub(t, "drawn", 30, 0)
		m.press("Change it in the editor")
		m.says("Seating plan editor")
		editor := m.at.String()
		drawing := strings.Replace(m.get(editor+"chart").page, `"capacity":200`, `"capacity":300`, 1)
		if why := m.saves(editor, strings.Replace(drawing, `"category":"F"`, `"category":"X"`, 1)); !strings.Contains(why, "cannot be used") {
			t.Error(why)
		}
		m.get(m.saves(editor, drawing))
		m.press("Move the event")
		m.press(goOn)
		m.finds("on_sale", true, client.Counts{Free: 316})

		m.get(m.saves(s.shop+"/staff/new-hall/", strings.Replace(clubHall, "Club", "Studio", 1)))
		m.has("Seating plan", "studio", false)
	})
}

// saves sends a drawing as the editor does, and returns the address that follows, or else the refusal.
func (b *plainBrowser) saves(editor, drawing string) string {
	b.t.Helper()
	request, err := http.NewRequest(http.MethodPut, editor+"chart", strings.NewReader(drawing))
	if err != nil {
		b.t.Fatal(err)
	}
	answer, err := b.http.Do(request)
	if err != nil {
		b.t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	text, _ := io.ReadAll(answer.Body)
	return answer.Header.Get("Location") + string(text)
}

func TestAKeyThatLacksTheNewHallLeavesAChangeAlone(t *testing.T) {
	s := open(t)
	olga := s.signIn(t, eventPages+"/hall", s.key(t, "olga", "planner", "box_office"))
	olga.tab(s, eventPages).sellsTo("Anna", "anna@buyer.test", "A-1-1")
	olga.fill("Rows", "A-1")
	olga.press("Take them out of use")
	olga.press("Pause the sale and go on")
	pia := s.signIn(t, "/staff/", s.hallKey(t, "pia", shoptest.Event, "hall"))
	for _, access := range []string{"on", "warn"} {
		_, err := s.core.SetAccess(t.Context(), access)
		succeeds(t, err)
		pia.open(eventPages + "/hall")
		pia.says("a colleague has to finish")
		if strings.Contains(pia.page, "Nothing stands") || strings.Contains(pia.page, "data-again") {
			t.Errorf("%s: %s", access, pia.page)
		}
		pia.isRefused(s.shop+eventPages+"/hall/step", url.Values{}, http.StatusForbidden, "not for the seating plan")
	}
	olga.press("Give these seats")
	olga.says("The seating plan is changed.")
}
