package app

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// OpenDatabase opens the shop's database, and brings its tables and its books up to this version.
func OpenDatabase(ctx context.Context, url string, keys *store.Keys, log *slog.Logger) (*store.Store, error) {
	db, err := store.Open(ctx, url, keys, log)
	if err != nil {
		return nil, err
	}
	if err := sale.OpenBooks(ctx, db, log); err != nil {
		_ = db.Close()
		return nil, fmt.Errorf("opening the books: %w", err)
	}
	return db, nil
}

// BackupDatabaseFlag defines --backup-database.
func BackupDatabaseFlag(f *pflag.FlagSet, direct *string) {
	f.StringVar(direct, "backup-database", os.Getenv(BackupDatabaseVariable),
		"URL at which backups reach PostgreSQL directly, if --database points to a connection pooler (default: "+
			"--database)")
	f.Lookup("backup-database").DefValue = "" // --help must not print the variable's password
}

// DatabaseFlag defines --database.
func DatabaseFlag(f *pflag.FlagSet, database *string) {
	f.StringVar(database, "database", cmp.Or(os.Getenv(DatabaseVariable), "shop.db"),
		"file for SQLite, or URL of PostgreSQL")
	f.Lookup("database").DefValue = "shop.db" // --help must not print the variable's password
}

// DatabaseFlags defines --database and --keys.
func DatabaseFlags(f *pflag.FlagSet, database, keys *string) {
	DatabaseFlag(f, database)
	f.StringVar(keys, "keys", "shop.keys",
		"file with the keys that encrypt names and sign tickets. For a new database, 'parterre-shop serve' creates "+
			"the file.")
}
