package mailer

import (
	"os"
	"regexp"
	"testing"
)

// The staff's own test of translations cannot find these names, since they are made of the templates' keys.
func TestHistoriesNameEveryMailInGermanAndFrench(t *testing.T) {
	texts, err := os.ReadFile("../../pages/staff/desk/texts/history.txt")
	if err != nil {
		t.Fatal(err)
	}
	for template := range writers {
		if !regexp.MustCompile(`\n` + string(nameOf(template)) + `\n(en: .+\n)?de: .+\nfr: .+`).Match(texts) {
			t.Errorf("%q is not translated", nameOf(template))
		}
	}
}
