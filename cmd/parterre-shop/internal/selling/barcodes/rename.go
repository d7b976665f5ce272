package barcodes

import (
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Rename moves barcodes to the tickets that a recovery has issued in the place of lost ones. It reads all rows first,
// since one ticket may get the former name of another.
func (t Table) Rename(ctx context.Context, tx *sql.Tx, event string, newNames map[string]string) error {
	const query = `select hash, code from brought_codes where event = $1 and order_id = $2 and ticket = $3`
	const update = `update brought_codes set order_id = $3, ticket = $4, code = $5 where hash = $1 and event = $2`
	var writes []func(*sql.Tx) error
	for old, name := range newNames {
		for scan := range store.RowsIn(ctx, tx, query, event, orderOf(old), old) {
			var hash string
			var sealed []byte
			if err := scan(&hash, &sealed); err != nil {
				return err
			}
			code, err := t.Store.Unseal(sealed, sealedAs, event+" "+old)
			if err != nil {
				return err
			}
			sealed = t.Store.Seal(code, sealedAs, event+" "+name)
			writes = append(writes, store.Statement(update, hash, event, orderOf(name), name, sealed))
		}
	}
	return store.InOrder(writes...)(tx)
}
