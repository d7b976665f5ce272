//go:build browser

package browser

import (
	"net/url"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

// Codes, gift cards and the waiting list, as buyers and staff see them on a phone.
func TestBrowserCodesAndTheWaitingList(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutEvent(t, "show", nil)
	h.SellGiftCards(t)
	h.MakeCode("show", "SUMMER27", "Percent off", "20", "Tickets for each code", "3")
	giver, card := h.BuyGiftCard(t, "gina")
	cart := h.Cart(e2e.NewBuyer(t), "show", "adult", "4").Redeem("SUMMER27").Redeem(card)
	s := h.SellOut(t, "gala", 2, false)
	s.Join("anna", "1")
	s.Join("ben", "2")
	s.GiveBack(1)
	s.Offer("anna")

	b := &phoneBrowser{newPhone(t), h.Shop}
	b.resize(1700)
	look := func(name, path, text string) {
		b.Open(path)
		b.until(`document.body.textContent.includes("` + text + `")`)
		b.check(name)
	}
	look("code-cart", cart.At.Path, "for 3 of 4 tickets")
	look("gift-card", giver.At.Path, "Balance")
	look("gift-card-saved", "/c/"+card, "gift card is saved")
	look("waiting-list", "/e/gala", "Join the waiting list")
	cart.Send("checkout", e2e.Who("rolf")).Send("card", url.Values{"card": {fakestripe.Good}}).Sees("Your tickets")
	b.signIn("/staff/", h.Key(t, "mona", "box_office", "planner"))
	look("office-codes", "/staff/events/show/codes", "SUMMER27")
	look("office-for-whom", "/staff/events/show/prices", "For whom")
	look("office-waiting", "/staff/events/gala/waiting", "Number 1 in line")
	look("office-gift-cards", "/staff/gift-cards", "Outstanding balance")
	b.Fill("Code", card)
	b.Press("Show its balance")
	b.check("office-gift-card")
}
