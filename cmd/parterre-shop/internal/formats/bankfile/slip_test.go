package bankfile_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

func TestTheEPCCodeNamesThePayeeInAnyScript(t *testing.T) {
	const mostBytes = 331
	slip := &bankfile.Slip{Amount: 999_999_999_99, Currency: "EUR", Reference: "RF18539007547034000000000"}
	slip.To.IBAN = "MT84MALT011000012345MTLCAST001S"
	for name, want := range map[string]string{
		"Εθνικό Θέατρο": "Εθνικό Θέατρο", "Народен\r\nтеатър": "Народен театър",
		strings.Repeat("劇", 70): strings.Repeat("劇", 70), strings.Repeat("𠮷", 70): strings.Repeat("𠮷", 60),
	} {
		slip.To.Name = name
		code := slip.EPCCode()
		if lines := strings.Split(code, "\n"); lines[5] != want || lines[6] != slip.To.IBAN ||
			len(code) > mostBytes || !utf8.ValidString(code) {
			t.Errorf("%d bytes: %q", len(code), code)
		}
	}
}

func TestAQRBillWithoutAPayerHasNoAddressType(t *testing.T) {
	slip := &bankfile.Slip{Amount: 5000, Currency: "CHF", Reference: "RF18539007547034"}
	if code := strings.ReplaceAll(slip.SwissCode(), "\r", ""); !strings.Contains(code, "CHF\n\n\n\n\n\n\n\nSCOR") {
		t.Errorf("%q", code)
	}
}
