package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// openInZurich opens a shop whose zone is not that of all its events.
func openInZurich(t *testing.T) *street {
	t.Helper()
	zone, err := time.LoadLocation("Europe/Zurich")
	if err != nil {
		t.Fatal(err)
	}
	// As in a real shop, notices wait longer than the catalog keeps an event.
	return openAt(t, shoptest.StartNode(t), func(c *config) { c.zone, c.noticeDelay = zone, 2*time.Second })
}

func (b *buyer) says(texts ...string) *buyer {
	b.t.Helper()
	for _, text := range texts {
		if !strings.Contains(b.page, text) {
			b.t.Errorf("%s does not say %q: %s", b.at, text, b.page)
		}
	}
	return b
}

func TestAnEventOnTourHasItsOwnZoneAndEnd(t *testing.T) {
	const key, when = "gala-2030-05-01", "Wed 1 May 2030, 19:30–22:15 (London time)"
	s := openInZurich(t)
	o := s.signIn(t, "/staff/new-event", s.key(t, "olga", "box_office", "planner", "gate"))
	for _, f := range [][2]string{
		{"Name", "Gala"},
		{"Begins", "1 May 2030, 19:30"},
		{"Ends", "1 May 2030, 22:15"},
		{"Time zone", "london"},
		{"Seating plan", "hall"},
		{"Ticket price", "50"},
	} {
		o.fill(f[0], f[1])
	}
	o.press("Put on sale")
	o.says(when)
	anna := newBuyer(t).get(s.shop + "/e/" + key).sees(when)
	anna.says(`"startDate":"2030-05-01T19:30:00`, `"endDate":"2030-05-01T22:15:00`)
	anna.send("quantity", url.Values{"quantity": {"1"}}).sees("Your cart").says(when).pay("anna").says(when)
	order := anna.at.String()
	if m := s.mail(t, "anna@buyer.test", "Your tickets for Gala"); !strings.Contains(m.Text, when) {
		t.Error(m.Text)
	}
	anna.get(order+"/event.ics").says("DTSTART:20300501T183000Z", "DTEND:20300501T211500Z")
	anna.get(s.shop).sees(when)
	anna.get(s.shop+"/events.json").says(`"startDate":"2030-05-01T19:30:00+01:00"`, `"endDate":"2030-05-01T22:15:00+01:00"`)
	anna.get(s.shop + "/language/fr?to=/e/" + key).says("(heure locale, Londres)")
	for _, page := range []string{"/staff/", "/staff/gate/"} {
		o.get(s.shop + page).says("1 May 2030, 19:30")
	}

	times := "/staff/events/" + key + "/times"
	t.Run("the end and the doors move along", func(t *testing.T) {
		o.t = t
		o.open(times)
		o.fill("Doors open", "1 May 2030, 18:30")
		o.press("Save the times")
		o.fill("Begins", "2 June 2030, 23:00")
		o.fill("Time zone", "new york")
		o.press("Save the times")
		o.says("1 May 2030, 19:30 (London time)", "2 June 2030, 23:00 (New York time)")
		o.press("Set the new date")
		o.says(`"2030-06-02T23:00"`, `"2030-06-03T01:45"`, `"2030-06-02T22:00"`, `"America/New_York"`)
		m := s.mail(t, "anna@buyer.test", "New date for Gala")
		if !strings.Contains(m.Text, "Sun 2 June 2030, 23:00–01:45 (New York time)") {
			t.Error(m.Text)
		}
	})
	t.Run("doors that are set by hand stay", func(t *testing.T) {
		o.t = t
		o.fill("Begins", "3 June 2030, 23:00")
		o.fill("Doors open", "3 June 2030, 20:00")
		o.press("Save the times")
		o.press("Set the new date")
		o.says(`"2030-06-03T20:00"`)
	})
	t.Run("a wrong end or zone is refused", func(t *testing.T) {
		o.t = t
		o.open(times)
		version, _ := attribute(o.all(named("version"))[0], "value")
		version, _, _ = strings.Cut(version, ".") // as the forms of older releases have it
		for _, c := range [][3]string{
			{"ends_at", "2030-06-02T20:00", "must be after"},
			{"ends_at", "2030-09-02T20:00", "at most 60 days"},
			{"zone", "EST", "is no time zone"},
			{"zone", "../../etc/passwd", "is no time zone"},
		} {
			form := url.Values{"name": {"Gala"}, "version": {version}, "starts_at": {"2030-06-02T23:00"}, c[0]: {c[1]}}
			o.isRefused(s.shop+times, form, http.StatusUnprocessableEntity, c[2])
		}
	})
}

// putDate puts an event on sale that begins some hours from now.
func (s *street) putDate(t *testing.T, key, chart string, hours int, closes *time.Time) {
	t.Helper()
	prices := map[string]map[string]int64{"hall": {"1": 0}, "garage": {"P": 0}}
	_, err := s.core.PutEvent(t.Context(), key, client.Settings{
		Chart: chart, StartsAt: new(time.Now().Add(time.Duration(hours) * time.Hour)), SaleClosesAt: closes,
		Currency: "CHF", Prices: prices[chart], State: "on_sale",
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestAFestivalIsListedUntilItsEnd(t *testing.T) {
	s := open(t)
	books := s.openBooks(t)
	for key, lasts := range map[string]time.Duration{"festival": 96 * time.Hour, "recital": 2 * time.Hour} {
		if err := (shows.Show{Times: shows.Times{Lasts: lasts}}).Save(books, key, shows.LastsColumn); err != nil {
			t.Fatal(err)
		}
	}
	s.putDate(t, "recital", "hall", -3, nil)
	s.putDate(t, "bygone", "hall", -54, nil)
	s.putDate(t, "fair", "hall", -54, new(time.Now().Add(30*time.Hour)))
	s.putDate(t, "festival", "hall", -54, nil)
	front := newBuyer(t).get(s.shop).sees("/e/festival").says("/e/fair")
	gate := s.signIn(t, "/staff/gate/", s.key(t, "stella", "gate")).says("/festival", "/fair", "/recital")
	if strings.Contains(front.page, "recital") || strings.Contains(front.page+gate.page, "bygone") {
		t.Errorf("an event that is over is listed: %s %s", front.page, gate.page)
	}
}

func TestManyDatesAreListedPageByPage(t *testing.T) {
	const dates = 130
	s := open(t)
	for i := range dates {
		s.putDate(t, fmt.Sprint("museum:slot-", i), "garage", 1+i, nil)
	}
	b := newBuyer(t).get(s.shop + "/?page=2").sees(fmt.Sprint("slot-", dates-1)).says("Earlier dates")
	second := strings.Count(b.page, "/e/museum:")
	b.get(b.link("page=1")).says("Later dates")
	if first := strings.Count(b.page, "/e/museum:"); first != 100 || first+second != dates {
		t.Errorf("the pages have %d and %d of %d dates", first, second, dates)
	}
	var feed []struct{ Offers []any }
	if err := json.Unmarshal([]byte(b.get(s.shop+"/events.json").page), &feed); err != nil {
		t.Fatal(err)
	}
	if len(feed) != dates+1 || len(feed[dates-1].Offers) != 1 { // with the opening night, without its car park
		t.Errorf("the feed has %d events: %v", len(feed), feed)
	}
}
