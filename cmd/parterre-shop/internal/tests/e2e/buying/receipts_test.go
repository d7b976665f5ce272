package buying

import (
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestTheMailNamesTheDiscountAndARefundedOrderKeepsItsReceipt(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutEvent(t, "show", nil)
	h.MakeCode("show", "SUMMER", "Percent off", "20")
	anna := h.Cart(e2e.NewBuyer(t), "show", "adult", "2").Redeem("SUMMER").Pay("anna")
	e2e.HasAll(t, "the mail", h.Mail(t, "anna@buyer.test", "Your tickets").Text, "Discount already deducted  CHF 18.00")
	anna.GiveBack(anna.Tickets()...)
	h.Becomes(t, 7550, `select refunded from purchases where purchase = $1`, anna.CartID())
	anna.Sees("no longer has any valid tickets").Sees("/receipt.pdf")
	if file := anna.Get(anna.At.Path + "/receipt.pdf").Page; !strings.HasPrefix(file, "%PDF") {
		t.Errorf("the receipt is %s", file)
	}
}

func TestAnUnpaidGiftCardPromisesNeitherSeatsNorACode(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	(&e2e.Office{Street: h.Street, PlainBrowser: h.Olga, DB: h.DB}).BanksWith("CH93 0076 2011 6238 5295 7", "CH")
	h.PutEvent(t, "show", nil)
	h.SellGiftCards(t)
	h.MakeCode("show", "SCHOOL", "Percent off", "10", "Its customers may pay by bank transfer", "")
	b := h.Cart(e2e.NewBuyer(t), "show", "adult", "1").Redeem("SCHOOL")
	b.Sees("event=gifts").Send("event=gifts", url.Values{}).Sees(e2e.Francs("94.00")).
		Send("by=bank", e2e.BankBuyer("rain"))
	b.Sees("We will send the tickets").Lacks("collection point")

	_, err := h.Core.CancelTickets(t.Context(), "show", strings.Split(b.Tickets()[0], "-")[0], b.Tickets()[:1])
	e2e.Succeeds(t, err)
	e2e.HasAll(t, "the credit note's mail", h.Mail(t, "rain@buyer.test", "Credit note").Text,
		"Please transfer CHF 50.00", "We will send the gift card", "!booking", "!back on sale")
	b.Sees("We will send the gift card").Lacks("collection point").Lacks("Pass tickets on")
}
