package shows

import (
	"cmp"
	"time"

	"golang.org/x/text/currency"
	"golang.org/x/text/language"
)

// zoneCountries has the countries of some time zones, for a shop that has not entered its address yet.
var zoneCountries = map[string]string{"Europe/Zurich": "CH", "Europe/Vaduz": "LI", "Europe/London": "GB"}

// newInEuro has the countries that took the euro after the tables of package currency were made.
var newInEuro = map[string]bool{"HR": true, "BG": true}

// HomeCurrency returns the currency that a shop's first event proposes.
func HomeCurrency(country string, zone *time.Location) string {
	region, err := language.ParseRegion(cmp.Or(country, zoneCountries[zone.String()]))
	if err != nil {
		return "EUR"
	}
	if unit, isKnown := currency.FromRegion(region); isKnown && !newInEuro[country] {
		return unit.String()
	}
	return "EUR"
}
