package shopsettings

import (
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// lastZone names the row with the time zone that the shop has last used, whatever its source was. The row is no
// setting: [Read] leaves it out, and its version stays 0, so that a write makes no process build its parts anew.
const lastZone = "last-zone"

// LastZone returns the name of the time zone that was last noted or saved; "" = none.
func LastZone(ctx context.Context, db *store.Store) (name string, err error) {
	err = db.QueryRowContext(ctx, `select coalesce(max(value), '') from settings where name = $1`, lastZone).Scan(&name)
	return name, err
}

// NoteZone stores the name that [LastZone] returns.
func NoteZone(db *store.Store, name string) error { return db.Tx(noteZone(name)) }

func noteZone(name string) func(*sql.Tx) error {
	return store.Statement(`insert into settings (name, value, version) values ($1, $2, 0)
		on conflict (name) do update set value = excluded.value`, lastZone, name)
}
