// Package storetest makes databases for tests.
package storetest

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// OnPostgres reports whether the databases of all tests are on PostgreSQL. A variable says so and not a flag, because Go
// caches no result of a run with a test's own flags.
func OnPostgres() bool {
	switch database := os.Getenv("PARTERRE_TEST_DATABASE"); {
	case database == "" || database == "sqlite":
		return false
	case database == "postgres" && emptyPostgres != nil:
		return true
	}
	panic("PARTERRE_TEST_DATABASE must be sqlite, or postgres together with the build tag peers")
}

// The tag peers sets these.
var emptyPostgres, migratedPostgres func(testing.TB) string

// Empty names a new database without tables.
func Empty(t testing.TB) string {
	t.Helper()
	if OnPostgres() {
		return emptyPostgres(t)
	}
	return filepath.Join(t.TempDir(), "shop.db") + unsynced
}

// Database names a new database with the shop's tables, which belongs to no key file yet.
func Database(t testing.TB) string {
	t.Helper()
	if OnPostgres() {
		return migratedPostgres(t)
	}
	return File(t)
}

// unsynced are the options for a file that need not survive a power cut.
const unsynced = "?_pragma=synchronous(off)&_pragma=busy_timeout(60000)"

// template is a migrated SQLite file. Migrating takes longer than most tests.
var template struct {
	sync.Mutex
	content []byte
}

// File works like Database, for a test that is about SQLite.
func File(t testing.TB) string {
	t.Helper()
	template.Lock()
	defer template.Unlock()
	path := filepath.Join(t.TempDir(), "shop.db")
	var err error
	if template.content == nil {
		migrate(t, path+unsynced)
		template.content, err = os.ReadFile(path)
	} else {
		err = os.WriteFile(path, template.content, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return path + unsynced
}

// migrate makes the shop's tables, and leaves the database without an owner.
func migrate(t testing.TB, database string) {
	t.Helper()
	s := open(t, database)
	_, err := s.Exec(`delete from shop`)
	if err = errors.Join(err, s.Close()); err != nil {
		t.Fatal(err)
	}
}

// Open opens a database with new keys, until the test ends.
func Open(t testing.TB, database string) *store.Store {
	t.Helper()
	s := open(t, database)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func open(t testing.TB, database string) *store.Store {
	t.Helper()
	keys, err := store.ParseKeys([]byte(store.NewSecret()))
	if err != nil {
		t.Fatal(err)
	}
	s, err := store.Open(t.Context(), database, keys, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return s
}
