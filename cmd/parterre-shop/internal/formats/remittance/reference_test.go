package remittance_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

func TestAReferenceBeginsAndEndsAWord(t *testing.T) {
	for text, want := range map[string]string{
		"RF18 5390 0754 7034":           "RF18539007547034", // the example of ISO 11649
		"class 4b rf741":                "RF741",
		"SVWZ+RF74 1 2027":              "RF741",
		"R F 741/EREF/1":                "RF741",
		"RF741, RF472 and again RF741.": "RF741 RF472",
		"RF741 5a":                      "RF741",
		"RF74000001":                    "RF74000001",
		"Dorf 741 RF472":                "RF472",
		"Miete Dorf 203":                "",
		"Tarif 4RF741, GRÜRF741":        "",
		"RF741X, RF741-2, RF74 1.50":    "",
		"RF742":                         "",
	} {
		if got := strings.Join(remittance.References(text), " "); got != want {
			t.Errorf("%q has %q, want %q", text, got, want)
		}
	}
}

func TestTheReleasesReferencesAreStillFound(t *testing.T) {
	if got := fmt.Sprint(remittance.FormerReferences("Dorf 203, RF7400001X, rf 47 2, RF741, RF742")); got != "[1 2 3]" {
		t.Error(got)
	}
}

// A bank may cut a text short, which must not leave an old invoice's reference.
func TestNoBeginningOfANewReferenceIsAReference(t *testing.T) {
	for key := range int64(300) {
		made := remittance.NewReference(2345, key+1)
		if !strings.HasPrefix(made[4:], "12345") || !remittance.HasShopDigits(made) || remittance.References(made)[0] != made {
			t.Fatal(made)
		}
		for end := range len(made) {
			if found := remittance.References(made[:end]); found != nil {
				t.Errorf("%s begins with %s", made, found)
			}
		}
	}
}
