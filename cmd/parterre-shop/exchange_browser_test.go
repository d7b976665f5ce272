//go:build browser

package main

import (
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestBrowserAnExchangeKeepsTheTypesOnTheMap(t *testing.T) {
	onScreens(t, [][2]int64{phoneSize, deskSize}, func(t *testing.T, s *street, p *phone, width string) {
		s.openMatinee(t)
		types := url.Values{"type:adult": {"2"}, "type:child": {"2"}}
		anna := newBuyer(t).get(s.shop+"/e/"+matinee).send("type:adult", types).pay("anna")
		p.do(chromedp.Navigate(s.shop + anna.at.Path))
		p.click(`details:has(form[action$="/exchange"]) summary`)
		for _, name := range anna.tickets() {
			if name != anna.ticketOf("Adult") {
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
	onScreens(t, sizes(phoneSize), func(t *testing.T, s *street, p *phone, width string) {
		newBuyer(t).buy(s, "anna", "2")
		o := &phoneBrowser{p, s.shop}
		o.open("/staff/events/" + shoptest.Event + "/times")
		o.fill("API key", s.key(t, "olga", "planner"))
		o.press("Sign in")
		o.fill("Begins", "1 May 2040, 19:30")
		o.press("Save the times")
		o.fill("In English", "Our Prospero is ill.")
		p.check("postpone-" + width)
		o.open("/staff/events/" + shoptest.Event + "/cancel")
		o.fill("In English", "The roof leaks.")
		p.check("cancel-" + width)
	})
}
