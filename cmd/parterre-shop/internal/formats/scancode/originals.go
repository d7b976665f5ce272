package scancode

import (
	"regexp"
	"slices"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Layouts has the characters of all keys, in the same sequence for each layout.
type Layouts struct {
	Scanners  []string `json:"scanners"`
	Computers []string `json:"computers"`
}

// AllLayouts returns the tables with which decide.js works like [Originals].
func AllLayouts() *Layouts {
	all := make([]string, len(layouts))
	for i, l := range layouts {
		all[i] = l[0] + l[1]
	}
	return &Layouts{Scanners: all[:scannerLayouts], Computers: all}
}

// kindOfCode matches what some scanners send before a code, such as ]C0.
var kindOfCode = regexp.MustCompile(`^\][A-Za-z]\d`)

// Originals returns the texts that a scanner may have read, if another system has printed the code. Unlike the shop's
// own codes, these can have small letters and any sign. A sign that is on two keys is taken for the first.
func Originals(arrived string) (all []string) {
	known := AllLayouts()
	for _, computer := range known.Computers {
		for _, hasCapsLock := range []bool{false, true} {
			strokes := strokesFor(arrived, []rune(computer), hasCapsLock)
			for _, scanner := range known.Scanners {
				all = append(all, kindOfCode.ReplaceAllString(textOf(strokes, []rune(scanner)), ""))
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// stroke is a key that a scanner has pressed.
type stroke struct {
	key     int // in a layout; -1 = the layout lacks it
	arrived rune
}

// accents has the keys that put an accent on the next letter.
var accents = map[rune]rune{'\u0300': '`', '\u0301': '´', '\u0302': '^', '\u0303': '~', '\u0308': '¨', '\u030c': 'ˇ'}

// strokesFor returns the keys that make a text on a computer.
func strokesFor(text string, computer []rune, hasCapsLock bool) (strokes []stroke) {
	strokeFor := func(letter rune) stroke {
		if hasCapsLock && slices.Contains(computer, otherCase(letter)) {
			letter = otherCase(letter)
		}
		return stroke{slices.Index(computer, letter), letter}
	}
	for _, letter := range text {
		next := strokeFor(letter)
		if next.key < 0 {
			if parts := []rune(norm.NFD.String(string(letter))); len(parts) == 2 && accents[parts[1]] != 0 {
				strokes = append(strokes, strokeFor(accents[parts[1]]))
				next = strokeFor(parts[0])
			}
		}
		strokes = append(strokes, next)
	}
	return strokes
}

func otherCase(letter rune) rune {
	if unicode.IsLower(letter) {
		return unicode.ToUpper(letter)
	}
	return unicode.ToLower(letter)
}

// textOf returns the text for which a scanner presses some keys.
func textOf(strokes []stroke, scanner []rune) string {
	letters := make([]rune, len(strokes))
	for i, s := range strokes {
		letters[i] = s.arrived
		if s.key >= 0 {
			letters[i] = scanner[s.key]
		}
	}
	return string(letters)
}
