// Package scancode reads tickets' codes as they arrive from keyboards.
//
// A scanner presses keys, and the computer makes characters of them. Where the two are set to different countries, or
// Caps Lock is on, other characters arrive than the code has. People type a ticket's name, with O for 0 and I or l for 1.
// Phones without a connection do the same in decide.js, with the tables of [Keyboards].
package scancode

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Alphabet has all characters of codes.
const Alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:"

// Keyboards returns the alphabet, in small letters, as it arrives for each pair of a scanner's and a computer's layout.
// The first entry is for equal layouts.
var Keyboards = sync.OnceValue(func() (all []string) {
	for _, scanner := range layouts[:scannerLayouts] {
		for _, computer := range layouts {
			if arrives := small(computer.receives(scanner, Alphabet)); !slices.Contains(all, arrives) {
				all = append(all, arrives)
			}
		}
	}
	return all
})

// small undoes the effect of Caps Lock on letters.
func small(text string) string { return strings.ReplaceAll(strings.ToLower(text), "ı", "i") }

// Reading is a code as it may have been printed.
type Reading struct {
	Code, Ticket string
	Mark         string // of the event
	// IsPlain says that the code has arrived as it is, capitals apart.
	IsPlain bool
}

// Some scanners send the kind of a code before it, as ]Q1.
var shape = regexp.MustCompile(`^(?:.Q\d)?(([0-9A-Z]{26}-\d{1,9})/([A-Z2-7]{6})/.*)$`)

const (
	minChars, maxChars = 36, 200 // characters of what can be a code
	unknown            = '?'     // stands for a character that a keyboard does not explain
)

// Meanings returns what a scanner may have meant by a text of any shape, for each of Keyboards.
func Meanings(arrived string) (all []string) {
	for _, keyboard := range Keyboards() {
		all = append(all, meant([]rune(small(arrived)), []rune(keyboard)))
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// Readings returns the codes that a scanner may have meant, the plain one first. Only the signature tells which is right.
func Readings(arrived string) (all []Reading) {
	letters := []rune(small(strings.TrimSpace(arrived)))
	if len(letters) < minChars || len(letters) > maxChars {
		return nil
	}
	for i, keyboard := range Keyboards() {
		found := shape.FindStringSubmatch(meant(letters, []rune(keyboard)))
		if found != nil && !slices.ContainsFunc(all, func(r Reading) bool { return r.Code == found[1] }) {
			all = append(all, Reading{found[1], found[2], found[3], i == 0 && !strings.ContainsRune(found[1], unknown)})
		}
	}
	return all
}

func meant(letters, keyboard []rune) string {
	code := make([]byte, len(letters))
	for i, letter := range letters {
		code[i] = unknown
		if at := slices.Index(keyboard, letter); at >= 0 {
			code[i] = Alphabet[at]
		}
	}
	return string(code)
}

// Compact returns a typed number in capitals, without spaces and dashes.
func Compact(typed string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.White_Space, unicode.Dash, unicode.Cf) {
			return -1
		}
		return unicode.ToUpper(r)
	}, norm.NFKC.String(typed))
}

var lookAlikes = strings.NewReplacer("O", "0", "I", "1", "L", "1")

// Digits works like Compact, for the names of orders and tickets, which have no O, I and L.
func Digits(typed string) string { return lookAlikes.Replace(Compact(typed)) }

var typedName = regexp.MustCompile(`^([0-9A-Z]{26})(\d{0,9})$`)

// Typed returns the order and the ticket that a typed text names. An order's name names no ticket, and any other text
// names neither.
func Typed(text string) (order, ticket string) {
	switch found := typedName.FindStringSubmatch(Digits(text)); {
	case found == nil:
		return "", ""
	case found[2] == "":
		return found[1], ""
	default:
		return found[1], found[1] + "-" + found[2]
	}
}
