//go:build paper

package backoffice

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

// scanThermal prints a file in black at 203 dpi, and returns the sorted codes that zbar reads.
func scanThermal(t *testing.T, file string) []string {
	t.Helper()
	dir := t.TempDir()
	output(t, file, "pdftoppm", "-r", "203", "-mono", "-", filepath.Join(dir, "page"))
	pages, _ := filepath.Glob(filepath.Join(dir, "*.pbm"))
	read := output(t, "", "zbarimg", append([]string{"-q", "--raw", "-Sdisable", "-Sqrcode.enable"}, pages...)...)
	return slices.Sorted(strings.SplitSeq(strings.TrimSpace(read), "\n"))
}

func TestOtherProgramsReadTicketsFromATicketPrinter(t *testing.T) {
	in := e2e.OpenPlayhouse(t)
	anna := in.BuysCosi(t, "de", "Anna Muster", "anna", "SC-F-1", "SC-F-2")
	var codes []string
	for _, name := range slices.Sorted(slices.Values(anna.Tickets())) {
		codes = append(codes, ticket.Code(in.Books.TicketSigner, e2e.Cosi, name))
	}
	olga := in.SignIn(t, "/staff/", in.Key(t, "printer", "box_office", "planner"))
	for _, paper := range []string{"50x80", "80x50", "58x100", "80x80", "82x150", "150x82", "139.7x50.8"} {
		olga.Sets("/staff/paper", "Paper at the till", paper, "Sponsor's line", "Mit Unterstützung der Seebank")
		olga.Open("/staff/orders/" + anna.CartID() + "/tickets.pdf")
		pages := printOut(t, "stock-"+paper, []byte(olga.Page))
		if got := scanThermal(t, olga.Page); len(pages) != len(codes) || !slices.Equal(got, codes) {
			t.Errorf("%s: %d pages with the codes %q", paper, len(pages), got)
		}
		e2e.HasAll(t, paper, pages[0].text, "Così fan tutte", "Reihe F", "Platz 1", "CHF", "Seebank", anna.Tickets()[0])
	}
}

func TestOtherProgramsReadGiftCardsAndLongTextsOnTheSmallestPaper(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.SellGiftCards(t)
	gina, card := h.BuyGiftCard(t, "gina")
	opensCard(h.Olga, card) // staff print only a code that they have made
	replaces(h.Olga)
	card = e2e.CardCode.FindString(h.Mail(t, "gina@buyer.test", "Your gift card has a new code").Text)

	long := strings.Repeat("The Long Night of Many Words ", 3)
	h.PutEvent(t, "show", func(s *client.Settings) { s.Name = new(long + "II") })
	anna := h.Cart(e2e.NewBuyer(t), "show", "adult", "1").Pay("anna")
	codes := []string{card, ticket.Code(h.DB.TicketSigner, "show", anna.Tickets()[0])}
	for _, paper := range []string{"50x80", "80x50"} {
		h.Olga.Sets("/staff/paper", "Paper at the till", paper, "Sponsor's line", long+long)
		for i, buyer := range []*e2e.Buyer{gina, anna} {
			h.Olga.Open("/staff/orders/" + buyer.CartID() + "/tickets.pdf")
			e2e.HasAll(t, paper, printOut(t, fmt.Sprint("stock-", paper, "-other", i), []byte(h.Olga.Page))[0].text, "CHF")
			if got := scanThermal(t, h.Olga.Page); !slices.Equal(got, codes[i:i+1]) {
				t.Errorf("%s: %q, want %q", paper, got, codes[i])
			}
		}
	}
}
