package einvoice_test

import (
	"math"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

func TestEachFileKeepsTheRulesAndHasTheSumsOfItsPDF(t *testing.T) {
	for name, i := range withRandomPapers(300) {
		r := receive(t, i.XML())
		if broken := r.broken(); len(broken) > 0 {
			t.Fatalf("%s breaks %v: %s", name, broken, i.XML())
		}
		unit := cents(math.Pow10(2 - i18n.Decimals(i.Currency)))
		if r.Kind == "381" {
			unit = -unit
		}
		s, vat := &r.Settlement.Sums, map[cents]cents{}
		for _, tax := range r.Settlement.Taxes {
			if tax.CategoryCode == "S" {
				vat[*tax.RateApplicablePercent] += tax.CalculatedAmount
			}
		}
		for _, tax := range i.Taxes() {
			vat[cents(tax.Rate)] -= unit * cents(tax.Amount)
		}
		for rate, off := range vat {
			if off != 0 {
				t.Errorf("%s: the VAT of the rate %d is off by %d", name, rate, off)
			}
		}
		total := s.GrandTotalAmount + s.RoundingAmount
		if total != unit*cents(i.Totals()[0].Amount) || total < 0 || s.RoundingAmount != 0 && i.Currency != "JPY" {
			t.Errorf("%s has the sums %+v for a total of %d", name, s, i.Total())
		}
		isOnlyPaper := i.Facts != nil && i.Facts.Earlier == 0 && i.ToPay >= 0
		if due := s.DuePayableAmount; due < 0 || due > total || isOnlyPaper && due != unit*cents(i.ToPay) {
			t.Errorf("%s asks for %d of %d, and its PDF for %d", name, due, total, i.ToPay)
		}
	}
}

var (
	tags   = regexp.MustCompile(`\s*</[^>]*>\s*|\s*<\w+:`)
	blanks = regexp.MustCompile(` +`)
)

func TestWhatTheExamplesSay(t *testing.T) {
	all := examples()
	for name, wanted := range map[string][]string{
		"sale": {
			`ID>R2027-0007 TypeCode>380 IssueDateTime> DateTimeString format="102">20270101`, "Name>Gala · Stalls",
			"ChargeAmount>32.71", `"VA">DE123456789`, `"VA">ATU12345678`, "LineTwo>Einkauf", "IssuerAssignedID>PO-77",
			`OccurrenceDateTime> DateTimeString format="102">20270326`, `"102">20270115`, "PaymentReference>RF",
			"IBANID>DE89370400440532013000 AccountName>Parktheater", "Content>HRB 1234",
			"TotalPrepaidAmount>0.00 DuePayableAmount>108.50",
		},
		"gift card pays":  {"GrandTotalAmount>105.00 TotalPrepaidAmount>50.00 DuePayableAmount>55.00"},
		"gift card sold":  {"donations are not subject to VAT. BasisAmount>50.00 CategoryCode>E"},
		"gift card alone": {"CategoryCode>O", "SellerTradeParty> ID>DE 123456789"},
		"second invoice": {
			"DuePayableAmount>35.00", "Please transfer EUR\u00a0140.00", "Earlier invoices and credit notes EUR\u00a0105.00",
		},
		"credit note": {
			"TypeCode>381", `"C62">1 `, "DuePayableAmount>35.00 InvoiceReferencedDocument> IssuerAssignedID>R2027-0005",
			"It corrects invoice R2027-0006", "Please transfer EUR\u00a070.00", "IBAN: DE89 3704", "Reference: RF",
		},
		"to a gift card while staff owe": {"TotalPrepaidAmount>35.00 DuePayableAmount>0.00"},

		"failed refund":        {"TotalPrepaidAmount>0.00 DuePayableAmount>35.00"},
		"old refund":           {"TotalPrepaidAmount>35.00 DuePayableAmount>0.00"},
		"old refund by staff":  {"TotalPrepaidAmount>0.00 DuePayableAmount>35.00"},
		"refund":               {"TotalPrepaidAmount>35.00 DuePayableAmount>0.00"},
		"refund by staff":      {"TotalPrepaidAmount>0.00 DuePayableAmount>35.00"},
		"paid and readdressed": {"TotalPrepaidAmount>105.00 DuePayableAmount>0.00"},
		"exempt":               {"ExemptionReason>" + exemption + " BasisAmount>40.00 CategoryCode>E", `"FC">27/123/45678`},
		"no number":            {"No VAT is charged. BasisAmount>40.00 CategoryCode>O", "ID>DE89370400440532013000 Name"},
		"old":                  {`"FC">St.-Nr. 27/123/45678`, "CountryID>GB"},
		"earlier cent":         {"Name>Rounding of VAT", "CalculatedAmount>0.01 TypeCode>VAT BasisAmount>-0.01"},
		"yen":                  {`"JPY">101 RoundingAmount>-2 GrandTotalAmount>1102`},
	} {
		said := blanks.ReplaceAllString(tags.ReplaceAllString(string(all[name].XML()), " "), " ")
		for _, text := range wanted {
			if !strings.Contains(said, text) {
				t.Errorf("%s does not say %q: %s", name, text, said)
			}
		}
	}
}

func TestUsersTextStaysText(t *testing.T) {
	i := examples()["markup"]
	r := receive(t, i.XML())
	if r.Buyer.Name != "</ram:Name>&amp;\ufffd]]>" || r.Lines[0].Name != "<script>\"x\"</script>\ufffd" {
		t.Errorf("%q, %q", r.Buyer.Name, r.Lines[0].Name)
	}
	if page, err := i.HTML(); err != nil || !strings.Contains(string(page), "&lt;script&gt;") {
		t.Errorf("%v: %s", err, page)
	}
}

func TestStaffAreToldWhyThereIsNone(t *testing.T) {
	for why, change := range map[string]func(*ticket.Invoice){
		"reminder":                     func(i *ticket.Invoice) { i.Lines = nil },
		"amounts in KWD":               func(i *ticket.Invoice) { i.Currency = "KWD" },
		"amounts in points":            func(i *ticket.Invoice) { i.Currency = "points" },
		"customer was erased":          func(i *ticket.Invoice) { i.To = remittance.Address{} },
		"the customer’s country":       func(i *ticket.Invoice) { i.To.Country = "YU" },
		"below half a percent":         func(i *ticket.Invoice) { i.Lines[0].VAT = 49 },
		"house’s country":              func(i *ticket.Invoice) { i.Account.Country = "XX" },
		"without the house’s VAT or t": func(i *ticket.Invoice) { i.Account.VATNumber = "" },
	} {
		i := paper(change, seats(1, 2000, 700))
		if told := i.WhyNoXML(); told == nil || !strings.Contains(told.Error(), why) || i.XML() != nil {
			t.Errorf("%s: %v", why, told)
		}
	}
}

// Earlier versions printed the number without a label, so houses typed one. VA, TV, MW, US and ST are countries.
func TestALabelBeforeANumberIsNoCountry(t *testing.T) {
	for typed, hasCountry := range map[string]bool{
		"VAT 123456789": false, "TVA 123456789": false, "MWST 123456": false, "USt 123456789": false,
		"St.-Nr. 2712345678": false, "ATU12345678": true, "CHE-123.456.788 MWST": true, "ES B12345678": true,
		"FR AB 123456789": true, "FR K7 123456789": true, "NL123456789B01": true,
	} {
		file := string(paper(func(i *ticket.Invoice) {
			i.Account.VATNumber, i.To.VATNumber = typed, ""
		}, seats(1, 2000, 700)).XML())
		if strings.Contains(file, `"VA">`) != hasCountry || strings.Contains(file, `"FC">`+typed) == hasCountry {
			t.Errorf("%s is taken for the wrong kind of number", typed)
		}
	}
}
