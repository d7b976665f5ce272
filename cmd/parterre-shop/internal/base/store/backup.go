package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
)

// besideSQLite matches the names of the files that SQLite keeps beside a database, and overwrites or deletes.
var besideSQLite = regexp.MustCompile(`(?i)-(wal|shm|journal)$`)

// Backup copies a database of any version, as it is at one moment, into a new file, and reads the copy back. Shops can
// write meanwhile. It never replaces a file.
func Backup(ctx context.Context, from Source, path string) error {
	if besideSQLite.MatchString(path) {
		return fmt.Errorf("SQLite would take %s for a file of its own: choose another name", path)
	}
	path, err := filepath.Abs(path) // so that no program takes it for a flag or a URL
	if err != nil {
		return err
	}
	db, err := from.open(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	err = CreateFile(path, func(file *os.File) error {
		if IsPostgres(from.URL()) {
			return dumpPostgres(ctx, db, from.URL(), file)
		}
		return copySQLite(ctx, db, file.Name())
	})
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s exists, and a backup replaces no file: choose a new name, such as one with the date", path)
	}
	return err
}

// copySQLite fills an empty file, and checks all its pages and indexes.
func copySQLite(ctx context.Context, db *sql.DB, path string) error {
	if _, err := db.ExecContext(ctx, `vacuum into $1`, path); err != nil {
		return fmt.Errorf("copying the database: %w", err)
	}
	copied, err := sql.Open("sqlite", "file:"+url.PathEscape(path)+"?mode=ro")
	if err != nil {
		return err
	}
	defer func() { _ = copied.Close() }()
	var verdict string
	if err := copied.QueryRowContext(ctx, `pragma integrity_check(1)`).Scan(&verdict); err != nil {
		return fmt.Errorf("reading the copy: %w", err)
	}
	if verdict != "ok" {
		return fmt.Errorf("the copy is damaged (%s): keep the older backups, and check the database and both disks", verdict)
	}
	return nil
}
