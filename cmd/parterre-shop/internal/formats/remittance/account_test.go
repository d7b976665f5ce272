package remittance_test

import (
	"errors"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

func TestIBANs(t *testing.T) {
	for text, want := range map[string]error{
		"iban ch93\u00a00076 2011 6238 5295 7": nil, "DE89370400440532013000": nil,
		"CH93 0076 2011 6238 5295 8": remittance.ErrIBAN, "": remittance.ErrIBAN, "CH44 3199 9123 0008 8901 2": remittance.ErrQRIBAN,
	} {
		if _, err := remittance.ReadIBAN(text); !errors.Is(err, want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
