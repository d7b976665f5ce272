//go:build browser

package main

import "testing"

func TestBrowserALimitAndBoundTickets(t *testing.T) {
	h := openHouse(t, func(c *config) { c.returns = 0 })
	h.openList(t, "gig", 4, false)
	h.setsPrices("gig", boundField, "yes", personField, "2")
	anna := h.cart(newBuyer(t), "gig", "adult", "2").sees("Bring an ID").pay("anna")
	b := &phoneBrowser{newPhone(t), h.shop}
	b.open(anna.at.Path)
	b.reads("The code appears here")
	b.check("touts-tickets")
	b.open(h.cart(anna, "gig", "adult", "1").send("checkout", who("anna")).at.RequestURI())
	b.reads("more than the limit per person")
	b.check("touts-cart")
	b.open("/e/gig")
	b.reads("Bring an ID")
	b.check("touts-event")
	b.signIn("/staff/events/gig/prices", h.key(t, "bea", "planner"))
	b.reads(boundField)
	b.check("touts-prices")
}
