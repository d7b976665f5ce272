package ordersearch

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
)

func TestPlacesAreFoundAsPeopleSayThem(t *testing.T) {
	for _, c := range []struct {
		place, text string
		want        nameindex.Fit
	}{
		{"A-1-5", "a 1 5", nameindex.FitsWholly},
		{"A-1-5", "A1/05", nameindex.FitsWholly},
		{"A-1-5", "A, row 1, seat 5", nameindex.FitsWholly},
		{"SC-F-6", "scf6", nameindex.FitsWholly},
		{"SC-F-6", "Reihe F Platz 6", nameindex.FitsPartly},
		{"A-1-5", "A-1", nameindex.FitsPartly},
		{"A-1-15", "A-11-5", nameindex.FitsNot},
		{"A-1-50", "A-1-5", nameindex.FitsNot},
		{"A-1-5", "-", nameindex.FitsNot},
	} {
		if got := fitOfPlace(c.place, placeParts(c.text)); got != c.want {
			t.Errorf("%q fits %s with %d, want %d", c.text, c.place, got, c.want)
		}
	}
}
