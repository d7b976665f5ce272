package pdf

import (
	"sync"
	"unicode"
	"unicode/utf8"
)

// Go's font has neither ligatures nor kerning, so a Latin letter is shaped alike in every text. Most lines of a ticket
// can therefore be put together from an alphabet that is shaped once.
var regularAlphabet, boldAlphabet = alphabetOf(false), alphabetOf(true)

func alphabetOf(bold bool) func() map[rune]*placed {
	return sync.OnceValue(func() map[rune]*placed {
		letters := []rune(" \u00a0–—‘’‚“”„…€")
		for r := '!'; r <= 'ž'; r++ {
			if unicode.IsPrint(r) && builtIn(bold).has(r) {
				letters = append(letters, r)
			}
		}
		wide := Style{Size: 1, Width: PageWidth, Bold: bold}
		alphabet := map[rune]*placed{}
		for i, g := range new(typesetter).wrap(letters, make([]int, len(letters)), false, wide)[0].glyphs {
			alphabet[letters[i]] = &g
		}
		return alphabet
	})
}

// setLatin returns a text as one line, exactly as the shaper would. It returns nil if the text is empty or too long,
// has a space at an end, or has a character that the alphabet lacks.
func setLatin(text string, style Style) []line {
	first, _ := utf8.DecodeRuneInString(text)
	last, _ := utf8.DecodeLastRuneInString(text)
	if text == "" || unicode.IsSpace(first) || unicode.IsSpace(last) {
		return nil
	}
	shaped := regularAlphabet
	if style.Bold {
		shaped = boldAlphabet
	}
	const usualLetters = 64
	alphabet, room := shaped(), style.room()
	l := line{glyphs: make([]placed, 0, min(len(text), usualLetters))}
	for _, r := range text {
		g := alphabet[r]
		if g == nil || (l.advance+g.advance).Ceil() > room {
			return nil
		}
		l.add(*g)
	}
	return []line{l}
}
