package remittance

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// The digits that stand before an invoice's key in its reference: the shop's own, and then random ones. Those tell
// invoices apart that have the same key, as after a restore from a backup.
const shopDigits, randomDigits = 5, 3

// NewReference returns a creditor reference (ISO 11649) for the invoice with a key. It begins with digits that come
// from shop, so that no other program makes the same. No beginning of it is a reference, too.
func NewReference(shop uint32, key int64) string {
	for {
		made := withCheck(fmt.Sprintf("%d%0*d%d", 10_000+shop%90_000, randomDigits, rand.IntN(1000), key))
		if len(References(strings.Join(strings.Split(made, ""), " "))) == 1 {
			return made
		}
	}
}

// HasShopDigits reports whether a reference is as long as those of [NewReference]. Version 0.3.0 had the bare key.
func HasShopDigits(reference string) bool {
	return len(reference) > len("RF00")+shopDigits+randomDigits
}

func withCheck(digits string) string {
	return fmt.Sprintf("RF%02d%s", 98-remainder(digits+"RF00"), digits)
}

var (
	reference = regexp.MustCompile(`(?i)R ?F[ -]?(\d[\d ]*)`)
	// goesOn matches what makes the digits before it a part of a word, a day or an amount.
	goesOn = regexp.MustCompile(`^(\pL|[.,:/'’-]\d)`)
)

// maxReferences bounds what a text can cost.
const maxReferences = 20

// References returns the valid references in a text that begin a word and end one, as programs write them. People and
// banks put spaces anywhere, and other numbers may follow, so a reference may end at each space. If its check digits
// fit at two, both count.
func References(text string) (found []string) {
	for _, at := range reference.FindAllStringSubmatchIndex(text, -1) {
		if before, _ := utf8.DecodeLastRuneInString(text[:at[0]]); unicode.In(before, unicode.L, unicode.M, unicode.N) {
			continue
		}
		written := text[at[2]:at[3]]
		if !strings.HasSuffix(written, " ") && goesOn.MatchString(text[at[1]:]) {
			written = strings.TrimRight(written, "0123456789")
		}
		for _, digits := range validBeginnings(written) {
			if len(found) < maxReferences && !slices.Contains(found, "RF"+digits) {
				found = append(found, "RF"+digits)
			}
		}
	}
	return found
}

// validBeginnings returns the beginnings of some groups of digits whose first two digits check the others.
func validBeginnings(groups string) (valid []string) {
	const maxDigits = 23 // digits of a reference
	digits := ""
	for group := range strings.FieldsSeq(groups) {
		digits += group
		if len(digits) > maxDigits {
			break
		}
		if len(digits) > 2 && remainder(digits[2:]+"RF"+digits[:2]) == 1 {
			valid = append(valid, digits)
		}
	}
	return valid
}

// FormerReferences returns the numbers that version 0.3.0 found in a text, also within words. It named its rows after
// them, so the answers must never change.
func FormerReferences(text string) (numbers []int64) {
	for _, match := range reference.FindAllStringSubmatch(text, -1) {
		for _, digits := range validBeginnings(match[1]) {
			if number, err := strconv.ParseInt(digits[2:], 10, 64); err == nil {
				numbers = append(numbers, number)
			}
		}
	}
	slices.Sort(numbers)
	return slices.Compact(numbers)
}
