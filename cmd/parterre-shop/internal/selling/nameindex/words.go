package nameindex

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// Word is a word of a name in its short and its long spelling, as muller and mueller.
type Word [2]string

func (w Word) plus(next Word) Word { return Word{w[0] + next[0], w[1] + next[1]} }

const maxNameWords = 12

// WordsOf returns the words of a name. Hyphens and apostrophes separate words, and each Chinese character is a word.
func WordsOf(name string) (words []Word) {
	var short, long []byte
	add := func(w Word) {
		short, long = append(short, w[0]...), append(long, w[1]...)
	}
	end := func() {
		if len(short)+len(long) > 0 && len(words) < maxNameWords {
			words = append(words, Word{string(short), string(long)})
		}
		short, long = short[:0], long[:0]
	}
	for _, letter := range strings.ToLower(norm.NFKC.String(name)) {
		switch {
		case 'a' <= letter && letter <= 'z': // the usual case needs no table: a search reads thousands of names
			short, long = append(short, byte(letter)), append(long, byte(letter))
		case unicode.In(letter, unicode.M, unicode.Cf):
		case unicode.Is(unicode.Han, letter):
			end()
			add(spell(letter))
			end()
		case unicode.IsLetter(letter) && !strings.ContainsRune("ʻʼ", letter), unicode.IsNumber(letter):
			add(spell(letter))
		default:
			end()
		}
	}
	end()
	return words
}

// Spellings returns the short and the long spelling of each word of a text that has no digit, as muller and mueller.
func Spellings(text string) (all [][2]string) {
	for part := range strings.FieldsSeq(text) {
		for _, w := range WordsOf(part) {
			if !strings.ContainsFunc(w[1], unicode.IsNumber) {
				all = append(all, w)
			}
		}
	}
	return all
}

func spell(letter rune) Word { return i18n.Spell(letter) }

// joinedAt returns word i alone and joined to each neighbour, since O’Brien and Mc Donald are also written as one word.
func joinedAt(words []Word, i int) []Word {
	all := []Word{words[i]}
	if i > 0 {
		all = append(all, words[i-1].plus(words[i]))
	}
	if i+1 < len(words) {
		all = append(all, words[i].plus(words[i+1]))
	}
	return all
}

// SpellingsAt returns the spellings of word i, alone and joined to each neighbour.
func SpellingsAt(words []Word, i int) (all []string) {
	for _, w := range joinedAt(words, i) {
		all = append(all, w[:]...)
	}
	return slices.Compact(all)
}

// formsOf returns all forms in which the words of a name are found.
func formsOf(name string) (forms []Word) {
	words := WordsOf(name)
	for i := range words {
		forms = append(forms, joinedAt(words, i)...)
	}
	return forms
}

// Fit is how well a value matches a search.
type Fit int

// The fits, from the worst to the best.
const (
	FitsNot Fit = iota
	FitsPartly
	FitsWholly
)

// FitOfName reports whether a name has all wanted words, in any order: whole, or as beginnings of its words.
func FitOfName(name string, wanted []Word) Fit {
	forms, worst := formsOf(name), FitsWholly
	for i := range wanted {
		best := FitsNot
		for _, w := range joinedAt(wanted, i) {
			for _, form := range forms {
				best = max(best, form.fits(w[0]), form.fits(w[1]))
			}
		}
		worst = min(worst, best)
	}
	return worst
}

// HasName reports whether a text has all words of a name, in any spelling. A name of one word could be anybody's.
func HasName(text, name string) bool {
	var said []string
	for part := range strings.FieldsSeq(strings.ReplaceAll(text, `\n`, " ")) { // the text may be JSON
		for _, w := range WordsOf(part) {
			said = append(said, w[:]...)
		}
	}
	wanted := WordsOf(name)
	lacks := func(w Word) bool { return !slices.Contains(said, w[0]) && !slices.Contains(said, w[1]) }
	return len(wanted) > 1 && !slices.ContainsFunc(wanted, lacks)
}

func (w Word) fits(wanted string) Fit {
	switch {
	case w[0] == wanted || w[1] == wanted:
		return FitsWholly
	case strings.HasPrefix(w[0], wanted) || strings.HasPrefix(w[1], wanted):
		return FitsPartly
	}
	return FitsNot
}
