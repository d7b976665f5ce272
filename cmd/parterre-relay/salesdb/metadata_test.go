package salesdb

import (
	"database/sql"
	"errors"
	"path/filepath"
	"testing"
	"time"

	_ "modernc.org/sqlite"

	"github.com/parterre/parterre/httpapi/client"
)

func TestMetadataIsCopiedAndErasedInSQLite(t *testing.T) {
	db, err := sql.Open("sqlite", "file:"+filepath.Join(t.TempDir(), "sales.db")+"?_pragma=synchronous(0)")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }()
	copyAndEraseMetadata(t, db)
}

// copyAndEraseMetadata stores changes one by one, and checks what the tables have after each.
func copyAndEraseMetadata(t *testing.T, db *sql.DB) {
	if err := Migrate(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	cart, guest := client.Metadata{"cart": "4711"}, map[string]client.Metadata{"O-1": {"guest": "secret"}}
	for revision, step := range []struct {
		change         client.Change
		lines, secrets int // in order_metadata, and in the bodies of changes
	}{
		{client.Change{Type: client.ChangeEventCreated, Settings: &client.Event{Currency: "CHF"}}, 0, 0},
		{client.Change{Type: client.ChangeHoldCreated, Hold: "O", Metadata: client.Metadata{"note": "secret"}}, 0, 1},
		{client.Change{Type: client.ChangeOrderConfirmed, Order: "O", Metadata: cart}, 1, 0},
		{client.Change{Type: client.ChangeOrderMetadata, Order: "O", Metadata: cart, TicketMetadata: guest}, 2, 1},
		{client.Change{Type: client.ChangeTicketIn, Order: "O", Metadata: cart}, 2, 1}, // another ticket's scan
		{client.Change{Type: client.ChangeTicketIn, Order: "O", Metadata: cart, TicketMetadata: guest}, 2, 2},
		{client.Change{Type: client.ChangeOrderMetadata, Order: "O"}, 0, 0},
	} {
		c := step.change
		c.Event, c.Revision, c.At = "opening", uint64(revision), time.Now()
		var lines, secrets int
		err := inTransaction(t.Context(), db, func(tx *sql.Tx) error {
			r := newRows(t.Context(), tx)
			if _, err := r.page([]client.Change{c}); err != nil {
				return err
			}
			return r.flush()
		})
		if err == nil {
			err = db.QueryRow(`select (select count(*) from order_metadata),
				(select count(*) from changes where cast(body as text) like '%secret%')`).Scan(&lines, &secrets)
		}
		if err != nil || lines != step.lines || secrets != step.secrets {
			t.Fatalf("after change %d: %d lines and %d secrets, want %d and %d: %v", revision, lines, secrets,
				step.lines,
				step.secrets, err)
		}
	}
	var together []client.Change // a name is set, erased and set again before the relay copies any of it
	for i, guest := range []client.Metadata{{"guest": "secret"}, nil, {"guest": "new"}} {
		together = append(together, client.Change{
			Event: "opening", Revision: uint64(7 + i), At: time.Now(), Type: client.ChangeOrderMetadata, Order: "O", Metadata: guest,
		})
	}
	var secrets int
	err := inTransaction(t.Context(), db, func(tx *sql.Tx) error {
		r := newRows(t.Context(), tx)
		_, err := r.page(together)
		return errors.Join(err, r.flush(),
			tx.QueryRow(`select count(*) from changes where cast(body as text) like '%secret%'`).Scan(&secrets))
	})
	if err != nil || secrets > 0 {
		t.Errorf("%d changes keep an erased value: %v", secrets, err)
	}
}
