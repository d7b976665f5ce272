//go:build peers

// Package pgtest starts real PostgreSQL servers for tests, and puts before them what stands there in production: a
// network that can fall silent, and PgBouncer. Each rule names the page that says so.
package pgtest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/peers/postgres"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/internal/testing/poll"
)

// Server is a PostgreSQL server that may crash.
type Server interface {
	DSN() string
	Crash(context.Context) error
}

// Start starts a server with an empty database, until the test ends.
func Start(t *testing.T) Server {
	t.Helper()
	return start(t, postgres.Peer{})
}

func start(t *testing.T, peer postgres.Peer) Server {
	t.Helper()
	server, err := peer.Start(t.Context(), peers.Setup{Dir: workspace(t)})
	must(t, err)
	t.Cleanup(func() { _ = server.Close() })
	restoreDefaults(t, server.(Server).DSN())
	return server.(Server)
}

// restoreDefaults makes a server plan, vacuum and keep statistics as one in production does. The benchmarks' settings
// suit only their own few statements: with those, the shop's queries would get plans that no user sees.
func restoreDefaults(t *testing.T, dsn string) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), dsn)
	must(t, err)
	for _, setting := range []string{
		"plan_cache_mode = auto", "jit = on", "autovacuum = on", "track_counts = on", "track_activities = on",
	} {
		_, err := conn.Exec(t.Context(), "alter system set "+setting)
		must(t, err)
	}
	_, err = conn.Exec(t.Context(), `select pg_reload_conf()`)
	must(t, errors.Join(err, conn.Close(t.Context())))
}

func workspace(t *testing.T) string {
	t.Helper()
	work, remove, err := peers.Workspace("")
	must(t, err)
	t.Cleanup(func() { _ = remove() })
	return work
}

// StartWithStandby starts a server and synchronous copies of it, and returns the DSNs of the server and of one copy. A
// copy answers queries and refuses writes with the code 25006 (PostgreSQL's manual, "Hot Standby").
func StartWithStandby(t *testing.T) (primary, standby string) {
	t.Helper()
	primary = start(t, postgres.Peer{Standbys: 2}).DSN()
	standby = fmt.Sprintf("%s port=%d", primary, settingsOf(t, primary).Port+1)
	restoreDefaults(t, standby) // settings are not replicated
	return primary, standby
}

// Promote makes a standby the primary, with all that the primary has written (the manual, "Failover").
func Promote(t *testing.T, primary, standby string) {
	t.Helper()
	var written string
	query(t, primary, `select pg_current_wal_lsn()::text`, &written)
	poll.For(t, "the standby to receive the log", func() bool {
		var has bool
		query(t, standby, `select pg_last_wal_receive_lsn() >= '`+written+`'`, &has)
		return has
	})
	query(t, standby, `select pg_promote()`, new(bool))
}

func query(t *testing.T, dsn, statement string, into any) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), dsn)
	must(t, err)
	must(t, errors.Join(conn.QueryRow(t.Context(), statement).Scan(into), conn.Close(t.Context())))
}

// Pooler starts PgBouncer in transaction mode before a server, and returns its DSN. Each transaction may get another
// session there, so settings and advisory locks of sessions do not work, and unknown parameters at the start of a
// session are refused (pgbouncer.org, "Features", and ignore_startup_parameters in "Configuration").
func Pooler(t *testing.T, dsn string) string {
	t.Helper()
	program, err := peers.Binary("pgbouncer", "pgbouncer", "/usr/sbin")
	must(t, err)
	account, err := peers.Unprivileged()
	must(t, err)
	dir, err := peers.MakeDir(workspace(t), "pooler", account)
	must(t, err)
	to, file := settingsOf(t, dsn), filepath.Join(dir, "pgbouncer.ini")
	must(t, os.WriteFile(file, fmt.Appendf(nil, "[databases]\n* = host=%s port=%d user=%s\n[pgbouncer]\n"+
		"pool_mode = transaction\nserver_round_robin = 1\nauth_type = any\nlisten_port = 6432\nunix_socket_dir = %s\n",
		to.Host, to.Port, to.User, dir), 0o644))
	p, err := process.Launch(process.Command{
		Name: "pgbouncer", Path: program, Args: []string{file}, Dir: dir, Account: account, DeathSignal: syscall.SIGKILL,
	})
	must(t, err)
	t.Cleanup(p.Kill)
	pooled := fmt.Sprintf("%s host=%s port=6432", dsn, dir)
	must(t, process.Await(t.Context(), time.Minute, func(ctx context.Context) error {
		conn, err := pgx.Connect(ctx, pooled)
		if err != nil {
			return err
		}
		return conn.Close(ctx)
	}, p))
	return pooled
}

func settingsOf(t *testing.T, dsn string) *pgx.ConnConfig {
	t.Helper()
	settings, err := pgx.ParseConfig(dsn)
	must(t, err)
	return settings
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
