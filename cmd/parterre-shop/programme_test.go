package main

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// openCats puts a show on sale, whose texts are in German only. Its dates are at noon, on consecutive days from the
// 20th of the month after next. The first date's sale has not begun.
func (s *street) openCats(t *testing.T, books *store.Store, dates int) (first time.Time) {
	t.Helper()
	now := time.Now().UTC()
	first = time.Date(now.Year(), now.Month()+2, 20, 12, 0, 0, 0, time.UTC)
	place := shows.Place{Name: "Zürcher Bühne", Street: "Quai 4", Town: "Zürich"}
	show := shows.Show{Place: place, Texts: shows.Texts{
		"de": {shows.Title: "Katzen <live>", shows.Text: "Sie singen.", shows.Cast: "Grizabella: Zoë Groß"},
	}}
	if err := show.Save(books, "/cats", shows.TextsColumn, shows.PlaceColumn); err != nil {
		t.Fatal(err)
	}
	for i := range dates {
		key := fmt.Sprint("cats-", i)
		settings := client.Settings{
			Chart: "hall", Name: new("Cats"), StartsAt: new(first.AddDate(0, 0, i)), Currency: "CHF", State: "on_sale",
			Prices: map[string]int64{"1": 6000 - 100*int64(i)}, Fees: []client.Fee{{Key: "booking", Per: "order", Amount: 350}},
		}
		if i == 0 {
			settings.SaleOpensAt = new(first.AddDate(0, 0, -10))
		}
		err := shows.Show{DateOf: "/cats"}.Save(books, key, shows.DateOfColumn)
		if err == nil {
			_, err = s.core.PutEvent(t.Context(), key, settings)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return first
}

func TestBuyersFindAShowAndItsDates(t *testing.T) {
	const theatre = "https://www.theatre.example"
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.embedIn = []string{theatre} })
	books := s.openBooks(t)
	if err := (shows.Show{Kind: shows.Extra}).Save(books, "garage", shows.KindColumn); err != nil {
		t.Fatal(err)
	}
	s.putDate(t, "garage", "garage", 24, nil)
	first := s.openCats(t, books, 22)
	newBuyer(t).get(s.shop).sees("22 dates")

	t.Run("a show is one entry, and a car park none", func(t *testing.T) {
		b := newBuyer(t).get(s.shop).says("from "+francs("42.50"), "Zürcher Bühne").lacks("/e/cats").lacks("garage")
		b.lacks(shoptest.Parking).get(s.shop + "/e/garage").says("Put in the cart")
	})
	t.Run("months and search", func(t *testing.T) {
		b := newBuyer(t).get(s.shop)
		b.get(b.link("month=" + first.AddDate(0, 1, 0).Format("2006-01")))
		b.says("/s/cats").lacks("Opening night").lacks("22 dates")
		for _, query := range []string{"KATZEN", "zoe gross", "zurcher"} {
			b.get(s.shop + "/?q=" + url.QueryEscape(query)).says("/s/cats").lacks("Opening night")
		}
		b.get(s.shop + "/?q=%3Cdogs%3E").says("Nothing matches").lacks("<dogs>")
	})
	t.Run("a German text is marked for English readers", func(t *testing.T) {
		for _, page := range []string{"/s/cats", "/e/cats-1"} {
			newBuyer(t).get(s.shop+page).
				says("<h1>Cats</h1>", "<div lang=\"de\">\n<p class=\"lines\">Sie singen.", "Zürcher Bühne<br>Quai 4")
		}
		newBuyer(t).get(s.shop + "/language/de?to=/s/cats").says("<h1>Katzen &lt;live&gt;</h1>")
	})
	t.Run("dates as a list and as a calendar", func(t *testing.T) {
		b := newBuyer(t).get(s.shop+"/s/cats").says("On sale from", "from "+francs("62.50"), `<table class="calendar">`)
		column := strings.Repeat(`<td>\d*</td>`, (int(first.Weekday())+6)%7)
		b.matches(`<tr>` + column + `<td><a href="/e/cats-0" class="gone"[^>]*>20</a>`)
		b.get(b.link("from=20")).says(`<li><a href="/e/cats-21">`).lacks(`<li><a href="/e/cats-19">`)
	})
	t.Run("before the sale", func(t *testing.T) {
		b := newBuyer(t).get(s.shop+"/e/cats-0").says(`<button class="main" disabled>`, `hold="never"`)
		b.get(b.link("sale.ics")).says("DTSTART:"+first.AddDate(0, 0, -10).Format("20060102T150405Z"), "BEGIN:VALARM")
	})
	t.Run("a wrong address leads back", func(t *testing.T) {
		for _, page := range []string{"/help", "/s/dogs"} {
			answer, err := http.Get(s.shop + page)
			if err != nil {
				t.Fatal(err)
			}
			text, _ := io.ReadAll(answer.Body)
			_ = answer.Body.Close()
			if answer.StatusCode != http.StatusNotFound || !strings.Contains(string(text), "Back to events") {
				t.Errorf("%s: %s: %s", page, answer.Status, text)
			}
		}
	})
	t.Run("only the organiser's sites may hold places", func(t *testing.T) {
		const other = "https://other.example"
		for _, c := range []struct {
			method, path, origin, allowed string
			status                        int
		}{
			{"GET", "/embed/s/cats", other, "*", http.StatusOK},
			{"POST", "/embed/e/cats-1/map", theatre, theatre, http.StatusOK},
			{"POST", "/embed/e/cats-1/map", other, "", http.StatusForbidden},
			{"POST", "/v1/events/cats-1/holds", other, "", http.StatusForbidden},
			{"POST", "/orders", theatre, "", http.StatusForbidden},
		} {
			r, _ := http.NewRequestWithContext(t.Context(), c.method, s.shop+c.path, nil)
			r.Header.Set("Origin", c.origin)
			answer, err := http.DefaultClient.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			_ = answer.Body.Close()
			allowed := answer.Header.Get("Access-Control-Allow-Origin")
			if answer.StatusCode != c.status || allowed != c.allowed || len(answer.Cookies()) > 0 {
				t.Errorf("%s from %s: %s, %v", c.path, c.origin, answer.Status, answer.Header)
			}
		}
	})
}

func (b *buyer) matches(pattern string) {
	b.t.Helper()
	if !regexp.MustCompile(pattern).MatchString(b.page) {
		b.t.Errorf("%s does not match %s: %s", b.at, pattern, b.page)
	}
}
