package store

import (
	"bufio"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"strings"
)

// ErrEmptied says that a new database has taken the place of the shop's database, as after its file was deleted.
var ErrEmptied = errors.New("the database has no purchases")

// CheckNotEmptied returns ErrEmptied if a database has no purchases, although one of its earlier backups has some. Their
// files need not exist.
func CheckNotEmptied(ctx context.Context, from Source, backups []string) error {
	if len(backups) == 0 {
		return nil
	}

	db, err := from.open(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()

	has, err := hasPurchases(ctx, db)
	if err != nil {
		return err
	}
	if has {
		return nil
	}

	for _, file := range backups {
		if info, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) || err == nil && info.IsDir() {
			continue
		}
		has, err := HasPurchases(ctx, file)
		if IsDamage(err) && IsPostgres(from.URL()) { // it is no file of SQLite
			has, err = dumpHasPurchases(ctx, file)
		}
		if err != nil {
			return fmt.Errorf("%w, and the backup %s cannot be read (%w)", ErrEmptied, file, err)
		}
		if has {
			return fmt.Errorf("%w, but the backup %s has some", ErrEmptied, file)
		}
	}
	return nil
}

// HasPurchases reports whether an SQLite file has any purchase.
func HasPurchases(ctx context.Context, file string) (bool, error) {
	db, err := openExisting(file)
	if err != nil {
		return false, err
	}
	defer func() { _ = db.Close() }()
	return hasPurchases(ctx, db)
}

func hasPurchases(ctx context.Context, db *sql.DB) (has bool, _ error) {
	err := db.QueryRowContext(ctx, `select exists (select 1 from purchases)`).Scan(&has)
	return has, err
}

// dumpHasPurchases reports whether a backup of PostgreSQL has any purchase.
func dumpHasPurchases(ctx context.Context, file string) (has bool, _ error) {
	restore := exec.CommandContext(ctx, "pg_restore", "--data-only", "--table=purchases", "--file=-", "--", file)
	script, err := restore.StdoutPipe()
	if err != nil {
		return false, err
	}
	if err := restore.Start(); err != nil {
		return false, err
	}
	const endOfRows = "\\.\n"
	lines, previous := bufio.NewReader(script), ""
	for {
		line, err := lines.ReadString('\n')
		if err != nil {
			return has, restore.Wait()
		}
		has = has || strings.HasPrefix(previous, "COPY ") && line != endOfRows
		previous = line
	}
}
