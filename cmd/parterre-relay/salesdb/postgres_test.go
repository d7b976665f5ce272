//go:build peers

package salesdb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb/pgtest"
	"github.com/parterre/parterre/internal/testing/poll"
)

// patience is far less than the quarter of an hour after which TCP gives up.
const patience = 2 * time.Minute

func open(t *testing.T, dsn string) *sql.DB {
	t.Helper()
	db, err := OpenPostgres(dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return db
}

// run runs a statement in a transaction.
func run(t *testing.T, db *sql.DB, statement string) error {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	return inTransaction(ctx, db, func(tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, statement)
		return err
	})
}

func mustRun(t *testing.T, db *sql.DB, statement string) {
	t.Helper()
	if err := run(t, db, statement); err != nil {
		t.Fatal(err)
	}
}

// eachWay runs a test with a server, and with PgBouncer before one.
func eachWay(t *testing.T, test func(t *testing.T, dsn string)) {
	t.Parallel()
	t.Run("direct", func(t *testing.T) {
		t.Parallel()
		test(t, pgtest.Database(t))
	})
	t.Run("pooled", func(t *testing.T) {
		t.Parallel()
		test(t, pgtest.Pooler(t, pgtest.Database(t)))
	})
}

func TestASilentConnectionIsGivenUpAndALongStatementIsNot(t *testing.T) {
	eachWay(t, func(t *testing.T, dsn string) {
		network := pgtest.Before(t, dsn)
		db, report := open(t, network.DSN()), make(chan error)
		go func() {
			report <- run(t, open(t, dsn), fmt.Sprintf(`select pg_sleep(%f)`, (askAfter+4*watchInterval).Seconds()))
		}()
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		err := inTransaction(ctx, db, func(tx *sql.Tx) error {
			mustRun(t, db, `select 1`) // leaves a second connection in the pool
			network.Silence()
			_, err := tx.ExecContext(ctx, `select 1`)
			return err
		})
		if !IsTransient(err) {
			t.Errorf("a statement on a silent connection ends with %v", err)
		}
		if _, err := db.ExecContext(ctx, `select 1`); err != nil {
			t.Errorf("the other silent connection was used: %v", err)
		}
		if err := <-report; err != nil {
			t.Errorf("a long statement ends with %v", err)
		}
	})
}

func TestTheLocksOfAVanishedProgramEnd(t *testing.T) {
	eachWay(t, func(t *testing.T, dsn string) {
		network, other := pgtest.Before(t, dsn), open(t, dsn)
		mustRun(t, other, `create table counter as select 0 as n`)
		tx, err := open(t, network.DSN()).Begin()
		if err == nil {
			_, err = tx.Exec(`update counter set n = 100`)
		}
		if err != nil {
			t.Fatal(err)
		}
		defer func() { network.Reset(); _ = tx.Rollback() }()
		network.Vanish()
		poll.Until(t, func() error {
			err := run(t, other, `update counter set n = n + 1`)
			if err != nil && !IsTransient(err) {
				t.Fatal(err)
			}
			return err
		}, poll.Limit(patience))
		var n int
		var limit string
		err = other.QueryRow(`select n, current_setting('lock_timeout') from counter`).Scan(&n, &limit)
		if err != nil || n != 1 || limit != "0" {
			t.Errorf("the counter is %d, and the session's lock_timeout %q: %v", n, limit, err)
		}
	})
}

func TestALimitInTheURLCounts(t *testing.T) {
	t.Parallel()
	db := open(t, pgtest.Database(t)+" lock_timeout=77s application_name=accounts")
	mustRun(t, db, `do $$ begin
		assert current_setting('lock_timeout') = '77s' and current_setting('application_name') like 'accounts %'; end $$`)
}

// After a failover the old primary may come back as a standby before the name leads to the new one.
func TestConnectionsToAStandbyAreReplaced(t *testing.T) {
	t.Parallel()
	primary, standby := pgtest.StartWithStandby(t)
	network := pgtest.Before(t, standby)
	db := open(t, network.DSN())
	mustRun(t, db, `select 1`)
	network.LeadTo(primary)
	if err := run(t, db, `create table sold (n integer)`); !IsTransient(err) {
		t.Fatalf("a write to the standby ends with %v", err)
	}
	mustRun(t, db, `create table sold (n integer)`)
}

func TestMetadataIsCopiedAndErasedInPostgreSQL(t *testing.T) {
	copyAndEraseMetadata(t, open(t, pgtest.Database(t)))
}

func TestProgramsThatStartAtOnceAllFindTheirTables(t *testing.T) {
	t.Parallel()
	db := open(t, pgtest.Database(t))
	schema := fstest.MapFS{"1.sql": {Data: []byte("select 1")}}
	for round := range 10 {
		var programs sync.WaitGroup
		for range 4 {
			programs.Go(func() {
				if err := Apply(t.Context(), db, fmt.Sprint("version_", round), schema); err != nil {
					t.Error(err)
				}
			})
		}
		programs.Wait()
	}
}

func TestStatementsArePreparedOnlyIfTheURLAsks(t *testing.T) {
	t.Parallel()
	dsn := pgtest.Database(t)
	for option, want := range map[string]int{
		"": 0, " default_query_exec_mode=simple_protocol": 0, " default_query_exec_mode=cache_statement": 1,
	} {
		var prepared int
		err := open(t, dsn+option).QueryRow(`select count(*) from pg_prepared_statements`).Scan(&prepared)
		if err != nil || prepared != want {
			t.Errorf("with %q, the session has %d prepared statements: %v", option, prepared, err)
		}
	}
}

// A new table has no statistics, and neither has a column that an upgrade has added.
func TestCopyingReadsNoEarlierChangesWithoutStatistics(t *testing.T) {
	ctx, db := t.Context(), open(t, pgtest.Database(t))
	if err := Migrate(ctx, db); err != nil {
		t.Fatal(err)
	}
	mustRun(t, db, `alter table changes set (autovacuum_enabled = off)`)
	mustRun(t, db, `insert into changes (event, revision, type, at, body)
		select 'gala', generate_series(1, 5000), 'hold.created', now(), '{}'`)
	var read int
	err := inTransaction(ctx, db, func(tx *sql.Tx) error {
		r := newRows(ctx, tx)
		r.noteMetadata("gala", "O", metadata{})
		return errors.Join(r.flush(), tx.QueryRowContext(ctx,
			`select seq_tup_read from pg_stat_xact_user_tables where relname = 'changes'`).Scan(&read))
	})
	if err != nil || read > 0 {
		t.Errorf("%d changes were read: %v", read, err)
	}
}
