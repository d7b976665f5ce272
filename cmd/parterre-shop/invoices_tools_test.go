//go:build paper

package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

func TestOtherProgramsReadInvoices(t *testing.T) {
	o := openOffice(t)
	dir, err := filepath.Abs(cmp.Or(os.Getenv("SHOTS"), t.TempDir()))
	succeeds(t, err)
	// scan checks the lines of the code on an invoice, and texts beside it.
	scan := func(number int64, code string, texts ...string) {
		t.Helper()
		o.open("/staff/invoices")
		name := filepath.Join(dir, fmt.Sprint("invoice-", number))
		succeeds(t, os.WriteFile(name+".pdf", []byte(o.file(fmt.Sprint("/invoices/", number))), 0o600))
		output(t, "", "pdftoppm", "-r", "150", "-gray", "-png", "-singlefile", name+".pdf", name)
		got := output(t, "", "zbarimg", "-q", "--raw", "--oneshot", "-Sbinary", name+".png")
		if got = strings.ReplaceAll(got, "\n", "|"); got != code {
			t.Errorf("the code of %d is %s", number, got)
		}
		printed := strings.Join(strings.Fields(output(t, "", "pdftotext", "-layout", name+".pdf", "-")), " ")
		for _, text := range texts {
			if !strings.Contains(printed, text) {
				t.Errorf("%d does not say %q: %s", number, text, printed)
			}
		}
	}
	const swiss = "SPC|0200|1|CH9300762011623852957|S|Theater am See|Seeweg|12|8001|Zürich|CH||||||||%s|CHF|" +
		"S|Schule Rain|Dorfstrasse|3|3073|Gümligen|CH|SCOR|RF741||EPD"
	rain := o.invoices("Rain", "25")
	scan(1, fmt.Sprintf(swiss, "312.50"), "CHF 23.42", "CHE-123.456.788", "Payment part", "Acceptance point", "RF74 1")
	o.refundsOne(rain.purchase)
	scan(2, fmt.Sprintf(swiss, "300.00"), "Credit note 2", "CHF -12.50", "It corrects invoice 1")

	o.banksWith("DE89 3704 0044 0532 0130 00", "DE")
	_, err = o.core.PutEvent(t.Context(), "berlin", client.Settings{
		Chart: "hall", Currency: "EUR", Prices: map[string]int64{"1": 99_950}, State: "on_sale",
	})
	succeeds(t, err)
	o.open("/staff/events/berlin/sell")
	o.fill("How many", "2")
	o.press("Continue")
	o.press("Invoice")
	o.fillAddress("Müller GmbH", "", "10115", "Berlin", "DE")
	o.fill("Language", "German")
	o.press("Make the invoice")
	scan(3, "BCD|002|1|SCT||Theater am See|DE89370400440532013000|EUR1999.00||RF203", "Rechnung 3", "1 999,00 EUR")
	scan(1, fmt.Sprintf(swiss, "312.50"))
}
