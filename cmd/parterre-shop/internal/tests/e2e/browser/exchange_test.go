//go:build browser

package browser

import (
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestBrowserAnExchangeKeepsTheTypesOnTheMap(t *testing.T) {
	onScreens(t, [][2]int64{phoneSize, desktopSize}, func(t *testing.T, s *e2e.Street, p *phone, width string) {
		s.OpenMatinee(t)
		types := url.Values{"type:adult": {"2"}, "type:child": {"2"}}
		anna := e2e.NewBuyer(t).Get(s.Shop+"/e/"+e2e.Matinee).Send("type:adult", types).Pay("anna")
		p.do(chromedp.Navigate(s.Shop + anna.At.Path))
		p.click(`details:has(form[action$="/exchange"]) summary`)
		for _, name := range anna.Tickets() {
			if name != anna.TicketOf("Adult") {
				p.click(`form[action$="/exchange"] input[value="` + name + `"]`)
			}
		}
		p.check("exchange-tick-" + width)
		p.click(`form[action$="/exchange"] button`)
		p.until(`document.body.innerText.includes("Instead of")`)
		p.openMap()
		p.check("exchange-seats-" + width)
		if text := p.eval(`seatMap().root.querySelector(".legend").textContent`); strings.Contains(text, "per order") {
			t.Errorf("the map shows a fee that is waived: %s", text)
		}
		p.touchButton("Best seats")
		p.barSays("156.00") // three adults with their fees per ticket
		p.touchButton("Continue")
		p.until(`document.body.innerText.includes("You give back") && document.body.innerText.includes("Exchange now")`)
		p.check("exchange-even-" + width)
		p.eval(`document.querySelector("[formaction*='/drop']").click(), ""`)
		p.until(`document.body.innerText.includes("goes back to your original payment method")`)
		p.check("exchange-surplus-" + width)
		p.eval(`document.querySelector("#buyer button.main").click(), ""`)
		p.until(`document.querySelectorAll(".ticket").length === 2`)
		p.check("exchange-done-" + width)
	})
}

func TestBrowserStaffExplainANewDate(t *testing.T) {
	onScreens(t, sizes(phoneSize), func(t *testing.T, s *e2e.Street, p *phone, width string) {
		e2e.NewBuyer(t).Buy(s, "anna", "2")
		o := &phoneBrowser{p, s.Shop}
		o.Open("/staff/events/" + shoptest.Event + "/times")
		o.Fill("API key", s.Key(t, "olga", "planner"))
		o.Press("Sign in")
		o.Fill("Begins", "1 May 2040, 19:30")
		o.Press("Save the times")
		o.Fill("In English", "Our Prospero is ill.")
		p.check("postpone-" + width)
		o.Open("/staff/events/" + shoptest.Event + "/cancel")
		o.Fill("In English", "The roof leaks.")
		p.check("cancel-" + width)
	})
}
