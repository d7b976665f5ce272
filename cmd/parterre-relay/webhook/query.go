package webhook

import (
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
)

// byIndex makes a transaction's statements look rows up one by one. PostgreSQL cannot estimate a comparison of two
// columns: it expects news in a third of all events, and would read them all.
const byIndex = `set local enable_seqscan = off; set local enable_bitmapscan = off; set local enable_hashjoin = off;
	set local enable_mergejoin = off; set local jit = off; set local max_parallel_workers_per_gather = 0`

// inTransaction runs a function in a transaction that begins with some statements.
func inTransaction(ctx context.Context, db *sql.DB, beginning string, do func(*sql.Tx) error) error {
	return salesdb.WriteTo(db)(ctx, func(tx *sql.Tx) error {
		if _, err := tx.ExecContext(ctx, beginning); err != nil {
			return err
		}
		return do(tx)
	})
}

// list returns all rows of a query, which it finds by indexes.
func list[T any](ctx context.Context, db *sql.DB, scan func(*sql.Rows) (T, error), query string, args ...any) ([]T, error) {
	var all []T
	err := inTransaction(ctx, db, byIndex, func(tx *sql.Tx) error {
		found, err := tx.QueryContext(ctx, query, args...)
		if err != nil {
			return err
		}
		defer func() { _ = found.Close() }()
		for found.Next() {
			row, err := scan(found)
			if err != nil {
				return err
			}
			all = append(all, row)
		}
		return found.Err()
	})
	return all, err
}

func scanText(row *sql.Rows) (text string, err error) {
	err = row.Scan(&text)
	return text, err
}
