package i18n

import (
	"strconv"
	"strings"
	"testing"
)

func TestAmountsAreReadAsPeopleWriteThemOrAskedFor(t *testing.T) {
	for code, cases := range map[string]map[string]string{
		"CHF": {
			"80.-": "8000", "80.–": "8000", "Fr. 80.--": "8000", "1'200": "120000", "1’200.50": "120050",
			"chf 5":          "500",
			"CHF\u00a012.50": "1250", "12.50 Fr.": "1250", "1,250": "could mean two sums: write 1250 or 1.25",
			"12.500": "write 12500 or 12.50", "€ 80": "is in €, and has to be in CHF", "80 EUR": "is in EUR",
			"80-":     "not an amount",
			"12.50.-": "not an amount", "-80": "not an amount", "80 90": "not an amount", "free": "not an amount",
			"5k": "not an amount", "-": "not an amount", ".-": "not an amount", "80.": "not an amount",
		},
		"EUR": {
			"12,50 €": "1250", "€12": "1200", "1.200,50": "120050", "1\u202f200,5": "120050", "1.200,-": "120000",
			"1,200.00": "120000", "1.200.000": "120000000", "0,500": "50", "1,2,3": "not an amount",
			"1.200.50": "not an amount",
		},
		"USD": {"$1,200.50": "120050", "$.50": "not an amount"},
		"INR": {"₹1,20,000": "12000000", "Rs. 500": "50000"},
		"JPY": {"¥1,200": "1200", "１，２００円": "1200", "1200.00": "1200", "12.5": "not an amount"},
		"KWD": {
			"1,250": "could mean two sums: write 1250 or 1.25", "1.250": "1250", "0,250": "250", "1,250.500": "1250500",
			"١٢٫٥": "12500", "1.255": "must end in 0",
		},
	} {
		for text, want := range cases {
			amount, err := ReadAmount(text, code)
			_, wantsError := strconv.Atoi(want)
			if wantsError == nil && (err != nil || strconv.FormatInt(amount, 10) != want) ||
				wantsError != nil && (err == nil || !strings.Contains(err.Error(), want)) {
				t.Errorf("%s %q is read as %d, %v; want %s", code, text, amount, err, want)
			}
		}
	}
}
