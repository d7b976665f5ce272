package bankimport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

func TestProposals(t *testing.T) {
	var unpaid []candidate
	for _, i := range [][2]string{
		{"2", "Schule Müller"},
		{"3", "Chœur Léman"},
		{"33", "Schule Rain"},
		{"34", "Verein Nord"},
		{"2026", "Club Ost"},
		{"4711", "Club West"},
		{"R2027-0009", "Firma Sued"},
	} {
		invoice := sale.Invoice{Printed: i[0], Currency: "CHF", To: remittance.Address{Name: i[1]}}
		invoice.Reference = fmt.Sprint("RF001234567", len(unpaid), i[0])
		unpaid = append(unpaid, newCandidate(&sale.Unpaid{Invoice: invoice, Outstanding: 10000}))
	}
	for said, want := range map[[2]string]string{
		{"MUELLER, HANS", ""}:                   "2",
		{"MULLER", ""}:                          "2",
		{"Schule Rain", ""}:                     "33",
		{"CHOEUR LEMAN", "2 Tickets Hamlet"}:    "3",
		{"LEMAN", "2 Tickets Hamlet"}:           "3",
		{"Meier", "2 Tickets Hamlet"}:           "",
		{"Meier", "Reihe 3 Nr. 2, Saison 2026"}: "",
		{"Meier", "Rechnung vom 3.12.2026"}:     "",
		{"Meier", "Rechnung 00033"}:             "33",
		{"Meier", "Rechnung Nr.34/2026"}:        "34",
		{"Meier", "Rechnungsnummer: 2026-34"}:   "34",
		{"Meier", "facture n° 3"}:               "3",
		{"CHOEUR LEMAN", "Rechnung: 2 Karten"}:  "3",
		{"CHOEUR LEMAN", "Re: 2 x Hamlet"}:      "3",
		{"Meier", "Rechnung 33, 2 Tickets"}:     "33",
		{"Meier", "Rechnung 4711 Tickets"}:      "4711",
		{"Meier", "33"}:                         "33",
		{"Meier", "Hamlet 4711"}:                "4711",
		{"Meier", "Hamlet r2027/9"}:             "R2027-0009",
		{"Meier", "Invoice 2027-0009"}:          "R2027-0009",
		{"Meier", "HamletRF00 1234 5673 34x"}:   "34",
	} {
		paid := &transfer{amount: 10000, currency: "CHF", about: about{Payer: said[0], Text: said[1]}}
		if got := printed(bestFit(paid, unpaid)); got != want {
			t.Errorf("%q is proposed for %q, want %q", said, got, want)
		}
	}
	for text, want := range map[string]string{"Rechnungen 2 und 33": "2 33", "2 Tickets, Reihe 3": ""} {
		paid := &transfer{amount: 20000, currency: "CHF", about: about{Text: text}}
		if got := printed(bestFit(paid, unpaid)); got != want {
			t.Errorf("%q is proposed for %q, want %q", text, got, want)
		}
	}
}

func printed(all []sale.Unpaid) string {
	var numbers []string
	for i := range all {
		numbers = append(numbers, all[i].Printed)
	}
	return strings.Join(numbers, " ")
}

func TestAPaymentAfterExchangesIsProposedForTheLastInvoice(t *testing.T) {
	s := openShop(t, 4)
	s.exec(`update purchases set outstanding = 0 where purchase in ('p1', 'p2')`)
	s.exec(`update purchases set request = '{"instead":"p1"}' where purchase = 'p2'`)
	s.exec(`update purchases set request = '{"instead":"p2"}', outstanding = 15000 where purchase = 'p3'`)
	s.read(fileOf([]bankfile.Row{credit(100, "RF741")}))
	s.has("0 0 0 0 | 100 too_much")
	if got := printed(s.listed()[0].Proposed); got != "3" {
		t.Errorf("it is proposed for %q", got)
	}
}

func TestASumAndAStrangersAccountGetNoProposal(t *testing.T) {
	s := openShop(t, 1)
	s.read(fileOf([]bankfile.Row{credit(100, "", asSum), credit(100, "Rechnung 1", elsewhere)}))
	for _, e := range s.listed() {
		if len(e.Proposed) > 0 || !e.NeedsCare {
			t.Errorf("%+v", e)
		}
	}
}
