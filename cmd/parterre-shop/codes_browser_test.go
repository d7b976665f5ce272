//go:build browser

package main

import (
	"net/url"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
)

// Codes, gift cards and the waiting list, as buyers and staff see them on a phone.
func TestBrowserCodesAndTheWaitingList(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.putEvent(t, "show", nil)
	h.sellGiftCards(t)
	h.makeCode("show", "SUMMER27", "Percent off", "20", "Tickets for each code", "3")
	giver, card := h.buyGiftCard(t, "gina")
	cart := h.cart(newBuyer(t), "show", "adult", "4").redeem("SUMMER27").redeem(card)
	s := h.sellOut(t, "gala", 2, false)
	s.join("anna", "1")
	s.join("ben", "2")
	s.giveBack(1)
	s.offer("anna")

	b := &phoneBrowser{newPhone(t), h.shop}
	b.resize(1700)
	look := func(name, path, text string) {
		b.open(path)
		b.until(`document.body.textContent.includes("` + text + `")`)
		b.check(name)
	}
	look("code-cart", cart.at.Path, "for 3 of 4 tickets")
	look("gift-card", giver.at.Path, "Balance")
	look("gift-card-saved", "/c/"+card, "gift card is saved")
	look("waiting-list", "/e/gala", "Join the waiting list")
	cart.send("checkout", who("rolf")).send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets")
	b.signIn("/staff/", h.key(t, "mona", "box_office", "planner"))
	look("office-codes", "/staff/events/show/codes", "SUMMER27")
	look("office-for-whom", "/staff/events/show/prices", "For whom")
	look("office-waiting", "/staff/events/gala/waiting", "Next in line")
	look("office-gift-cards", "/staff/gift-cards", "Outstanding balance")
	b.fill("Code", card)
	b.press("Show its balance")
	b.check("office-gift-card")
}
