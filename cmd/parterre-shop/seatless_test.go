package main

import (
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

func TestAnEventWithoutSeatsHasAFormAndNoMap(t *testing.T) {
	h := openHouse(t, func(c *config) { c.embedIn = []string{ownSite} })
	h.putEvent(t, "show", nil)
	h.putEvent(t, "festival", func(s *client.Settings) { s.Chart = "club" })
	newBuyer(t).get(h.shop + "/e/show").sees("<parterre-seatmap")
	b := newBuyer(t).get(h.shop+"/e/festival").says("Adult · "+chf("45.00"), "Child · "+chf("22.50"))
	if strings.Contains(b.page, "<parterre-seatmap") || strings.Contains(b.page, "<select") {
		t.Errorf("the page has more than the form: %s", b.page)
	}
	h.cart(b, "festival", "adult", "1", "child", "2").sees("Pay " + chf("93.50"))

	b.get(h.shop).sees("festival") // the programme is cached
	for show, hasMap := range map[string]bool{"show": true, "festival": false} {
		r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, h.shop+"/embed/s/"+show, nil)
		r.Header.Set("Origin", ownSite)
		b.take(http.DefaultClient.Do(r))
		if b.says(`"link":"/e/` + show); strings.Contains(b.page, `"event"`) != hasMap {
			t.Errorf("embedded: %s", b.page)
		}
	}
}
