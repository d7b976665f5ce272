package bankfile

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

// figure is an amount as a cell of CSV has it.
type figure struct {
	typed.Number
	isNegative bool
	isPositive bool   // it has a plus, or the letters of a credit
	unit       string // the currency's code or sign beside it
}

var (
	figureParts = regexp.MustCompile(`^([-+(]?) *([A-Za-z]{3}|S?Fr\.?|kr\.?|\p{Sc})? *([-+]?) *(\d[\d.,'’‘´ ]*?|[.,]\d+)` +
		`([.,]-+)? *([-+]?) *(CR|DR|DB|[CDHS])? *([A-Za-z]{3}|Euros?|S?Fr\.?|kr\.?|\p{Sc})? *(\)?)$`)
	plainSigns = strings.NewReplacer("−", "-", "–", "-", "—", "-")
)

// readFigure reads an amount with its sign and currency: -1'200.50, 1.200,50-, (5.00), 5,00 S, CHF 80.- or 5,00 €.
func readFigure(text string) (f figure, ok bool) {
	const maxBytes = 40
	if text == "" || len(text) > maxBytes {
		return f, false
	}
	m := figureParts.FindStringSubmatch(plainSigns.Replace(typed.PlainSpaces(strings.TrimPrefix(text, "'"))))
	if m == nil || (m[1] == "(") != (m[9] == ")") || m[2] != "" && m[8] != "" {
		return f, false
	}
	signs, digits := m[1]+m[3]+m[6], m[4]
	if digits[0] == '.' || digits[0] == ',' {
		digits = "0" + digits
	}
	f.Number, ok = typed.ReadNumber(digits)
	if m[5] != "" && f.Doubt != 0 {
		f.Number = f.Thousands()
	}
	isDebit := m[7] != "" && strings.ContainsAny(m[7], "DS")
	f.unit, f.isNegative = m[2]+m[8], signs == "-" || signs == "(" || isDebit
	f.isPositive = !f.isNegative && signs+m[7] != ""
	_, isUnit := terms.CurrencyOf(f.unit)
	isAtOdds := signs != "" && m[7] != "" && (signs == "+") == isDebit
	return f, ok && len(signs) <= 1 && !isAtOdds && (f.unit == "" || isUnit) && (m[5] == "" || f.Fraction == "")
}

func isFigure(text string) bool { _, is := readFigure(text); return is }

// hasCents reports whether a text is an amount with a fraction, as few other numbers are.
func hasCents(text string) bool { f, is := readFigure(text); return is && f.Fraction != "" }

// minor returns the figure with its sign in minor units. Decimal is the file's decimal mark; "" = it is not known.
func (f figure) minor(code, decimal string) (int64, bool) {
	if f.Doubt != 0 && string(f.Doubt) != decimal {
		f.Number = f.Thousands()
	}
	minor, fits := f.Scaled(i18n.Decimals(code))
	fits = fits && minor <= remittance.MaxAmount && (f.Doubt == 0 || decimal != "")
	if f.isNegative {
		minor = -minor
	}
	return minor, fits
}

// fixedAmount reads an amount of a format that has one decimal mark, and no sign.
func fixedAmount(text, mark, code string) (int64, error) {
	text = strings.TrimSpace(text)
	whole, fraction, _ := strings.Cut(strings.TrimPrefix(text, "+"), mark)
	minor, fits := typed.Number{Whole: cmp.Or(whole, "0"), Fraction: fraction}.Scaled(i18n.Decimals(code))
	if !fits || minor < 0 || minor > remittance.MaxAmount || whole+fraction == "" || !terms.IsCode(code) {
		return 0, wrongAmount(strings.TrimSpace(text + " " + code))
	}
	return minor, nil
}

// ibanInText matches an IBAN, with or without the spaces of paper.
var ibanInText = regexp.MustCompile(`\b[A-Z]{2}\d\d(?:[A-Z\d]{11,30}|` +
	`(?: [A-Z\d]{4}){2,7}(?: \d[A-Z\d]{0,2}| [A-Z])?)\b`)

// findIBAN returns the first IBAN in a text; "" = it has none.
func findIBAN(text string) string {
	found := strings.ReplaceAll(ibanInText.FindString(strings.ToUpper(typed.PlainSpaces(text))), " ", "")
	if !remittance.LooksLikeIBAN(found) || strings.HasPrefix(found, "RF") { // that is a reference
		return ""
	}
	for _, cut := range []int{0, len("GIRO"), len("CHF"), 1} { // a short word behind it looks like its end
		if start := found[:len(found)-cut]; remittance.IsIBAN(start) {
			return start
		}
	}
	return found
}

// accountOf returns the account that a text names, in the form of [Row.Account].
func accountOf(text string) string {
	if text == "" {
		return ""
	}
	number := strings.ToUpper(strings.Trim(strings.Join(strings.Fields(text), ""), "'"))
	return cmp.Or(findIBAN(text), findIBAN(number), fmt.Sprintf("%.*s", maxName, number))
}

func countDigits(text string) (digits int) {
	for _, c := range text {
		if c >= '0' && c <= '9' {
			digits++
		}
	}
	return digits
}

// numberOf returns the number of digits that a pattern has matched.
func numberOf(digits string) int {
	number, _ := strconv.Atoi(digits)
	return number
}
