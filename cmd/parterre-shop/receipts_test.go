package main

import (
	"net/url"
	"strings"
	"testing"
)

func TestTheMailNamesTheDiscountAndARefundedOrderKeepsItsReceipt(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.putEvent(t, "show", nil)
	h.makeCode("show", "SUMMER", "Percent off", "20")
	anna := h.cart(newBuyer(t), "show", "adult", "2").redeem("SUMMER").pay("anna")
	hasAll(t, "the mail", h.mail(t, "anna@buyer.test", "Your tickets").Text, "Discount already deducted  CHF 18.00")
	anna.giveBack(anna.tickets()...)
	h.becomes(t, 7550, `select refunded from purchases where purchase = $1`, anna.cartID())
	anna.sees("no longer has any valid tickets").sees("/receipt.pdf")
	if file := anna.get(anna.at.Path + "/receipt.pdf").page; !strings.HasPrefix(file, "%PDF") {
		t.Errorf("the receipt is %s", file)
	}
}

func TestAnUnpaidGiftCardPromisesNeitherSeatsNorACode(t *testing.T) {
	h := openHouse(t, func(*config) {})
	(&office{h.street, h.olga, h.db}).banksWith("CH93 0076 2011 6238 5295 7", "CH")
	h.putEvent(t, "show", nil)
	h.sellGiftCards(t)
	h.makeCode("show", "SCHOOL", "Percent off", "10", "Its customers may pay by bank transfer", "")
	b := h.cart(newBuyer(t), "show", "adult", "1").redeem("SCHOOL")
	b.sees("event=gifts").send("event=gifts", url.Values{}).sees(chf("94.00")).send("by=bank", bankBuyer("rain"))
	b.sees("We will send the tickets").lacks("collection point")

	_, err := h.core.CancelTickets(t.Context(), "show", strings.Split(b.tickets()[0], "-")[0], b.tickets()[:1])
	succeeds(t, err)
	hasAll(t, "the credit note's mail", h.mail(t, "rain@buyer.test", "Credit note").Text,
		"Please transfer CHF 50.00", "We will send the gift card", "!booking", "!back on sale")
	b.sees("We will send the gift card").lacks("collection point").lacks("Pass tickets on")
}
