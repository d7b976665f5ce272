package customers

import (
	"database/sql"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
)

// The kinds of words in the index.
const (
	wholeName = "name"
	wholeWord = "word"
	beginning = "beginning"
	phoneEnd  = "phone"
	oldNumber = "number"
	importer  = "import"
)

const (
	// minLetters is how many letters of a name find a record.
	minLetters = 3
	// phoneDigits is how many digits at its end find a telephone number, whichever prefix it was written with.
	phoneDigits = 7
)

// beginningLengths are the lengths at which words are indexed. Thousands of names begin with the same three letters,
// and a common name such as Schmid begins many longer ones. A search walks all rows of its longest beginning.
var beginningLengths = []int{minLetters, 4, 6, 9}

// word returns a key of the index. Two texts may share one, so readers compare what they find.
func (r *Records) word(kind, text string) int64 {
	return int64(binary.BigEndian.Uint64(r.Store.HashName("customer " + kind + " " + text)))
}

// beginningsOf returns the indexed beginnings of a word, the longest last.
func beginningsOf(word string) (all []string) {
	letters := []rune(word)
	for _, length := range beginningLengths {
		if length <= len(letters) {
			all = append(all, string(letters[:length]))
		}
	}
	return all
}

// wordsOf returns all keys by which a record is found.
func (r *Records) wordsOf(c *Record) (words []int64) {
	add := func(kind string, texts ...string) {
		for _, text := range texts {
			if text != "" {
				words = append(words, r.word(kind, text))
			}
		}
	}
	name := nameindex.WordsOf(c.Name)
	for i, w := range name {
		add(wholeWord, w[:]...)
		for _, spelling := range nameindex.SpellingsAt(name, i) {
			add(beginning, beginningsOf(spelling)...)
		}
	}
	add(wholeName, plainName(c.Name))
	add(phoneEnd, phoneEnds(c.Phone)...)
	add(oldNumber, plainNumber(c.Number))
	add(importer, c.imported)
	for _, name := range c.completedBy {
		add(importer, name)
	}
	slices.Sort(words)
	return slices.Compact(words)
}

// index replaces the keys of a record.
func (r *Records) index(tx *sql.Tx, c *Record) error {
	if _, err := tx.Exec(`delete from customer_words where customer = $1`, c.ID); err != nil {
		return err
	}

	words := r.wordsOf(c)
	if len(words) == 0 {
		return nil
	}

	insert := `insert into customer_words (word, customer) values ($2, $1)`
	values := []any{c.ID, words[0]}
	for _, word := range words[1:] {
		values = append(values, word)
		insert += fmt.Sprintf(", ($%d, $1)", len(values))
	}
	_, err := tx.Exec(insert, values...)
	return err
}

// plainName returns the same text for "Müller, Anna" and "anna mueller".
func plainName(name string) string {
	var words []string
	for _, w := range nameindex.WordsOf(name) {
		words = append(words, w[1])
	}
	slices.Sort(words)
	return strings.Join(words, " ")
}

// plainNumber returns a customer's number without spaces, and without the leading zeros that spreadsheets drop.
func plainNumber(number string) string {
	return strings.TrimLeft(strings.ToLower(strings.Join(strings.Fields(number), "")), "#0")
}

// lastDigits returns the digits by which a telephone number is found.
func lastDigits(phone string) string {
	digits := strings.Join(strings.FieldsFunc(phone, func(r rune) bool { return r < '0' || r > '9' }), "")
	return digits[max(0, len(digits)-phoneDigits):]
}

// phoneEnds returns the last digits of each number in a field. A slash may stand within a number, or between two.
func phoneEnds(phones string) []string {
	ends := []string{lastDigits(phones)}
	for i, r := range phones {
		if unicode.IsLetter(r) || strings.ContainsRune(",;/+", r) {
			if end := lastDigits(phones[:i]); len(end) == phoneDigits {
				ends = append(ends, end)
			}
		}
	}
	return slices.Compact(ends)
}
