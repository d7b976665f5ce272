//go:build peers

package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-relay/webhook"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/testbuild"
)

var (
	pastEvents = flag.Int("past-events", 100, "deleted events in the database of a relay that rejoins")
	liveEvents = flag.Int("live-events", 3, "events in the cluster that a relay rejoins")
)

const skippedRevisions = 1 << 32

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func errorOf[T any](_ T, err error) error { return err }

// site is a node that can be restored, and a relay's database.
type site struct {
	t                     *testing.T
	dsn, url, key, backup string
	db                    *sql.DB
	node                  *nodes.Node
	api                   *client.Client
}

func startSite(t *testing.T) *site {
	s := &site{t: t}
	s.dsn, s.db = startDatabase(t)
	must(t, salesdb.Migrate(t.Context(), s.db))
	s.startNode()
	return s
}

func (s *site) startNode() {
	t := s.t
	cluster, err := nodes.Start(nodes.Options{Binary: testbuild.Program(t, "parterre"), Dir: t.TempDir(), Count: 1})
	must(t, err)
	t.Cleanup(func() { _ = cluster.Close() })
	s.node, s.url = cluster.Nodes[0], cluster.Endpoints()[0]
	s.api, err = client.New(client.Options{Endpoints: cluster.Endpoints()})
	must(t, err, cluster.WaitReady(t.Context()))
	t.Cleanup(s.api.Close)
}

func (s *site) backUp() {
	s.backup = s.t.TempDir()
	must(s.t, s.node.Stop(s.t.Context()), os.CopyFS(s.backup, os.DirFS(s.node.Dir)))
	must(s.t, s.node.Start(), s.node.WaitReady(s.t.Context()))
}

func (s *site) restore() {
	ctx := s.t.Context()
	must(s.t, s.node.Kill(), os.RemoveAll(s.node.Dir))
	restore := exec.CommandContext(ctx, s.node.Binary(), "restore", "--from", s.backup, "--node", "n1", "--data", s.node.Dir)
	if out, err := restore.CombinedOutput(); err != nil {
		s.t.Fatalf("%v: %s", err, out)
	}
	must(s.t, s.node.Start(), s.node.WaitReady(ctx))
}

func (s *site) start(args ...string) *relay {
	return startRelay(s.t, append(args, "--database", s.dsn, "--endpoints", s.url)...)
}

// run runs a command of the relay to its end, which must print a message. It returns the standard output.
func (s *site) run(message string, args ...string) (string, error) {
	s.t.Helper()
	binary, err := os.Executable()
	must(s.t, err)
	var messages strings.Builder
	cmd := exec.CommandContext(s.t.Context(), binary, append(args, "--database", s.dsn, "--endpoints", s.url)...)
	cmd.Env, cmd.Stderr = append(os.Environ(), asRelay+"=1", cli.KeyVariable+"="+s.key), &messages
	began := time.Now()
	out, err := cmd.Output()
	s.t.Logf("%v took %v: %+v", args, time.Since(began), cmd.ProcessState.SysUsage())
	if !strings.Contains(messages.String(), message) {
		s.t.Fatalf("%v: %v: %s, want %q", args, err, &messages, message)
	}
	return string(out), err
}

// fingerprint returns a hash of all tables that a rejoin writes, without the column that a running sender writes.
func (s *site) fingerprint() (hashes string) {
	for _, table := range []string{"positions", "events", "orders", "tickets", "changes", "sales_totals"} {
		var hash string
		query := `select coalesce(sum(hashtext((to_jsonb(t) - 'webhooks_revision')::text)), 0) from ` + table + ` t`
		must(s.t, s.db.QueryRowContext(s.t.Context(), query).Scan(&hash))
		hashes += hash + " "
	}
	return hashes
}

func (s *site) plans(want map[string]int) {
	s.t.Helper()
	before, got := s.fingerprint(), map[string]int{}
	out, err := s.run("add --yes", "rejoin")
	must(s.t, err)
	for line := range strings.Lines(out) {
		var d salesdb.Difference
		must(s.t, json.Unmarshal([]byte(line), &d))
		got[strings.TrimSpace(d.Event+" "+d.What+" "+d.Reference)]++
	}
	if isChanged := s.fingerprint() != before; isChanged || !maps.Equal(got, want) {
		s.t.Errorf("the plan is %v, want %v; it has changed tables: %v", got, want, isChanged)
	}
}

func (s *site) refuses(message string, args ...string) {
	s.t.Helper()
	before := s.fingerprint()
	if _, err := s.run(message, args...); err == nil || s.fingerprint() != before {
		s.t.Errorf("%s: the command has succeeded, or has changed tables", message)
	}
}

func seats(labels ...string) *client.Selection { return &client.Selection{Seats: labels} }

func (s *site) sell(event, reference string, labels ...string) *client.Order {
	s.t.Helper()
	o, err := s.api.Sell(s.t.Context(), event, client.SaleRequest{Reference: reference, Selection: *seats(labels...)})
	must(s.t, err)
	return o
}

func (s *site) swap(o *client.Order, from, to string) {
	s.t.Helper()
	request := client.OrderChangeRequest{Swap: map[string]string{from: to}}
	must(s.t, errorOf(s.api.ChangeOrder(s.t.Context(), o.Event, o.Order, request)))
}

func (s *site) create(event string) {
	must(s.t, errorOf(s.api.PutEvent(s.t.Context(), event, client.Settings{
		Chart: "hall", Currency: "CHF", Prices: map[string]int64{"1": 1000, "2": 500}, State: "on_sale",
	})))
}

func (s *site) resume(event string) {
	must(s.t, errorOf(s.api.PatchEvent(s.t.Context(), event, client.Settings{State: "on_sale"})))
}

// awaitCopy waits until the running copier has all changes.
func (s *site) awaitCopy() {
	for e, err := range s.api.AllEvents(s.t.Context()) {
		must(s.t, err, (&salesdb.Copier{API: s.api, DB: s.db}).Await(s.t.Context(), e.Event))
	}
}

func (s *site) copyAll() {
	copier := s.start("postgres")
	s.awaitCopy()
	copier.Kill()
}

// agrees compares the valid tickets and the takings of some events with the cluster, and the totals with the tickets.
func (s *site) agrees(events ...string) {
	s.t.Helper()
	for _, event := range events {
		core, tables := totalsOfCore(s.t, s.api, event), totalsOfTables(s.t, s.db, event)
		if core.tickets != tables.tickets || core.takings != tables.takings {
			s.t.Errorf("%s: the core has %+v, the tables %+v", event, core, tables)
		}
	}
	wantCount(s.t, s.db, 0, `select count(*) from (select 1 from (
			select event, floor(extract(epoch from at) / 900) * 900 as quarter, tickets, amount from takings
			where order_id != 'old'
			union all select event, quarter, tickets_returned - tickets_sold, -takings from sales
		) both_sides group by event, quarter having sum(tickets) != 0 or sum(amount) != 0) wrong`)
}

// addHistory adds an old order to deleted events, to an event whose deletion was missed, and to namesakes of events.
// A node deletes no event on its first day.
func (s *site) addHistory(namesakes ...string) {
	execute(s.t, s.db, `insert into events (event, revision, chart, name, starts_at, currency, state)
		select 'past-' || n, -1, 'hall', '', now() - interval '1 year', 'CHF', case n when 0 then 'paused' else 'deleted' end
		from generate_series(0, $1::int) n`, *pastEvents)
	execute(s.t, s.db, `insert into orders select event, 'old', '', 'old', 'confirmed', now() - interval '1 year'
		from events where event like 'past-%' or event = any($1)`, namesakes)
	execute(s.t, s.db, `insert into tickets select event, 'old', 'old-1', 'seat', 'A-1-1', '1', 100, confirmed_at
		from orders where order_id = 'old'`)
	execute(s.t, s.db, `analyze`)
}

// killRejoinAt kills a rejoin while it waits to write an event.
func (s *site) killRejoinAt(event string) {
	ctx := s.t.Context()
	tx, err := s.db.BeginTx(ctx, nil)
	must(s.t, err)
	must(s.t, errorOf(tx.ExecContext(ctx, `set local idle_in_transaction_session_timeout = 0`)),
		errorOf(tx.ExecContext(ctx, `select 1 from events where event = $1 for update`, event)))
	rejoin := s.start("rejoin", "--yes")
	await(s.t, "the rejoin waits", func() (isWaiting bool) {
		must(s.t, s.db.QueryRowContext(ctx, `select exists (select 1 from pg_stat_activity
			where datname = current_database() and wait_event_type = 'Lock')`).Scan(&isWaiting))
		return isWaiting
	})
	rejoin.Kill()
	must(s.t, tx.Rollback())
}

func TestRejoinKeepsTheHistoryAndAgreesWithTheCluster(t *testing.T) {
	s, ctx, show := startSite(t), t.Context(), eventName(0)
	makeEvents(t, s.api, *liveEvents)
	for i := 2; i < *liveEvents; i++ {
		s.sell(eventName(i), "kept", "A-1-1")
	}
	cancelled, split := s.sell(show, "cancelled", "A-1-1"), s.sell(show, "split", "A-1-2", "A-1-3")
	swapped, repeated := s.sell(show, "swapped", "A-1-4"), s.sell(show, "repeated", "A-1-5")
	hold, err := s.api.Hold(ctx, show, client.HoldRequest{Selection: *seats("A-1-6")})
	must(t, err)
	s.backUp()
	s.sell(show, "lost", "A-1-7")
	s.sell("show-1", "lost", "A-1-1")
	must(t, errorOf(s.api.CancelOrder(ctx, show, cancelled.Order)),
		errorOf(s.api.SplitOrder(ctx, show, split.Order, client.OrderSplitRequest{Tickets: []string{split.Places[0].Ticket}})),
		errorOf(s.api.Confirm(ctx, show, client.ConfirmRequest{Hold: hold.Hold, Reference: "first"})))
	s.swap(swapped, "A-1-4", "A-2-4")
	s.swap(swapped, "A-2-4", "A-1-4")
	s.swap(repeated, "A-1-5", "A-2-5")
	s.create("late")
	s.sell("late", "lost", "A-1-1")
	s.copyAll()
	s.addHistory("show-1", "late")
	execute(t, s.db, `update events set created_at = null; delete from changes where event = 'late' and revision = 0`)
	execute(t, s.db, `update events set state = 'deleted' where event = 'show-2'`)

	s.restore()
	s.resume(show)
	must(t, errorOf(s.api.Confirm(ctx, show, client.ConfirmRequest{Hold: hold.Hold, Reference: "second"})))
	s.swap(repeated, "A-1-5", "A-2-5")
	s.swap(repeated, "A-2-5", "A-1-5")
	s.sell(show, "new", "A-1-7")
	if _, err := s.run("parterre-relay rejoin", "postgres"); err == nil {
		t.Error("the copier has not failed")
	}
	s.plans(map[string]int{
		"late event_missing": 1, "late order_lost lost": 1, "late sale_lost lost": 1, "late order_unclear old": 1,
		"past-0 event_missing": 1, "past-0 orders_not_compared": 1, "show-2 deletion_lost": 1,
		"show-0 changes_lost": 1, "show-0 order_lost lost": 1, "show-0 sale_lost lost": 1, "show-0 end_lost cancelled": 1,
		"show-0 end_lost split": 1, "show-0 order_lost split": 1, "show-0 sale_lost split": 1,
		"show-0 order_lost first": 1, "show-0 sale_lost first": 1,
		"show-0 end_lost swapped": 1, "show-0 sale_and_end_lost swapped": 1, "show-0 sale_lost swapped": 1,
		"show-1 changes_lost": 1, "show-1 order_lost lost": 1, "show-1 sale_lost lost": 1,
	})
	for _, event := range []string{"late", show} {
		s.killRejoinAt(event)
		s.refuses("parterre-relay rejoin", "postgres")
	}
	must(t, errorOf(s.run("Done", "rejoin", "--yes")), errorOf(s.run("nothing to do", "rejoin", "--yes")))
	s.agrees(show, "show-2")
	wantCount(t, s.db, *liveEvents, `select count(*) from events where state != 'deleted'`)
	wantCount(t, s.db, *pastEvents+3, `select count(*) from tickets where order_id = 'old' and cancelled_at is null`)
	wantCount(t, s.db, 6, `select count(*) from tickets where cancelled_why = 'lost'`)
	wantCount(t, s.db, 0, `select sum(amount) from takings where event in ('late', 'show-1') and order_id != 'old'`)
	wantCount(t, s.db, 2, `select count(*) from orders where reference in ('second', 'cancelled') and state = 'confirmed'`)

	must(t, errorOf(s.api.CancelOrder(ctx, show, cancelled.Order)))
	s.swap(swapped, "A-1-4", "A-2-4")
	s.copyAll()
	s.agrees(show)
	wantCount(t, s.db, 1, `select count(*) from changes where body->>'reference' = 'new'`)
	wantDocumented(t, s.db)
}

// awaitLast waits until the latest messages of an event have some revisions.
func (r *receiver) awaitLast(t *testing.T, event string, revisions ...int) {
	t.Helper()
	await(t, fmt.Sprint("the webhooks ", revisions, " of ", event), func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		got := r.got[event]
		return slices.Equal(got[max(0, len(got)-len(revisions)):], revisions)
	})
}

func TestRejoinLetsWebhooksGoOnAlsoIfRevisionsAreReused(t *testing.T) {
	s, show := startSite(t), eventName(0)
	makeEvents(t, s.api, 1)
	s.sell(show, "kept", "A-1-1")
	s.backUp()
	s.sell(show, "lost", "A-1-2")
	s.create("late")
	endpoint := startReceiver(t, nil)
	execute(t, s.db, `insert into webhook_endpoints values ('shop')`)
	startSender(t, s.db, endpoint)
	s.copyAll()
	s.restore()
	s.resume(show)
	must(t, errorOf(s.run("Done", "rejoin", "--yes")))
	s.sell(show, "lost", "A-1-2")
	s.copyAll()
	const gap = skippedRevisions + 1
	endpoint.awaitLast(t, show, 2, gap, gap+1, gap+2, gap+3)
	endpoint.awaitLast(t, "late", 0, 1)
	wantCount(t, s.db, 2, `select count(*) from changes where type = 'changes.missing'`)

	s.create("late")
	s.sell("late", "lost", "A-1-1")
	s.sell("late", "lost", "A-1-2")
	s.copyAll()
	s.agrees("late")
	endpoint.awaitLast(t, "late", 1, 0, 1, 2)

	s.restore() // the same backup again
	s.create("late")
	s.sell("late", "new", "A-1-3")
	s.plans(map[string]int{
		"late event_missing": 1, "late revisions_reused": 1, "late order_lost lost": 2, "late sale_lost lost": 2,
		"show-0 changes_lost": 1, "show-0 revisions_reused": 1, "show-0 order_lost lost": 1, "show-0 sale_lost lost": 1,
	})
	must(t, errorOf(s.run("Done", "rejoin", "--yes")))
	s.copyAll()
	s.agrees(show, "late")
	endpoint.awaitLast(t, show, gap+3, gap, gap+1)
	endpoint.awaitLast(t, "late", 2, 0, 1)
	endpoint.awaitIDs(t, "late-", "0 1 0-r1 1-r1 2 0-r2 1-r2")
}

// awaitIDs waits until the ids with a prefix have some endings, apart from repeated attempts.
func (r *receiver) awaitIDs(t *testing.T, prefix, want string) {
	t.Helper()
	await(t, "the ids "+want, func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		var got []string
		for _, id := range r.ids {
			if ending, has := strings.CutPrefix(id, prefix); has {
				got = append(got, ending)
			}
		}
		return strings.Join(slices.Compact(got), " ") == want
	})
}

func TestWebhooksGoOnAfterAShopsRecovery(t *testing.T) {
	s, ctx := startSite(t), t.Context()
	makeEvents(t, s.api, 1)
	s.backUp()
	endpoint := startReceiver(t, nil)
	execute(t, s.db, `insert into webhook_endpoints values ('shop')`)
	startSender(t, s.db, endpoint)
	for _, event := range []string{"before", "after"} {
		s.create(event)
		s.sell(event, "lost", "A-1-1")
		s.copyAll()
		awaitPosition(t, s.db, event, 1)
	}
	s.restore()
	s.create("before")
	must(t, salesdb.WriteTo(s.db)(ctx, func(tx *sql.Tx) error { return salesdb.ForgetEvent(ctx, tx, "after") }),
		(&salesdb.Copier{API: s.api, DB: s.db}).Rejoin(ctx))
	endpoint.awaitIDs(t, "after-", "0 1 2")
	s.create("after")
	s.sell("before", "new", "A-1-2")
	s.sell("after", "new", "A-1-2")
	s.copyAll()
	endpoint.awaitIDs(t, "before-", "0 1 0-r1 1-r1")
	endpoint.awaitIDs(t, "after-", "0 1 2 0-r1 1-r1")
	wantCount(t, s.db, 2, `select count(*) from changes where body->>'reference' = 'new'`)
}

func TestAShopsRecoveryKeepsALastChangeThatTheClusterHas(t *testing.T) {
	s, show := startSite(t), eventName(0)
	copier := &salesdb.Copier{API: s.api, DB: s.db}
	makeEvents(t, s.api, 1)
	s.backUp()
	s.sell(show, "kept", "A-1-1")
	s.create("late")
	s.sell("late", "lost", "A-1-1")
	s.copyAll()
	must(t, copier.Rejoin(t.Context()))
	wantCount(t, s.db, 2, `select count(*) from changes where type = 'order.confirmed'`)
	wantCount(t, s.db, 0, `select count(*) from rewinds`)

	s.restore()
	s.create("late")
	s.sell("late", "new", "A-1-2") // it has the revision of the lost sale
	must(t, copier.Rejoin(t.Context()))
	wantCount(t, s.db, 0, `select count(*) from changes where body->>'reference' = 'lost'`)
}

func TestRejoinIsNotUndoneByAWebhookThatWasUnderWay(t *testing.T) {
	s := startSite(t)
	makeEvents(t, s.api, 1)
	s.backUp()
	s.create("late")
	s.sell("late", "lost", "A-1-1")
	s.copyAll()
	s.restore()
	s.create("late")
	s.sell("late", "new", "A-1-1")
	rejoining, finish := context.WithCancel(t.Context())
	defer finish()
	in := startInbox(t, func(*client.Change) bool {
		<-rejoining.Done()
		return true
	})
	execute(t, s.db, `insert into webhook_endpoints values ('shop')`)
	startSenderTo(t, s.db, webhook.Endpoint{URL: in.url, Types: []string{client.ChangeOrderConfirmed}})
	await(t, "the lost sale is under way", func() bool { return in.attempts.Load() > 0 })
	must(t, errorOf(s.run("Done", "rejoin", "--yes", "--same-cluster")))
	finish()
	s.copyAll()
	await(t, "the new sale", func() bool {
		return slices.ContainsFunc(in.accepted(), func(c client.Change) bool { return c.Reference == "new" })
	})
}

func TestRejoinRefusesTheWrongClusterKeyOrDatabase(t *testing.T) {
	s, ctx := startSite(t), t.Context()
	makeEvents(t, s.api, 2)
	s.sell("show-0", "kept", "A-1-1")
	s.backUp()
	s.copyAll()

	other := *s
	other.startNode()
	other.refuses("has no events", "rejoin", "--yes", "--same-cluster")
	makeEvents(t, other.api, 2)
	other.sell("show-0", "kept", "A-1-1")
	other.refuses("no restore or recovery", "rejoin", "--yes", "--same-cluster")
	other.backUp()
	other.restore()
	other.refuses("no order of the database", "rejoin", "--yes")
	must(t, errorOf(other.run("add --yes", "rejoin", "--same-cluster")))

	plan, err := (&salesdb.Copier{API: other.api, DB: s.db}).PlanRejoin(ctx, func(salesdb.Difference) error { return nil })
	must(t, err)
	s.sell("show-0", "later", "A-1-2")
	s.copyAll()
	if before := s.fingerprint(); plan.CarryOut(ctx) == nil || s.fingerprint() != before {
		t.Error("a plan was carried out while a copier followed the former cluster")
	}

	s.restore()
	execute(t, s.db, `create table shop_schema_version ()`)
	s.refuses("parterre-shop recover", "rejoin", "--yes")
	execute(t, s.db, `drop table shop_schema_version`)
	narrow, err := s.api.PutKey(ctx, "narrow", client.KeySettings{Roles: []string{"seller"}, Events: []string{"show-0"}})
	must(t, err)
	s.key = narrow.Secret
	s.refuses("show-1: the key narrow cannot see it", "rejoin", "--yes")
}
