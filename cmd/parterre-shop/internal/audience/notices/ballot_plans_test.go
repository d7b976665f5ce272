package notices

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// Package queryplans takes any search by an event for cheap, but a ballot has a million rows for one event.
func TestALookFindsEntriesWithoutReadingTheirLine(t *testing.T) {
	w := &world{t: t, store: storetest.Open(t, storetest.Database(t))}
	isPostgres := w.store.SkipLocked() != ""
	if isPostgres { // SQLite has no statistics, so its plans are the same for any number of rows
		w.must(w.store.ExecTx(`insert into subscribers (subscriber, topic, event, language, created, address, address_hash,
			confirmed, quantity, category, rank, entry) select i, 'ballot', 'gala', 'en', i, '', '', 1, 1 + i % 3, '1', i, i
			from generate_series(1, 20000) i`), w.store.ExecTx(`analyze subscribers`))
	}

	values := strings.NewReplacer("$1", "'gala'", "$2", "'1'", "$3", "3", "$4", "19990", "$5", "20000")
	if query := values.Replace(entriesWant); isPostgres {
		if plan := fmt.Sprint(w.list(`explain ` + query)); !strings.Contains(plan, "Index Scan using subscribers_wish") {
			t.Errorf("%s\nhas the plan %s", query, plan)
		}
	}

	manyPages := regexp.MustCompile(`(hit|read)=([3-9]\d|\d{3})`)
	for query, search := range map[string]string{
		nextWish:                 "subscribers_wish (event=? AND category=? AND quantity>?)",
		nextCategory:             "subscribers_wish (event=? AND category>?)",
		nextEntry:                "category=? AND quantity=? AND rank>? AND rank<?)",
		`select ` + anEntryWaits: "subscribers_line (event=? AND topic=?)",
		dropEntry:                "subscribers_entry (entry=?)",
		`select 1` + withOffer:   "subscribers_offer (event=?)",
		`select 1` + inLine:      "(event=? AND topic=?)",
	} {
		query = values.Replace(query)
		if isPostgres {
			plan, _, _ := strings.Cut(strings.Join(w.list(`explain (analyze, buffers) `+query), "\n"), "Planning")
			if manyPages.MatchString(plan) {
				t.Errorf("%s\nreads 30 pages or more:\n%s", query, plan)
			}
			continue
		}

		rows := w.store.Rows(t.Context(), `explain query plan `+query)
		steps, err := store.All(rows, func(step *string) []any { return []any{new(int), new(int), new(int), step} })
		w.must(err)
		if plan := fmt.Sprint(steps); !strings.Contains(plan, search) || strings.Contains(plan, "TEMP B-TREE") {
			t.Errorf("%s\nhas the plan %s, want %s", query, plan, search)
		}
	}
}
