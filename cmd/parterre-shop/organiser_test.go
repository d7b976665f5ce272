package main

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

	"github.com/parterre/parterre/actors/chart/venue"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

const organisersPage = "../../docs/tutorials/box-office.md"

// This test follows the numbered steps of docs/tutorials/box-office.md, and does nothing else. It checks the result
// of each part of that page.
func TestTheStepsForOrganisersWork(t *testing.T) {
	s := open(t)
	s.openTheatre(t)
	page, err := os.ReadFile(organisersPage)
	if err != nil {
		t.Fatal(err)
	}
	count := follow(s.newBrowser(t), string(page), s.key(t, "olga", "box_office", "planner", "gate"))
	const most = 40
	if t.Logf("%d clicks and fields", count); count < 5 || count > most {
		t.Errorf("%d clicks and fields, at most %d", count, most)
	}
	e, err := s.core.Event(t.Context(), "cosi-fan-tutte-2030-05-01", client.Strong())
	if err != nil || e.State != "on_sale" || e.Prices["1"] != 8000 || e.Chart != "theatre" {
		t.Errorf("%+v %v", e, err)
	}
	places, err := s.core.Availability(t.Context(), "cosi-fan-tutte-2030-05-01")
	if err != nil || places.Total.Sold != 9 {
		t.Errorf("ten were sold, and one was refunded: %+v %v", places, err)
	}
}

// openTheatre puts the last event into the hall of `make shop`, where people try those steps.
func (s *street) openTheatre(t *testing.T) {
	t.Helper()
	theatre, err := venue.Make(venue.Options{Kind: venue.Theatre, Seats: demoSeats, Seed: 1})
	if err == nil {
		_, err = s.core.PutChart(t.Context(), "theatre", theatre.Canonical())
	}
	begins := time.Now().AddDate(0, 2, 0)
	if err == nil {
		_, err = s.core.PutEvent(t.Context(), "mozart:giovanni",
			client.Settings{Chart: "theatre", StartsAt: &begins, Currency: "CHF"})
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestAnOrganiserSteersASale(t *testing.T) {
	s := open(t)
	newBuyer(t).buy(s, "anna", "3")
	o := s.signIn(t, "/staff/", s.key(t, "olga", "box_office", "planner"))
	o.press("Opening night")
	event := func(t *testing.T) *client.Event {
		t.Helper()
		e, err := s.core.Event(t.Context(), shoptest.Event, client.Strong())
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	t.Run("watches it", func(t *testing.T) {
		o.t = t
		o.sees("<dt>Sold</dt><dd>3</dd>").sees("<dt>Revenue</dt><dd>CHF\u00a0150.00</dd>")
		o.sees(`3 tickets, CHF` + "\u00a0" + `150.00`)
	})
	t.Run("sets prices", func(t *testing.T) {
		o.t = t
		o.press("Prices")
		o.fill("Stalls, type 0", "60")
		o.fill("Name of ticket type 1", "child")
		o.fill("Stalls, type 1", "25.50")
		o.fill("Booking fee for each order", "3.50")
		o.press("Set the prices")
		e := event(t)
		if len(e.Fees) != 1 || e.Fees[0].Amount != 350 || len(e.TicketTypes) != 2 ||
			e.TicketTypes[1].Prices["1"] != 2550 || e.Prices["1"] != 6000 {
			t.Errorf("%+v", e)
		}
	})
	t.Run("keeps places", func(t *testing.T) {
		o.t = t
		o.press("Allotments")
		o.fill("Allotment for", "fans")
		o.fill("Rows", "A-40, Z")
		o.pressRefused("Add to the allotment", http.StatusUnprocessableEntity, "The seating plan has no row “Z”")
		o.fill("Rows", "A-40")
		o.fill("Seats", "A-39-1, A-39-2")
		o.press("Add to the allotment")
		all, err := s.core.Allotments(t.Context(), shoptest.Event, client.Strong())
		if err != nil || all.Allotments[1].Allotment != "fans" || all.Allotments[1].Free != 52 {
			t.Errorf("%+v %v", all, err)
		}
		o.press("Open “fans” to everybody")
		o.sees("Anybody can buy these at once: 52 seats")
		o.press("Yes, open them")
		o.sees("The seats of “fans” are open to everybody")
	})
	t.Run("opens a waiting room", func(t *testing.T) {
		o.t = t
		o.press("Overview")
		o.press("Waiting room")
		o.press("Open a waiting room")
		o.press("Let nobody in for now")
		o.press("Let visitors in again")
		o.fill("Who comes in first", "Nobody has to queue")
		o.press("Change the waiting room")
		o.sees("<strong>Nobody has to queue.</strong>")
	})
	t.Run("postpones it", func(t *testing.T) {
		o.t = t
		was, to := event(t).StartsAt, time.Date(2040, 5, 1, 19, 30, 0, 0, time.UTC)
		o.press("Times")
		o.press("Save the times")
		if e := event(t); !e.StartsAt.Equal(*was) {
			t.Errorf("nobody has moved it, and it begins at %v, not %v", e.StartsAt, was)
		}
		old := url.Values{"name": {"A slip"}, "version": {"99"}, "sure": {"yes"}} // a page of what is not there any more
		o.isRefused(s.shop+"/staff/events/"+shoptest.Event+"/times", old, http.StatusConflict, "meanwhile")
		o.fill("Begins", "1 May 2040, 19:30")
		o.press("Save the times")
		o.sees("1 order with 3 tickets stay valid")
		if e := event(t); !e.StartsAt.Equal(*was) {
			t.Errorf("it was postponed before anybody knew what follows: %v", e.StartsAt)
		}
		o.press("Set the new date")
		if e := event(t); !e.StartsAt.Equal(to) || e.Name != "Opening night" {
			t.Errorf("%+v", e)
		}
	})
	t.Run("pauses it", func(t *testing.T) {
		o.t = t
		o.press("Overview")
		o.press("Pause the sale")
		if e := event(t); e.State != "paused" {
			t.Error(e.State)
		}
		o.press("Go on selling")
	})
	t.Run("cancels it", func(t *testing.T) {
		o.t = t
		o.press("Cancel the event")
		o.sees("1 order with 3 tickets will be cancelled").sees("CHF\u00a0150.00 will be refunded")
		o.press("Cancel the event for good")
		o.sees("No orders are left.").sees("lists what has to be refunded at the till or by bank transfer")
		s.mail(t, "anna@buyer.test", "Opening night has been cancelled")
		newBuyer(t).get(s.shop + "/e/" + shoptest.Event).sees("This event has been cancelled")
		for purchase := range s.bank.Books() { // the notice about the event does not wait for the refund
			poll.Until(t, func() error {
				return poll.Expect(s.bank.Books()[purchase].Refunded == 15000,
					"%s: the bank has %+v", purchase, s.bank.Books()[purchase])
			})
		}
	})
}

// After a mistaken cancellation is undone, a second cancellation gets the full delay again.
func TestAnEventIsCancelledTwice(t *testing.T) {
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.noticeDelay = time.Hour })
	db := s.openBooks(t)
	o := s.signIn(t, "/staff/events/"+shoptest.Event+"/cancel", s.key(t, "olga", "planner"))
	o.press("Cancel the event for good")
	if _, err := db.Exec(`update cancelled_events set due = due - 1800000, created = created - 1800000`); err != nil {
		t.Fatal(err)
	}
	if _, err := s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{State: "on_sale"}); err != nil {
		t.Fatal(err)
	}
	again := time.Now()
	o.open("/staff/events/" + shoptest.Event + "/cancel")
	o.press("Cancel the event for good")
	var due int64
	err := db.QueryRow(`select due from cancelled_events`).Scan(&due)
	if err != nil || due < again.Add(time.Hour).UnixMilli() {
		t.Errorf("money goes back %v after the second time: %v", time.UnixMilli(due).Sub(again), err)
	}
}

// An earlier event stands beside this one as it was a month before it began.
func TestAnEarlierEventIsComparedWith(t *testing.T) {
	s := open(t)
	db := s.openBooks(t)
	begins := time.Date(2025, 5, 2, 19, 30, 0, 0, time.UTC)
	writePastEvent(t, db, begins)
	writeSales(t, db, "tour:before", "1", "fans", begins.AddDate(0, 0, -40), 7, 35000)
	writeSales(t, db, "tour:before", "1", "open", begins.AddDate(0, 0, -10), 5, 25000)
	_, err := db.Exec(`insert into events (event, revision, chart, name, starts_at, currency, state)
		with recursive others (i) as (select 1 union all select i + 1 from others where i < 100)
		select event, 1, 'hall', name, $1, currency, 'closed' from (
			select 'other:' || i as event, 'Of others' as name, 'CHF' as currency from others
			union all select 'tour:abroad', 'Abroad', 'EUR') listed`, begins.AddDate(0, 1, 0))
	if err != nil {
		t.Fatal(err)
	}
	key := s.keyFor(t, "olga", []string{shoptest.Event, "tour:*"}, "reader")
	o := s.signIn(t, "/staff/events/"+shoptest.Event, key)
	if strings.Contains(o.page, "Abroad") {
		t.Error("euros are compared with francs")
	}
	o.fill("Compare with", "Last time, Fri 2 May 2025, 19:30")
	o.press("Compare")
	o.sees("<td>7</td><td>350.00</td>").sees("days before the event")
	o.sees(`<th scope="row">fans</th><td></td><td></td><td>0</td><td>0.00</td><td>7</td><td>350.00</td>`)
}

func writePastEvent(t *testing.T, db *store.Store, begins time.Time) {
	t.Helper()
	_, err := db.Exec(`insert into events (event, revision, chart, name, starts_at, currency, state)
		values ('tour:before', 1, 'hall', 'Last time', $1, 'CHF', 'closed')`, begins)
	if err != nil {
		t.Fatal(err)
	}
}

func writeSales(t *testing.T, db *store.Store, event, category, allotment string, at time.Time, places, money int) {
	t.Helper()
	_, err := db.Exec(`insert into sales_totals (event, quarter, category, ticket_type, allotment, begins, tickets_sold,
		prices, fees, tickets_returned, prices_returned, fees_returned) values ($1, $2, $3, '', $4, $5, $6, $7, 0, 0, 0, 0)`,
		event, at.Truncate(15*time.Minute).Unix(), category, allotment, at, places, money)
	if err != nil {
		t.Fatal(err)
	}
}

func TestNewEvents(t *testing.T) {
	s := open(t)
	o := s.signIn(t, "/staff/", s.key(t, "olga", "planner"))
	t.Run("in a new hall", func(t *testing.T) { makeHall(t, s, o) })
	t.Run("in a hall that was drawn elsewhere", func(t *testing.T) { sendDrawing(t, s, o) })
	t.Run("and hears if a version of the hall is taken", func(t *testing.T) {
		o.t = t
		o.open("/staff/new-event")
		o.fill("Name", "Barn dance")
		o.fill("Begins", "1 July 2030, 20:00")
		o.fill("Name of the seating plan", "Old Barn")
		o.fill("Rows", "2")
		o.fill("Seats in a row", "10")
		o.fill("Ticket price", "0")
		o.press("Keep it as a draft")
		o.sees("the venue has “Fête de l’été” at that time")
	})
	t.Run("but none in the past", func(t *testing.T) {
		o.t = t
		form := url.Values{
			"name": {"Gala"}, "starts_at": {"2020-01-01T19:30"}, "chart": {"hall"}, "price": {"1"}, "currency": {"CHF"},
		}
		o.isRefused(s.shop+"/staff/new-event", form, http.StatusUnprocessableEntity, "is in the past")
	})
}

// makeHall makes a hall of a few numbers. A form that is sent twice makes one event.
func makeHall(t *testing.T, s *street, o *plainBrowser) {
	o.t = t
	for range 2 {
		o.open("/staff/new-event")
		o.fill("Name", "Fête de l’été")
		o.fill("Begins", "1 July 2030, 20:00")
		o.fill("Name of the seating plan", "Old Barn")
		o.fill("Rows", "3")
		o.fill("Seats in a row", "10")
		o.fill("Standing places", "50")
		o.fill("Group", "Summer 2030")
		o.fill("Ticket price", "0")
		o.press("Keep it as a draft")
	}
	const key = "summer-2030:fete-de-l-ete-2030-07-01"
	a, err := s.core.Availability(t.Context(), key)
	if err != nil || a.Total.Free != 80 {
		t.Errorf("%+v %v", a, err)
	}
	if _, err := s.core.Event(t.Context(), key+"-2000"); client.CodeOf(err) != client.CodeUnknownEvent {
		t.Errorf("there are two: %v", err)
	}
}

// sendDrawing sends a drawing from seats.io with the form.
func sendDrawing(t *testing.T, s *street, o *plainBrowser) {
	o.t = t
	drawing, err := os.ReadFile("../../actors/chart/seatsio/testdata/playhouse.json")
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
		return o.http.Post(s.shop+"/staff/new-event", form.FormDataContentType(), &body)
	}
	answer, err := send([]byte(`{"zones": [` + strings.Repeat("{},", 1_000_000) + `{}]}`))
	succeeds(t, err)
	page, err := io.ReadAll(answer.Body)
	if succeeds(t, errors.Join(err, answer.Body.Close())); !bytes.Contains(page, []byte("The drawing has more than")) {
		t.Errorf("a drawing with a million zones gets %d: %s", answer.StatusCode, page)
	}
	o.take(send(drawing))
	e, err := s.core.Event(t.Context(), "hamlet", client.Strong())
	if err != nil || e.Currency != "EUR" || len(e.Prices) == 0 || e.Chart == "hall" {
		t.Errorf("%+v %v", e, err)
	}
}
