package movefile

import (
	"slices"
	"strings"
)

// The headings of the parts of an address.
const (
	streets = "street, street address, address 1, address 2, address line 1, address line 2, adresse, anschrift, " +
		"strasse, adresszusatz, rue"
	houseNumbers = "house no, hausnummer"
	postcodes    = "zip, zip code, postcode, postal code, plz, postleitzahl, code postal, cp, npa"
	towns        = "city, town, state, ort, wohnort, stadt, plz ort, ville, localité"
	countries    = "country, land, pays"
)

// The places of those parts. Countries differ in the order of postcode and town, so the file decides that.
const (
	atStreet = iota
	atHouseNumber
	atTown
	atCountry
)

type addressPart struct {
	column, place int
	isPostcode    bool
}

// addressPartsOf returns the columns of an address in the order of an envelope.
func (t *Table) addressPartsOf(columns []int) (parts []addressPart) {
	for _, column := range columns {
		heading := keyOf(t.Columns[column].Heading)
		isAmong := func(list string) bool {
			return slices.ContainsFunc(keysOf(list), func(key string) bool { return strings.HasSuffix(heading, key) })
		}
		part := addressPart{column: column, place: atStreet, isPostcode: isAmong(postcodes)}
		switch {
		case isAmong(houseNumbers):
			part.place = atHouseNumber
		case part.isPostcode, isAmong(towns):
			part.place = atTown
		case isAmong(countries):
			part.place = atCountry
		}
		parts = append(parts, part)
	}
	slices.SortStableFunc(parts, func(a, b addressPart) int { return a.place - b.place })
	return parts
}

// address joins the parts of the row's address.
func (r *reader) address() string {
	var address strings.Builder
	isAfterPostcode := false
	for _, part := range r.addressParts {
		text := r.cell(part.column)
		switch {
		case text == "":
			continue
		case address.Len() == 0:
		case part.place == atHouseNumber, part.place == atTown && isAfterPostcode:
			address.WriteString(" ")
		default:
			address.WriteString(", ")
		}
		address.WriteString(text)
		isAfterPostcode = part.isPostcode
	}
	return address.String()
}
