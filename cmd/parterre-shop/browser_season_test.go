//go:build browser

package main

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// sellAt sells a seat at one event, and waits until the map shows it as taken.
func (p *phone) sellAt(s *street, event, seat string) {
	p.t.Helper()
	request := client.SaleRequest{Selection: client.Selection{Seats: []string{seat}}}
	if _, err := s.core.Sell(p.t.Context(), event, request); err != nil {
		p.t.Fatal(err)
	}
	p.until(`!seatMap().hall.isFree(seatMap().hall.find("` + seat + `"))`)
}

// A buyer chooses places on a map that shows what is free at all events of a season.
func TestBrowserPlacesForASeason(t *testing.T) {
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.texts = newTexts(t) })
	shoptest.OpenSeason(t, s.core)
	s.openStall(t)
	p := newPhone(t)
	p.show("seasons", s.shop)
	p.click(`a[href="/season/league/season"]`)
	p.awaitMap()
	p.until(`seatMap().words["type:season"] === "Season ticket"`)
	p.check("season")
	p.sellAt(s, shoptest.Season[2], "A-1-1")
	p.eval(`seatMap().select(["A-1-20", "A-1-21"]), ""`)
	p.click(`#chosen > button`)
	p.until(`document.querySelector("[data-until]")`)
	p.check("season-cart")
	p.pay()
	p.until(`document.querySelectorAll(".ticket").length === 6`)
	p.check("season-tickets")
	p.show("terms", s.shop+"/terms")
	p.show("stall", s.shop+"/e/tour:stall")

	b := &phoneBrowser{p, s.shop}
	b.signIn("/staff/paper?for=tour:stall", s.key(t, "paul", "planner", "reader"))
	b.until(`document.querySelector("input[type=file]")`)
	b.check("paper")
}
