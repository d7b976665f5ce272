package remittance_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

func TestTheEPCCodeNamesThePayeeInAnyScript(t *testing.T) {
	const maxBytes = 331
	slip := &remittance.Slip{Amount: 999_999_999_99, Currency: "EUR", Reference: "RF18539007547034000000000"}
	slip.To.IBAN = "MT84MALT011000012345MTLCAST001S"
	for name, want := range map[string]string{
		"Εθνικό Θέατρο": "Εθνικό Θέατρο", "Народен\r\nтеатър": "Народен театър",
		strings.Repeat("劇", 70): strings.Repeat("劇", 70), strings.Repeat("𠮷", 70): strings.Repeat("𠮷", 60),
	} {
		slip.To.Name = name
		code := slip.EPCCode()
		if lines := strings.Split(code, "\n"); lines[5] != want || lines[6] != slip.To.IBAN ||
			len(code) > maxBytes || !utf8.ValidString(code) {
			t.Errorf("%d bytes: %q", len(code), code)
		}
	}
}

func TestAQRBillWithoutAPayerHasNoAddressType(t *testing.T) {
	slip := &remittance.Slip{Amount: 5000, Currency: "CHF", Reference: "RF18539007547034"}
	if code := strings.ReplaceAll(slip.SwissCode(), "\r", ""); !strings.Contains(code, "CHF\n\n\n\n\n\n\n\nSCOR") {
		t.Errorf("%q", code)
	}
}

func TestTheCodesHaveTheLinesOfTheirSpecifications(t *testing.T) {
	slip := &remittance.Slip{Amount: 31250, Currency: "CHF", Reference: "RF741"}
	slip.To.Address = remittance.Address{Name: "Theater", Street: "Seeweg 12a", Postcode: "8001", Town: "Zürich", Country: "CH"}
	slip.To.IBAN = "CH9300762011623852957"
	slip.From = remittance.Address{Name: "L’école\n王", Street: "3, rue du Lac", Postcode: "74000", Town: "Annecy", Country: "FR"}
	want := "SPC|0200|1|CH9300762011623852957|S|Theater|Seeweg|12a|8001|Zürich|CH||||||||312.50|CHF|" +
		"S|L'école .|rue du Lac|3|74000|Annecy|FR|SCOR|RF741||EPD"
	if got := strings.ReplaceAll(slip.SwissCode(), "\n", "|"); got != want || !slip.IsSwiss() || slip.IsEPC() {
		t.Error(got)
	}
	slip.To.IBAN, slip.Currency = "DE89370400440532013000", "EUR"
	want = "BCD|002|1|SCT||Theater|DE89370400440532013000|EUR312.50||RF741"
	if got := strings.ReplaceAll(slip.EPCCode(), "\n", "|"); got != want || slip.IsSwiss() || !slip.IsEPC() {
		t.Error(got)
	}
}
