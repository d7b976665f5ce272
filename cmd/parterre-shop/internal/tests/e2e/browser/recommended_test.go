//go:build browser

package browser

import (
	"net/url"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestBrowserShowsStandBelowTheTickets(t *testing.T) {
	s := openExample(t)
	anna := e2e.NewBuyer(t).Get(s.Shop + "/s/mozart:cosi")
	anna.Get(s.Shop+anna.Link("/e/")).Send("type:adult", url.Values{"type:adult": {"1"}, "where": {"wheelchair"}})
	anna.Sees("Your cart").Pay("anna").Sees(`id="recommended"`)
	b := &phoneBrowser{newPhone(t), s.Shop}
	b.Open(anna.At.Path)
	b.until(`document.querySelectorAll("#recommended li").length === 3`)
	b.eval(`document.getElementById("recommended").scrollIntoView(), ""`)
	b.check("tickets-recommended")
	b.click("#recommended a")
	b.until(`/^\/[es]\//.test(location.pathname)`)
}
