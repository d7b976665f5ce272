package planning

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// houseManager is a planner who changes halls.
type houseManager struct {
	*e2e.PlainBrowser
	*e2e.Street
	event string
}

// opensClub puts an event on sale in the club, sells some of its places, and opens its page Hall.
func (m *houseManager) opensClub(t *testing.T, event string, days, standing int, seats ...string) {
	t.Helper()
	m.T, m.event = t, event
	_, err := m.Core.PutEvent(t.Context(), event, client.Settings{
		Chart: "club", Name: new("Club night"), StartsAt: new(time.Now().AddDate(0, 0, days)), Currency: "CHF",
		State:  "on_sale",
		Prices: map[string]int64{"1": 5000, "F": 2000}, MaxPlacesPerHold: new(200),
	})
	sold := client.Selection{Seats: seats}
	if standing > 0 {
		sold.Areas = []client.AreaQuantity{{Area: "Floor", Quantity: standing}}
	}
	if err == nil && standing+len(seats) > 0 {
		_, err = m.Core.Sell(t.Context(), event, client.SaleRequest{Selection: sold})
	}
	if err != nil {
		t.Fatal(err)
	}
	m.Open("/staff/events/" + event + "/hall")
}

// finds checks the state of the event, whether it has left the club's first chart, and its places.
func (m *houseManager) finds(state string, hasMoved bool, want client.Counts) {
	m.T.Helper()
	e, err := m.Core.Event(m.T.Context(), m.event, client.Strong())
	if err != nil {
		m.T.Fatal(err)
	}
	places, err := m.Core.Availability(m.T.Context(), m.event, client.Strong())
	if err != nil || e.State != state || e.Chart != "club" != hasMoved || places.Total != want {
		m.T.Errorf("%s is %s in %s with %+v: %v", m.event, e.State, e.Chart, places, err)
	}
}

func (m *houseManager) asksForFloor(places string) {
	m.T.Helper()
	m.Fill("Places in Floor", places)
	m.Press("Change the numbers")
}

func (m *houseManager) ticksLater() {
	for _, box := range m.All(e2e.IsField) {
		if name, _ := e2e.Attribute(box, "name"); name == "later" {
			e2e.SetAttribute(box, "checked", "")
		}
	}
}

func TestTheHallChangesDuringTheSale(t *testing.T) {
	s := e2e.Open(t)
	if _, err := s.Core.PutChart(t.Context(), "club", client.Drawing(e2e.ClubHall)); err != nil {
		t.Fatal(err)
	}
	db := s.OpenBooks(t)
	m := &houseManager{PlainBrowser: s.SignIn(t, "/staff/", s.Key(t, "olga", "planner")), Street: s}
	const goOn = "Pause the sale and go on"

	t.Run("a floor gets more places", func(t *testing.T) {
		m.opensClub(t, "more", 30, 180)
		m.asksForFloor("250")
		m.Says("The seating plan has 266 places instead of 216", "All sold tickets stay valid")
		m.finds("on_sale", false, client.Counts{Free: 36, Sold: 180})
		m.Press(goOn)
		m.Says("The seating plan is changed")
		m.finds("on_sale", true, client.Counts{Free: 70 + 16, Sold: 180})
	})
	t.Run("a floor cannot get fewer than are sold", func(t *testing.T) {
		m.opensClub(t, "fewer", 30, 180)
		m.Fill("Places in Floor", "150")
		m.PressRefused("Change the numbers", http.StatusUnprocessableEntity, "180 are sold")
		m.Has("Places in Floor", "150", true)
		m.finds("on_sale", false, client.Counts{Free: 36, Sold: 180})
	})
	t.Run("a ninth change in a day has to wait", func(t *testing.T) {
		m.opensClub(t, "often", 30, 180)
		_, err := s.Core.PatchEvent(t.Context(), "often", client.Settings{State: "paused"})
		for i := 0; i < 8 && err == nil; i++ {
			_, err = s.Core.MoveEvent(t.Context(), "often", client.MoveRequest{Chart: "club"})
		}
		if err == nil {
			_, err = s.Core.PatchEvent(t.Context(), "often", client.Settings{State: "on_sale"})
		}
		if err != nil {
			t.Fatal(err)
		}
		m.Open("/staff/events/often/hall")
		m.asksForFloor("250")
		m.Press(goOn)
		m.Says("stays as it is: Its seating plan was changed eight times in a day. The next change is possible from")
		m.finds("on_sale", false, client.Counts{Free: 36, Sold: 180})
	})
	t.Run("another hall loses a live category and a block", func(t *testing.T) {
		m.opensClub(t, "live", 30, 0)
		ctx := t.Context()
		_, err := s.Core.PutChart(ctx, "renamed", client.Drawing(strings.Replace(e2e.ClubHall, `"A"`, `"B"`, 1)))
		e2e.Succeeds(t, err)
		_, err = s.Core.PatchEvent(ctx, "live", client.Settings{LivePrices: new(true)})
		e2e.Succeeds(t, err)
		cheap := client.AllottedPlaces{Seats: []string{"A-1-1"}}
		_, err = s.Core.PutCategory(ctx, "live", "F", client.CategoryRequest{Add: cheap})
		e2e.Succeeds(t, err)
		_, err = s.Core.Block(ctx, "live", client.Selection{Seats: []string{"A-1-2"}})
		e2e.Succeeds(t, err)

		const box = "Seats may lose these price categories"
		m.Open("/staff/events/live/hall?chart=renamed")
		m.Press("Move the event")
		m.Press(goOn)
		m.Says("stays as it is", "tick “"+box+"”")
		m.finds("on_sale", false, client.Counts{Free: 215, Blocked: 1})

		m.Open("/staff/events/live/hall?chart=renamed")
		m.Press("Move the event")
		m.Fill(box, "yes")
		m.Press(goOn)
		m.Says("The seating plan is changed", "Check the page “Allotments”", "stays paused until you resume it")
		m.finds("paused", true, client.Counts{Free: 216})
	})
	t.Run("a sold seat is broken", func(t *testing.T) {
		m.T = t
		anna := e2e.NewBuyer(t).Buy(s, "anna", "1")
		old, err := s.Core.Ticket(t.Context(), shoptest.Event, anna.Tickets()[0])
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.Core.Sell(t.Context(), shoptest.Event,
			client.SaleRequest{Seats: []string{"A-40-8"}}); err != nil {
			t.Fatal(err)
		}
		m.Open("/staff/events/" + shoptest.Event + "/hall")
		m.Fill("Seats", old.Seat)
		m.Press("Take them out of use")
		m.Press(goOn)
		field := "Instead of " + strings.Replace(strings.Replace(old.Seat, "-", " · Row ", 1), "-", " · Seat ", 1)
		m.Fill(field, "A-40-8")
		m.PressRefused("Give these seats", http.StatusUnprocessableEntity, "A-40-8 is taken")
		m.Fill(field, "A-40-7")
		m.Press("Give these seats")
		m.Says("The seating plan is changed")
		order, err := s.Core.Order(t.Context(), shoptest.Event, old.Order)
		if err != nil || order.Places[0].Seat != "A-40-7" || order.Total != 5000 {
			t.Errorf("%+v %v", order, err)
		}
		if noted := order.TicketMetadata[order.Places[0].Ticket][record.FormerNames]; noted != old.Ticket {
			t.Errorf("a planner's change has noted %q as the old name of %s", noted, old.Ticket)
		}
		if mail := s.Mail(t, "anna@buyer.test", "Your new tickets"); !strings.Contains(mail.Text, "Row 40 · Seat 7") {
			t.Error(mail.Text)
		}
		steward := s.NewSteward(t, "stella")
		steward.Fill("Code", ticket.Code(db.TicketSigner, shoptest.Event, old.Ticket))
		steward.Press("Check the ticket")
		steward.Says(`class="answer bad"`, "<strong>Exchanged</strong>")
	})
	t.Run("six sold seats of a row are listed first", func(t *testing.T) {
		m.opensClub(t, "row", 30, 0, "A-1-1", "A-1-2", "A-1-3", "A-1-4", "A-1-5", "A-1-6")
		m.Fill("Rows", "A-1")
		m.Press("Take them out of use")
		m.Says("Sold seats that are replaced: 6")
		m.Press(goOn)
		if got := strings.Count(m.Page, "Proposed: A · Row 2 · Seat"); got != 6 {
			t.Errorf("%d new seats are listed: %s", got, m.Page)
		}
		m.finds("paused", false, client.Counts{Free: 210, Sold: 6})
		m.Press("Leave the seating plan as it was")
		m.finds("on_sale", false, client.Counts{Free: 210, Sold: 6})
		m.Fill("Rows", "A-1")
		m.Press("Take them out of use")
		m.Press(goOn)
		m.Press("Give these seats")
		m.finds("on_sale", true, client.Counts{Free: 202, Sold: 6})
	})
	t.Run("free seats are blocked without a pause", func(t *testing.T) {
		m.opensClub(t, "free", 30, 0, "A-1-1")
		m.Fill("Seats", "A-2-1, A-2-2")
		m.Press("Take them out of use")
		m.Press("Block")
		m.Says("The seats are blocked")
		m.finds("on_sale", false, client.Counts{Free: 213, Sold: 1, Blocked: 2})
		if e, err := s.Core.Event(t.Context(), m.event, client.Strong()); err != nil || e.Version != 1 {
			t.Errorf("its settings were changed: %+v %v", e, err)
		}
	})
	t.Run("new dates have the blocked seats, and the kept seats that are left", func(t *testing.T) {
		m.T = t
		m.Open("/staff/events/free/allotments")
		m.Fill("Allotment for", "press")
		m.Fill("Seats", "A-1-1, A-1-2")
		m.Press("Add to the allotment")
		m.Open("/staff/events/free/hall")
		m.Fill("Seats", "A-1-1")
		m.Press("Take them out of use")
		m.Press(goOn)
		m.Press("Give these seats")
		m.Open("/staff/events/free/dates")
		m.Fill("Days and times", "2030-06-01 20:00")
		m.Press("Show the performances")
		m.Press("Make 1 performance")
		m.event = "free-2030-06-01"
		m.finds("on_sale", true, client.Counts{Free: 212, Blocked: 3})
	})
	t.Run("an open cart is waited for, also by a user who comes back", func(t *testing.T) {
		m.opensClub(t, "cart", 30, 0)
		hold, err := s.Core.Hold(t.Context(), m.event,
			client.HoldRequest{Seats: []string{"A-1-1"}})
		if err != nil {
			t.Fatal(err)
		}
		m.asksForFloor("250")
		m.Press(goOn)
		m.Says("Carts that are open: 1", hold.ExpiresAt.UTC().Format("15:04"), "data-again")
		m.Open("/staff/")
		m.Press("Finish it")
		m.Press("Look again")
		m.finds("paused", false, client.Counts{Free: 215, Held: 1})
		if _, err := s.Core.Confirm(t.Context(), m.event, client.ConfirmRequest{Hold: hold.Hold}); err != nil {
			t.Fatal(err)
		}
		m.Press("Look again")
		m.finds("on_sale", true, client.Counts{Free: 265, Sold: 1})
	})
	t.Run("an offer of the waiting list is ended, and the new places are for the line", func(t *testing.T) {
		m.T, m.event = t, "line"
		list := (&e2e.House{Street: s, DB: db, Olga: m.PlainBrowser}).SellOut(t, m.event, 2, true)
		list.Join("first", "1")
		list.Join("second", "2")
		list.GiveBack(1)
		list.Offer("first")
		m.Open("/staff/events/line/hall")
		m.asksForFloor("6")
		m.Press(goOn)
		m.Says("An offer of the waiting list is open until")
		m.Press("End it")
		const changed = "The seating plan is changed"
		poll.Until(t, func() error {
			if !strings.Contains(m.Page, changed) {
				m.Press("Look again")
			}
			return poll.Expect(strings.Contains(m.Page, changed), "the plan is not changed: %s", m.Page)
		})
		if list.IsOpen() {
			t.Error("the new places are open to everybody")
		}
		list.Becomes(t, 2, `select count(*) from subscribers s join purchases p on p.purchase = s.offer
			where s.event = $1 and p.step = 'cart'`, m.event)
		list.Becomes(t, 1, `select s.quantity from subscribers s join purchases p on p.purchase = s.offer
			where s.event = $1 order by p.created, s.created limit 1`, m.event)
	})
	t.Run("a new category needs its price first", func(t *testing.T) {
		m.opensClub(t, "other", 30, 0, "A-1-1")
		lounge := strings.NewReplacer(`"F"`, `"L"`, "Standing", "Lounge", "Club", "Lounge club").Replace(e2e.ClubHall)
		_, err := s.Core.PutChart(t.Context(), "lounge", client.Drawing(lounge))
		if err == nil {
			types := []client.TicketType{{Key: "adult"}, {Key: "child", Prices: map[string]int64{"1": 2500, "F": 1000}}}
			_, err = s.Core.PatchEvent(t.Context(), m.event, client.Settings{TicketTypes: types})
		}
		if err != nil {
			t.Fatal(err)
		}
		m.Open(m.At.Path)
		m.Fill("New seating plan", "Lounge club")
		m.Press("Move the event")
		m.Says("has moved to <strong>Lounge club</strong>")
		m.PressRefused(goOn, http.StatusUnprocessableEntity, "The price of Lounge")
		m.finds("on_sale", false, client.Counts{Free: 215, Sold: 1})
		m.Fill("Price of Lounge, in CHF", "35")
		m.Press(goOn)
		e, err := s.Core.Event(t.Context(), m.event, client.Strong())
		if err != nil || e.State != "on_sale" ||
			fmt.Sprint(e.Prices, e.TicketTypes[1].Prices) != "map[1:5000 L:3500] map[1:2500]" {
			t.Errorf("%+v %v", e, err)
		}
	})
	t.Run("a change that others interrupt gives the ticket types their prices back", func(t *testing.T) {
		m.opensClub(t, "types", 30, 0)
		types := []client.TicketType{{Key: "adult"}, {Key: "child", Prices: map[string]int64{"1": 2500, "F": 1000}}}
		_, err := s.Core.PatchEvent(t.Context(), m.event, client.Settings{TicketTypes: types})
		e2e.Succeeds(t, err)
		_, err = s.Core.Hold(t.Context(), m.event, client.HoldRequest{Seats: []string{"A-1-1"}})
		e2e.Succeeds(t, err)
		m.Open(m.At.Path)
		m.Fill("New seating plan", "Lounge club")
		m.Press("Move the event")
		m.Fill("Price of Lounge, in CHF", "35")
		m.Press(goOn)
		_, err = s.Core.PatchEvent(t.Context(), m.event, client.Settings{Name: new("Renamed")})
		e2e.Succeeds(t, err)
		m.Press("Look again")
		if e, err := s.Core.Event(t.Context(), m.event, client.Strong()); err != nil || e.TicketTypes[1].Prices["F"] != 1000 {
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
		m.Fill("Places in Floor", "150")
		m.ticksLater()
		m.Press("Change the numbers")
		m.Press(goOn)
		m.Says("Performances whose seating plan is changed: 9 of 10", time.Now().UTC().AddDate(0, 0, 4).
			Format("2 January 2006, "),
			"stays as it is: Floor: 180 are sold")
		m.event = "date-10"
		m.finds("on_sale", true, client.Counts{Free: 166})
		m.event = "date-4"
		m.finds("on_sale", false, client.Counts{Free: 36, Sold: 180})
	})
	t.Run("a key for one date learns nothing of the others", func(t *testing.T) {
		for _, event := range []string{"foreign", "own"} {
			e2e.Succeeds(t, shows.Show{DateOf: "/pair"}.Save(db, event, shows.DateOfColumn))
		}
		m.opensClub(t, "foreign", 21, 180)
		m.opensClub(t, "own", 20, 0)
		cart := client.HoldRequest{Seats: []string{"A-1-1"}}
		_, err := s.Core.Hold(t.Context(), "own", cart)
		e2e.Succeeds(t, err)
		m.ticksLater()
		m.asksForFloor("150")
		m.Press(goOn)
		m.Says("180 are sold")
		una := s.SignIn(t, "/staff/events/own/hall", s.KeyFor(t, "una", []string{"own"}, "planner"))
		una.Lacks("180 are sold")
		una.Press("Leave the seating plan as it was")
		una.Sees("The change was given up.").Lacks("180 are sold")
	})
	t.Run("somebody else has changed the event", func(t *testing.T) {
		rename := func(name string) {
			if _, err := s.Core.PatchEvent(t.Context(), m.event, client.Settings{Name: &name}); err != nil {
				t.Fatal(err)
			}
		}
		m.opensClub(t, "changed", 30, 0, "A-1-1")
		m.Fill("Seats", "A-1-1")
		m.Press("Take them out of use")
		rename("Before the pause")
		m.PressRefused(goOn, http.StatusConflict, "changed by others")
		m.Has("Seats", "A-1-1", false)
		m.Press("Take them out of use")
		m.Press(goOn)
		rename("During the pause")
		m.Press("Give these seats")
		m.Says("changed by others")
		m.finds("on_sale", false, client.Counts{Free: 215, Sold: 1})
	})
	t.Run("the editor saves a new hall", func(t *testing.T) {
		m.opensClub(t, "drawn", 30, 0)
		m.Press("Change it in the editor")
		m.Says("Seating plan editor")
		editor := m.At.String()
		drawing := strings.Replace(m.Get(editor+"chart").Page, `"capacity":200`, `"capacity":300`, 1)
		if why := saves(m.PlainBrowser, editor,
			strings.Replace(drawing, `"category":"F"`, `"category":"X"`, 1)); !strings.Contains(why, "cannot be used") {
			t.Error(why)
		}
		m.Get(saves(m.PlainBrowser, editor, drawing))
		m.Press("Move the event")
		m.Press(goOn)
		m.finds("on_sale", true, client.Counts{Free: 316})

		m.Get(saves(m.PlainBrowser, s.Shop+"/staff/new-hall/", strings.Replace(e2e.ClubHall, "Club", "Studio", 1)))
		m.Has("Seating plan", "studio", false)
	})
}

// saves sends a drawing as the editor does, and returns the address that follows, or else the refusal.
func saves(b *e2e.PlainBrowser, editor, drawing string) string {
	b.T.Helper()
	request, err := http.NewRequest(http.MethodPut, editor+"chart", strings.NewReader(drawing))
	if err != nil {
		b.T.Fatal(err)
	}
	answer, err := b.HTTP.Do(request)
	if err != nil {
		b.T.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	text, _ := io.ReadAll(answer.Body)
	return answer.Header.Get("Location") + string(text)
}

func TestAKeyWithoutChartsFinishesItsOwnChange(t *testing.T) {
	s := e2e.Open(t)
	rita := s.SignIn(t, eventPages+"/hall", s.KeyFor(t, "rita", []string{shoptest.Event}, "planner", "box_office"))
	rita.Tab(s, eventPages).SellsTo("Anna", "anna@buyer.test", "A-1-1")
	rita.Fill("Rows", "A-1")
	rita.Press("Take them out of use")
	rita.Press("Pause the sale and go on")
	rita.Press("Give these seats")
	rita.Says("The seating plan is changed.")
}

func TestAKeyThatLacksTheNewHallLeavesAChangeAlone(t *testing.T) {
	s := e2e.Open(t)
	olga := s.SignIn(t, eventPages+"/hall", s.Key(t, "olga", "planner", "box_office"))
	olga.Tab(s, eventPages).SellsTo("Anna", "anna@buyer.test", "A-1-1")
	olga.Fill("Rows", "A-1")
	olga.Press("Take them out of use")
	olga.Press("Pause the sale and go on")

	leavesAlone := func(b *e2e.PlainBrowser) {
		t.Helper()
		b.Open(eventPages + "/hall")
		b.Says("a colleague has to finish")
		if strings.Contains(b.Page, "Nothing stands") || strings.Contains(b.Page, "data-again") {
			t.Error(b.Page)
		}
		b.IsRefused(s.Shop+eventPages+"/hall/step", url.Values{}, http.StatusForbidden, "not for the seating plan")
	}
	pia := s.SignIn(t, "/staff/", s.HallKey(t, "pia", shoptest.Event, "hall"))
	leavesAlone(pia)

	// This key names no charts, so only the cluster knows that it lacks Olga's upload.
	leavesAlone(s.SignIn(t, "/staff/", s.KeyFor(t, "rita", []string{shoptest.Event}, "planner")))

	_, err := s.Core.SetAccess(t.Context(), "warn")
	e2e.Succeeds(t, err)
	leavesAlone(pia)

	olga.Press("Give these seats")
	olga.Says("The seating plan is changed.")
}

func TestAHallGetsAnotherNameWithoutAMailAboutANewVenue(t *testing.T) {
	s := e2e.Open(t)
	db := s.OpenBooks(t)
	e2e.NewBuyer(t).Buy(s, "anna", "1")
	drawing, err := catalog.ReadDrawing(t.Context(), s.Core, "hall")
	e2e.Succeeds(t, err)
	drawing.Name = "Studio"
	_, err = s.Core.PutChart(t.Context(), "studio", drawing.Canonical())
	e2e.Succeeds(t, err)

	olga := s.SignIn(t, "/staff/", s.Key(t, "olga", "planner"))
	olga.Open("/staff/events/" + shoptest.Event + "/hall?chart=studio")
	olga.Press("Move the event")
	e2e.SetAttribute(olga.Field("Only the name is new: do not send this email"), "checked", "")
	olga.Press("Pause the sale and go on")
	olga.Says("The seating plan is changed")

	poll.For(t, "the shop to see the new name", func() bool {
		return e2e.NumberOf(t, db, `select count(*) from watched_events where hall = 'Studio'`) == 1
	})
	if mails := e2e.NumberOf(t, db, `select count(*) from notices where template = 'hall'`); mails > 0 {
		t.Errorf("%d buyers are told of a new venue", mails)
	}
}
