package customers

import (
	"cmp"
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
)

// wordKeys are a word's keys in an index: of its short and of its long spelling.
type wordKeys = [2]any

// The statements find the rows that have two words. They walk the first word's rows, and stop at their limit, so a common
// name costs little more than a rare one. An intersection would read all rows of both words.
const (
	recordsWithBoth = `select customer from customer_words a where word in ($1, $2) and (word in ($3, $4) or
		(select count(*) from customer_words b where b.word in ($3, $4) and b.customer = a.customer) > 0) limit $5`
	buyersWithBoth = `select purchase from name_words a where word in ($1, $2) and (word in ($3, $4) or
		(select count(*) from name_words b where b.word in ($3, $4) and b.purchase = a.purchase) > 0) limit $5`
)

// candidates returns the rows that such a statement finds for the two rarest of some words.
func (s *search) candidates(ctx context.Context, withBoth string, words []wordKeys) ([]string, error) {
	type counted struct {
		keys wordKeys
		rows []string
	}
	read := func(a, b wordKeys) (ids []string, err error) {
		err = s.Store.ReadMany(ctx, func(db store.Querier) (err error) { // PostgreSQL's JIT would take 200 ms
			rows := store.RowsIn(ctx, db, withBoth, a[0], a[1], b[0], b[1], maxCompared)
			ids, err = store.All(rows, func(id *string) []any { return []any{id} })
			return err
		})
		return ids, err
	}
	var all []counted
	for _, keys := range slices.Backward(words) { // of two common words, the last name is mostly rarer
		rows, err := read(keys, keys)
		if err != nil {
			return rows, err
		}
		if len(rows) <= MaxFound || len(words) == 1 {
			return rows, nil
		}
		all = append(all, counted{keys, rows})
	}
	if len(all) == 0 {
		return nil, nil
	}
	slices.SortStableFunc(all, func(a, b counted) int { return cmp.Compare(len(a.rows), len(b.rows)) })
	return read(all[0].keys, all[1].keys)
}

// readings returns the words for which an index is asked: first the long ones. Then comes each short word joined to the
// next, since "Mc Donald" also means McDonald.
func readings(wanted []nameindex.Word) [][]nameindex.Word {
	isShort := func(w nameindex.Word) bool { return len([]rune(w[0])) < minLetters }
	all := [][]nameindex.Word{slices.DeleteFunc(slices.Clone(wanted), isShort)}
	for i := 1; i < len(wanted); i++ {
		joined := nameindex.Word{wanted[i-1][0] + wanted[i][0], wanted[i-1][1] + wanted[i][1]}
		if len([]rune(wanted[i-1][0])) <= minLetters && !isShort(joined) {
			all = append(all, []nameindex.Word{joined})
		}
	}
	return all
}
