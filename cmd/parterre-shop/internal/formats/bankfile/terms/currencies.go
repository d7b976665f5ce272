package terms

import (
	"cmp"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/currency"
)

// IsCode reports whether a text has the form of a currency's code.
func IsCode(text string) bool {
	return len(text) == len("CHF") && !strings.ContainsFunc(text, func(c rune) bool { return c < 'A' || c > 'Z' })
}

// Unclear stands for the currency of a sign that several currencies have.
const Unclear = "?"

var currencySigns = map[string]string{
	"€": "EUR", "EURO": "EUR", "EUROS": "EUR", "£": "GBP", "FR": "CHF", "SFR": "CHF", "SCHWEIZER FRANKEN": "CHF",
	"DOLLAR": Unclear, "DOLLARS": Unclear,
}

// CurrencyOf returns the code of a currency's code or sign, and reports whether the text is one.
func CurrencyOf(text string) (code string, ok bool) {
	text = strings.ToUpper(strings.TrimSuffix(text, "."))
	if code, ok = currencySigns[text]; ok {
		return code, true
	}
	if signs := []rune(text); text == "KR" || len(signs) == 1 && unicode.Is(unicode.Sc, signs[0]) {
		return Unclear, true
	}
	if !IsCode(text) || text == "XXX" {
		return "", false
	}
	_, err := currency.ParseISO(text)
	return text, err == nil
}

var (
	// currencyInText matches what may be a currency.
	currencyInText = regexp.MustCompile(`(?:\b|[\d_])([A-Z]{3}|eur|chf|usd|gbp)(?:\b|[\d_])|(\p{Sc})|` +
		`\b(Dollars?|Schweizer Franken)\b|(?:\d ?|\b[ie]n )([Ee]uros?)\b|\b([Ee]uros?)\)?$|\b(Euro)-?[Kk]onto`)
	// otherWord matches codes of currencies that are more often words, or begin a Swiss company's number.
	otherWord = OneOf(`ALL|TOP|CUP|PEN|GEL|MAD|BOB|SOS|MOP|BAM|BEL|SIT|CHE`)
)

// WithMentions returns the currency of earlier mentions and those in a text.
func WithMentions(mentioned, text string) string {
	for _, m := range currencyInText.FindAllStringSubmatch(text, -1) {
		code, is := CurrencyOf(strings.Join(m[1:], ""))
		if is && !otherWord.MatchString(code) && (code != Unclear || mentioned == "") {
			mentioned = Either(mentioned, code)
		}
	}
	return mentioned
}

// Either returns the currency of two mentions, of which one may be "".
func Either(one, other string) string {
	if one != "" && other != "" && one != other {
		return Unclear
	}
	return cmp.Or(one, other)
}
