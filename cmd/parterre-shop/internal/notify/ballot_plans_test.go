package notify

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store/storetest"
)

// Package plans takes any search by an event for cheap, but a ballot has a million rows for one event. SQLite has no
// statistics, so its plans are the same for any number of rows.
func TestALookFindsEntriesWithoutReadingTheirLine(t *testing.T) {
	db := storetest.Open(t, filepath.Join(t.TempDir(), "shop.db"))
	for query, want := range map[string]string{
		nextWish:               "subscribers_wish (event=? AND topic=? AND category=? AND quantity>?)",
		nextCategory:           "subscribers_wish (event=? AND topic=? AND category>?)",
		nextEntry:              "category=? AND quantity=? AND rank>? AND rank<?)",
		dropEntry:              "subscribers_entry (entry=?)",
		`select 1` + withOffer: "subscribers_offer (event=?)",
		`select 1` + inLine:    "(event=? AND topic=?)",
	} {
		rows := db.Rows(t.Context(), `explain query plan `+query, make([]any, strings.Count(query, "$"))...)
		steps, err := store.All(rows, func(step *string) []any { return []any{new(int), new(int), new(int), step} })
		if plan := fmt.Sprint(steps); err != nil || !strings.Contains(plan, want) || strings.Contains(plan, "TEMP B-TREE") {
			t.Errorf("%s\nhas the plan %s, want %s: %v", query, plan, want, err)
		}
	}
}
