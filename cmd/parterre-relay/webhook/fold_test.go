//go:build peers

package webhook

import (
	"log/slog"
	"slices"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb/pgtest"
)

// The tables begin as an older relay has left them, with a position for each event that ever was.
func TestFinishedEventsAreNeitherKeptNorRead(t *testing.T) {
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	db, err := salesdb.OpenPostgres(pgtest.Database(t))
	must(err)
	defer func() { _ = db.Close() }()
	db.SetMaxOpenConns(1) // a connection can flush only its own statistics
	execute := func(statements string) {
		t.Helper()
		_, err := db.ExecContext(ctx, statements)
		must(err)
	}
	count := func(query string) (n int) {
		t.Helper()
		execute(`select pg_stat_force_next_flush()`)
		must(db.QueryRowContext(ctx, query).Scan(&n))
		return n
	}
	must(salesdb.Migrate(ctx, db))
	execute(`insert into events (event, revision, changes_revision, chart, name, currency, state)
			select n, 1, 1, '', '', '', 'deleted' from generate_series(1, 10000) n;
		insert into changes select event, r, 'event.changed', now(), '{}' from events, generate_series(0, 1) r;
		insert into webhook_endpoints values ('shop');
		insert into webhook_positions select 'shop', event, (event != '2')::int from events where event != '1';
		analyze`)
	must(fold(ctx, db))
	if n := count(`select count(*) from webhook_positions`); n != 2 {
		t.Errorf("%d positions are left, and 2 are behind", n)
	}
	execute(`update events set revision = 2, changes_revision = 2 where event = '3'`)

	const rowsRead = `select sum(seq_tup_read + idx_tup_fetch) from pg_stat_user_tables`
	sender := NewSender(&Config{}, db, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	for _, statistics := range []string{"stale", "fresh"} {
		before := count(rowsRead)
		due, err := (&positions{db: db, endpoint: "shop"}).due(ctx)
		must(err)
		must(sender.measureBacklog(ctx, &Endpoint{Name: "shop"}))
		must(fold(ctx, db))
		slices.Sort(due)
		if read := count(rowsRead) - before; read == 0 || read > 100 || !slices.Equal(due, []string{"1", "2", "3"}) {
			t.Errorf("with %s statistics, %d rows were read to find %v", statistics, read, due)
		}
		execute(`analyze`)
	}
}
