package commands

import (
	"context"
	"database/sql"
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// backUpAndOpen makes a backup, and returns a database with its content.
func backUpAndOpen(t *testing.T, database string) *sql.DB {
	t.Helper()
	dir := t.TempDir()
	file := filepath.Join(dir, "Monday's #1 100%")
	commandSays(t, cli.ExitOK, "wrote and checked", "backup", file, "--database", database, "--nightly")
	files, _ := os.ReadDir(dir)
	if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 || len(files) != 1 {
		t.Fatal(info, err, files)
	}

	db, err := store.OpenAsIs(restoreBackup(t, file), nil, nil)
	e2e.Succeeds(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return db.DB
}

// restoreBackup returns the name of a new database with the content of a backup. It may move the file.
func restoreBackup(t *testing.T, file string) string {
	t.Helper()
	if !storetest.OnPostgres() {
		restored := filepath.Join(t.TempDir(), "shop.db")
		e2e.Succeeds(t, os.Rename(file, restored))
		return restored
	}

	restored := storetest.Empty(t)
	load := exec.CommandContext(t.Context(), "pg_restore", "-1", "-d", forLibpq(restored), file)
	if said, err := load.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	return restored
}

func forLibpq(database string) string { return strings.ReplaceAll(database, " database=", " dbname=") }

func TestABackupIsOfOneMoment(t *testing.T) {
	database := storetest.Database(t)
	db := storetest.Open(t, database)
	write := func(i int) error {
		return db.Tx(store.InOrder(store.Statement(`update shop set invoices = invoices + 1`),
			store.Statement(`insert into noted_tickets (ticket, at) values ($1, 1)`, fmt.Sprint(i))))
	}
	e2e.Succeeds(t, write(0))
	ctx, stop := context.WithCancel(t.Context())
	var selling sync.WaitGroup
	defer selling.Wait()
	defer stop()
	selling.Go(func() {
		for i := 1; ctx.Err() == nil; i++ {
			if err := write(i); err != nil {
				t.Error(err)
				return
			}
		}
	})
	var counter, rows int
	err := backUpAndOpen(t, database).QueryRow(`select invoices, (select count(*) from noted_tickets) from shop`).
		Scan(&counter, &rows)
	if err != nil || rows == 0 || rows != counter {
		t.Errorf("the backup counts %d of %d rows: %v", counter, rows, err)
	}
}

func TestABackupMigratesNothing(t *testing.T) {
	eachReleasedDatabase(t, func(t *testing.T, s *e2e.StoredShop, db *sql.DB) {
		was := schemaVersion(t, db)
		if copied, is := schemaVersion(t, backUpAndOpen(t, s.Database)), schemaVersion(t, db); copied != was || is != was {
			t.Errorf("the schema was %d and is %d; the backup has %d", was, is, copied)
		}
	})
}

func TestAFailedBackupChangesNoFile(t *testing.T) {
	database, dir := storetest.File(t), t.TempDir()
	db := storetest.Open(t, database)
	own, _, _ := strings.Cut(database, "?")
	good, next := filepath.Join(dir, "good"), filepath.Join(dir, "next")
	e2e.Succeeds(t, os.WriteFile(good, []byte("last night"), 0o600))
	e2e.Succeeds(t,
		db.ExecTx(`create table damaged (a text); insert into damaged values (null); pragma writable_schema = on;
		update sqlite_master set sql = 'CREATE TABLE damaged (a text not null)' where name = 'damaged'`))
	for _, c := range [][3]string{
		{database, good, "replaces no file"},
		{database, own, "replaces no file"},
		{database, dir, "replaces no file"},
		{database, own + "-journal", "choose another name"},
		{database, filepath.Join(dir, "unmounted", "next"), "unmounted"},
		{database, next, "the copy is damaged"},
		{filepath.Join(dir, "mistyped.db"), next, "no shop has used"},
		{storetest.Database(t), next, "no shop has used"},
		{good, next, "not a database"},
	} {
		commandSays(t, cli.ExitFailure, c[2], "backup", c[1], "--database", c[0])
		files, _ := os.ReadDir(dir)
		if text, _ := os.ReadFile(good); len(files) != 1 || string(text) != "last night" {
			t.Fatalf("%v leaves %v and %q", c, files, text)
		}
	}
}

func TestHelpKeepsTheDatabasesPasswordSecret(t *testing.T) {
	t.Setenv(app.DatabaseVariable, "postgres://shop:secret@db.example/shop")
	commandSays(t, cli.ExitOK, `(default "shop.db")`, "backup", "--help")
}

func TestStaffAndMetricsShowThatTheNightlyBackupHasStopped(t *testing.T) {
	const warning, age = "The nightly backup has failed", `parterre_shop_backup_age_seconds{shop="127.0.0.1"} `
	e := &app.Exporter{}
	s := e2e.OpenBare(t, shoptest.StartNode(t), func(c *app.Config) { c.Exporter = e })
	metrics := httptest.NewServer(e.Handler())
	defer metrics.Close()
	backUp := func(flags ...string) {
		args := []string{"backup", filepath.Join(t.TempDir(), "copy"), "--database", s.Database}
		commandSays(t, cli.ExitOK, "wrote and checked", append(args, flags...)...)
	}
	passDay := func() {
		e2e.Succeeds(t, s.DB.ExecTx(`update shop set backed_up = backed_up - 86400000 where backed_up > 0`))
	}
	home := func() *e2e.Buyer { return s.Admin.Get(s.Shop + "/staff/") }

	backUp() // a single copy promises no other
	e2e.NewBuyer(t).Get(metrics.URL).Sees(age + "0\n")
	backUp("--nightly")
	passDay()
	home().Lacks(warning)
	passDay()
	commandSays(t, cli.ExitFailure, "replaces no file", "backup", t.TempDir(), "--database", s.Database, "--nightly")
	home().Says(warning)
	e2e.NewBuyer(t).Get(metrics.URL).Sees(age + "172")
	e2e.Succeeds(t, shopsettings.BeginClosed(t.Context(), s.DB))
	home().Sees("Get ready to sell").Says(warning)
	backUp("--nightly")
	home().Lacks(warning)
}

func TestAShopThatSellsWithoutAnyBackupWarns(t *testing.T) {
	const warning = "knows of no nightly backup"
	s := e2e.OpenBare(t, shoptest.StartNode(t), func(*app.Config) {})
	home := func() *e2e.Buyer { return s.Admin.Get(s.Shop + "/staff/") }
	e2e.Succeeds(t, s.DB.ExecTx(`insert into purchases (purchase, step, created, event, request, sold_at)
		values ('SOLD', 'done', $1, '', '{}', $1)`, time.Now().Add(-24*time.Hour).UnixMilli()))
	home().Lacks(warning)

	e2e.Succeeds(t, s.DB.ExecTx(`update purchases set sold_at = sold_at - 86400000`))
	home().Says(warning)

	e2e.Succeeds(t, s.DB.ExecTx(`update shop set backed_up = -1`)) // as the manual says
	home().Lacks(warning).Lacks("The nightly backup has failed")

	e2e.Succeeds(t, s.DB.ExecTx(`update shop set backed_up = 0`))
	commandSays(t, cli.ExitOK, "wrote and checked",
		"backup", filepath.Join(t.TempDir(), "copy"), "--database", s.Database, "--nightly")
	home().Lacks(warning)
}
