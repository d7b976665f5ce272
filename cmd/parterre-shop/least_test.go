package main

import (
	"net/http"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

func TestNobodyIsAskedForLessThanTheProviderTakes(t *testing.T) {
	h := openHouse(t, func(*config) {})
	sell := func(t *testing.T, event, currency string, price int64) {
		h.putEvent(t, event, func(s *client.Settings) { s.Currency, s.Prices["1"], s.Fees = currency, price, nil })
	}
	give := func(t *testing.T, name, currency string, amount int64) {
		makeCode(t, h.db, &codes.Code{Kind: codes.GiftCard, Name: name, Amount: amount, Currency: currency})
	}
	h.run(t, "a gift card leaves the least sum of its currency", func(t *testing.T) {
		sell(t, "crowns", "SEK", 20100)
		give(t, "CROWNS", "SEK", 20000)
		b := h.cart(newBuyer(t), "crowns", "adult", "1").redeem("CROWNS").sees("Pay SEK\u00a03.00").
			sees("a small balance stays on your gift card").pay("ann")
		if money := h.bank.Books()[b.cartID()]; money.Captured != 300 {
			t.Errorf("the provider has %+v", money)
		}
		h.becomes(t, 200, `select balance from codes where batch = 'CROWNS'`)
	})
	h.run(t, "a cart with a code stays until it can be paid", func(t *testing.T) {
		sell(t, "euros", "EUR", 2030)
		give(t, "LITTLE", "EUR", 10)
		give(t, "ENOUGH", "EUR", 30)
		h.makeCode("euros", "TWENTY", "Or EUR off each ticket", "20")
		const least = "The smallest online payment is EUR\u00a00.50. Please add"
		b := h.cart(newBuyer(t), "euros", "adult", "1").lacks("smallest").redeem("TWENTY").sees(least)
		b.send("checkout", who("bea")).sees("too small to be paid online").sees(least)
		b.redeem("LITTLE").sees(least).lacks("no balance left").send("checkout", who("bea")).sees("too small")
		b.redeem("ENOUGH").lacks("smallest").send("checkout", who("bea")).sees("Your tickets")
	})
	h.run(t, "staff cannot send a link for such a rest", func(t *testing.T) {
		sell(t, "francs", "CHF", 2030)
		give(t, "FRANCS", "CHF", 2000)
		h.olga.open("/staff/events/francs/sell")
		h.olga.enters("1*1")
		h.olga.enters("francs")
		h.olga.press("Pay by link")
		h.olga.fill("Name", "Cleo")
		h.olga.pressRefused("Send the link", http.StatusUnprocessableEntity, "The smallest online payment is CHF 0.50")
		h.olga.press("Cash")
		h.olga.reads("Paid CHF 0.30")
	})
}
