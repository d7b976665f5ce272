package shows

import (
	"testing"
)

func TestTheFirstEventProposesTheHomeCurrency(t *testing.T) {
	for _, shop := range []struct{ country, town, want string }{
		{"CH", "Berlin", "CHF"},
		{"", "Zürich", "CHF"},
		{"", "Genève", "CHF"},
		{"", "Wien", "EUR"},
		{"DE", "Europe/Zürich", "EUR"},
		{"BR", "São Paulo", "BRL"},
		{"HR", "", "EUR"},
		{"", "", "EUR"},
	} {
		zone, err := ParseZone(shop.town)
		must(t, err)
		if got := HomeCurrency(shop.country, zone); got != shop.want {
			t.Errorf("%+v: %s", shop, got)
		}
	}
}
