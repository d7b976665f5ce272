package buying

import (
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

func TestAnEventWithoutSeatsHasAFormAndNoMap(t *testing.T) {
	h := e2e.OpenHouse(t, func(c *app.Config) { c.EmbedIn = []string{ownSite} })
	h.PutEvent(t, "show", nil)
	h.PutEvent(t, "festival", func(s *client.Settings) { s.Chart = "club" })
	e2e.NewBuyer(t).Get(h.Shop + "/e/show").Sees("<parterre-seatmap")
	b := e2e.NewBuyer(t).Get(h.Shop+"/e/festival").Says("Adult · "+e2e.Francs("45.00"), "Child · "+e2e.Francs("22.50"))
	if strings.Contains(b.Page, "<parterre-seatmap") || strings.Contains(b.Page, "<select") {
		t.Errorf("the page has more than the form: %s", b.Page)
	}
	h.Cart(b, "festival", "adult", "1", "child", "2").Sees("Pay " + e2e.Francs("93.50"))

	b.Get(h.Shop).Sees("festival") // the programme is cached
	for show, hasMap := range map[string]bool{"show": true, "festival": false} {
		r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, h.Shop+"/embed/s/"+show, nil)
		r.Header.Set("Origin", ownSite)
		b.Take(http.DefaultClient.Do(r))
		b.Says(`"link":"/e/` + show)
		if strings.Contains(b.Page, `"event"`) != hasMap {
			t.Errorf("embedded: %s", b.Page)
		}
	}
}
