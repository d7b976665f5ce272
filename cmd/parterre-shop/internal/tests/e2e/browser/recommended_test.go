//go:build browser

package browser

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestBrowserShowsStandBelowTheTickets(t *testing.T) {
	in := e2e.OpenPlayhouse(t)
	anna := in.BuysCosi(t, "de", "Anna Muster", "anna", "SC-F-1").Sees(`id="recommended"`)
	b := &phoneBrowser{newPhone(t), in.Shop}
	b.Open(anna.At.Path)
	b.eval(`document.getElementById("recommended").scrollIntoView(), ""`)
	b.check("tickets-recommended")
	b.click("#recommended a")
	b.until(`/^\/[es]\//.test(location.pathname)`)
}
