package remittance

import (
	"regexp"
	"strings"
)

const britishVAT = `\d{9}|\d{12}|(GD|HA)\d{3}`

// vatForms have what follows the country in the VAT numbers of the EU, Switzerland and the United Kingdom.
var vatForms = map[string]string{
	"AT": `U\d{8}`, "BE": `[01]?\d{9}`, "BG": `\d{9,10}`, "CH": `E\d{9}[A-Z/]*`, "CY": `\d{8}[A-Z]`, "CZ": `\d{8,10}`,
	"DE": `\d{9}`, "DK": `\d{8}`, "EE": `\d{9}`, "EL": `\d{9}`, "ES": `\w\d{7}\w`, "FI": `\d{8}`, "FR": `\w\w\d{9}`,
	"GB": britishVAT, "GR": `\d{9}`, "HR": `\d{11}`, "HU": `\d{8}|\d{11}`, "IE": `\d[\w+*]\d{5}[A-Z]{1,2}`,
	"IT": `\d{11}`, "LT": `\d{9}|\d{12}`, "LU": `\d{8}`, "LV": `\d{11}`, "MT": `\d{8}`, "NL": `\d{9}B\d\d`, "PL": `\d{10}`,
	"PT": `\d{9}`, "RO": `\d{2,13}`, "SE": `\d{12}`, "SI": `\d{8}`, "SK": `\d{10}`, "XI": britishVAT,
}

var (
	vatSeparators = regexp.MustCompile(`[\pZ\p{Pd}.]`)
	vatPrefix     = regexp.MustCompile(`^[A-Z]{2}\d`)
)

// HasWrongVATNumber reports whether the VAT number lacks the form of its country. One that does not begin with a
// country is taken for one of the address's. Check digits are not looked at.
func (a *Address) HasWrongVATNumber() bool {
	number := strings.ToUpper(vatSeparators.ReplaceAllString(a.VATNumber, ""))
	if number == "" {
		return false
	}
	if !vatPrefix.MatchString(number) && vatForms[number[:min(2, len(number))]] == "" {
		number = a.Country + number
	}
	return vatForms[number[:min(2, len(number))]] != "" && !hasVATForm(number)
}

// TidyVATNumber returns a VAT number in capitals and without separators, if it then has the form of the country that it
// begins with. Other texts stay as typed, and so do Swiss numbers, which are written with separators.
func TidyVATNumber(typed string) string {
	number := strings.ToUpper(vatSeparators.ReplaceAllString(typed, ""))
	if !hasVATForm(number) || strings.HasPrefix(number, "CH") {
		return typed
	}
	return number
}

func hasVATForm(number string) bool {
	country := number[:min(2, len(number))]
	form, isKnown := vatForms[country]
	return isKnown && regexp.MustCompile(`^`+country+`(`+form+`)$`).MatchString(number)
}
