//go:build peers

package main

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb/pgtest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testing/testbuild"
)

var (
	orders = flag.Int("orders", 1_000, "orders that are copied while the relay is killed")
	kills  = flag.Int("kills", 20, "how often the relay is killed")
)

// asRelay makes the test's binary the relay.
const asRelay = "PARTERRE_TEST_RELAY"

func TestMain(m *testing.M) {
	if os.Getenv(asRelay) != "" {
		main()
		return
	}
	m.Run()
}

// patience bounds whatever a test waits for.
const patience = 5 * time.Minute

// startDatabase makes an empty database, and lets the test run beside others.
func startDatabase(t *testing.T) (dsn string, db *sql.DB) {
	t.Helper()
	t.Parallel()
	dsn = pgtest.Database(t)
	return dsn, openDatabase(t, dsn)
}

func openDatabase(t *testing.T, dsn string) *sql.DB {
	t.Helper()
	db, err := (&config{database: dsn}).open()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return db
}

// startNodes starts three nodes.
func startNodes(t *testing.T, args ...string) (*nodes.Cluster, *client.Client) {
	t.Helper()
	binary := testbuild.Program(t, "parterre")
	cluster, err := nodes.Start(nodes.Options{Binary: binary, Dir: filepath.Join(t.TempDir(), "nodes"), Count: 3, Args: args})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cluster.Close() })
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := cluster.WaitReady(ctx); err != nil {
		t.Fatal(err)
	}
	api, err := client.New(client.Options{Endpoints: cluster.Endpoints()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(api.Close)
	return cluster, api
}

// relay is a process of the relay that may be killed.
type relay struct {
	t    *testing.T
	args []string
	*process.Process
}

func startRelay(t *testing.T, args ...string) *relay {
	t.Helper()
	r := &relay{t: t, args: args}
	r.start()
	t.Cleanup(func() { r.Kill() })
	return r
}

func (r *relay) start() {
	r.t.Helper()
	binary, err := os.Executable()
	if err != nil {
		r.t.Fatal(err)
	}
	log := func(_, line string) {
		r.t.Log(line)
		if strings.Contains(line, "DATA RACE") {
			r.t.Fail()
		}
	}
	command := process.Command{Name: "relay", Path: binary, Args: r.args, Env: []string{asRelay + "=1"}, Log: log}
	r.Process, err = process.Launch(command)
	if err != nil {
		r.t.Fatal(err)
	}
}

const seatsInRow = 500

// makeEvents makes events that have seats of two prices, and places to stand.
func makeEvents(t *testing.T, api *client.Client, events int) {
	t.Helper()
	const row = `{"key": "%d", "category": "%d", "seats": {"count": %d, "first": 1, "x": 0, "y": %d, "dx": 1, "dy": 0}}`
	rows := make([]string, 20)
	for i := range rows {
		rows[i] = fmt.Sprintf(row, i+1, i%2+1, seatsInRow, i)
	}
	drawing := `{"categories": [{"key": "1"}, {"key": "2"}], "sections": [{"key": "A", "rows": [` + strings.Join(rows, ",") + `]}],
		"areas": [{"key": "Floor", "category": "2", "capacity": 20000}]}`
	if _, err := api.PutChart(t.Context(), "hall", client.Drawing(drawing)); err != nil {
		t.Fatal(err)
	}
	for i := range events {
		_, err := api.PutEvent(t.Context(), eventName(i), client.Settings{
			Chart: "hall", Currency: "CHF", Prices: map[string]int64{"1": 12_345, "2": 6_789}, State: "on_sale",
			Fees: []client.Fee{{Key: "booking", Per: "order", Amount: 350}, {Key: "system", Per: "ticket", Amount: 99}},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func eventName(i int) string { return fmt.Sprintf("show-%d", i) }

// sellSome sells the n-th order: a seat, and for some also places to stand; some are cancelled, in whole or in part, or
// split in two.
func sellSome(ctx context.Context, api *client.Client, events, n int) error {
	event, seat := eventName(n%events), n/events
	s := client.Selection{Seats: []string{fmt.Sprintf("A-%d-%d", seat/seatsInRow+1, seat%seatsInRow+1)}}
	if n%5 == 0 {
		s.Areas = []client.AreaQuantity{{Area: "Floor", Quantity: 2}}
	}
	order, err := api.Sell(ctx, event, client.SaleRequest{Buyer: "b", Reference: fmt.Sprint("r", n), Selection: s})
	switch {
	case err != nil:
	case n%10 == 0:
		_, err = api.CancelTickets(ctx, event, order.Order, []string{order.Places[1].Ticket})
	case n%10 == 5:
		_, err = api.SplitOrder(ctx, event, order.Order, client.OrderSplitRequest{Tickets: []string{order.Places[1].Ticket}})
	case n%17 == 0:
		_, err = api.CancelOrder(ctx, event, order.Order)
	case n%19 == 0: // it gives its seat back for a place to stand, and gets it again
		standing := &client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}}}
		_, err = api.ChangeOrder(ctx, event, order.Order, client.OrderChangeRequest{Add: standing, Remove: &s})
		if err == nil {
			_, err = api.ChangeOrder(ctx, event, order.Order, client.OrderChangeRequest{Add: &s, Remove: standing})
		}
	}
	return err
}

// totals are what an event took.
type totals struct{ orders, tickets, cancelled, takings int64 }

func totalsOfCore(t *testing.T, api *client.Client, event string) (sum totals) {
	t.Helper()
	for order, err := range api.AllOrders(t.Context(), event, client.ListQuery{Limit: 1000}) {
		if err != nil {
			t.Fatal(err)
		}
		sum.orders++
		sum.tickets += int64(len(order.Places))
		sum.cancelled += int64(len(order.Removed) + len(order.Repriced))
		sum.takings += order.Total
	}
	return sum
}

func totalsOfTables(t *testing.T, db *sql.DB, event string) (sum totals) {
	t.Helper()
	err := db.QueryRowContext(t.Context(), `select (select count(*) from orders where event = $1),
		count(*) filter (where cancelled_at is null), count(*) filter (where cancelled_at is not null),
		(select coalesce(sum(amount), 0) from takings where event = $1) from tickets where event = $1`, event,
	).Scan(&sum.orders, &sum.tickets, &sum.cancelled, &sum.takings)
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

// wantSame waits until the tables have everything of an event, and compares.
func wantSame(t *testing.T, api *client.Client, db *sql.DB, event string) totals {
	t.Helper()
	now, err := api.Event(t.Context(), event, client.Strong())
	if err != nil {
		t.Fatal(err)
	}
	await(t, event, func() bool {
		var revision uint64
		return db.QueryRowContext(t.Context(), `select revision from events where event = $1`, event).Scan(&revision) == nil &&
			revision >= now.Revision
	})
	core, tables := totalsOfCore(t, api, event), totalsOfTables(t, db, event)
	if core != tables {
		t.Errorf("%s: the core has %+v, the tables %+v", event, core, tables)
	}
	return tables
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	poll.For(t, what, done, poll.Limit(patience))
}

func wantCount(t *testing.T, db *sql.DB, want int, query string) {
	t.Helper()
	var got int
	if err := db.QueryRowContext(t.Context(), query).Scan(&got); err != nil || got != want {
		t.Errorf("%s: %d, want %d: %v", query, got, want, err)
	}
}

// The relay is killed while it copies; so are nodes, and the database. Nothing is missing, and nothing is there twice.
func TestARelayThatIsKilledCopiesEverythingOnce(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	db := openDatabase(t, server.DSN())
	// Its processes crash, never the machine: what they wrote is there, and they need not sync thousands of files first.
	execute(t, db, `alter system set fsync = off`)
	execute(t, db, `select pg_reload_conf()`)
	cluster, api := startNodes(t)
	const sellers = 128
	events := 5 + *orders/8_000 // a hall has 10,000 seats
	makeEvents(t, api, events)
	r := startRelay(t, "postgres", "--database", server.DSN(), "--endpoints", strings.Join(cluster.Endpoints(), ","))

	var next atomic.Int64
	var selling sync.WaitGroup
	for i := range sellers {
		selling.Go(func() {
			for n := int(next.Add(1)) - 1; n < *orders && t.Context().Err() == nil; n = int(next.Add(1)) - 1 {
				if err := sellSome(t.Context(), api.From(i%3), events, n); err != nil {
					t.Errorf("order %d: %v", n, err)
				}
			}
		})
	}
	if err := salesdb.Migrate(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	for i := range *kills {
		await(t, "orders are copied", func() bool {
			var changes int
			err := db.QueryRowContext(t.Context(), `select coalesce(sum(revision), 0) from events`).Scan(&changes)
			return err == nil && changes >= i**orders / *kills
		})
		time.Sleep(time.Duration(i%7) * 100 * time.Millisecond) // at whatever moment
		r.Kill()
		switch i % 20 {
		case 3:
			if err := server.Crash(t.Context()); err != nil {
				t.Fatal(err)
			}
		case 7, 17:
			node := cluster.Nodes[i/10%3]
			if err := errors.Join(node.Kill(), node.Start()); err != nil {
				t.Fatal(err)
			}
		}
		r.start()
	}
	t.Logf("%d kills done, %d orders sold", *kills, min(next.Load(), int64(*orders)))
	selling.Wait()
	t.Log("everything is sold")
	var all totals
	for i := range events {
		sum := wantSame(t, api, db, eventName(i))
		all.orders, all.tickets = all.orders+sum.orders, all.tickets+sum.tickets
		all.cancelled, all.takings = all.cancelled+sum.cancelled, all.takings+sum.takings
	}
	t.Logf("%d kills: %+v", *kills, all)
	if want := int64(*orders + (*orders+4)/10); all.orders != want {
		t.Errorf("%d orders with those that were split off, want %d", all.orders, want)
	}
	// The sums for each quarter of an hour match the tickets.
	wantCount(t, db, 0, `select count(*) from (
		select event, category, ticket_type, allotment, floor(extract(epoch from at) / 900) * 900 as quarter,
			sum(tickets) as tickets, sum(amount) as amount
			from takings group by 1, 2, 3, 4, 5 having sum(tickets) != 0 or sum(amount) != 0) told
		full join (select event, category, ticket_type, allotment, quarter, tickets_sold - tickets_returned as tickets,
				takings as amount from sales where tickets_sold != tickets_returned or takings != 0) summed
			using (event, category, ticket_type, allotment, quarter)
		where told.tickets is distinct from summed.tickets or told.amount is distinct from summed.amount`)
	// Every change is there: revisions count from 0.
	wantCount(t, db, 0, `select count(*) from events e where revision + 1 != (select count(*) from changes c where c.event = e.event)`)
}

// forgetful returns the address of a node that keeps no changes from before now.
func forgetful(t *testing.T, node string, api *client.Client) string {
	t.Helper()
	target, err := url.Parse(node)
	if err != nil {
		t.Fatal(err)
	}
	now := map[string]string{}
	for partition, partitions := 0, 1; partition < partitions; partition++ {
		page, err := api.Changes(t.Context(), partition, client.After{})
		if err != nil {
			t.Fatal(err)
		}
		partitions, now[strconv.Itoa(partition)] = page.Partitions, page.Next
	}
	// Nodes without keys serve only direct clients: no header may say that this is a proxy.
	proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(target) }}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		first := now[query.Get("partition")]
		if r.URL.Path != "/v1/changes" || indexOf(query.Get("after")) >= indexOf(first) {
			proxy.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/problem+json")
		w.Header().Set("Parterre-Position", first)
		w.WriteHeader(http.StatusGone)
		_, _ = io.WriteString(w, `{"status": 410, "code": "changes_gone"}`)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func indexOf(position string) (index int) {
	_, _ = fmt.Sscan(position, &index)
	return index
}

// Changes that the cluster has dropped, or that the tables lack, are made up for from the lists. The table of changes
// records each gap, also for an event that does not change any more.
func TestMissingChangesAreReadFromTheLists(t *testing.T) {
	dsn, db := startDatabase(t)
	cluster, api := startNodes(t)
	const events = 3
	makeEvents(t, api, events+1)
	sold := 0
	sell := func(orders int) {
		t.Helper()
		for range orders {
			if err := sellSome(t.Context(), api, events, sold); err != nil {
				t.Fatal(err)
			}
			sold++
		}
	}
	sell(60)
	r := startRelay(t, "postgres", "--database", dsn, "--endpoints", forgetful(t, cluster.Endpoints()[0], api))
	for i := range events {
		wantSame(t, api, db, eventName(i))
	}
	sell(6)
	for i := range events {
		wantSame(t, api, db, eventName(i))
	}
	await(t, "the tables say that they are complete", func() bool {
		var complete bool
		query := `select min(complete_until) >= (select max(sold_at) from tickets) from positions`
		return db.QueryRowContext(t.Context(), query).Scan(&complete) == nil && complete
	})
	await(t, "each change is there or said to be missing", func() bool {
		var incomplete, missing int
		err := db.QueryRowContext(t.Context(), `select
			(select count(*) from events e where revision + 1 != (select sum(revision + 1 -
				coalesce((body->>'first_revision')::bigint, revision)) from changes c where c.event = e.event)),
			(select count(*) from changes where type = 'changes.missing')`).Scan(&incomplete, &missing)
		return err == nil && incomplete == 0 && missing == events+1
	})
	r.Kill()
	for _, statement := range []string{
		`delete from tickets`, `delete from orders`, `delete from events where event = 'show-0'`,
		`update events set revision = 5 where event = 'show-1'`, `update events set revision = 0 where event = 'show-2'`,
	} {
		execute(t, db, statement)
	}
	r.start()
	sell(6)
	for i := range events {
		wantSame(t, api, db, eventName(i))
	}
	wantDocumented(t, db)
}

// wantDocumented runs the queries of docs/how-to/api/relay.md.
func wantDocumented(t *testing.T, db *sql.DB) {
	t.Helper()
	text, err := os.ReadFile("../../docs/how-to/api/relay.md")
	if err != nil {
		t.Fatal(err)
	}
	queries := strings.Split(string(text), "```sql\n")[1:]
	if len(queries) == 0 {
		t.Error("docs/how-to/api/relay.md has no queries")
	}
	for _, query := range queries {
		query, _, _ = strings.Cut(query, "```")
		execute(t, db, query)
	}
}

// After a restore from a backup the cluster decides anew. The relay does not mix the old history with the new.
func TestTheRelayStopsWhereTheClusterHasAnotherHistory(t *testing.T) {
	_, db := startDatabase(t)
	_, api := startNodes(t)
	makeEvents(t, api, 1)
	if err := salesdb.Migrate(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	execute(t, db, `insert into positions values (0, '3.00000000')`)
	copier := salesdb.Copier{API: api, DB: db, Log: slog.New(slog.DiscardHandler), Count: func(int, int, int) {}}
	if err := copier.Run(t.Context()); !errors.Is(err, salesdb.ErrOtherHistory) {
		t.Error(err)
	}
}
