package barcodes

import (
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"regexp"
	"strings"
	"unicode"
)

// The lengths of a barcode, in bytes. Staff would type a shorter one by chance, as a seat's number.
const (
	MinLength = 4
	MaxLength = 1000
)

// The errors of [Check].
var (
	ErrShort  = errors.New("barcodes: the barcode is too short")
	ErrLong   = errors.New("barcodes: the barcode is too long")
	ErrSpoilt = errors.New("barcodes: a spreadsheet has rounded the barcode")
)

var (
	roundedNumber = regexp.MustCompile(`^\d([.,]\d+e\+?|e\+)\d+$`)
	paddedNumber  = regexp.MustCompile(`^0+(\d{8,})$`)
	letter        = regexp.MustCompile(`[a-z]`)
)

// Check returns an error if a text cannot be a barcode.
func Check(text string) error {
	switch key := Key(text); {
	case len(text) > MaxLength:
		return ErrLong
	case len(key) < MinLength:
		return ErrShort
	case roundedNumber.MatchString(key):
		return ErrSpoilt
	}
	return nil
}

// Key returns a barcode without the differences that scanners make: capitals, spaces, invisible characters, and zeros
// before a long number. Stored hashes and decide.js depend on these rules.
func Key(text string) string {
	key := strings.Map(func(r rune) rune {
		switch {
		case unicode.In(r, unicode.Z, unicode.Cc, unicode.Cf):
			return -1
		case r <= unicode.MaxASCII:
			return unicode.ToLower(r)
		}
		return r
	}, text)
	return paddedNumber.ReplaceAllString(key, "$1")
}

// areNeighbours reports whether two keys are short and differ only in letters, so that one system may have issued both.
func areNeighbours(one, other string) bool {
	const long = 12
	return len(one) < long && letter.ReplaceAllString(one, "a") == letter.ReplaceAllString(other, "a")
}

// Digest returns the hash by which a phone without a connection recognises a barcode at an event.
func Digest(event, text string) string {
	const digestBytes = 12
	sum := sha256.Sum256([]byte("parterre barcode\n" + event + "\n" + Key(text)))
	return base64.StdEncoding.EncodeToString(sum[:digestBytes])
}
