package remittance

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"
)

// Account is the seller, with the account to which buyers transfer money. Each invoice keeps a copy.
type Account struct {
	Address
	IBAN      string `json:"iban"`
	Holder    string `json:"holder,omitempty"`     // of the account; "" = the seller's name
	TaxNumber string `json:"tax_number,omitempty"` // from the tax office, for a seller without a VAT number
	Exemption string `json:"exemption,omitempty"`  // says why a sale has no VAT
	Footer    string `json:"footer,omitempty"`     // lines with the legal form, the register, late interest
	Logo      string `json:"logo,omitempty"`       // the key of a picture
	Numbering
}

// Numbering says how invoices are numbered. Its zero value counts from 1.
type Numbering struct {
	Prefix string `json:"prefix,omitempty"` // may name the year
	// First is the count with which the series FirstIn begins. Other series begin with 1.
	First   int64  `json:"first,omitempty"`
	FirstIn string `json:"first_in,omitempty"`
}

// Payee returns the account's holder at the seller's address. Banks compare that name with their own.
func (a *Account) Payee() *Address {
	payee := a.Address
	payee.Name = cmp.Or(a.Holder, a.Name)
	return &payee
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
	case !IsIBAN(text), isSwiss(text) && len(text) != swissLength:
		return "", ErrIBAN
	case isSwiss(text) && (text[4:6] == "30" || text[4:6] == "31"): // the banks 30000 to 31999
		return "", ErrQRIBAN
	}
	return text, nil
}

// LooksLikeIBAN reports whether a text without spaces has the form of an IBAN.
func LooksLikeIBAN(text string) bool { return iban.MatchString(text) }

// IsIBAN reports whether it also has the right check digits.
func IsIBAN(text string) bool { return LooksLikeIBAN(text) && remainder(text[4:]+text[:4]) == 1 }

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
