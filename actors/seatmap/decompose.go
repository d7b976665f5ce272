package seatmap

import (
	"cmp"
	"slices"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/unicode/rangetable"
)

// decidedRunes are the characters whose forms replicas know. The library's version of Unicode depends on the compiler,
// but Unicode never changes the decomposition or the combining class of a character that it has assigned. So all builds
// agree on these characters. A later version needs a feature level.
var decidedRunes = rangetable.Assigned("15.0.0")

// decompose returns a text's canonical decomposition (NFD) as of Unicode 15.0, which all its forms have in common. It
// asks the library about single characters only, so that a test can pin every answer.
func decompose(text string) string {
	if isASCII(text) || !utf8.ValidString(text) {
		return text
	}
	runes := make([]rune, 0, len(text))
	for _, r := range text {
		if r >= utf8.RuneSelf && unicode.Is(decidedRunes, r) {
			runes = append(runes, []rune(norm.NFD.String(string(r)))...)
		} else {
			runes = append(runes, r)
		}
	}
	for from := 0; from < len(runes); from++ {
		to := from
		for to < len(runes) && combiningClass(runes[to]) != 0 {
			to++
		}
		slices.SortStableFunc(runes[from:to], compareMarks)
		from = to
	}
	return string(runes)
}

func compareMarks(a, b rune) int { return cmp.Compare(combiningClass(a), combiningClass(b)) }

// combiningClass returns the rank of a mark among the marks of one letter, or 0 if the character never moves.
func combiningClass(r rune) uint8 {
	if r < utf8.RuneSelf || !unicode.Is(decidedRunes, r) {
		return 0
	}
	return norm.NFD.PropertiesString(string(r)).CCC()
}

func isASCII(text string) bool {
	for i := range len(text) {
		if text[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}
