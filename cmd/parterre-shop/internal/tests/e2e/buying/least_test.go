package buying

import (
	"net/http"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

func TestNobodyIsAskedForLessThanTheProviderTakes(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	sell := func(t *testing.T, event, currency string, price int64) {
		h.PutEvent(t, event, func(s *client.Settings) { s.Currency, s.Prices["1"], s.Fees = currency, price, nil })
	}
	give := func(t *testing.T, name, currency string, amount int64) {
		e2e.MakeCode(t, h.DB, &codes.Code{Kind: codes.GiftCard, Name: name, Amount: amount, Currency: currency})
	}
	h.Run(t, "a gift card leaves the least sum of its currency", func(t *testing.T) {
		sell(t, "crowns", "SEK", 20100)
		give(t, "CROWNS", "SEK", 20000)
		b := h.Cart(e2e.NewBuyer(t), "crowns", "adult", "1").Redeem("CROWNS").Sees("Pay SEK\u00a03.00").
			Sees("a small balance stays on your gift card").Pay("ann")
		if money := h.Bank.Books()[b.CartID()]; money.Captured != 300 {
			t.Errorf("the provider has %+v", money)
		}
		h.Becomes(t, 200, `select balance from codes where batch = 'CROWNS'`)
	})
	h.Run(t, "a cart with a code stays until it can be paid", func(t *testing.T) {
		sell(t, "euros", "EUR", 2030)
		give(t, "LITTLE", "EUR", 10)
		give(t, "ENOUGH", "EUR", 30)
		h.MakeCode("euros", "TWENTY", "Or EUR off each ticket", "20")
		const least = "The smallest online payment is EUR\u00a00.50. Please add"
		b := h.Cart(e2e.NewBuyer(t), "euros", "adult", "1").Lacks("smallest").Redeem("TWENTY").Sees(least)
		b.Send("checkout", e2e.Who("bea")).Sees("too small to be paid online").Sees(least)
		b.Redeem("LITTLE").Sees(least).Lacks("no balance left").Send("checkout", e2e.Who("bea")).Sees("too small")
		b.Redeem("ENOUGH").Lacks("smallest").Send("checkout", e2e.Who("bea")).Sees("Your tickets")
	})
	h.Run(t, "staff cannot send a link for such a rest", func(t *testing.T) {
		sell(t, "francs", "CHF", 2030)
		give(t, "FRANCS", "CHF", 2000)
		h.Olga.Open("/staff/events/francs/sell")
		h.Olga.Enters("1*1")
		h.Olga.Enters("francs")
		h.Olga.Press("Pay by link")
		h.Olga.Fill("Name", "Cleo")
		h.Olga.PressRefused("Send the link", http.StatusUnprocessableEntity, "The smallest online payment is CHF 0.50")
		h.Olga.Press("Cash")
		h.Olga.Reads("Paid CHF 0.30")
	})
}
