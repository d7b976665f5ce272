package remittance

import (
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/language"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/postal"
)

// Address is a seller or a buyer, as an invoice names them.
type Address struct {
	Name        string `json:"name"`
	Extra       string `json:"extra,omitempty"`  // a second line, such as a department
	Street      string `json:"street,omitempty"` // with the number of the house
	Postcode    string `json:"postcode"`
	Town        string `json:"town"`
	Country     string `json:"country"` // as CH
	VATNumber   string `json:"vat_number,omitempty"`
	OrderNumber string `json:"order_number,omitempty"` // by which a buyer knows the order
}

// addressPart is a text of an address, with the name of its field after "to_".
type addressPart struct {
	field    string
	text     *string
	maxChars int // characters
	isNeeded bool
}

func (a *Address) parts() []addressPart {
	return []addressPart{
		{"name", &a.Name, 70, true},
		{"extra", &a.Extra, 70, false},
		{"street", &a.Street, 70, false},
		{"postcode", &a.Postcode, 16, postal.NeedsPostcode(a.Country)},
		{"town", &a.Town, 35, true},
		{"country", &a.Country, 2, true},
		{"vat_number", &a.VATNumber, 70, false},
		{"order_number", &a.OrderNumber, 70, false},
	}
}

// With returns the address with the values of a form's fields to_name, to_street and so on. A part stays as it is if
// the form lacks its field.
func (a Address) With(form url.Values) *Address {
	for _, part := range a.parts() {
		if form.Has("to_" + part.field) {
			*part.text = strings.Join(strings.Fields(typed.Name(form.Get("to_"+part.field))), " ")
		}
	}
	a.Country = strings.ToUpper(a.Country)
	if code := countryOf(a.Country); code != "" {
		a.Country = code
	}
	return &a
}

// countryOf returns the code of ISO 3166 for two letters, as GB for UK; "" = they name no country.
func countryOf(letters string) string {
	region, err := language.ParseRegion(letters)
	if err != nil {
		return ""
	}

	region = region.Canonicalize()
	isReserved := region.M49() == 0 // as UN
	isSplit := slices.Contains([]string{"AN", "CS", "NT", "SU", "YU"}, region.String())
	if len(letters) != 2 || !region.IsCountry() || isReserved || isSplit {
		return ""
	}
	return region.String()
}

// FieldError says which part of an address is wrong.
type FieldError struct {
	Field    string // the name of its field, without "to_"
	MaxChars int    // above 0 = it has more characters than this
}

func (e *FieldError) Error() string { return "bank: the " + e.Field + " is missing or wrong" }

// Check returns a [FieldError] for the first part that an invoice or its QR-bill cannot hold.
func (a *Address) Check() error {
	for _, part := range a.parts() {
		switch text := *part.text; {
		case text == "" && part.isNeeded, part.field == "country" && countryOf(text) != text:
			return &FieldError{Field: part.field}
		case utf8.RuneCountInString(text) > part.maxChars:
			return &FieldError{part.field, part.maxChars}
		}
	}
	return nil
}

// IsInSwitzerland reports whether Swiss rules for invoices hold at the address, as they do in Liechtenstein.
func (a *Address) IsInSwitzerland() bool { return a.Country == "CH" || a.Country == "LI" }

// Lines returns the address as a payment slip has it. The country is named if it is not the home country.
func (a *Address) Lines(home string) []string {
	town := a.Postcode + " " + a.Town
	if a.Country != home {
		town = a.Country + "-" + town
	}
	return slices.DeleteFunc([]string{a.Name, a.Street, town}, func(line string) bool { return line == "" })
}

// Letter works like Lines, but has the second line, too, and writes the town as its country does.
func (a *Address) Letter(home string) []string {
	lines := a.SwissLetter(home)
	if a.Postcode == "" || postal.IsPostcodeLast(a.Country) {
		town := postal.TownLine(a.Postcode, a.Town, a.Country)
		if a.Country != home {
			town += ", " + a.Country
		}
		lines[len(lines)-1] = town
	}
	return lines
}

// SwissLetter works like Lines, and has the second line, too.
func (a *Address) SwissLetter(home string) []string {
	if a.Extra == "" {
		return a.Lines(home)
	}
	return slices.Insert(a.Lines(home), 1, a.Extra)
}
