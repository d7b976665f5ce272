package store

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"modernc.org/sqlite" // without a C compiler

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/pauses"
	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/internal/sqlcount"
)

//go:embed schema/*.sql
var migrations embed.FS

// Store is the shop's database.
type Store struct {
	*sql.DB
	*Keys
	// Pauses are those of all services that use this store. Only tests change them, before anything runs.
	Pauses pauses.Pauses
	// OpenedAt is when this program opened the database. Older rows may have come back with a backup.
	OpenedAt time.Time

	commits chan commit // nil on PostgreSQL, which has many writers
	damage  damageReports
	turns   turns
	locks   sync.Map      // of channels, by name
	lockers chan struct{} // limits the connections of locks, whose holders need others
	log     *slog.Logger

	fullAt        atomic.Pointer[time.Time] // when PostgreSQL last had no room for a write; nil = never
	tableMissedAt atomic.Pointer[time.Time] // when PostgreSQL last did not find a table; nil = never
}

// SQLite waits for the lock of another process, writes every commit to the disk before it is done, and overwrites what
// is deleted.
const sqliteOptions = "_txlock=immediate&_time_format=sqlite&_pragma=busy_timeout(10000)&_pragma=journal_mode(wal)" +
	"&_pragma=synchronous(full)&_pragma=foreign_keys(1)&_pragma=secure_delete(1)"

// connections is how many are open at most.
const connections = 16

// Open opens a database, by a URL of PostgreSQL or the path of a file, and makes its tables. It waits until the
// database can be reached.
func Open(ctx context.Context, url string, keys *Keys, log *slog.Logger) (*Store, error) {
	s, err := OpenAsIs(url, keys, log)
	if err != nil {
		return nil, err
	}
	if err = whenReady(ctx, log, func() error { return s.migrate(ctx) }); err != nil {
		_ = s.Close()
		return nil, fmt.Errorf("store: %w", err)
	}
	s.tableMissedAt.Store(nil) // tables may have been missing until now
	return s, nil
}

// OpenAsIs works like Open, but leaves the tables as they are: another version of the shop may have made them.
func OpenAsIs(url string, keys *Keys, log *slog.Logger) (*Store, error) {
	isSQLite := !IsPostgres(url)
	s := &Store{Keys: keys, Pauses: pauses.Usual(), lockers: make(chan struct{}, connections/4), log: log}
	s.OpenedAt = time.Now()
	s.damage = make(damageReports, 1)
	open := s.openPostgres
	if isSQLite {
		open = s.openSQLite
	}
	db, err := open(url)
	if err != nil {
		return nil, fmt.Errorf("store: %w", err)
	}
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections)
	s.DB = db
	if isSQLite {
		s.commits = make(chan commit)
		guard.Process("all writers would wait for ever; their functions have guards of their own").Go(s.commitTogether)
	}
	return s, nil
}

// IsPostgres reports whether a database is named in one of the two ways of libpq.
func IsPostgres(url string) bool {
	return strings.HasPrefix(url, "postgres") || strings.HasPrefix(url, "host=")
}

func (s *Store) openPostgres(url string) (*sql.DB, error) {
	const codeUndefinedTable = "42P01"
	return salesdb.OpenObservedPostgres(url, func(code string) {
		if code == codeUndefinedTable {
			s.tableMissedAt.Store(new(time.Now()))
		}
	})
}

// MissedTableWithin reports whether PostgreSQL has lately not found a table. A later success proves nothing, since
// behind a pooler only some sessions may have lost their search_path.
func (s *Store) MissedTableWithin(period time.Duration) bool {
	at := s.tableMissedAt.Load()
	return at != nil && time.Since(*at) < period
}

func (s *Store) openSQLite(file string) (*sql.DB, error) {
	path, options, _ := strings.Cut(file, "?") // the caller's options come last, and win
	if err := makePrivate(path); err != nil {
		return nil, err
	}
	connector, err := sqlite.NewConnector("file:" + path + "?" + sqliteOptions + "&" + options)
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(sqlcount.Connector{Connector: statementKeeper{connector, s.damage}}), nil
}

// makePrivate makes a file that others cannot read, if there is none. SQLite gives its other files the same rights. An
// existing file must not even be opened, since closing it would end SQLite's locks.
func makePrivate(path string) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return file.Close()
}

// migrate makes the tables, unless they belong to other keys.
func (s *Store) migrate(ctx context.Context) error {
	schema, err := fs.Sub(migrations, "schema")
	if err != nil {
		return err
	}
	if _, err := s.checkKeys(ctx); err != nil {
		return err
	}
	if err := salesdb.Migrate(ctx, s.DB); err != nil {
		return err
	}
	if err := salesdb.Apply(ctx, s.DB, "shop_schema_version", schema); err != nil {
		return err
	}
	return s.recordKeys(ctx)
}

// whenReady retries a function for a minute: the database may be starting, and on PostgreSQL two programs that make a
// table at once disturb each other.
func whenReady(ctx context.Context, log *slog.Logger, do func() error) error {
	const tries = 60
	for try := 1; ; try++ {
		err := do()
		_, isOfFile := errors.AsType[*fs.PathError](err)
		_, isOfURL := errors.AsType[*pgconn.ParseConfigError](err)
		isOfKeys := errors.Is(err, ErrOtherKeys) || errors.Is(err, ErrStaleKeys)
		if err == nil || isOfFile || isOfURL || isOfKeys || IsDamage(err) || try == tries {
			return err
		}
		log.Warn("the database is not ready; trying again", "error", err)
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Close ends the store. No Tx may be under way.
func (s *Store) Close() error {
	if s.commits != nil {
		close(s.commits)
	}
	// The watch for a silent PostgreSQL may have closed a connection that is still in the pool.
	if err := s.DB.Close(); !errors.Is(err, net.ErrClosed) {
		return err
	}
	return nil
}

// SkipLocked returns what must end a query so that it leaves out rows which a transaction is changing.
func (s *Store) SkipLocked() string {
	if s.commits != nil {
		return "" // SQLite locks no rows
	}
	return " for no key update skip locked"
}

// Brief returns the context for a query of a few rows by their key. On SQLite such a query is not cancelled once it has
// begun, as with [Store.Tx]: it waits for no network, and watching its context would take two goroutines.
func (s *Store) Brief(ctx context.Context) context.Context {
	if s.commits == nil || ctx.Err() != nil {
		return ctx
	}
	return context.WithoutCancel(ctx)
}

// Texts returns the values of a query's only column.
func (s *Store) Texts(ctx context.Context, query string, args ...any) ([]string, error) {
	return All(s.Rows(ctx, query, args...), func(text *string) []any { return []any{text} })
}

// All returns a value for each row. fields returns the places in a value that get the row's columns.
func All[T any](rows iter.Seq[func(...any) error], fields func(*T) []any) (all []T, err error) {
	for scan := range rows {
		var value T
		if err := scan(fields(&value)...); err != nil {
			return nil, err
		}
		all = append(all, value)
	}
	return all, nil
}

// Unsealed is a value that was sealed, and the key of its row.
type Unsealed struct{ Row, Text string }

// UnsealAll returns the values of a query that selects a row's key, and a value that was sealed for a column.
func (s *Store) UnsealAll(ctx context.Context, column, query string, args ...any) (all []Unsealed, err error) {
	for scan := range s.Rows(ctx, query, args...) {
		var u Unsealed
		var sealed []byte
		if err := scan(&u.Row, &sealed); err != nil {
			return nil, err
		}
		if u.Text, err = s.Unseal(sealed, column, u.Row); err != nil {
			return nil, err
		}
		all = append(all, u)
	}
	return all, nil
}

// Optional takes the error of reading a row that may be missing, and returns nil if it is.
func Optional(err error) error {
	if errors.Is(err, sql.ErrNoRows) {
		return nil
	}
	return err
}

// Querier is a database or a transaction.
type Querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
}

// Rows yields, for each row of a query, a function that scans its columns. If the query fails, the last function
// returns the error.
func (s *Store) Rows(ctx context.Context, query string, args ...any) iter.Seq[func(...any) error] {
	return RowsIn(ctx, s, query, args...)
}

// RowsIn works like [Store.Rows], also in a transaction.
func RowsIn(ctx context.Context, db Querier, query string, args ...any) iter.Seq[func(...any) error] {
	return func(yield func(func(...any) error) bool) {
		rows, err := db.QueryContext(ctx, query, args...)
		if err != nil {
			yield(func(...any) error { return err })
			return
		}
		defer func() { _ = rows.Close() }()
		for rows.Next() {
			if !yield(rows.Scan) {
				return
			}
		}
		if err := rows.Err(); err != nil {
			yield(func(...any) error { return err })
		}
	}
}

// Insert runs an insert that skips an existing row, and reports whether the row is new.
func Insert(tx *sql.Tx, query string, args ...any) (isNew bool, err error) {
	return Changed(tx.Exec(query+" on conflict do nothing", args...))
}

// Changed reports whether a statement changed a row.
func Changed(result sql.Result, err error) (bool, error) {
	if err != nil {
		return false, err
	}
	rows, err := result.RowsAffected()
	if err != nil {
		return false, err
	}
	return rows > 0, nil
}

// Contains returns SQL that reports whether a text has a part. Unlike like, it knows no wildcards, and tells capitals
// from small letters in both databases.
func Contains(text, part string) string { return `replace(` + text + `, ` + part + `, '') != ` + text }

// Bit returns a truth value as the tables have it.
func Bit(is bool) int {
	if is {
		return 1
	}
	return 0
}

// UnixSeconds returns SQL for the whole seconds since 1970 of a column of the type timestamptz.
func (s *Store) UnixSeconds(column string) string {
	if s.commits != nil {
		return `unixepoch(` + column + `)`
	}
	return `cast(floor(date_part('epoch', ` + column + `)) as bigint)`
}
