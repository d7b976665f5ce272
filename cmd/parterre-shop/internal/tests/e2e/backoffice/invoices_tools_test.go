//go:build paper

package backoffice

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

func TestOtherProgramsReadInvoices(t *testing.T) {
	o := e2e.OpenOffice(t)
	dir, err := filepath.Abs(cmp.Or(os.Getenv("SHOTS"), t.TempDir()))
	e2e.Succeeds(t, err)
	// scan checks the lines of the code on an invoice, and texts beside it.
	scan := func(number int64, code string, texts ...string) {
		t.Helper()
		o.Open("/staff/invoices")
		name := filepath.Join(dir, fmt.Sprint("invoice-", number))
		e2e.Succeeds(t, os.WriteFile(name+".pdf", []byte(o.File(fmt.Sprint("/invoices/", number))), 0o600))
		output(t, "", "pdftoppm", "-r", "150", "-gray", "-png", "-singlefile", name+".pdf", name)
		got := output(t, "", "zbarimg", "-q", "--raw", "--oneshot", "-Sbinary", name+".png")
		got = strings.ReplaceAll(got, "\n", "|")
		if got != code {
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
		"S|Schule Rain|Dorfstrasse|3|3073|Gümligen|CH|SCOR|%s||EPD"
	rain := o.Invoices("Rain", "25")
	scan(1, fmt.Sprintf(swiss, "312.50", o.Reference(1)), "CHF 23.42", "CHE-123.456.788", "Payment part",
		"Acceptance point", rain.Reference)
	o.RefundsOne(rain.Purchase)
	scan(2, fmt.Sprintf(swiss, "300.00", o.Reference(1)), "Credit note 2", "CHF -12.50", "It corrects invoice 1")

	o.SavesAccount("DE89 3704 0044 0532 0130 00", "DE")
	_, err = o.Core.PutEvent(t.Context(), "berlin", client.Settings{
		Chart: "hall", Currency: "EUR", Prices: map[string]int64{"1": 99_950}, State: "on_sale",
	})
	e2e.Succeeds(t, err)
	o.Open("/staff/events/berlin/sell")
	o.Enters("2*1")
	o.Press("Invoice")
	o.FillAddress("Müller GmbH", "", "10115", "Berlin", "DE")
	o.Fill("Language", "German")
	o.Press("Make the invoice")
	o.Press("Yes, I will hand it over")
	scan(3, "BCD|002|1|SCT||Theater am See|DE89370400440532013000|EUR1999.00||"+o.Reference(3),
		"Rechnung 3", "1 999,00 EUR")
	scan(1, fmt.Sprintf(swiss, "312.50", o.Reference(1)))
	isCalled(t, filepath.Join(dir, "invoice-2.pdf"), "en", "Credit note 2")
	isCalled(t, filepath.Join(dir, "invoice-3.pdf"), "de", "Rechnung 3")
}

func TestInvoicesOfThreeCountriesArePrintedWhole(t *testing.T) {
	o := e2e.OpenOffice(t)
	dir, err := filepath.Abs(cmp.Or(os.Getenv("SHOTS"), t.TempDir()))
	e2e.Succeeds(t, err)
	number := 0
	prints := func(name string, pages int, texts ...string) {
		t.Helper()
		number++
		o.PaperSays(int64(number))
		o.Open("/staff/invoices")
		name = filepath.Join(dir, "invoice-"+name+".pdf")
		e2e.Succeeds(t, os.WriteFile(name, []byte(o.File(fmt.Sprint("/invoices/", number))), 0o600))
		printed := output(t, "", "pdftotext", "-raw", name, "-")
		if got := strings.Count(printed, "\f"); got != pages {
			t.Errorf("%s has %d pages", name, got)
		}
		for _, text := range texts {
			if !strings.Contains(strings.Join(strings.Fields(printed), ""), strings.ReplaceAll(text, " ", "")) {
				t.Errorf("%s does not say %q: %s", name, text, printed)
			}
		}
	}
	sell := func(event, currency string, rate int, fields ...string) (purchase string) {
		t.Helper()
		_, err := o.Core.PutEvent(t.Context(), event, client.Settings{
			Chart: "hall", Currency: currency, Prices: map[string]int64{"1": 3500}, State: "on_sale", Name: new("Hamlet"),
			StartsAt: new(time.Now().AddDate(0, 2, 0)), Fees: []client.Fee{{Key: "booking", Per: "order", Amount: 350}},
		})
		e2e.Succeeds(t, err)
		e2e.Succeeds(t, shows.Tables{Store: o.DB}.SaveLayout(&shows.Layout{}, event, shows.Rates{"": rate}))
		purchase = o.HoldsAt(event, "3")
		o.Press("Invoice")
		o.FillAddress("Muster AG", "Seeweg 3", "8001", "Zürich", "CH")
		o.Fill("Email", "muster@buyer.test")
		o.Fills(fields...)
		o.Press("Make the invoice")
		return purchase
	}
	o.SetsAccount("Logo (PNG or JPEG)", "tempest-wide.png")
	sell("zurich", "CHF", 810)
	prints("swiss", 1, "net CHF 32.38", "Date of service", "Payment part")

	const exempt = "Umsatzsteuerfrei nach § 4 Nr. 20 Buchstabe a UStG."
	o.SetsAccount("Country", "DE", "IBAN", "DE89370400440532013000", "VAT number", "", "Tax number", "30/123/45678",
		"Reason for no VAT", exempt, "Prefix", "RE-{year}-", "Account holder", "Stadt Berlin")
	sell("berlin", "EUR", 0, "Language", "German", "Second line", "Buchhaltung", "Customer’s order number", "4711")
	prints("german", 1, exempt, "Steuernummer: 30/123/45678", "Leistungsdatum", "Empfänger: Stadt Berlin")

	const footer = "SAS au capital de 10 000 €, RCS Lyon 123 456 789.\nIndemnité forfaitaire de recouvrement : 40 €."
	o.SetsAccount("Country", "FR", "VAT number", "FR12123456789", "Footer", footer)
	french := sell("lyon", "EUR", 550, "Language", "French", "Customer’s VAT number", "FR99987654321")
	prints("french", 1, "33,18 EUR HT", "Total hors taxes", "FR99987654321", "recouvrement : 40 €")
	o.RefundsOne(french)
	prints("credit", 1, "Il corrige la facture RE-", "Factures et avoirs précédents", "virer 73,50 EUR")

	long := strings.Repeat("WOHNUNGSBAU ", 5) + "MUSTERMANN"
	longest := []string{"Name on the invoice", long, "Second line", long, "Street and number", long, "Town", long[:35]}
	o.SetsAccount(append(longest, "Country", "CH", "IBAN", "CH9300762011623852957", "Tax number", long,
		"Account holder", long, "Prefix", strings.Repeat("W", 20), "Footer", strings.Repeat(long+"\n", 8))...)
	sell("long", "CHF", 810, append(longest, "Customer’s order number", long, "Customer’s VAT number", long)...)
	prints("long", 2, strings.Repeat(long, 3)+"8001"+long[:35], strings.Repeat("W", 20)+"0001",
		"0001 · 1/2", "0001 · 2/2")

	_, err = o.DB.Exec(`update invoices set facts = ''`) // as an earlier version has written them
	e2e.Succeeds(t, err)
	number = 0
	prints("earlier", 1, "Payee: Theater am See IBAN: CH93")
}
