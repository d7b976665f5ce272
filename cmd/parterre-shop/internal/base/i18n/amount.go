package i18n

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/actors/typed"
)

// errAmount says what an amount looks like.
var errAmount = errors.New("is not an amount, such as 12 or 12.50")

// errThousandths is for currencies that are counted in thousandths. Cards are only charged hundredths.
var errThousandths = errors.New("must end in 0, as 1.250: cards cannot be charged thousandths")

// maxAmount is more than anything costs, in minor units.
const maxAmount = 1e12

// signs are what people write for currencies in place of their codes, in small letters, and the codes of each.
var signs = map[string]string{
	"€": "EUR", "euro": "EUR", "euros": "EUR", "£": "GBP EGP", "fr": "CHF XAF XOF XPF", "sfr": "CHF", "¥": "JPY CNY",
	"￥": "JPY CNY", "円": "JPY", "元": "CNY TWD", "₹": "INR", "rs": "INR LKR NPR PKR", "₩": "KRW", "원": "KRW", "₺": "TRY",
	"₪": "ILS", "฿": "THB", "₫": "VND", "₴": "UAH", "₦": "NGN", "₱": "PHP", "zł": "PLN", "kč": "CZK", "ft": "HUF",
	"lei": "RON", "kr": "DKK ISK NOK SEK", "r$": "BRL", "r": "ZAR", "rp": "IDR", "kd": "KWD", "us$": "USD",
	"$": "USD ARS AUD CAD CLP COP HKD MXN NZD SGD TWD UYU",
}

// noCents matches the end of an amount such as 80.- or 80,--.
var noCents = regexp.MustCompile(`[.,:][-–—]+$`)

// ReadAmount reads an amount as people type it, in minor units: 12.5, 12,50 €, Fr. 80.-, 1'200 or 1.200,50. It refuses
// an amount that could mean two sums, as 1,250 does.
func ReadAmount(text, code string) (int64, error) {
	text, err := withoutCurrency(text, code)
	if err != nil {
		return 0, err
	}
	n, ok := typed.ReadNumber(text)
	if dash := noCents.FindStringIndex(text); dash != nil {
		n, ok = typed.ReadNumber(text[:dash[0]])
		if n.Doubt != 0 {
			n = n.Thousands()
		}
		ok = ok && n.Fraction == ""
	}
	decimals := Decimals(code)
	switch {
	case n.Doubt == 0, n.Doubt == '.' && decimals == 3: // as the pages write it
	case decimals == 0:
		n = n.Thousands()
	default:
		return 0, NewText("could mean two sums: write %s or %s", n.Thousands().Whole, n.Whole+"."+n.Fraction[:2])
	}
	amount, fits := n.Scaled(decimals)
	const hundredth = 10
	switch {
	case !ok || !fits || amount >= maxAmount:
		return 0, errAmount
	case decimals > 2 && amount%hundredth != 0:
		return 0, errThousandths
	}
	return amount, nil
}

// withoutCurrency returns an amount without the currency before or behind it, which must be the one of the code.
func withoutCurrency(text, code string) (string, error) {
	isOfName := func(r rune) bool { return unicode.IsLetter(r) || unicode.Is(unicode.Sc, r) }
	text = typed.Trim(text)
	number := strings.TrimLeftFunc(text, isOfName)
	name := text[:len(text)-len(number)]
	if slices.Contains([]string{"fr", "sfr", "kr", "rs"}, strings.ToLower(name)) {
		number = strings.TrimPrefix(number, ".") // but the point of $.50 is no part of a name
	}
	if short := strings.TrimSuffix(text, "."); name == "" && strings.TrimRightFunc(short, isOfName) != short {
		number = strings.TrimRightFunc(short, isOfName)
		name = short[len(number):]
	}
	codes, isSign := signs[strings.ToLower(name)]
	switch {
	case name == "" || strings.EqualFold(name, code) || slices.Contains(strings.Fields(codes), code):
		return typed.Trim(number), nil
	case number != "" && (isSign || len(name) == len(code)):
		return "", NewText("is in %s, and has to be in %s", name, code)
	}
	return "", errAmount
}
