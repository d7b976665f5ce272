package store

import (
	"iter"
	"slices"
	"strconv"
	"strings"
)

// batchKeys is how many keys a statement asks for. The number is fixed, so that the statement is compiled once.
const batchKeys = 100

// InBatch follows a column's name in a condition, and selects the keys of a batch. The statement has no other values.
var InBatch = ` in ` + placeholders(batchKeys)

func placeholders(count int) string {
	marks := make([]string, count)
	for i := range marks {
		marks[i] = "$" + strconv.Itoa(i+1)
	}
	return "(" + strings.Join(marks, ", ") + ")"
}

// Batches returns the values of the statements with InBatch that ask for some keys. Each key is in one batch only.
func Batches(keys []string) iter.Seq[[]any] {
	return func(yield func([]any) bool) {
		for some := range slices.Chunk(slices.Compact(slices.Sorted(slices.Values(keys))), batchKeys) {
			batch := make([]any, batchKeys)
			for i := range batch {
				batch[i] = some[min(i, len(some)-1)]
			}
			if !yield(batch) {
				return
			}
		}
	}
}
