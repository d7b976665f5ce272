//go:build browser

package browser

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestBrowserALimitAndBoundTickets(t *testing.T) {
	h := e2e.OpenHouse(t, func(c *app.Config) { c.Returns = 0 })
	h.OpenList(t, "gig", 4, false)
	h.SetsAgainstTouts("gig", e2e.BoundField, "yes", e2e.PersonField, "2")
	anna := h.Cart(e2e.NewBuyer(t), "gig", "adult", "2").Sees("Bring an ID").Pay("anna")
	b := &phoneBrowser{newPhone(t), h.Shop}
	b.Open(anna.At.Path)
	b.reads("The code appears here")
	b.check("touts-tickets")
	b.Open(h.Cart(anna, "gig", "adult", "1").Send("checkout", e2e.Who("anna")).At.RequestURI())
	b.reads("more than the limit per person")
	b.check("touts-cart")
	b.Open("/e/gig")
	b.reads("Bring an ID")
	b.check("touts-event")
	b.signIn("/staff/events/gig/touts", h.Key(t, "bea", "planner"))
	b.reads(e2e.BoundField)
	b.check("touts-prices")
}
