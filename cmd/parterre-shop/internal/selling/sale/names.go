package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
)

// word is a word of a name in its short and its long spelling, as muller and mueller.
type word [2]string

func (w word) plus(next word) word { return word{w[0] + next[0], w[1] + next[1]} }

const mostNameWords = 12

// wordsOf returns the words of a name. Hyphens and apostrophes separate words, and each Chinese character is a word.
func wordsOf(name string) (words []word) {
	var current word
	end := func() {
		if current != (word{}) && len(words) < mostNameWords {
			words = append(words, current)
		}
		current = word{}
	}
	for _, letter := range strings.ToLower(norm.NFKC.String(name)) {
		switch {
		case unicode.In(letter, unicode.M, unicode.Cf):
		case unicode.Is(unicode.Han, letter):
			end()
			current = spell(letter)
			end()
		case unicode.IsLetter(letter) && !strings.ContainsRune("ʻʼ", letter), unicode.IsNumber(letter):
			current = current.plus(spell(letter))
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
		for _, w := range wordsOf(part) {
			if !strings.ContainsFunc(w[1], unicode.IsNumber) {
				all = append(all, w)
			}
		}
	}
	return all
}

func spell(letter rune) word { return i18n.Spell(letter) }

// joinedAt returns word i alone and joined to each neighbour, since O’Brien and Mc Donald are also written as one word.
func joinedAt(words []word, i int) []word {
	all := []word{words[i]}
	if i > 0 {
		all = append(all, words[i-1].plus(words[i]))
	}
	if i+1 < len(words) {
		all = append(all, words[i].plus(words[i+1]))
	}
	return all
}

// formsOf returns all forms in which the words of a name are found.
func formsOf(name string) (forms []word) {
	words := wordsOf(name)
	for i := range words {
		forms = append(forms, joinedAt(words, i)...)
	}
	return forms
}

// fit is how well a value matches a search.
type fit int

const (
	fitsNot fit = iota
	fitsPartly
	fitsWholly
)

// fitOfName reports whether a name has all wanted words, in any order: whole, or as beginnings of its words.
func fitOfName(name string, wanted []word) fit {
	forms, worst := formsOf(name), fitsWholly
	for i := range wanted {
		best := fitsNot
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
		for _, w := range wordsOf(part) {
			said = append(said, w[:]...)
		}
	}
	wanted := wordsOf(name)
	lacks := func(w word) bool { return !slices.Contains(said, w[0]) && !slices.Contains(said, w[1]) }
	return len(wanted) > 1 && !slices.ContainsFunc(wanted, lacks)
}

func (w word) fits(wanted string) fit {
	switch {
	case w[0] == wanted || w[1] == wanted:
		return fitsWholly
	case strings.HasPrefix(w[0], wanted) || strings.HasPrefix(w[1], wanted):
		return fitsPartly
	}
	return fitsNot
}

// indexLetters is the length of the word prefixes in the table name_words, which stores them as keyed hashes. A search
// finds purchases by prefix, then decrypts their names and compares them.
const indexLetters = 3

// indexKeys returns the keys of words in name_words.
func (s *Sale) indexKeys(words []word) (keys [][]byte) {
	var beginnings []string
	for _, w := range words {
		for _, spelling := range w {
			letters := []rune(spelling)
			beginnings = append(beginnings, string(letters[:min(len(letters), indexLetters)]))
		}
	}
	slices.Sort(beginnings)
	for _, beginning := range slices.Compact(beginnings) {
		keys = append(keys, s.Store.HashName(beginning))
	}
	return keys
}

func (s *Sale) writeNameWords(tx *sql.Tx, purchase, name string) error {
	if _, err := tx.Exec(`delete from name_words where purchase = $1`, purchase); err != nil {
		return err
	}
	return s.addNameWords(tx, purchase, name)
}

func (s *Sale) addNameWords(tx *sql.Tx, purchase, name string) error {
	keys := s.indexKeys(formsOf(name))
	if len(keys) == 0 {
		return nil
	}
	insert, values := `insert into name_words (word, purchase) values ($2, $1)`, []any{purchase, keys[0]}
	for _, key := range keys[1:] {
		values = append(values, key)
		insert += fmt.Sprintf(", ($%d, $1)", len(values))
	}
	_, err := tx.Exec(insert, values...)
	return err
}

// IndexNames writes name_words and mailboxes for the buyers that earlier versions stored, a few at a time, until all
// are done or ctx ends. Meanwhile a search reads every name that is not indexed: it finds the same, but is slower.
func (s *Sale) IndexNames(ctx context.Context) {
	const atOnce, pause, afterError = 100, 20 * time.Millisecond, time.Minute
	for {
		ids, err := s.Store.Texts(ctx, `select purchase from people where indexed = 0
			union all select purchase from people where mailbox is null limit $1`, atOnce)
		if err == nil && len(ids) == 0 {
			return
		}
		if err == nil {
			err = s.Store.Tx(func(tx *sql.Tx) error { return s.indexNames(tx, ids) })
		}
		wait := pause
		if err != nil && ctx.Err() == nil {
			s.Log.Warn("names were not indexed; trying again in a minute", "error", err)
			wait = afterError
		}
		if jobs.Sleep(ctx, wait) != nil {
			return
		}
	}
}

func (s *Sale) indexNames(tx *sql.Tx, ids []string) error {
	for _, id := range slices.Sorted(slices.Values(ids)) { // sorted, so that two shops lock the rows in the same order
		var sealed, mail []byte
		var isIndexed bool
		err := tx.QueryRow(`update people set indexed = indexed where purchase = $1 returning name, mail, indexed = 1`, id).
			Scan(&sealed, &mail, &isIndexed)
		if errors.Is(err, sql.ErrNoRows) { // erased meanwhile
			continue
		}
		if err != nil {
			return err
		}
		name, _ := s.Store.Unseal(sealed, "name", id) // a damaged row counts as empty, and must not stop all others
		address, _ := s.Store.Unseal(mail, "mail", id)
		_, err = tx.Exec(`update people set indexed = 1, mailbox = $2 where purchase = $1`,
			id, s.mailboxOf(cmp.Or(address, id)))
		if err == nil && !isIndexed {
			err = s.writeNameWords(tx, id, name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
