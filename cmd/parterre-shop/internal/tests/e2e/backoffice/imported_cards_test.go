package backoffice

import (
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

var randomCodes = []string{"The codes of the gift cards are", "Random: they also count online"}

// replacesCard gives a gift card a new code, and returns that.
func (h *newHome) replacesCard(text string) string {
	shop := h.SellingAlone(h.DB, h.UsualChoices(nil)).Sale
	card, err := shop.LookUpCode(h.t.Context(), text)
	e2e.Succeeds(h.t, err)
	card, err = shop.ReplaceLostCard(h.t.Context(), card, sale.Author{Key: "ada"})
	e2e.Succeeds(h.t, err)
	return card.Text
}

func TestMoveInNumberedCardsAreUnknownOnline(t *testing.T) {
	h := openNewHome(t)
	h.PutEvent(t, "show", nil)
	h.MovesIn("cards", "Code;Balance\nGUTSCHEIN-1042;20\n")
	h.PreviewsFile("cards", "Code;Balance\nGUTSCHEIN-1043;20\nX7KQ93MZD4TA;10\n", randomCodes...)
	h.Reads("New 2", "their codes could be guessed: 1")
	h.ImportsFile()
	types := func(code string) *e2e.Buyer { return h.Cart(e2e.NewBuyer(t), "show", "adult", "1").Redeem(code) }
	types("GUTSCHEIN-1042").Sees("We do not know this code")
	types("GUTSCHEIN-1043").Sees("We do not know this code")
	types("X7KQ93MZD4TA").Sees("Pay " + e2e.Francs("38.50"))
	types(h.replacesCard("GUTSCHEIN-1042")).Sees("Pay " + e2e.Francs("28.50"))
}

func TestMoveInListsASpentCardThatHasANewCode(t *testing.T) {
	h := openNewHome(t)
	h.MovesIn("cards", "Code;Balance\n1042;20\n1077;20\n")
	h.replacesCard("1042")
	h.PreviewsFile("cards", "Code;Balance\n1042;0.00\n")
	h.Reads("Different 1 Not in the file 1", "…42 The file says", "…77 This gift card")
}

func TestAnImportedBarcodeOrTelephoneNumberSpendsNoGiftCard(t *testing.T) {
	h := openNewHome(t)
	h.PutEvent(t, "show", nil)
	h.MovesIn("customers", "Name;Phone\nCleo Clausen;044 555 01 24\n")
	h.MovesIn("tickets", ticketHeading+"1;1.3.2090 19:30;1;1;33.33;paid;70010011;Anna Amsel\n")
	h.MovesIn("cards", "Code;Balance\n5550124;7.77\n70010011;7.77\n1042;7.77\n")
	for text, finds := range map[string]string{"5550124": "Cleo Clausen", "70010011": "Anna Amsel"} {
		h.PlainBrowser.HoldsAt("show", "1")
		h.Enters(text)
		h.Reads(finds)
	}
	h.PlainBrowser.HoldsAt("show", "1")
	h.Fill("Scan or type", "1042")
	h.PressRefused("Enter", http.StatusUnprocessableEntity, "If it is a gift card, type # before it")
	h.has(3, "codes where balance = 777")
	h.Enters("#1042")
	h.has(2, "codes where balance = 777")
}

func TestMoveOutMarksACardOnAnUnpaidInvoice(t *testing.T) {
	h := openNewHome(t)
	h.SellGiftCards(t)
	h.SavesAccount("CH93 0076 2011 6238 5295 7", "CH")
	office := &e2e.Office{Street: h.Street, PlainBrowser: h.PlainBrowser, DB: h.DB}
	office.InvoicesFor("gifts", "Rain", "1")
	if rows := h.exportedRows("cards"); len(rows) != 1 || !strings.HasSuffix(rows[0], "|50.00|CHF|unpaid") {
		t.Errorf("the file has %q", rows)
	}
}

func TestTheTillRefusesANumberThatIsBothACardAndAnOldOrder(t *testing.T) {
	h := openNewHome(t)
	h.PutEvent(t, "show", nil)
	h.MovesIn("tickets", "Order;Date;Seat;Price\n1042;1.3.2090;A-1-1;70\n")
	h.MovesIn("cards", "Code;Balance\n1042;7.77\n")
	h.PlainBrowser.HoldsAt("show", "1")
	h.Fill("Scan or type", "1042")
	h.PressRefused("Enter", http.StatusUnprocessableEntity, "is both a gift card and an order")
	h.Enters("#1042")
	h.has(0, "codes where balance = 777")
}
