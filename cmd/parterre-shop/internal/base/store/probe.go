package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
)

// ErrUnused says that a database does not exist, or is not a shop's.
var ErrUnused = errors.New("no shop has used this database: check --database")

// Probe reports whether a shop has used a database, and returns an error if a shop with these keys could not. It
// changes nothing. keys are nil where there is no key file yet.
func Probe(ctx context.Context, url string, keys *Keys) (isUsed bool, err error) {
	db, err := openExisting(url)
	if errors.Is(err, ErrUnused) {
		return false, ProbeNewFile(pathOf(url))
	} else if err != nil {
		return false, err
	}
	defer func() { _ = db.Close() }()
	if IsPostgres(url) {
		if err := probeRights(ctx, db); err != nil {
			return false, err
		}
	}
	o, err := readOwner(ctx, db, IsPostgres(url))
	if err != nil {
		return false, err
	}
	if o.name == "" {
		return false, nil
	}
	return true, errors.Join(o.check(ctx, keys), probeWrite(ctx, db))
}

// ProbeNewFile returns an error if a file could not be created. It creates and deletes another file in that directory.
func ProbeNewFile(path string) error {
	file, err := os.CreateTemp(filepath.Dir(path), ".check-*")
	if err != nil {
		return fmt.Errorf("%s cannot be created (%w): make this directory, and let the shop's user write to it",
			path, errors.Unwrap(err))
	}
	return errors.Join(file.Close(), os.Remove(file.Name()))
}

// probeWrite runs a write that matches no row.
func probeWrite(ctx context.Context, db *sql.DB) error {
	if _, err := db.ExecContext(ctx, `update shop set name = name where name is null`); err != nil {
		return fmt.Errorf("it takes no writes (%w): the shop's user must own its files or tables", err)
	}
	return nil
}

// openExisting opens a database without creating or changing it. It returns [ErrUnused] for a missing file.
func openExisting(url string) (*sql.DB, error) {
	if IsPostgres(url) {
		return salesdb.OpenPostgres(url)
	}
	if _, err := os.Stat(pathOf(url)); errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w", pathOf(url), ErrUnused)
	}
	return sql.Open("sqlite", "file:"+pathOf(url)+"?mode=rw&_pragma=busy_timeout(10000)")
}

// pathOf returns the name of an SQLite file without its options.
func pathOf(file string) string {
	path, _, _ := strings.Cut(file, "?")
	return path
}

func probeRights(ctx context.Context, db *sql.DB) error {
	var isReadOnly, mayCreate bool
	var searchPath string
	err := db.QueryRowContext(ctx, `select current_setting('transaction_read_only') = 'on', current_setting('search_path'),
		coalesce(has_schema_privilege(current_schema(), 'create'), false)`).Scan(&isReadOnly, &searchPath, &mayCreate)
	switch {
	case err != nil:
		return fmt.Errorf("%w\ncheck host, port, user and password in its URL", err)
	case isReadOnly:
		return errors.New("it takes no writes: name the primary, not a standby")
	case searchPath == "" || searchPath == `""`:
		return errors.New("its search_path is empty: if pg_dump or pg_restore ran through a pooler, restart the pooler")
	case !mayCreate:
		return errors.New("its user may not make tables: grant it CREATE on the schema")
	}
	return nil
}

// Peek calls read with a database of these keys, if it has a column such as shop.name. It changes nothing.
func Peek(ctx context.Context, url string, keys *Keys, column string, read func(Querier)) error {
	db, err := openExisting(url)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	o, err := readOwner(ctx, db, IsPostgres(url))
	if err != nil {
		return err
	}
	if o.name == "" || !slices.Contains(o.columns, column) {
		return nil
	}
	if err = o.check(ctx, keys); err == nil {
		read(db)
	}
	return err
}
