package frame

import (
	"strings"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

// ReadSeller reads the house's address, its tax numbers and its notes, as far as the form has them.
func ReadSeller(v *Visit, a *remittance.Account, isForInvoices bool) error {
	const footerLines = 8
	address, err := PostalAddress(v, &a.Address)
	if err != nil {
		return err
	}
	a.Address = *address
	for _, f := range []struct {
		field     string
		name      i18n.Label
		text      *string
		maxLength int
	}{
		{"vat_number", "“VAT number”", &a.VATNumber, 70},
		{"tax_number", "“Tax number”", &a.TaxNumber, 70},
		{"holder", "“Account holder”", &a.Holder, 70},
		{"exemption", "“Reason for no VAT”", &a.Exemption, 300},
		{"footer", "“Footer”", &a.Footer, 800},
	} {
		if v.R.Form.Has(f.field) {
			*f.text = PlainLines(v.Field(f.field))
		}
		if utf8.RuneCountInString(*f.text) > f.maxLength {
			return InvalidAt(f.field, "%s may have %s characters.", f.name, f.maxLength)
		}
	}
	a.VATNumber = remittance.TidyVATNumber(a.VATNumber)
	a.Exemption = strings.Join(strings.Fields(a.Exemption), " ")
	switch {
	case strings.Count(a.Footer, "\n") >= footerLines:
		return InvalidAt("footer", "“Footer” may have %s lines.", footerLines)
	case !isForInvoices || a.IsInSwitzerland():
	case a.Street == "":
		return InvalidAt("to_street", "Outside Switzerland, invoices need “Street and number”.")
	case a.VATNumber == "" && a.TaxNumber == "":
		return InvalidAt("tax_number", "Outside Switzerland, invoices need a “VAT number” or a “Tax number”.")
	}
	return nil
}

// WarnOfVATNumber puts a warning on the page if the VAT number looks wrong.
func WarnOfVATNumber(v *Visit, a *remittance.Account) {
	if a.HasWrongVATNumber() {
		v.Warning = v.T("The VAT number “%s” does not have the form that its country gives them. Check it, since "+
			"invoices never change. Any other number belongs under “Tax number”.", a.VATNumber)
	}
}
