package buying

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/analytics"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

var linkedData = regexp.MustCompile(`(?s)<script type="application/ld\+json">(.*?)</script>`)

func TestOtherSitesCanReadTheEvents(t *testing.T) {
	sales := make(chan string, 2)
	google := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		sales <- string(body)
	}))
	t.Cleanup(google.Close)
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) {
		c.Analytics = []analytics.Service{&analytics.GA4{URL: google.URL, Stream: "G-1", Secret: "s0"}}
	})
	shoptest.OpenSeason(t, s.Core)
	visitor := e2e.NewBuyer(t)
	t.Run("on the page of an event", func(t *testing.T) {
		visitor.T = t
		about := &listing.Event{}
		found := linkedData.FindStringSubmatch(visitor.Get(s.Shop + "/e/" + shoptest.Event).Page)
		if found == nil {
			t.Fatal(visitor.Page)
		}
		if err := json.Unmarshal([]byte(found[1]), about); err != nil {
			t.Fatal(err)
		}
		if about.Name != "Opening night" || len(about.Offers) != 1 || about.Offers[0].Price != "50.00" {
			t.Errorf("%+v", about)
		}
		if linkedData.MatchString(visitor.Get(s.Shop + "/e/" + shoptest.Parking).Page) {
			t.Error("the car park is an event")
		}
	})
	t.Run("in the feed, without drafts", func(t *testing.T) {
		visitor.T = t
		_, err := s.Core.PutEvent(t.Context(), "secret", client.Settings{
			Chart: "hall", Currency: "CHF", Prices: map[string]int64{"1": 1}, State: "draft",
		})
		if err != nil {
			t.Fatal(err)
		}
		var events []listing.Event
		if err := json.Unmarshal([]byte(visitor.Get(s.Shop+"/events.json").Page), &events); err != nil {
			t.Fatal(err)
		}
		if len(events) != 1+len(shoptest.Season) || events[0].URL != s.Shop+"/e/"+shoptest.Event {
			t.Errorf("%+v", events)
		}
	})
	t.Run("in the sitemap, which robots.txt names", func(t *testing.T) {
		visitor.T = t
		_, address, _ := strings.Cut(visitor.Get(s.Shop+"/robots.txt").Page, "Sitemap: ")
		visitor.Get(strings.TrimSpace(address))
		want := "<loc>" + s.Shop + "/e/" + shoptest.Event + "</loc>"
		if !strings.Contains(visitor.Page, want) || strings.Contains(visitor.Page, "secret") {
			t.Error(visitor.Page)
		}
	})
	t.Run("in analytics, but not who bought", func(t *testing.T) {
		visitor.T = t
		visitor.Buy(s, "anna", "2")
		select {
		case sale := <-sales:
			if !strings.Contains(sale, `"value":100.00`) || strings.Contains(sale, "anna") {
				t.Error(sale)
			}
		case <-time.After(e2e.Patience):
			t.Error("nothing came")
		}
	})
	t.Run("where others went, if they are many", func(t *testing.T) {
		visitor.T = t
		db := s.OpenBooks(t)
		match := shoptest.Season[2]
		e2e.WriteBuyers(t, db, listing.MinBuyers, match, shoptest.Season[0])
		e2e.WriteBuyers(t, db, listing.MinBuyers-1, shoptest.Season[1])
		for _, change := range []string{
			`update purchases set event = 'first-line', hold = 'first-line' where purchase = $1`,
			`update orders set order_id = 'new' where order_id = $1`, // as after a corrected address
		} {
			_, err := db.Exec(change, shoptest.Season[0]+"0")
			e2e.Succeeds(t, err)
		}
		visitor.Get(s.Shop + "/e/" + match)
		if !strings.Contains(visitor.Page, shoptest.Season[0]) || strings.Contains(visitor.Page, shoptest.Season[1]) {
			t.Error(visitor.Page)
		}
	})
}
