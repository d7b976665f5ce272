package mailer

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// The staff's own test of translations cannot find these names, since they are made of the templates' keys.
func TestHistoriesNameEveryMailInGermanAndFrench(t *testing.T) {
	for _, lang := range []string{"de", "fr"} {
		texts := i18n.LanguageOf(lang).StaffSections["history"]
		for template := range writers {
			if texts[string(nameOf(template))] == "" {
				t.Errorf("%s: %q is not translated", lang, nameOf(template))
			}
		}
	}
}
