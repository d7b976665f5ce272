package store

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"
)

// Source names the database that a backup copies.
type Source struct {
	Database string // as the shop reaches it
	Direct   string // a URL of the same database that leads past a pooler; "" = there is no pooler
}

// URL returns the URL or file that a backup reads.
func (s Source) URL() string { return cmp.Or(s.Direct, s.Database) }

// check returns an error if a backup would go through a pooler, or copy another database than the shop's.
func (s Source) check(ctx context.Context) error {
	if s.Direct != "" {
		if err := s.checkDirect(ctx); err != nil {
			return fmt.Errorf("--backup-database: %w", err)
		}
	} else if IsPostgres(s.Database) {
		if err := RefusePooler(ctx, s.Database); err != nil {
			return fmt.Errorf("--database: %w", err)
		}
	}
	return nil
}

func (s Source) checkDirect(ctx context.Context) error {
	if !IsPostgres(s.Database) || !IsPostgres(s.Direct) {
		return errors.New("both this and --database must be URLs of PostgreSQL; with SQLite, leave it out")
	}
	if err := RefusePooler(ctx, s.Direct); err != nil {
		return err
	}
	direct, err := locate(ctx, s.Direct)
	if err != nil {
		return err
	}
	own, err := locate(ctx, s.Database)
	if err != nil {
		return fmt.Errorf("it cannot be compared with --database: %w", err)
	}
	// A session that an earlier dump has spoiled sees no table. That must not cost the night's backup.
	isSameSchema := own.shopTable == direct.shopTable || own.shopTable == 0
	if !own.serverStart.Equal(direct.serverStart) || own.database != direct.database || !isSameSchema {
		return errors.New("it leads to another database than --database: name the same server, database and schema")
	}
	return nil
}

// location tells a database from all others, also from its standbys and restored copies.
type location struct {
	serverStart time.Time
	database    string
	shopTable   int64 // the table's oid; 0 = the session sees no such table
}

func locate(ctx context.Context, url string) (l location, err error) {
	db, err := openExisting(url)
	if err != nil {
		return l, err
	}
	defer func() { _ = db.Close() }()
	err = db.QueryRowContext(ctx, `select pg_postmaster_start_time(), current_database(),
		coalesce(to_regclass('shop')::oid::bigint, 0)`).Scan(&l.serverStart, &l.database, &l.shopTable)
	return l, err
}

// open checks the source, and opens it. It returns [ErrUnused] if the database has no shop.
func (s Source) open(ctx context.Context) (*sql.DB, error) {
	if err := s.check(ctx); err != nil {
		return nil, err
	}
	db, err := openExisting(s.URL())
	if err != nil {
		return nil, err
	}
	o, err := readOwner(ctx, db, IsPostgres(s.URL()))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("--database: %w", err), db.Close())
	}
	if o.name == "" {
		return nil, errors.Join(ErrUnused, db.Close())
	}
	return db, nil
}
