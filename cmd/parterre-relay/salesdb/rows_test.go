package salesdb

import (
	"testing"
	"time"
)

// The revisions that a restore skips do not count as billions of missing changes.
func TestRevisionsThatARestoreLeftOutAreNotMissing(t *testing.T) {
	for last, missing := range map[int64]int{33: 34, 1<<32 + 33: 34, 3<<32 + 33: 34} {
		r := newRows(t.Context(), nil)
		r.addMissing(&progress{event: "opening", orders: last, changes: -1}, last, time.Now())
		if r.missing != missing {
			t.Errorf("up to revision %d: %d are missing, want %d", last, r.missing, missing)
		}
	}
}
