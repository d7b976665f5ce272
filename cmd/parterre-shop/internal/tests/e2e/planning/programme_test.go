package planning

import (
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestBuyersFindAShowAndItsDates(t *testing.T) {
	const theatre = "https://www.theatre.example"
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.EmbedIn = []string{theatre} })
	books := s.OpenBooks(t)
	if err := (shows.Show{Kind: shows.Extra}).Save(books, "garage", shows.KindColumn); err != nil {
		t.Fatal(err)
	}
	putDate(t, s, "garage", "garage", 24, nil)
	first := s.OpenCats(t, books, 22)
	e2e.NewBuyer(t).Get(s.Shop).Sees("22 dates")

	t.Run("a show is one entry, and a car park none", func(t *testing.T) {
		b := e2e.NewBuyer(t).Get(s.Shop).Says("from "+e2e.Francs("42.50"), "Zürcher Bühne").Lacks("/e/cats").Lacks("garage")
		b.Lacks(shoptest.Parking).Get(s.Shop + "/e/garage").Says("Put in the cart")
	})
	t.Run("months and search", func(t *testing.T) {
		b := e2e.NewBuyer(t).Get(s.Shop)
		b.Get(b.Link("month=" + first.AddDate(0, 1, 0).Format("2006-01")))
		b.Says("/s/cats").Lacks("Opening night").Lacks("22 dates")
		for _, query := range []string{"KATZEN", "zoe gross", "zurcher"} {
			b.Get(s.Shop + "/?q=" + url.QueryEscape(query)).Says("/s/cats").Lacks("Opening night")
		}
		b.Get(s.Shop + "/?q=%3Cdogs%3E").Says("Nothing matches").Lacks("<dogs>")
	})
	t.Run("a German text is marked for English readers", func(t *testing.T) {
		for _, page := range []string{"/s/cats", "/e/cats-1"} {
			e2e.NewBuyer(t).Get(s.Shop+page).
				Says("<h1>Cats</h1>", "<div lang=\"de\">\n<p class=\"lines\">Sie singen.", "Zürcher Bühne<br>Quai 4")
		}
		e2e.NewBuyer(t).Get(s.Shop + "/language/de?to=/s/cats").Says("<h1>Katzen &lt;live&gt;</h1>")
	})
	t.Run("dates as a list and as a calendar", func(t *testing.T) {
		b := e2e.NewBuyer(t).Get(s.Shop+"/s/cats").
			Says("On sale from", "from "+e2e.Francs("62.50"), `<table class="calendar">`)
		column := strings.Repeat(`<td>\d*</td>`, (int(first.Weekday())+6)%7)
		b.Matches(`<tr>` + column + `<td><a href="/e/cats-0" class="gone"[^>]*>20</a>`)
		b.Get(b.Link("from=20")).Says(`<li><a href="/e/cats-21">`).Lacks(`<li><a href="/e/cats-19">`)
	})
	t.Run("before the sale", func(t *testing.T) {
		b := e2e.NewBuyer(t).Get(s.Shop+"/e/cats-0").Says(`<button class="main" disabled>`, `hold="never"`)
		b.Get(b.Link("sale.ics")).Says("DTSTART:"+first.AddDate(0, 0, -10).Format("20060102T150405Z"), "BEGIN:VALARM")
	})
	t.Run("a wrong address leads back", func(t *testing.T) {
		for _, page := range []string{"/help", "/s/dogs"} {
			answer, err := http.Get(s.Shop + page)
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
			r, _ := http.NewRequestWithContext(t.Context(), c.method, s.Shop+c.path, nil)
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
