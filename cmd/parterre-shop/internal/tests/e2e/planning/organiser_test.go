package planning

import (
	"bytes"
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// This test follows the numbered steps of docs/tutorials/box-office.md, and does nothing else. It checks the result
// of each part of that page.
func TestTheStepsForOrganisersWork(t *testing.T) {
	s := e2e.Open(t)
	s.OpenTheatre(t)
	page, err := os.ReadFile(e2e.OrganisersPage)
	if err != nil {
		t.Fatal(err)
	}
	count := e2e.Follow(s.NewBrowser(t), string(page), s.Key(t, "olga", "box_office", "planner", "gate"))
	const maxActions = 40
	t.Logf("%d clicks and fields", count)
	if count < 5 || count > maxActions {
		t.Errorf("%d clicks and fields, at most %d", count, maxActions)
	}
	e, err := s.Core.Event(t.Context(), "cosi-fan-tutte-2030-05-01", client.Strong())
	if err != nil || e.State != "on_sale" || e.Prices["1"] != 8000 || e.Chart != "theatre" {
		t.Errorf("%+v %v", e, err)
	}
	places, err := s.Core.Availability(t.Context(), "cosi-fan-tutte-2030-05-01")
	if err != nil || places.Total.Sold != 9 {
		t.Errorf("ten were sold, and one was refunded: %+v %v", places, err)
	}
}

func TestAnOrganiserSteersASale(t *testing.T) {
	s := e2e.Open(t)
	e2e.NewBuyer(t).Buy(s, "anna", "3")
	o := s.SignIn(t, "/staff/", s.Key(t, "olga", "box_office", "planner"))
	o.Press("Opening night")
	event := func(t *testing.T) *client.Event {
		t.Helper()
		e, err := s.Core.Event(t.Context(), shoptest.Event, client.Strong())
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	t.Run("watches it", func(t *testing.T) {
		o.T = t
		o.Sees("<dt>Sold</dt><dd>3</dd>").Sees("<dt>Revenue</dt><dd>CHF\u00a0150.00</dd>")
		o.Sees(`3 tickets, CHF` + "\u00a0" + `150.00`)
	})
	t.Run("sets prices", func(t *testing.T) {
		o.T = t
		o.Press("Prices")
		o.Fill("Stalls, type 0", "60")
		o.Fill("Name of ticket type 1", "child")
		o.Fill("Stalls, type 1", "25.50")
		o.Fill("Booking fee for each order", "3.50")
		o.Press("Set the prices")
		e := event(t)
		if len(e.Fees) != 1 || e.Fees[0].Amount != 350 || len(e.TicketTypes) != 2 ||
			e.TicketTypes[1].Prices["1"] != 2550 || e.Prices["1"] != 6000 {
			t.Errorf("%+v", e)
		}
	})
	t.Run("keeps places", func(t *testing.T) {
		o.T = t
		o.Press("Allotments")
		o.Fill("Allotment for", "fans")
		o.Fill("Rows", "A-40, Z")
		o.PressRefused("Add to the allotment", http.StatusUnprocessableEntity, "The seating plan has no row “Z”")
		o.Fill("Rows", "A-40")
		o.Fill("Seats", "A-39-1, A-39-2")
		o.Press("Add to the allotment")
		all, err := s.Core.Allotments(t.Context(), shoptest.Event, client.Strong())
		if err != nil || all.Allotments[1].Allotment != "fans" || all.Allotments[1].Free != 52 {
			t.Errorf("%+v %v", all, err)
		}
		o.Press("Open “fans” to everybody")
		o.Sees("Anybody can buy these at once: 52 seats")
		o.Press("Yes, open them")
		o.Sees("The seats of “fans” are open to everybody")
	})
	t.Run("opens a waiting room", func(t *testing.T) {
		o.T = t
		o.Press("Overview")
		o.Press("Waiting room")
		o.Press("Open a waiting room")
		o.Press("Let nobody in for now")
		o.Press("Let visitors in again")
		o.Fill("Who comes in first", "Nobody has to queue")
		o.Press("Change the waiting room")
		o.Sees("<strong>Nobody has to queue.</strong>")
	})
	t.Run("postpones it", func(t *testing.T) {
		o.T = t
		was, to := event(t).StartsAt, time.Date(2040, 5, 1, 19, 30, 0, 0, time.UTC)
		o.Press("Times")
		o.Press("Save the times")
		if e := event(t); !e.StartsAt.Equal(*was) {
			t.Errorf("nobody has moved it, and it begins at %v, not %v", e.StartsAt, was)
		}
		old := url.Values{"name": {"A slip"}, "version": {"99"}, "sure": {"yes"}} // a page of what is not there any more
		o.IsRefused(s.Shop+"/staff/events/"+shoptest.Event+"/times", old, http.StatusConflict, "meanwhile")
		o.Fill("Begins", "1 May 2040, 19:30")
		o.Press("Save the times")
		o.Sees("1 order with 3 tickets stay valid")
		if e := event(t); !e.StartsAt.Equal(*was) {
			t.Errorf("it was postponed before anybody knew what follows: %v", e.StartsAt)
		}
		o.Press("Set the new date")
		if e := event(t); !e.StartsAt.Equal(to) || e.Name != "Opening night" {
			t.Errorf("%+v", e)
		}
	})
	t.Run("pauses it", func(t *testing.T) {
		o.T = t
		o.Press("Overview")
		o.Press("Pause the sale")
		if e := event(t); e.State != "paused" {
			t.Error(e.State)
		}
		o.Press("Go on selling")
	})
	t.Run("cancels it", func(t *testing.T) {
		o.T = t
		o.Press("Cancel the event")
		o.Sees("1 order with 3 tickets").Sees("CHF\u00a0150.00 will be refunded")
		o.CancelsForGood()
		o.Sees("No orders are left.").Sees("lists what has to be refunded at the till or by bank transfer")
		s.Mail(t, "anna@buyer.test", "Opening night has been cancelled")
		e2e.NewBuyer(t).Get(s.Shop + "/e/" + shoptest.Event).Sees("This event has been cancelled")
		for purchase := range s.Bank.Books() { // the notice about the event does not wait for the refund
			poll.Until(t, func() error {
				return poll.Expect(s.Bank.Books()[purchase].Refunded == 15000,
					"%s: the bank has %+v", purchase, s.Bank.Books()[purchase])
			})
		}
	})
}

// After a mistaken cancellation is undone, a second cancellation gets the full delay again.
func TestAnEventIsCancelledTwice(t *testing.T) {
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.NoticeDelay = time.Hour })
	db := s.OpenBooks(t)
	o := s.SignIn(t, "/staff/events/"+shoptest.Event+"/cancel", s.Key(t, "olga", "planner"))
	o.CancelsForGood()
	if _, err := db.Exec(`update cancelled_events set due = due - 1800000, created = created - 1800000`); err != nil {
		t.Fatal(err)
	}
	for _, state := range []string{"paused", "on_sale"} {
		if _, err := s.Core.PatchEvent(t.Context(), shoptest.Event, client.Settings{State: state}); err != nil {
			t.Fatal(err)
		}
	}
	again := time.Now()
	o.Open("/staff/events/" + shoptest.Event + "/cancel")
	o.CancelsForGood()
	var due int64
	err := db.QueryRow(`select due from cancelled_events`).Scan(&due)
	if err != nil || due < again.Add(time.Hour).UnixMilli() {
		t.Errorf("money goes back %v after the second time: %v", time.UnixMilli(due).Sub(again), err)
	}
}

// An earlier event stands beside this one as it was a month before it began.
func TestAnEarlierEventIsComparedWith(t *testing.T) {
	s := e2e.Open(t)
	db := s.OpenBooks(t)
	begins := time.Date(2025, 5, 2, 19, 30, 0, 0, time.UTC)
	e2e.WritePastEvent(t, db, begins)
	e2e.WriteSales(t, db, "tour:before", "1", "fans", begins.AddDate(0, 0, -40), 7, 35000)
	e2e.WriteSales(t, db, "tour:before", "1", "open", begins.AddDate(0, 0, -10), 5, 25000)
	_, err := db.Exec(`insert into events (event, revision, chart, name, starts_at, currency, state)
		with recursive others (i) as (select 1 union all select i + 1 from others where i < 100)
		select event, 1, 'hall', name, $1, currency, 'closed' from (
			select 'other:' || i as event, 'Of others' as name, 'CHF' as currency from others
			union all select 'tour:abroad', 'Abroad', 'EUR') listed`, begins.AddDate(0, 1, 0))
	if err != nil {
		t.Fatal(err)
	}
	key := s.KeyFor(t, "olga", []string{shoptest.Event, "tour:*"}, "reader")
	o := s.SignIn(t, "/staff/events/"+shoptest.Event, key)
	if strings.Contains(o.Page, "Abroad") {
		t.Error("euros are compared with francs")
	}
	o.Fill("Compare with", "Last time, Fri 2 May 2025, 19:30")
	o.Press("Compare")
	o.Sees("<td>7</td><td>350.00</td>").Sees("days before the event")
	o.Sees(`<th scope="row">fans</th><td></td><td></td><td>0</td><td>0.00</td><td>7</td><td>350.00</td>`)
}

func TestNewEvents(t *testing.T) {
	s := e2e.Open(t)
	o := s.SignIn(t, "/staff/", s.Key(t, "olga", "planner"))
	t.Run("in a new hall", func(t *testing.T) { makeHall(t, s, o) })
	t.Run("in a hall that was drawn elsewhere", func(t *testing.T) { sendDrawing(t, s, o) })
	t.Run("and hears if a version of the hall is taken", func(t *testing.T) {
		o.T = t
		o.Open("/staff/new-event")
		o.Fill("Name", "Barn dance")
		o.Fill("Begins", "1 July 2030, 20:00")
		o.Fill("Name of the seating plan", "Old Barn")
		o.Fill("Rows", "2")
		o.Fill("Seats in a row", "10")
		o.Fill("Ticket price", "0")
		o.Press("Keep it as a draft")
		o.Sees("the venue has “Fête de l’été” at that time")
	})
	t.Run("but gives no name to a stored hall or an add-on", func(t *testing.T) {
		o.T = t
		for kind, why := range map[string]string{"event": "only for a new seating plan", "extra": "has no seating plan"} {
			form := url.Values{
				"name": {"Gala"}, "kind": {kind}, "chart": {"hall"}, "hall": {"Barn"}, "price": {"1"}, "currency": {"CHF"},
			}
			o.IsRefused(s.Shop+"/staff/new-event", form, http.StatusUnprocessableEntity, why)
		}
	})
	t.Run("but none in the past", func(t *testing.T) {
		o.T = t
		form := url.Values{
			"name": {"Gala"}, "starts_at": {"2020-01-01T19:30"}, "chart": {"hall"}, "price": {"1"}, "currency": {"CHF"},
		}
		o.IsRefused(s.Shop+"/staff/new-event", form, http.StatusUnprocessableEntity, "is in the past")
	})
}

// makeHall makes a hall of a few numbers. A form that is sent twice makes one event.
func makeHall(t *testing.T, s *e2e.Street, o *e2e.PlainBrowser) {
	o.T = t
	for range 2 {
		o.Open("/staff/new-event")
		o.Fill("Name", "Fête de l’été")
		o.Fill("Begins", "1 July 2030, 20:00")
		o.Fill("Name of the seating plan", "Old Barn")
		o.Fill("Rows", "3")
		o.Fill("Seats in a row", "10")
		o.Fill("Standing places", "50")
		o.Fill("Group", "Summer 2030")
		o.Fill("Ticket price", "0")
		o.Press("Keep it as a draft")
	}
	const key = "summer-2030:fete-de-l-ete-2030-07-01"
	a, err := s.Core.Availability(t.Context(), key)
	if err != nil || a.Total.Free != 80 {
		t.Errorf("%+v %v", a, err)
	}
	if _, err := s.Core.Event(t.Context(), key+"-2000"); client.CodeOf(err) != client.CodeUnknownEvent {
		t.Errorf("there are two: %v", err)
	}
}

// sendDrawing sends a drawing from seats.io with the form.
func sendDrawing(t *testing.T, s *e2e.Street, o *e2e.PlainBrowser) {
	o.T = t
	drawing, err := os.ReadFile(e2e.InRepository("actors/chart/seatsio/testdata/playhouse.json"))
	if err != nil {
		t.Fatal(err)
	}
	send := func(drawing []byte) (*http.Response, error) {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		file, err := form.CreateFormFile("drawing", "playhouse.json")
		if err == nil {
			_, err = file.Write(drawing)
		}
		for name, value := range map[string]string{"name": "Hamlet", "price": "30", "currency": "eur", "state": "draft"} {
			err = errors.Join(err, form.WriteField(name, value))
		}
		if err := errors.Join(err, form.Close()); err != nil {
			t.Fatal(err)
		}
		return o.HTTP.Post(s.Shop+"/staff/new-event", form.FormDataContentType(), &body)
	}
	answer, err := send([]byte(`{"zones": [` + strings.Repeat("{},", 1_000_000) + `{}]}`))
	e2e.Succeeds(t, err)
	page, err := io.ReadAll(answer.Body)
	e2e.Succeeds(t, errors.Join(err, answer.Body.Close()))
	if !bytes.Contains(page, []byte("The drawing has more than")) {
		t.Errorf("a drawing with a million zones gets %d: %s", answer.StatusCode, page)
	}
	o.Take(send(drawing))
	e, err := s.Core.Event(t.Context(), "hamlet", client.Strong())
	if err != nil || e.Currency != "EUR" || len(e.Prices) == 0 || e.Chart == "hall" {
		t.Errorf("%+v %v", e, err)
	}
}
