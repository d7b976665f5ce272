package remittance_test

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

func TestVATNumbersHaveTheFormOfTheirCountry(t *testing.T) {
	for isWrong, numbers := range map[bool][]string{
		false: {
			"", "DE 136 695 976", "de136695976", "136695976", "CHE-123.456.788 MWST", "ATU12345678", "FRXX123456789",
			"NL123456789B01", "GB 123 4567 89", "IE1234567FA", "ESX1234567L", "NO123456789MVA",
		},
		true: {"DE12", "DE1366959760", "1", "St.-Nr. 27/123/45678", "CHE-123.456", "AT12345678", "NL123456789", "GB1", "ä"},
	} {
		for _, number := range numbers {
			if (&remittance.Address{Country: "DE", VATNumber: number}).HasWrongVATNumber() != isWrong {
				t.Errorf("%q is wrong: want %t", number, isWrong)
			}
		}
	}
	if (&remittance.Address{Country: "LI", VATNumber: "51234"}).HasWrongVATNumber() {
		t.Error("a country whose form is not known has a wrong number")
	}
}
