package form

import (
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Limit describes the values that a field may have. Each is valid UTF-8, and may be empty.
type Limit struct {
	chars    int
	hasLines bool
	breaks   int            // between the items of a list; 0 = any number
	alphabet *regexp.Regexp // nil = any
}

// LineChars is the length of a field that its route does not name, and of a field's name.
const LineChars = 500

// Line allows one line without control characters. Pasted text is tidied first: it loses line breaks and tabs at its
// ends, and other blanks become spaces.
func Line(chars int) Limit { return Limit{chars: chars} }

// blanks are the control characters between words that a browser leaves in a line when text is pasted into it.
var blanks = strings.NewReplacer("\t", " ", "\v", " ", "\f", " ", "\u0085", " ")

// Text allows several lines, with any character but NUL.
func Text(chars int) Limit { return Limit{chars: chars, hasLines: true} }

// List allows a Text with a number of line breaks, tabs, commas and semicolons: each item costs many times its bytes.
func List(chars, breaks int) Limit { return Limit{chars: chars, hasLines: true, breaks: breaks} }

// breaksIn returns the number of characters in a text that may end an item of a list.
func breaksIn(text string) (breaks int) {
	for _, end := range "\n\r\v\u0085\u2028\u2029\t,;|，；、" {
		breaks += strings.Count(text, string(end))
	}
	return breaks
}

// Word allows a Line whose characters are all in a class of package regexp, such as "0-9A-Z".
func Word(chars int, class string) Limit {
	return Limit{chars: chars, alphabet: regexp.MustCompile("^[" + class + "]*$")}
}

// With returns a Body in which some fields have another limit. "price:*" names all fields that begin with "price:",
// and the longest such name counts. "{link}" names a value of the path.
func (b Body) With(limit Limit, fields ...string) Body {
	limits := map[string]Limit{}
	maps.Copy(limits, b.limits)
	for _, field := range fields {
		limits[field] = limit
	}
	b.limits = limits
	return b
}

// limitOf returns a field's limit, and reports whether the route names the field.
func (b Body) limitOf(field string) (limit Limit, isNamed bool) {
	if limit, isNamed = b.limits[field]; isNamed {
		return limit, true
	}
	limit, longest := Line(LineChars), -1
	for name, other := range b.limits {
		if start, is := strings.CutSuffix(name, "*"); is && len(start) > longest && strings.HasPrefix(field, start) {
			limit, longest = other, len(start)
		}
	}
	return limit, longest > 0
}

// admit returns a value as handlers get it, and reports whether it is within the limit.
func (l Limit) admit(value string) (string, bool) {
	isForbidden := func(r rune) bool { return r == 0 }
	if !l.hasLines {
		value, isForbidden = blanks.Replace(strings.Trim(value, "\t\n\v\f\r")), unicode.IsControl
	}
	return value, utf8.ValidString(value) && utf8.RuneCountInString(value) <= l.chars &&
		(l.breaks == 0 || breaksIn(value) <= l.breaks) &&
		!strings.ContainsFunc(value, isForbidden) && (l.alphabet == nil || l.alphabet.MatchString(value))
}

// admit tidies fields, removes those that are outside their limits, and returns the refusal of the first by name.
// With dropsOthers, it refuses only fields that the route names.
func (b Body) admit(fields url.Values, dropsOthers bool) (refused *Error) {
	for field, values := range fields {
		limit, isNamed := b.limitOf(field)
		_, isGood := Text(LineChars).admit(field)
		for i := 0; isGood && i < len(values); i++ {
			values[i], isGood = limit.admit(values[i])
		}
		if isGood {
			continue
		}
		delete(fields, field)
		if next := wrongField(field, limit); (isNamed || !dropsOthers) && (refused == nil || next.Field < refused.Field) {
			refused = next
		}
	}
	return refused
}

// pathValue matches a wildcard of a route's pattern.
var pathValue = regexp.MustCompile(`\{(\w+)`)

// admitAddress holds a request's query and the values of its path to their limits.
func (b Body) admitAddress(r *http.Request) (refused *Error) {
	if r.URL.RawQuery != "" {
		query := r.URL.Query()
		sent := query.Encode()
		refused = b.admit(query, b.IsLinked)
		if query.Encode() != sent {
			r.URL = new(*r.URL)
			r.URL.RawQuery = query.Encode()
		}
	}
	for _, found := range pathValue.FindAllStringSubmatch(r.Pattern, -1) {
		limit, isNamed := b.limits["{"+found[1]+"}"]
		if !isNamed {
			limit = Line(LineChars)
		}
		value, isGood := limit.admit(r.PathValue(found[1]))
		if !isGood {
			value, refused = "", wrongField(found[1], limit)
		}
		r.SetPathValue(found[1], value)
	}
	return refused
}
