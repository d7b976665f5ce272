package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

var (
	// ErrOtherKeys says that the key file is not the one that the database began with.
	ErrOtherKeys = errors.New("the database belongs to another key file: names cannot be read, and all tickets would " +
		"be void. Bring the first shop.keys back (--keys)")
	// ErrStaleKeys says that the key file begins with the right key, and lacks a later one.
	ErrStaleKeys = errors.New("use the shop.keys to which that key was added (--keys)")
)

// owner is what a database of any version says about its keys.
type owner struct {
	db           *sql.DB
	columns      []string // all that exist, as table.column
	name         string   // the first key's fingerprint; "" = no shop has used the database
	fingerprints string   // "" = they were never recorded
}

func readOwner(ctx context.Context, db *sql.DB, onPostgres bool) (o *owner, err error) {
	query := `select m.name || '.' || c.name from sqlite_master m, pragma_table_info(m.name) c where m.type = 'table'`
	if onPostgres {
		query = `select relname || '.' || attname from pg_class join pg_attribute on attrelid = pg_class.oid
			where relkind = 'r' and attnum > 0 and pg_table_is_visible(pg_class.oid)`
	}
	o = &owner{db: db}
	o.columns, err = All(RowsIn(ctx, db, query), func(column *string) []any { return []any{column} })
	if err != nil {
		return nil, err
	}

	switch {
	case slices.Contains(o.columns, "shop.fingerprints"):
		err = db.QueryRowContext(ctx, `select name, fingerprints from shop`).Scan(&o.name, &o.fingerprints)
	case slices.Contains(o.columns, "shop.name"):
		err = db.QueryRowContext(ctx, `select name from shop`).Scan(&o.name)
	}
	return o, Optional(err)
}

// check returns an error if keys lack a key that the database uses. More keys are fine. nil stands for no key file.
func (o *owner) check(ctx context.Context, keys *Keys) error {
	switch {
	case o.name == "":
		return nil
	case keys == nil || o.name != keys.Shop():
		return ErrOtherKeys
	case o.fingerprints == "":
		return o.checkValues(ctx, keys)
	}
	for i, fingerprint := range strings.Fields(o.fingerprints) {
		if i >= keys.Count() || fingerprint != keys.fingerprints[i] {
			return keys.lack(i)
		}
	}
	return nil
}

// checkValues reads the values that a later key has sealed. A key is right if it opens one of its values, so that a
// damaged row does not stop the shop.
func (o *owner) checkValues(ctx context.Context, keys *Keys) error {
	opens := map[byte]bool{}
	for _, c := range SealedColumns {
		if !slices.Contains(o.columns, c.Table+"."+c.Column) {
			continue
		}
		query := fmt.Sprintf(`select %s, %[2]s from %[3]s rotated where %[2]s >= $1`, c.Row, c.Column, c.Table)
		for scan := range RowsIn(ctx, o.db, query, []byte{1}) {
			var row string
			var sealed []byte
			if err := scan(&row, &sealed); err != nil {
				return err
			}
			if int(sealed[0]) >= keys.Count() {
				return keys.lack(int(sealed[0]))
			}
			if !opens[sealed[0]] {
				_, err := keys.Unseal(sealed, c.As, row)
				opens[sealed[0]] = err == nil
			}
		}
	}
	for _, index := range slices.Sorted(maps.Keys(opens)) {
		if !opens[index] {
			return keys.lack(int(index))
		}
	}
	return nil
}

// lack returns the error for a key that is missing or wrong.
func (k *Keys) lack(index int) error {
	if index < k.Count() {
		return fmt.Errorf("the database uses another key %d than the key file has: %w", index+1, ErrStaleKeys)
	}
	return fmt.Errorf("the key file is a stale copy without key %d, which the database uses: %w", index+1, ErrStaleKeys)
}

// checkKeys returns the database's owner, or an error if the store lacks a key. It changes nothing.
func (s *Store) checkKeys(ctx context.Context) (*owner, error) {
	o, err := readOwner(ctx, s.DB, s.commits == nil)
	if err != nil {
		return nil, err
	}
	return o, o.check(ctx, s.Keys)
}

// recordKeys stores the keys' fingerprints, before anything is sealed with them. If two shops start at once with
// different files, one is refused.
func (s *Store) recordKeys(ctx context.Context) error {
	own := strings.Join(s.fingerprints, " ")
	_, err := s.ExecContext(ctx, `insert into shop (one, name, fingerprints) values (1, $1, $2) on conflict do nothing`,
		s.Shop(), own)
	for err == nil {
		var o *owner
		if o, err = s.checkKeys(ctx); err != nil || o.fingerprints == own {
			break
		}
		_, err = s.ExecContext(ctx, `update shop set fingerprints = $1 where fingerprints = $2`, own, o.fingerprints)
	}
	return err
}

// UsesNewestKey reports whether a shop has started with the store's last key.
func (s *Store) UsesNewestKey(ctx context.Context) (bool, error) {
	o, err := s.checkKeys(ctx)
	return err == nil && len(strings.Fields(o.fingerprints)) == s.Count(), err
}
