package storefront

import (
	"strings"
	"testing"
)

func TestSitesAreNamedAsBrowsersNameThem(t *testing.T) {
	got, err := ReadOrigins([]string{"https://WWW.Theatre.example:443/programme/", " http://localhost:3000"})
	if err != nil || strings.Join(got, " ") != "https://www.theatre.example http://localhost:3000" {
		t.Error(got, err)
	}
	for _, wrong := range []string{"theatre.example", "*", "https://*.theatre.example", "null", ""} {
		if _, err := ReadOrigins([]string{wrong}); err == nil || !strings.HasPrefix(err.Error(), "--embed-in: ") {
			t.Errorf("%q: %v", wrong, err)
		}
	}
}
