package bank

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/typed"
)

// Address is a seller's or a buyer's address on an invoice.
type Address struct {
	Name     string `json:"name"`
	Street   string `json:"street,omitempty"` // with the number of the house
	Postcode string `json:"postcode"`
	Town     string `json:"town"`
	Country  string `json:"country"` // as CH
}

// ReadAddress returns the address in a form's fields to_name, to_street, to_postcode, to_town and to_country.
func ReadAddress(field func(name string) string) *Address {
	line := func(name string) string { return strings.Join(strings.Fields(typed.Name(field("to_"+name))), " ") }
	return &Address{line("name"), line("street"), line("postcode"), line("town"), strings.ToUpper(line("country"))}
}

// FieldError says which part of an address is wrong.
type FieldError struct {
	Field string // name, street, postcode, town or country
	Most  int    // above 0 = it has more characters than this
}

func (e *FieldError) Error() string { return "bank: the " + e.Field + " is missing or wrong" }

var country = regexp.MustCompile(`^[A-Z]{2}$`)

// Check returns a [FieldError] for the first part that a QR-bill cannot hold.
func (a *Address) Check() error {
	for _, f := range []struct {
		field, text string
		most        int
	}{{"name", a.Name, 70}, {"street", a.Street, 70}, {"postcode", a.Postcode, 16}, {"town", a.Town, 35}} {
		if f.text == "" && f.field != "street" {
			return &FieldError{Field: f.field}
		}
		if utf8.RuneCountInString(f.text) > f.most {
			return &FieldError{f.field, f.most}
		}
	}
	if !country.MatchString(a.Country) {
		return &FieldError{Field: "country"}
	}
	return nil
}

// Lines returns the address as it is printed. The country is named if it is not the home country.
func (a *Address) Lines(home string) []string {
	town := a.Postcode + " " + a.Town
	if a.Country != home {
		town = a.Country + "-" + town
	}
	return slices.DeleteFunc([]string{a.Name, a.Street, town}, func(line string) bool { return line == "" })
}

// Account is the seller, with the account to which buyers transfer money.
type Account struct {
	Address
	IBAN      string `json:"iban"`
	VATNumber string `json:"vat_number,omitempty"`
}

// The reasons for which [ReadIBAN] refuses a text.
var (
	ErrIBAN   = errors.New("bank: this is no IBAN")
	ErrQRIBAN = errors.New("bank: a QR-IBAN takes no RF references")
)

var iban = regexp.MustCompile(`^[A-Z]{2}\d\d[A-Z0-9]{11,30}$`)

// ReadIBAN returns an IBAN as programs write it, from any spelling.
func ReadIBAN(text string) (string, error) {
	const swissLength = 21
	text = strings.TrimPrefix(strings.ToUpper(strings.Join(strings.Fields(text), "")), "IBAN")
	switch {
	case !iban.MatchString(text) || remainder(text[4:]+text[:4]) != 1, isSwiss(text) && len(text) != swissLength:
		return "", ErrIBAN
	case isSwiss(text) && (text[4:6] == "30" || text[4:6] == "31"): // the banks 30000 to 31999
		return "", ErrQRIBAN
	}
	return text, nil
}

func isSwiss(iban string) bool { return strings.HasPrefix(iban, "CH") || strings.HasPrefix(iban, "LI") }

// remainder returns a text's remainder by 97, with 10 for A and so on (ISO 7064).
func remainder(text string) (rest int) {
	for _, c := range text {
		if c >= 'A' {
			rest = (100*rest + int(c-'A') + 10) % 97
		} else {
			rest = (10*rest + int(c-'0')) % 97
		}
	}
	return rest
}

// InFours writes an IBAN or a reference in groups of four, as paper has them.
func InFours(text string) string {
	var groups []string
	for group := range slices.Chunk([]byte(text), 4) {
		groups = append(groups, string(group))
	}
	return strings.Join(groups, " ")
}

// Reference returns the creditor reference of an invoice's number.
func Reference(number int64) string {
	return fmt.Sprintf("RF%02d%d", 98-remainder(fmt.Sprintf("%dRF00", number)), number)
}

var reference = regexp.MustCompile(`(?i)R ?F[ -]?(\d[\d ]*)`)

// References returns the numbers of all valid references in a text. People and banks put spaces anywhere, and other
// numbers may follow, so a reference may end at each space. If its check digits fit at two, both numbers count.
func References(text string) (numbers []int64) {
	const longest = 23 // digits of a reference
	for _, match := range reference.FindAllStringSubmatch(text, -1) {
		digits := ""
		for _, group := range strings.Fields(match[1]) {
			if digits += group; len(digits) > longest {
				break
			}
			if len(digits) > 2 && remainder(digits[2:]+"RF"+digits[:2]) == 1 {
				if number, err := strconv.ParseInt(digits[2:], 10, 64); err == nil && !slices.Contains(numbers, number) {
					numbers = append(numbers, number)
				}
			}
		}
	}
	return numbers
}
