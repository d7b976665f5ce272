//go:build peers

package salesdb

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// seatThatComesBack returns the changes that sell a seat, end it by a type of change and sell it again, and their order.
func seatThatComesBack(t *testing.T, event, endedBy string) (changes []client.Change, o *client.Order) {
	const change = `{"event":%q, "order":"o", "state":"confirmed", "type":%q, "revision":%d,
		"at":"2026-01-01T00:00:0%[3]dZ", "places":[{"ticket":"o-1", "seat":"A", "is":%q}]}`
	const order = `{"event":%q, "order":"o", "state":"confirmed", "confirmed_at":"2026-01-01T00:00:01Z",
		"places":[{"ticket":"o-1", "seat":"A"}], "removed":[{"ticket":"o-1", "seat":"A", "at":"2026-01-01T00:00:02Z"}]}`
	changes = make([]client.Change, 3)
	err := errors.Join(json.Unmarshal(fmt.Appendf(nil, order, event), &o),
		json.Unmarshal(fmt.Appendf(nil, change, event, client.ChangeOrderConfirmed, 1, "sold"), &changes[0]),
		json.Unmarshal(fmt.Appendf(nil, change, event, endedBy, 2, "free"), &changes[1]),
		json.Unmarshal(fmt.Appendf(nil, change, event, client.ChangeOrderChanged, 3, "sold"), &changes[2]))
	if err != nil {
		t.Fatal(err)
	}
	return changes, o
}

func TestAShopMayWriteAComebackDuringTheCopiersTransaction(t *testing.T) {
	db, ctx := openTables(t), t.Context()
	copier := &Copier{DB: db}
	for event, c := range map[string]struct {
		endedBy string
		copied  int // changes before that transaction
	}{
		"new, cancelled": {client.ChangeOrderCancelled, 0}, "copied, cancelled": {client.ChangeOrderCancelled, 1},
		"new, changed": {client.ChangeOrderChanged, 0}, "copied, changed": {client.ChangeOrderChanged, 1},
	} {
		changes, order := seatThatComesBack(t, event, c.endedBy)
		store := func(count int, meanwhile func()) error {
			return copier.store(ctx, func(r *rows) error {
				_, err := r.page(changes[:count])
				meanwhile()
				return err
			})
		}
		written := make(chan error, 1)
		write := func() {
			go func() { written <- WriteTo(db)(ctx, func(tx *sql.Tx) error { return WriteOrder(ctx, tx, order) }) }()
			poll.For(t, "the shop has written, or waits", func() bool {
				waiting, _ := texts(ctx, db, `select query from pg_stat_activity
					where datname = current_database() and wait_event_type = 'Lock'`)
				return len(written)+len(waiting) > 0
			})
		}
		create := func(r *rows) error { return storeStep(r, event, "created:0") }
		failed := errors.Join(copier.store(ctx, create), store(c.copied, func() {}))
		if err := store(2, write); !errors.Is(err, errOvertaken) {
			failed = errors.Join(failed, err)
		}
		failed = errors.Join(failed, <-written, store(3, func() {}))
		got, err := texts(ctx, db, `select ticket || case when cancelled_at is null then '' else ' ended' end
			from tickets where event = '`+event+`' order by length(ticket)`)
		if failed != nil || err != nil || !slices.Equal(got, []string{"o-1", "o-1/1 ended"}) {
			t.Errorf("%s: the tickets are %q: %v", event, got, errors.Join(failed, err))
		}
	}
}
