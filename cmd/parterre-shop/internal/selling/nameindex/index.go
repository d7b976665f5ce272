// Package nameindex compares names however they are spelled, and indexes the sealed names of buyers and holders.
package nameindex

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// indexLetters is the length of the word prefixes in the table name_words, which stores them as keyed hashes. A search
// finds purchases by prefix, then decrypts their names and compares them.
const indexLetters = 3

// indexKeys returns the keys of words in name_words.
func indexKeys(secret *store.Keys, words []Word) (keys [][]byte) {
	var beginnings []string
	for _, w := range words {
		for _, spelling := range w {
			letters := []rune(spelling)
			beginnings = append(beginnings, string(letters[:min(len(letters), indexLetters)]))
		}
	}
	slices.Sort(beginnings)
	for _, beginning := range slices.Compact(beginnings) {
		keys = append(keys, secret.HashName(beginning))
	}
	return keys
}

// ReplaceBuyer indexes another name for a purchase's buyer.
func ReplaceBuyer(tx *sql.Tx, secret *store.Keys, purchase, name string) error {
	if _, err := tx.Exec(`delete from name_words where purchase = $1`, purchase); err != nil {
		return err
	}
	return AddBuyer(tx, secret, purchase, name)
}

// AddBuyer indexes the name of a new buyer.
func AddBuyer(tx *sql.Tx, secret *store.Keys, purchase, name string) error {
	keys := indexKeys(secret, formsOf(name))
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

// AddHolder indexes the name on a ticket. Its words are deleted with the ticket's answers.
func AddHolder(tx *sql.Tx, secret *store.Keys, purchase, event, ticket, name string) error {
	for _, key := range indexKeys(secret, formsOf(name)) {
		_, err := tx.Exec(`insert into holder_words (word, purchase, event, ticket) values ($1, $2, $3, $4)`,
			key, purchase, event, ticket)
		if err != nil {
			return err
		}
	}
	return nil
}

// KeysOf returns the keys in name_words of a word's short and long spelling.
func KeysOf(secret *store.Keys, w Word) [2]any {
	keys := indexKeys(secret, []Word{w})
	return [2]any{keys[0], keys[len(keys)-1]}
}

// Buyers returns SQL for the purchases whose buyers may have all wanted words in their names.
func Buyers(secret *store.Keys, wanted []Word) (query string, values []any) {
	return having(secret, "name_words", wanted)
}

// Holders works like [Buyers], for the names on tickets.
func Holders(secret *store.Keys, wanted []Word) (query string, values []any) {
	return having(secret, "holder_words", wanted)
}

// having returns SQL for the purchases that have all wanted words in an index. The index knows a word by its first
// letters, so it is asked for shorter words only where the query has no others.
func having(secret *store.Keys, index string, wanted []Word) (query string, values []any) {
	isLong := func(w Word) bool { return len([]rune(w[0])) >= indexLetters }
	var having []string
	for i, w := range wanted {
		if !isLong(w) && slices.ContainsFunc(wanted, isLong) {
			continue
		}
		var marks []string
		for _, key := range indexKeys(secret, joinedAt(wanted, i)) {
			values = append(values, key)
			marks = append(marks, fmt.Sprint("$", len(values)))
		}
		having = append(having, `select purchase from `+index+` where word in (`+strings.Join(marks, ", ")+`)`)
	}
	return strings.Join(having, " intersect "), values
}
