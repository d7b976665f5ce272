package remittance_test

import (
	"errors"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

var firm = remittance.Address{Name: "Firm", Postcode: "1", Town: "Bath", Country: "GB", OrderNumber: "PO-7"}

func TestACountryIsOneOfISO3166(t *testing.T) {
	for typed, want := range map[string]string{
		"uk": "GB", "ch": "CH", "XK": "XK", "EU": "", "ZZ": "", "XX": "", "EN": "", "SU": "", "YU": "", "EA": "",
		"UN": "", "EZ": "", "DEU": "", "276": "", "": "",
	} {
		got := firm.With(url.Values{"to_country": {typed}})
		if err := got.Check(); (err == nil) != (want != "") || err == nil && got.Country != want {
			t.Errorf("%q is read as %q: %v", typed, got.Country, err)
		}
	}
}

func TestAFormChangesOnlyThePartsThatItHas(t *testing.T) {
	if got := firm.With(url.Values{"to_name": {" New  firm "}}); got.Name != "New firm" || got.OrderNumber != "PO-7" {
		t.Errorf("%+v", got)
	}
	for _, field := range []string{"extra", "vat_number", "order_number"} {
		err := firm.With(url.Values{"to_" + field: {strings.Repeat("é", 71)}}).Check()
		wrong, _ := errors.AsType[*remittance.FieldError](err)
		if wrong == nil || *wrong != (remittance.FieldError{Field: field, MaxChars: 70}) {
			t.Errorf("%s: %v", field, err)
		}
	}
}

func TestAStoredUKIsGBInASwissCode(t *testing.T) {
	slip := &remittance.Slip{From: remittance.Address{Town: "Bath", Postcode: "N1 9GU", Country: "UK"}}
	if code := slip.SwissCode(); !strings.Contains(code, "Bath\nGB\n") {
		t.Error(code)
	}
}
