//go:build browser

package browser

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// A buyer takes seats from the maps of two dates, and pays once. On a phone, Pay is on the screen from the start.
func TestBrowserOneCartForTwoDates(t *testing.T) {
	onScreens(t, sizes(phoneSize, desktopSize), func(t *testing.T, s *e2e.Street, p *phone, width string) {
		h := &e2e.House{Street: s}
		a, b := h.PutDates(t, "night")
		s.SellDonations(t)
		total := func(amount string) {
			t.Helper()
			p.until(`document.readyState === "complete" &&
				document.querySelector(".paybar button")?.innerText.endsWith("` + amount + `")`)
		}
		for _, choice := range [][2]string{{b, "153.50"}, {a, "273.50"}} {
			p.goToMap(s.Shop + "/e/" + choice[0])
			p.touchButton("Best seats")
			p.touchButton("Continue")
			total(choice[1])
		}
		p.until(`[...document.querySelectorAll(".night h2")].map(h => h.innerText).join() === "The Seagull,The Tempest"`)
		p.until(`document.querySelector(".paybar button").getBoundingClientRect().bottom <= innerHeight`)
		p.check("cart-dates-" + width)
		p.eval(`(list => { list.selectedIndex = 1; list.dispatchEvent(new Event("change", { bubbles: true })); })(
			document.querySelector(".night select")), ""`)
		total("249.50")

		p.do(browsertest.Type(`input[name=name]`, "Zoë Muster"), browsertest.Type(`input[name=mail]`, "zoe@buyer.test"))
		p.click(`.paybar button`)
		p.until(`document.querySelector("button[value=good]")`)
		h.LoseSeat(t, b)
		p.click(`button[value=good]`)
		p.until(`document.querySelector("[role=status] strong")?.innerText.startsWith("The Tempest")`)
		p.check("cart-failed-" + width)
		p.click(`form[action$=again] button`)
		total("99.50")
		p.until(`document.querySelector(".alert strong").innerText.startsWith("The Tempest")`)
		p.check("cart-lost-" + width)
	})
}
