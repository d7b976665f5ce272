package personaldata

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Reseal seals each value that has an older key with the newest one, and returns how many it found. Shops can sell
// meanwhile: a value that they change or erase stays as they left it. So does an unreadable value, which is an error.
func Reseal(ctx context.Context, db *store.Store) (count int, err error) {
	for _, column := range store.SealedColumns {
		r := &resealing{db: db, SealedColumn: column}
		failed := r.run(ctx)
		count += r.count
		if failed != nil {
			return count, errors.Join(err, failed)
		}
		if r.unreadable > 0 {
			err = errors.Join(err, fmt.Errorf("%s.%s: %d values cannot be read and stay as they are, as in row %q",
				r.Table, r.Column, r.unreadable, r.example))
		}
	}
	return count, err
}

// resealing is the work on one column.
type resealing struct {
	store.SealedColumn
	db                *store.Store
	count, unreadable int
	example           string // of an unreadable row
}

func (r *resealing) run(ctx context.Context) error {
	next := fmt.Sprintf(`select %[2]s from (select %[2]s from %[1]s where %[2]s > $1
		order by %[2]s limit %[3]d) portion order by 1 desc limit 1`, r.Table, r.Key, store.Portion)
	for done, last := "", ""; ; done = last {
		if err := r.db.QueryRowContext(ctx, next, done).Scan(&last); err != nil {
			return store.Optional(err)
		}
		writes, err := r.read(ctx, done, last)
		if err == nil && len(writes) > 0 {
			err = r.db.Beside(ctx, store.InOrder(writes...))
		}
		if err != nil {
			return err
		}
		r.count += len(writes)
	}
}

// read returns the statements that reseal a portion.
func (r *resealing) read(ctx context.Context, after, last string) (writes []func(*sql.Tx) error, err error) {
	older := fmt.Sprintf(`select %[2]s, %[4]s, %[3]s from %[1]s where %[2]s > $1 and %[2]s <= $2
		and length(%[3]s) > 0 and %[3]s < $3`, r.Table, r.Key, r.Column, r.Row)
	replace := fmt.Sprintf(`update %[1]s set %[3]s = $1 where %[2]s = $2 and %[3]s = $3`, r.Table, r.Key, r.Column)
	for scan := range r.db.Rows(ctx, older, after, last, []byte{byte(r.db.Count() - 1)}) {
		var key, row string
		var sealed []byte
		if err := scan(&key, &row, &sealed); err != nil {
			return nil, err
		}
		if text, err := r.db.Unseal(sealed, r.As, row); err == nil {
			writes = append(writes, store.Statement(replace, r.db.Seal(text, r.As, row), key, sealed))
		} else {
			r.unreadable, r.example = r.unreadable+1, row
		}
	}
	return writes, nil
}
