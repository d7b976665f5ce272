//go:build browser

package main

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// Places that are chosen on the map are sold, and exchanged for others.
func TestBrowserStaffHelpABuyer(t *testing.T) {
	s := open(t)
	b := &phoneBrowser{newPhone(t), s.shop}
	b.signIn("/staff/events/"+shoptest.Event+"/sell", s.key(t, "olga", "box_office"))
	choose := func(seats string) {
		b.awaitMap()
		b.eval(`seatMap().select(` + seats + `), ""`)
	}
	b.press("Seating plan")
	choose(`["A-3-1", "A-3-2"]`)
	b.until(`document.querySelector("[name=places]").value === "A-3-1, A-3-2"`)
	b.check("office-sell")
	b.press("Add to the cart")
	b.press("Customer")
	b.fill("Name", "Anna Muster")
	b.takeCash()
	b.press("The order")
	b.press("Other seats")
	b.fill("Why", "A pillar before her")
	choose(`["A-20-25"]`)
	b.until(`document.querySelector("[name^='seat:']").value === "A-20-25"`)
	b.check("office-seats")
	b.press("Change the seats")
	b.until(`document.body.textContent.includes("A pillar before her")`)
	b.check("office-order")
	b.press("Orders")
	b.fill("Name, email, ticket or number", "muster")
	b.check("office-search")
	b.press("Find the order")
	b.until(`document.body.textContent.includes("A · Row 20 · Seat 25")`)
}
