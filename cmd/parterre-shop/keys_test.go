package main

import (
	"database/sql"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/cmd/released"
	"github.com/parterre/parterre/internal/testlog"
)

// commandSays runs a command of the program, and checks its exit code and a part of its output.
func commandSays(t *testing.T, code int, text string, args ...string) {
	t.Helper()
	var out strings.Builder
	std := cli.Streams{Out: &out, Err: &out}
	if got := cli.Run(t.Context(), newRoot(std), args, std); got != code || !strings.Contains(out.String(), text) {
		t.Fatalf("%v ends with %d, want %d and %q: %s", args, got, code, text, &out)
	}
}

// keyFileLike returns a copy of a key file, with more keys.
func keyFileLike(t *testing.T, file string, more int) string {
	text, err := os.ReadFile(file)
	succeeds(t, err)
	file = filepath.Join(t.TempDir(), "shop.keys")
	succeeds(t, os.WriteFile(file, []byte(strings.TrimSpace(string(text))), 0o600))
	for range more {
		succeeds(t, store.AddKey(file))
	}
	return file
}

// allRefuseKeys checks that no command takes a key file, or writes to it.
func allRefuseKeys(t *testing.T, database, file, why string) {
	t.Helper()
	before, _ := os.ReadFile(file)
	s := newSettings(testlog.New(t, "a shop with the wrong keys"))
	s.database, s.keys = database, file
	_, checked := (&checkup{settings: s}).probeDatabase(t.Context())
	refusals := map[string]error{"serve": s.run(t.Context()), "check": checked}
	if before != nil {
		refusals["recover"] = (&recovering{settings: s}).recover(t.Context())
	}
	for command, err := range refusals {
		if err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%s says %v, want %q", command, err, why)
		}
	}
	if before == nil {
		why = file
	}
	for _, command := range []string{"erase anna@buyer.test", "keys add", "keys reseal"} {
		commandSays(t, cli.ExitFailure, why, append(strings.Fields(command), "--database", database, "--keys", file)...)
	}
	if after, _ := os.ReadFile(file); string(after) != string(before) {
		t.Errorf("%s was written", file)
	}
}

// sealedValues returns all sealed values in plain text, and checks which key has sealed them.
func sealedValues(t *testing.T, db *store.Store, key byte) map[string]string {
	t.Helper()
	all := map[string]string{}
	for _, c := range store.SealedColumns {
		query := fmt.Sprintf(`select %s, %s from %s where length(%[2]s) > 0`, c.Row, c.Column, c.Table)
		for scan := range db.Rows(t.Context(), query) {
			var row string
			var sealed []byte
			succeeds(t, scan(&row, &sealed))
			text, err := db.Unseal(sealed, c.As, row)
			if all[c.Table+"."+c.Column+" "+row] = text; err != nil || sealed[0]+1 != key {
				t.Errorf("%s.%s of %s has key %d: %v", c.Table, c.Column, row, sealed[0]+1, err)
			}
		}
	}
	return all
}

func TestAKeyIsAddedWhileTheShopSells(t *testing.T) {
	s := open(t)
	anna := newBuyer(t).buy(s, "anna", "1")
	stale, diverged := keyFileLike(t, s.keys, 0), keyFileLike(t, s.keys, 1)
	keys := func(command string, code int, text string) {
		t.Helper()
		commandSays(t, code, text, "keys", command, "--database", s.database, "--keys", s.keys)
	}
	keys("add", cli.ExitOK, "added key 2")
	keys("reseal", cli.ExitFailure, "restart them first")
	restarted := s.openBooks(t) // as a second shop does
	allRefuseKeys(t, s.database, stale, "stale copy without key 2")
	allRefuseKeys(t, s.database, diverged, "another key 2")
	allRefuseKeys(t, s.database, filepath.Join(t.TempDir(), "lost.keys"), "Bring the first shop.keys back")

	keys("reseal", cli.ExitOK, "with key 2: 2")
	sealedValues(t, restarted, 2)
	anna.get(anna.at.String()).sees("anna@buyer.test") // the first shop has not restarted
	newBuyer(t).buy(s, "ben", "1")
	keys("reseal", cli.ExitOK, "with key 2: 2")
	keys("reseal", cli.ExitOK, "with key 2: 0")
}

// eachReleasedDatabase calls a function with the database of each release, which is not migrated.
func eachReleasedDatabase(t *testing.T, test func(*testing.T, *storedShop, *sql.DB)) {
	released.Each(t, (&storedShop{onPostgres: storetest.OnPostgres()}).fixture(), func(t *testing.T, file string) {
		dir := released.Unpack(t, file)
		stored := newStoredShop(t, dir)
		db, err := store.OpenAsIs(stored.database, nil, nil)
		succeeds(t, err)
		defer func() { _ = db.Close() }()
		if stored.onPostgres {
			released.LoadPostgres(t, db.DB, filepath.Join(dir, "shop.sql"))
		}
		test(t, stored, db.DB)
	})
}

func schemaVersion(t *testing.T, db *sql.DB) (version int) {
	succeeds(t, db.QueryRow(`select version from shop_schema_version`).Scan(&version))
	return version
}

func TestKeysThatWereAddedBeforeThereWereFingerprints(t *testing.T) {
	t.Parallel()
	eachReleasedDatabase(t, func(t *testing.T, s *storedShop, old *sql.DB) {
		file, version := keyFileLike(t, s.keys, 1), schemaVersion(t, old)
		const firstWithFingerprints = 52
		if version >= firstWithFingerprints { // as if the release had been killed between migrating and recording them
			_, err := old.Exec(`update shop set fingerprints = ''`)
			succeeds(t, err)
		}
		keys, err := store.ReadKeys(file)
		succeeds(t, err)
		var id string
		var name []byte
		succeeds(t, old.QueryRow(`select purchase, name from people limit 1`).Scan(&id, &name))
		const rename = `update people set name = $2 where purchase = $1`
		_, err = old.Exec(rename, id, keys.Seal("Anna", "name", id))
		succeeds(t, err)
		allRefuseKeys(t, s.database, s.keys, "stale copy without key 2")
		allRefuseKeys(t, s.database, keyFileLike(t, s.keys, 1), "another key 2")
		if schemaVersion(t, old) != version {
			t.Error("a refused shop has migrated the database")
		}

		db, err := store.Open(t.Context(), s.database, keys, testlog.New(t, "the shop"))
		succeeds(t, err)
		defer func() { _ = db.Close() }()
		succeeds(t, db.ExecTx(rename, id, name))
		before := sealedValues(t, db, 1)
		commandSays(t, cli.ExitOK, "resealed", "keys", "reseal", "--database", s.database, "--keys", file)
		if after := sealedValues(t, db, 2); len(before) == 0 || !maps.Equal(before, after) {
			t.Errorf("the values were %v, and are %v", before, after)
		}
	})
}
