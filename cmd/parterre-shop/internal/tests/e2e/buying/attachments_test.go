package buying

import (
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func hasFiles(t *testing.T, files []fakesmtp.File, want string) {
	t.Helper()
	var names []string
	for _, file := range files {
		names = append(names, file.Name)
	}
	if got := strings.Join(names, " "); got != want {
		t.Fatalf("the mail has the files %q, want %q", got, want)
	}
}

func TestAMailHasOneReceiptAndAGiftCardHasNone(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.PutEvent(t, "show", nil)
	h.SellGiftCards(t)
	h.Cart(e2e.NewBuyer(t), "show", "adult", "2").Pay("anna")
	m := h.Mail(t, "anna@buyer.test", "Your tickets")
	hasFiles(t, m.Files, "tickets.pdf event.ics")
	e2e.HasAll(t, "the tickets", e2e.WordsOfPDF(t, m.Files[0].Content), "Receipt", "Paid online")
	e2e.HasAll(t, "the mail", m.Text, "To forward it without your tickets")

	h.BuyGiftCard(t, "ben")
	m = h.Mail(t, "ben@buyer.test", "Your gift card")
	hasFiles(t, m.Files, "gift-card.pdf receipt.pdf")
	e2e.HasAll(t, "the gift card", e2e.WordsOfPDF(t, m.Files[0].Content), "!Paid online")
	e2e.HasAll(t, "the receipt", e2e.WordsOfPDF(t, m.Files[1].Content), "Paid online")
	e2e.HasAll(t, "the mail", m.Text, "!in the same file")
}

func TestMailsWithoutAttachmentsLeadToTicketsAndReceipt(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	(&e2e.Office{Street: h.Street, PlainBrowser: h.Olga, DB: h.DB}).BanksWith("CH93 0076 2011 6238 5295 7", "CH")
	h.PutEvent(t, "show", nil)
	h.MakeCode("show", "SCHOOL", "Percent off", "10", "Its customers may pay by bank transfer", "")
	choose := func(choice string) {
		h.Olga.Get(h.Shop + "/staff/attachments")
		h.Olga.TicksRadio(choice)
		h.Olga.Press("Save")
	}
	choose("links")
	h.Cart(e2e.NewBuyer(t), "show", "adult", "2").Pay("anna")
	m := h.Mail(t, "anna@buyer.test", "Your tickets")
	hasFiles(t, m.Files, "")
	e2e.HasAll(t, "the mail", m.Text, "Download your tickets", "Forward only the file", "!attached")
	links := regexp.MustCompile(`http\S+\.pdf`).FindAllString(m.Text, -1)
	if len(links) != 2 || len(m.Pictures) != 2 {
		t.Fatalf("the mail has the links %q and %d codes", links, len(m.Pictures))
	}
	for i, want := range []string{"Show this code", "Paid online"} {
		e2e.HasAll(t, links[i], e2e.WordsOfPDF(t, []byte(e2e.NewBuyer(t).Get(links[i]).Page)), want)
	}

	h.Cart(e2e.NewBuyer(t), "show", "adult", "1").Redeem("SCHOOL").Send("by=bank", e2e.BankBuyer("rain"))
	if files := h.Mail(t, "rain@buyer.test", "Invoice").Files; len(files) == 0 || files[0].Name != "invoice-1.pdf" {
		t.Error("the invoice is not attached")
	}

	h.SellGiftCards(t)
	h.BuyGiftCard(t, "cleo")
	hasFiles(t, h.Mail(t, "cleo@buyer.test", "Your gift card").Files, "gift-card.pdf receipt.pdf")

	choose("files")
	h.Cart(e2e.NewBuyer(t), "show", "adult", "1").Pay("ben")
	hasFiles(t, h.Mail(t, "ben@buyer.test", "Your tickets").Files, "tickets.pdf event.ics")
}
