package ticket

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

func TestAnIssuedInvoiceKeepsTheLinesOfItsAddresses(t *testing.T) {
	seller := remittance.Address{Name: "Theatre", Postcode: "10019", Town: "New York, NY", Country: "US"}
	buyer := remittance.Address{Name: "School", Postcode: "WC2E 9DD", Town: "London", Country: "GB"}
	for _, c := range []struct {
		facts    *sale.InvoiceFacts
		from, to string
	}{
		{nil, "10019 New York, NY", "GB-WC2E 9DD London"},
		{&sale.InvoiceFacts{}, "10019 New York, NY", "GB-WC2E 9DD London"},
		{&sale.InvoiceFacts{HasLocalAddresses: true}, "New York, NY 10019", "London WC2E 9DD, GB"},
	} {
		i := &Invoice{Invoice: &sale.Invoice{Account: remittance.Account{Address: seller}, To: buyer, Facts: c.facts}}
		if i.Seller()[1] != c.from || i.Recipient()[1] != c.to {
			t.Errorf("%+v: from %q to %q", c.facts, i.Seller(), i.Recipient())
		}
	}
}
