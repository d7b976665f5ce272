//go:build browser

package browser

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestBrowserAWaitingListWithWishes(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	s := h.SellMixed(t, "gala", 7, 8)
	h.SellMixed(t, "early", 1, 2)
	s.Wish("anna", "quantity=2&apart=1")
	s.Wish("ben", "quantity=3&wheelchairs=1&restricted=1&standing=1")
	h.Becomes(t, 1, `select count(*) from watched_events where event = 'gala' and kept != ''`)
	b := &phoneBrowser{newPhone(t), h.Shop}
	b.Open("/e/gala")
	b.reads("Only special seats are left")
	b.check("waiting-special")
	b.Open("/e/early")
	b.click("details.row summary")
	b.reads("Of these, wheelchair spaces")
	b.check("waiting-wheelchair")
	s.Cancel(1, 6)
	b.Open(s.Offer("anna").At.Path)
	b.reads("not side by side")
	b.check("waiting-apart")
	b.signIn("/staff/events/gala/line", h.Key(t, "bea", "box_office"))
	b.reads("Offer until")
	b.check("waiting-line")
	b.screen(1280, 800)
	b.check("waiting-line-1280")
}
