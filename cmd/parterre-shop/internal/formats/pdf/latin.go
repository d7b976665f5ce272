package pdf

import (
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/image/math/fixed"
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

// setLatin returns the lines of a paragraph, exactly as [typesetter.wrap] would. It returns nil if the text is empty,
// has a space at an end, or has a character that the alphabet lacks.
func (t *typesetter) setLatin(text string, style Style) []line {
	first, _ := utf8.DecodeRuneInString(text)
	last, _ := utf8.DecodeLastRuneInString(text)
	if text == "" || unicode.IsSpace(first) || unicode.IsSpace(last) {
		return nil
	}
	shaped := regularAlphabet
	if style.Bold {
		shaped = boldAlphabet
	}
	alphabet, room := shaped(), fixed.I(style.room())
	whole := line{glyphs: make([]placed, 0, utf8.RuneCountInString(text))}
	for _, r := range text {
		g := alphabet[r]
		if g == nil {
			return nil
		}
		whole.add(*g)
	}
	if whole.advance <= room {
		return []line{whole}
	}
	return t.breakLatin([]rune(text), whole.glyphs, room)
}

// breakLatin fills lines with words. It breaks within a word only if the text has no other word, as a ticket's name,
// and returns nil for any other word that is longer than a line.
func (t *typesetter) breakLatin(text []rune, glyphs []placed, room fixed.Int26_6) (lines []line) {
	begin := 0 // of the line that is being filled
	// The wrapper of go-text does not count a line's last glyph, which is usually a space.
	fits := func(end int) bool { return advanceOf(glyphs[begin:end-1]) <= room }
	endLine := func(next int) {
		end := next
		for end > begin && unicode.IsSpace(text[end-1]) {
			end--
		}
		lines = append(lines, line{glyphs: glyphs[begin:end], advance: advanceOf(glyphs[begin:end])})
		begin = next
	}
	last := 0
	for _, end := range t.breaksIn(text) {
		if !fits(end) {
			endLine(last)
			if !fits(end) {
				return nil
			}
		}
		last = end
	}
	endLine(last)
	return lines
}

// breaksIn returns the positions at which a line may end (UAX #14), or all positions of a single word.
func (t *typesetter) breaksIn(text []rune) (ends []int) {
	t.words.Init(text)
	for words := t.words.LineIterator(); words.Next(); {
		word := words.Line()
		ends = append(ends, word.Offset+len(word.Text))
	}
	if len(ends) == 1 {
		ends = make([]int, len(text))
		for i := range ends {
			ends[i] = i + 1
		}
	}
	return ends
}

func advanceOf(glyphs []placed) (sum fixed.Int26_6) {
	for i := range glyphs {
		sum += glyphs[i].advance
	}
	return sum
}
