package remittance

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Slip asks for a transfer.
type Slip struct {
	To        Account
	From      Address
	Amount    int64 // in hundredths
	Currency  string
	Reference string
}

// MaxAmount is the most that both codes can ask for.
const MaxAmount = 999_999_999_99

// IsSwiss reports whether the slip can be a Swiss QR-bill.
func (s *Slip) IsSwiss() bool {
	return isSwiss(s.To.IBAN) && (s.Currency == "CHF" || s.Currency == "EUR") && s.Amount <= MaxAmount
}

// IsEPC reports whether the slip gets an EPC code. Swiss accounts get a QR-bill, also for euros.
func (s *Slip) IsEPC() bool {
	return !isSwiss(s.To.IBAN) && s.Currency == "EUR" && s.Amount <= MaxAmount
}

func (s *Slip) amount() string { return fmt.Sprintf("%d.%02d", s.Amount/100, s.Amount%100) }

// SwissCode returns the text of the Swiss QR Code (SIX, Swiss Implementation Guidelines for the QR-bill): version 2,
// with structured addresses and a creditor reference.
func (s *Slip) SwissCode() string {
	const addressLines = 7
	return strings.Join(slices.Concat(
		[]string{"SPC", "0200", "1", s.To.IBAN}, s.To.structured(), make([]string, addressLines),
		[]string{s.amount(), s.Currency}, s.From.structured(), []string{"SCOR", s.Reference, "", "EPD"},
	), "\n")
}

// EPCCode returns the text of the code for a SEPA transfer (European Payments Council, EPC069-12): version 2, which
// needs no BIC, in UTF-8. The payee loses its last letters if the code would have more bytes than banks read.
func (s *Slip) EPCCode() string {
	const maxBytes = 331
	head := "BCD\n002\n1\nSCT\n\n"
	tail := strings.Join([]string{"", s.To.IBAN, "EUR" + s.amount(), "", s.Reference}, "\n")
	payee := strings.Join(strings.Fields(s.To.Name), " ")
	return head + strings.ToValidUTF8(payee[:min(len(payee), maxBytes-len(head)-len(tail))], "") + tail
}

var (
	numberLast  = regexp.MustCompile(`^(.*\D),? (\d{1,5} ?\pL?)$`)
	numberFirst = regexp.MustCompile(`^(\d{1,5}\pL?),? (\D.*)$`)
)

// structured returns the seven lines of an address of the type S. They are empty for a payer who is unknown, or
// who lacks the postcode that banks demand.
func (a *Address) structured() []string {
	if a.Postcode == "" {
		return make([]string, 7)
	}
	street, number := Latin(a.Street), ""
	if m := numberLast.FindStringSubmatch(street); m != nil {
		street, number = strings.TrimSuffix(m[1], ","), m[2]
	} else if m := numberFirst.FindStringSubmatch(street); m != nil {
		street, number = m[2], m[1]
	}
	country := cmp.Or(countryOf(a.Country), a.Country) // earlier versions have stored UK
	return []string{"S", Latin(a.Name), street, number, Latin(a.Postcode), Latin(a.Town), country}
}

// Latin returns a text in the characters that Swiss banks take. Other characters become points, as the banks would
// make them.
func Latin(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r >= ' ' && r <= '~', r >= 0xa0 && r <= 0x17f, strings.ContainsRune("ȘșȚț€", r):
			return r
		case r == '’' || r == '‘':
			return '\''
		case r == '–' || r == '—':
			return '-'
		case r < ' ':
			return ' '
		}
		return '.'
	}, text)
}
