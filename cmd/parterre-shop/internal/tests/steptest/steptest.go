// Package steptest checks the moves of purchases against the table of steps in package sale. A trigger in the test's
// database sees each move, whichever statement or process makes it. It only takes notes, so the shop works as usual.
package steptest

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// Table has the trigger's notes. A test that puts a database back in time must leave it alone.
const Table = "unlisted_moves"

// Watch makes a test fail at its end if a purchase has made a move that the table of steps lacks.
func Watch(t testing.TB, db *store.Store) {
	t.Helper()
	onPostgres := db.SkipLocked() != ""
	if _, err := db.DB.Exec(schema(onPostgres)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		moves, err := db.Texts(context.Background(), `select distinct move from `+Table+` order by move`)
		if err != nil {
			t.Errorf("reading the moves of purchases: %v", err)
		}
		for _, move := range moves {
			t.Errorf("a purchase has moved from %s, which the table in sale/purchase_steps.go lacks", move)
		}
	})
}

// schema returns the statements that make the table and the trigger.
func schema(onPostgres bool) string {
	var listed []string
	for _, from := range sale.Steps() {
		for _, to := range sale.StepsAfter(from) {
			listed = append(listed, from+" to "+to)
		}
	}
	const move = `old.step || ' to ' || new.step`
	table := `create table ` + Table + ` (move text not null);`
	// PostgreSQL parses a trigger's condition anew for each statement, so the long list stands in the body.
	const trigger = `create trigger note_move after update of step on purchases for each row when (old.step != new.step)`
	note := fmt.Sprintf(`begin insert into %s select %s from shop
		where %s not in ('%s') and (recovering = 0 or new.step not in ('%s'));`,
		Table, move, move, strings.Join(listed, "', '"), strings.Join(sale.StepsAfterRecovery(), "', '"))
	if onPostgres {
		return table + `create function note_move() returns trigger language plpgsql as $$` + note + ` return null; end $$;` +
			trigger + ` execute function note_move()`
	}
	return table + trigger + note + ` end`
}
