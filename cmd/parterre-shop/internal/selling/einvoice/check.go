package einvoice

import (
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

var currencyCode = regexp.MustCompile(`^[A-Z]{3}$`)

// Check tells staff why an invoice has no e-invoice; nil = it has one.
func Check(i *sale.Invoice) *i18n.Text {
	const maxDecimals, lowestRate = 2, 50 // the standard's rules take a lower rate for 0
	isTooLow := func(t sale.Tax) bool { return t.Rate < lowestRate }
	switch {
	case len(i.Lines) == 0:
		return i18n.NewText("A reminder has no e-invoice.")
	case i.IsRestored:
		return i18n.NewText("There is no e-invoice: this invoice was reconstructed after a restore.")
	case !currencyCode.MatchString(i.Currency) || i18n.Decimals(i.Currency) > maxDecimals:
		return i18n.NewText("There is no e-invoice: its standard cannot state amounts in %s.", i.Currency)
	case slices.ContainsFunc(i.Taxes(), isTooLow):
		return i18n.NewText("There is no e-invoice: its standard knows no rate of VAT below half a percent.")
	case i.To.Name == "":
		return i18n.NewText("There is no e-invoice: the customer was erased before the invoice was written.")
	case countryCode(i.To.Country) == "":
		return i18n.NewText("There is no e-invoice: its standard does not know the customer’s country. " +
			"If the country is wrong, correct the invoice’s address.")
	case countryCode(i.Account.Country) == "":
		return i18n.NewText("There is no e-invoice: the house’s country on this invoice is unknown. " +
			"Correct it under Settings, Bank account, for the next invoices.")
	case statesVAT(i) && !hasTaxNumber(&i.Account):
		return i18n.NewText("There is no e-invoice: this invoice states VAT without the house’s VAT or tax number. " +
			"Enter one under Settings, Bank account, for the next invoices.")
	}
	return nil
}

func statesVAT(i *sale.Invoice) bool {
	return len(i.Taxes()) > 0 || slices.ContainsFunc(i.Lines, func(l sale.InvoiceLine) bool { return l.VAT > 0 })
}

func hasTaxNumber(a *remittance.Account) bool {
	return strings.TrimSpace(a.VATNumber+a.TaxNumber) != ""
}

// countryCode returns the standard's code for two letters, as GB for UK; "" = it has none.
func countryCode(letters string) string {
	a := remittance.Address{Name: "-", Postcode: "-", Town: "-", Country: letters}.With(nil)
	switch {
	case a.Check() != nil || a.Country == "SS": // the standard's list lacks South Sudan
		return ""
	case a.Country == "XK":
		return "1A"
	}
	return a.Country
}

var (
	separators = strings.NewReplacer(" ", "", ".", "", "-", "")
	// Few countries have letters after their code. Other letters are a label, such as VAT.
	vatNumber = regexp.MustCompile(`^([A-Z]{2}|ATU|CHE|ES[A-Z]|FR[A-Z]{1,2})\d[0-9A-Z]{4,}$`)
)

// asVATNumber returns a typed VAT number as programs write it; "" = it is another number, without a country in front.
func asVATNumber(typed string) string {
	number := strings.ToUpper(separators.Replace(typed))
	if !vatNumber.MatchString(number) {
		return ""
	}
	if prefix := number[:2]; countryCode(prefix) != prefix && prefix != "EL" && prefix != "XI" {
		return ""
	}
	return number
}
