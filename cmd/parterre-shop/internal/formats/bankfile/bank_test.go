package bankfile_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

func TestIBANs(t *testing.T) {
	for text, want := range map[string]error{
		"iban ch93\u00a00076 2011 6238 5295 7": nil, "DE89370400440532013000": nil,
		"CH93 0076 2011 6238 5295 8": bankfile.ErrIBAN, "": bankfile.ErrIBAN, "CH44 3199 9123 0008 8901 2": bankfile.ErrQRIBAN,
	} {
		if _, err := bankfile.ReadIBAN(text); !errors.Is(err, want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestTheCodesHaveTheLinesOfTheirSpecifications(t *testing.T) {
	slip := &bankfile.Slip{Amount: 31250, Currency: "CHF", Reference: "RF741"}
	slip.To.Address = bankfile.Address{Name: "Theater", Street: "Seeweg 12a", Postcode: "8001", Town: "Zürich", Country: "CH"}
	slip.To.IBAN = "CH9300762011623852957"
	slip.From = bankfile.Address{Name: "L’école\n王", Street: "3, rue du Lac", Postcode: "74000", Town: "Annecy", Country: "FR"}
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
