package body

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/seatmap"
)

// Line reads a string of at most limit bytes without control characters. A required string must not be empty.
func (d *Reader) Line(limit int, required bool) string { return d.lineOf(limit, limit, required) }

// Words reads a string as Line does, but limit counts characters of up to four bytes each.
func (d *Reader) Words(limit int, required bool) string {
	return d.lineOf(limit, utf8.UTFMax*limit, required)
}

func (d *Reader) lineOf(characters, bytes int, required bool) string {
	if !d.Want(TokenText, "must be a string") {
		return ""
	}
	return d.Checked(d.Text(), characters, bytes, required)
}

// Checked returns v if it follows the rules of LineReason. Otherwise it refuses the value and returns "".
func (d *Reader) Checked(v string, characters, bytes int, required bool) string {
	if reason := LineReason(v, characters, bytes, required); reason != "" {
		d.Reject(reason)
		return ""
	}
	return v
}

// LineReason returns why v is no line of text within these limits, or "".
func LineReason(v string, characters, bytes int, required bool) string {
	switch {
	case required && v == "":
		return "must not be empty"
	case !seatmap.FitsChars(v, characters):
		return "must have at most " + strconv.Itoa(characters) + " characters"
	case len(v) > bytes:
		return "must have at most " + strconv.Itoa(bytes) + " bytes"
	}
	if plainLength(v) == len(v) {
		return ""
	}
	return oddLineReason(v)
}

// oddLineReason checks a string that has more than plain ASCII characters.
func oddLineReason(v string) string {
	for _, r := range v {
		if r < 0x20 || r >= 0x7f && r < 0xa0 {
			return "must not have control characters"
		}
	}
	if !utf8.ValidString(v) {
		return "must be UTF-8"
	}
	return ""
}

// Number reads a whole number from lowest to highest.
func (d *Reader) Number(lowest, highest int64) int64 {
	return d.number(lowest, highest, "must be a whole number")
}

// Money reads an amount from lowest to highest minor units.
func (d *Reader) Money(lowest, highest int64) int64 {
	return d.number(lowest, highest, "must be a whole number of minor units: 12350 is 123.50")
}

func (d *Reader) number(lowest, highest int64, notWhole string) int64 {
	if !d.Want(TokenNumber, notWhole) {
		return lowest
	}
	v, ok := d.Integer()
	switch {
	case d.Malformed() != "":
	case !ok:
		d.Reject(notWhole)
	case v < lowest:
		d.Reject("must be at least " + strconv.FormatInt(lowest, 10))
	case v > highest:
		d.Reject("must be at most " + strconv.FormatInt(highest, 10))
	default:
		return v
	}
	return lowest
}

// Boolean reads true or false.
func (d *Reader) Boolean() bool {
	return d.Want(TokenBool, "must be true or false") && d.literal()
}

// Choice reads one of the words and returns its index, or 0 if it refuses the value.
func (d *Reader) Choice(words ...string) int {
	if !d.Want(TokenText, "must be a string") {
		return 0
	}
	text := d.Text()
	for i, word := range words {
		if text == word {
			return i
		}
	}
	d.Reject("must be one of " + strings.Join(words, ", "))
	return 0
}
