package seatmap

import (
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/unicode/rangetable"
)

// Unicode can write one name in several forms: "é" is one character, or "e" and a combining mark. This file reduces all
// forms of a name to one, in a way that every replica agrees on.

// decidedRunes are the characters of Unicode 15.0. Only they are decomposed or reordered; newer ones stay as they are.
// The library's version of Unicode depends on the compiler, but Unicode never changes the decomposition or the
// combining class of a character that it has assigned. So all builds agree on these characters. Using a later version
// needs a feature level.
var decidedRunes = rangetable.Assigned("15.0.0")

// decompose returns a text's canonical decomposition (NFD) as of Unicode 15.0, which all its forms have in common. It
// asks the library about single characters only, so that a test can pin every answer.
func decompose(text string) string {
	if isASCII(text) || !utf8.ValidString(text) {
		return text
	}

	form := make([]byte, 0, 2*MaxLabelBytes)
	for at, r := range text {
		if r < utf8.RuneSelf {
			form = append(form, byte(r))
		} else if parts := partsOf(r, text[at:]); parts != nil {
			form = append(form, parts...)
		} else {
			form = utf8.AppendRune(form, r)
		}
	}

	return withSortedMarks(string(form))
}

// partsOf returns the decomposition of first, which is the first character of text, or nil if it has none.
func partsOf(first rune, text string) []byte {
	const firstSyllable, lastSyllable = 0xac00, 0xd7a3 // of Hangul, which the library's table leaves out
	if first >= firstSyllable && first <= lastSyllable {
		return norm.NFD.AppendString(nil, string(first))
	}

	if parts := norm.NFD.PropertiesString(text).Decomposition(); parts != nil && unicode.Is(decidedRunes, first) {
		return parts
	}
	return nil
}

// withSortedMarks returns a text with the marks of each letter in the order of their classes.
func withSortedMarks(text string) string {
	if !hasAdjacentMarks(text) {
		return text
	}

	// This is an insertion sort. It keeps the order of equal classes, and moves no mark past a letter, whose class is
	// 0.
	runes := []rune(text)
	classes := make([]uint8, len(runes))
	for at, r := range runes {
		class := combiningClass(r)
		for ; class != 0 && at > 0 && classes[at-1] > class; at-- {
			runes[at] = runes[at-1]
			classes[at] = classes[at-1]
		}
		runes[at] = r
		classes[at] = class
	}
	return string(runes)
}

// hasAdjacentMarks reports whether a text has two marks in a row. Only then can their order be wrong.
func hasAdjacentMarks(text string) bool {
	afterMark := false
	for at, r := range text {
		// CCC is Unicode's "canonical combining class", which is 0 for a letter.
		isMark := r >= utf8.RuneSelf && norm.NFD.PropertiesString(text[at:]).CCC() != 0
		if isMark && afterMark {
			return true
		}
		afterMark = isMark
	}
	return false
}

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
