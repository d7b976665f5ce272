package salesdb

import (
	"context"
	"database/sql"
	"embed"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
)

// migrations are the steps from an empty database to the newest schema, numbered from 1. A step that was released never
// changes.
//
//go:embed schema/*.sql
var migrations embed.FS

// Migrate makes the tables, or upgrades the tables of an older version.
func Migrate(ctx context.Context, db *sql.DB) error {
	schema, err := fs.Sub(migrations, "schema")
	if err != nil {
		return err
	}
	return Apply(ctx, db, "schema_version", schema)
}

// Apply runs those steps of a schema that the database has not had, for programs with tables of their own beside these.
// The steps are 1.sql, 2.sql and so on, where numbers may be left out; table remembers the last one that was run.
func Apply(ctx context.Context, db *sql.DB, table string, schema fs.FS) error {
	create := `create table if not exists ` + table + ` (one integer not null primary key, version integer not null)`
	if _, err := db.ExecContext(ctx, create); err != nil {
		// PostgreSQL refuses the later of two programs that create the table at once. The table is there by then.
		if _, err := db.ExecContext(ctx, create); err != nil {
			return err
		}
	}
	return inTransaction(ctx, db, func(tx *sql.Tx) error {
		// Writing the row locks it, so that of two programs that start at once one waits.
		var version int
		err := tx.QueryRowContext(ctx, `insert into `+table+` values (1, 0)
			on conflict (one) do update set version = `+table+`.version returning version`).Scan(&version)
		if err != nil {
			return err
		}
		steps, err := numbersOf(schema)
		if err != nil {
			return err
		}
		if newest := slices.Max(steps); version > newest {
			return fmt.Errorf("the database has schema %d, this program knows %d: use a newer version", version, newest)
		}
		for _, number := range steps {
			if number <= version {
				continue
			}
			step, err := fs.ReadFile(schema, fmt.Sprintf("%d.sql", number))
			if err != nil {
				return err
			}
			if _, err := tx.ExecContext(ctx, string(step)); err != nil {
				return fmt.Errorf("%s %d: %w", table, number, err)
			}
			version = number
		}
		_, err = tx.ExecContext(ctx, `update `+table+` set version = $1`, version)
		return err
	})
}

// numbersOf returns the numbers of a schema's steps, in order.
func numbersOf(schema fs.FS) (numbers []int, err error) {
	files, err := fs.Glob(schema, "*.sql")
	if err != nil {
		return nil, err
	}

	for _, file := range files {
		number, err := strconv.Atoi(strings.TrimSuffix(file, ".sql"))
		if err != nil {
			return nil, err
		}
		numbers = append(numbers, number)
	}
	slices.Sort(numbers)
	return numbers, nil
}

func inTransaction(ctx context.Context, db *sql.DB, do func(*sql.Tx) error) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // after a commit it does nothing
	if err := do(tx); err != nil {
		return err
	}
	return tx.Commit()
}
