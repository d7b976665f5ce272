//go:build peers

package commands

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb/pgtest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/internal/testing/poll"
)

// statusAndText returns the answer to a GET, or the status 0 and the error.
func statusAndText(address string) (int, string) {
	answer, err := http.Get(address)
	if err != nil {
		return 0, err.Error()
	}
	defer answer.Body.Close()
	text, _ := io.ReadAll(answer.Body)
	return answer.StatusCode, string(text)
}

func TestTwentyBackupsBehindAPoolerCauseNoError(t *testing.T) {
	t.Parallel()
	direct := storetest.Postgres(t)
	dir := t.TempDir()
	log, err := os.Create(filepath.Join(dir, "shop.log"))
	e2e.Succeeds(t, err)
	t.Cleanup(func() { _ = log.Close() })
	s := e2e.OpenAt(t, shoptest.StartSecondNode(t), func(c *app.Config) {
		c.Database = pgtest.Pooler(t, direct)
		c.Log = slog.New(slog.NewTextHandler(log, nil))
	})
	e2e.NewBuyer(t).Buy(s, "first", "1")

	ctx, stop := context.WithCancel(t.Context())
	var visiting sync.WaitGroup
	defer visiting.Wait()
	defer stop()
	for range 4 {
		visiting.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
				if status, text := statusAndText(s.Shop); status != http.StatusOK {
					t.Errorf("a visitor got %d: %s", status, text)
					return
				}
			}
		})
	}
	for i := range 20 {
		name := fmt.Sprint("night", i)
		visiting.Go(func() { e2e.NewBuyer(t).Buy(s, name, "1") })
		backup := []string{"backup", "--nightly", filepath.Join(dir, name), "--database", s.Database}
		commandSays(t, cli.ExitFailure, "a connection pooler", backup...)
		commandSays(t, cli.ExitOK, "wrote and checked", append(backup, "--backup-database", direct)...)
	}
	stop()
	visiting.Wait()

	e2e.NewBuyer(t).Get(s.Shop + "/readyz").Sees("database: ok")
	logged, err := os.ReadFile(log.Name())
	if err != nil || strings.Contains(string(logged), "level=ERROR") || strings.Contains(string(logged), "42P01") {
		t.Errorf("%v: %s", err, logged)
	}
}

func TestABackupNeedsADirectURLOfTheSameDatabase(t *testing.T) {
	t.Parallel()
	direct := storetest.Postgres(t)
	pooled := pgtest.Pooler(t, direct)
	other := storetest.Postgres(t)
	storetest.Open(t, other)
	e2e.Succeeds(t, storetest.Open(t, direct).ExecTx(`create schema club; create table club.shop as select * from shop`))
	for _, c := range []struct{ database, direct, want string }{
		{pooled, pooled, "--backup-database: a connection pooler"},
		{pgtest.Before(t, pooled).DSN(), "", "--database: a connection pooler"},
		{pooled, other, "another database"},
		{pooled, direct + " search_path=club", "another database"},
		{pooled, "shop.db", "must be URLs of PostgreSQL"},
		{storetest.File(t), direct, "must be URLs of PostgreSQL"},
		{pooled, direct + " password = secret port=none", "--backup-database: it is no valid URL"},
	} {
		dir := t.TempDir()
		commandSays(t, cli.ExitFailure, c.want,
			"backup", filepath.Join(dir, "copy"), "--database", c.database, "--backup-database", c.direct)
		if files, _ := os.ReadDir(dir); len(files) > 0 {
			t.Errorf("%+v leaves %v", c, files)
		}
	}
	proxied := pgtest.Before(t, direct).DSN()
	commandSays(t, cli.ExitOK, "wrote and checked", "backup", filepath.Join(t.TempDir(), "copy"), "--database", proxied)
}

func TestTheDirectURLComesFromFileOrVariable(t *testing.T) {
	direct := storetest.Postgres(t)
	storetest.Open(t, direct)
	pooled := pgtest.Pooler(t, direct)
	file := filepath.Join(t.TempDir(), "city.yaml")
	e2e.Succeeds(t, os.WriteFile(file, []byte("database: "+pooled+"\nbackup-database: "+direct+"\n"), 0o600))
	commandSays(t, cli.ExitOK, "wrote and checked", "backup", file+".first", "--config", file)

	t.Setenv(app.BackupDatabaseVariable, pooled)
	commandSays(t, cli.ExitFailure, "a connection pooler", "backup", file+".second", "--config", file)
	if help := newBackup(cli.Streams{}).UsageString(); strings.Contains(help, "host=") {
		t.Errorf("the help prints the variable: %s", help)
	}
	e2e.Succeeds(t, os.WriteFile(file, []byte("name: City\n"), 0o600))
	oneOfSeveral, err := app.ReadShop(file, app.OpenFiles{}, slog.New(slog.DiscardHandler))
	e2e.Succeeds(t, err)
	defer oneOfSeveral.Core.Close()
	if oneOfSeveral.BackupDatabase != "" {
		t.Error("the variable counts with --shops")
	}
}

func TestCheckAndFirstPageAskForTheDirectURL(t *testing.T) {
	t.Parallel()
	const warning = "Backups need a direct URL"
	for _, isGiven := range []bool{false, true} {
		direct := storetest.Postgres(t)
		s := e2e.OpenAt(t, shoptest.StartSecondNode(t), func(c *app.Config) {
			c.Database = pgtest.Pooler(t, direct)
			if isGiven {
				c.BackupDatabase = direct
			}
		})
		home := s.SignIn(t, "/staff/", s.Key(t, "olga", "operator", "planner")).Get(s.Shop + "/staff/")
		want := "ok backup pg_dump reads"
		if isGiven {
			home.Lacks(warning)
		} else {
			home.Sees(warning)
			want = "MISSING backup --database: a connection pooler"
		}
		code, text := checkShop(t, s, s.Key(t, "sam", "seller"), nil, "--backup-database", s.BackupDatabase)
		if !strings.Contains(text, want) || (code == cli.ExitOK) != isGiven {
			t.Errorf("want %q: %d\n%s", want, code, text)
		}
	}
}

// The table of the pulse stays, as it does in most sessions of a pooler after a dump.
func TestAShopThatMissesATableIsUnready(t *testing.T) {
	t.Parallel()
	s := e2e.OpenAt(t, shoptest.StartSecondNode(t), func(c *app.Config) { c.Database = storetest.Postgres(t) })
	await := func(wantStatus int, wantText string) {
		poll.Until(t, func() error {
			status, text := statusAndText(s.Shop + "/readyz")
			return poll.Expect(status == wantStatus && strings.Contains(text, wantText),
				"want %q: %d %s", wantText, status, text)
		})
	}
	await(http.StatusOK, "database: ok")
	e2e.Succeeds(t, s.OpenBooks(t).ExecTx(`alter table purchases rename to hidden`))
	await(http.StatusServiceUnavailable, "database: failing")
}

func TestTheContainersScriptGoesPastAPooler(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(e2e.InRepository("deploy/postgres/backup.sh"))
	e2e.Succeeds(t, err)
	dir := t.TempDir()
	script := filepath.Join(dir, "backup.sh")
	e2e.Succeeds(t, os.WriteFile(script, []byte(strings.Replace(string(text), "cd /backup", "cd "+dir, 1)), 0o600))
	used := storetest.Postgres(t)
	storetest.Open(t, used)
	empty := pgtest.Database(t)
	usedPooled := pgtest.Pooler(t, used)
	emptyPooled := pgtest.Pooler(t, empty)
	for _, c := range []struct{ command, database, direct, refusal string }{
		{"now", usedPooled, "", "a connection pooler"},
		{"now", usedPooled, usedPooled, "a connection pooler"},
		{"now", emptyPooled, used, "another database"},
		{"now", usedPooled, used + " password=secret", "move the password"},
		{"now", pgtest.Before(t, used).DSN(), "", ""},
		{"now", usedPooled, used, ""},
		{"restore", emptyPooled, "", "a connection pooler"},
		{"restore", usedPooled, empty, "another database"},
		{"restore", emptyPooled, empty, ""},
		{"restore", empty, "", "the database has a shop"},
	} {
		to, err := pgconn.ParseConfig(c.database)
		e2e.Succeeds(t, err)
		run := exec.CommandContext(t.Context(), "sh", script, c.command)
		run.Env = append(os.Environ(), "PGHOST="+to.Host, fmt.Sprint("PGPORT=", to.Port), "PGUSER="+to.User,
			"PGDATABASE="+to.Database, app.BackupDatabaseVariable+"="+forLibpq(c.direct))
		said, err := run.CombinedOutput()
		if (err == nil) != (c.refusal == "") || !strings.Contains(string(said), cmp.Or(c.refusal, ".backup; ")) {
			t.Errorf("%+v: %v: %s", c, err, said)
		}
	}
}
