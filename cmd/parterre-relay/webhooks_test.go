//go:build peers

package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-relay/webhook"
)

// receiver is an endpoint that notes what it took.
type receiver struct {
	mu     sync.Mutex
	status map[string]int // answers by event, "" = of all others; 0 = 200
	got    map[string][]int
	ids    []string
	url    string
}

func startReceiver(t *testing.T, status map[string]int) *receiver {
	r := &receiver{status: status, got: map[string][]int{}}
	server := httptest.NewServer(r)
	t.Cleanup(server.Close)
	r.url = server.URL
	return r
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	var body struct {
		Data struct {
			Event    string
			Revision int
		}
	}
	err := json.NewDecoder(request.Body).Decode(&body)
	r.mu.Lock()
	defer r.mu.Unlock()
	status, special := r.status[body.Data.Event]
	if !special {
		status = r.status[""]
	}
	if err != nil || status != 0 {
		w.WriteHeader(max(status, http.StatusBadRequest))
		return
	}
	r.got[body.Data.Event] = append(r.got[body.Data.Event], body.Data.Revision)
	r.ids = append(r.ids, request.Header.Get("Webhook-Id"))
}

// recover makes it take everything from now on.
func (r *receiver) recover() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.status = nil
}

// has reports whether it took exactly the changes from 1 to last of an event, in their order.
func (r *receiver) has(event string, last int) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	want := make([]int, last)
	for i := range want {
		want[i] = i + 1
	}
	return slices.Equal(r.got[event], want)
}

func execute(t *testing.T, db *sql.DB, query string, args ...any) {
	t.Helper()
	if _, err := db.ExecContext(t.Context(), query, args...); err != nil {
		t.Fatal(err)
	}
}

const webhookEvents, webhookChanges = 30, 12

// Endpoints and events that fail hold up no others, and get everything in order once they work.
func TestWebhooksComeInOrderWhateverFails(t *testing.T) {
	db := startSales(t)
	execute(t, db, `insert into events select 'show-' || n, 0, 'hall', '', null, 'CHF', 'on_sale' from generate_series(0, $1::int) n`,
		webhookEvents-1)
	execute(t, db, `update events set changes_revision = revision`)
	execute(t, db, `insert into positions values (0, '1', 'infinity')`)
	picky := startReceiver(t, map[string]int{"show-3": 500})
	down := startReceiver(t, map[string]int{"": 503})
	gone := startReceiver(t, map[string]int{"": 410})
	config := &webhook.Config{GiveUpAfter: time.Hour, Endpoints: []webhook.Endpoint{
		{Name: "picky", URL: picky.url, Private: true},
		{Name: "down", URL: down.url, Private: true},
		{Name: "gone", URL: gone.url, Private: true},
	}}
	ctx, stop := context.WithCancel(t.Context())
	var senders sync.WaitGroup
	defer senders.Wait()
	defer stop()
	for range 2 { // the second waits, so that nothing is sent twice
		sender := webhook.NewSender(config, db, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
		senders.Go(func() { sender.Run(ctx) })
	}
	registered := func() bool {
		var n int
		return db.QueryRowContext(ctx, `select count(*) from webhook_endpoints`).Scan(&n) == nil && n == len(config.Endpoints)
	}
	await(t, "endpoints are registered", registered)
	execute(t, db, `insert into changes select 'show-' || e, r, 'hold.created', now(),
		jsonb_build_object('event', 'show-' || e, 'revision', r) from generate_series(0, $1::int) e, generate_series(1, $2::int) r`,
		webhookEvents-1, webhookChanges)
	execute(t, db, `update events set revision = $1, changes_revision = $1`, webhookChanges)

	wantAll(t, picky, "show-3")
	off := func() bool {
		var reason string
		err := db.QueryRowContext(ctx, `select off_reason from webhook_endpoints where endpoint = 'gone'`).Scan(&reason)
		return err == nil && reason == "the endpoint answered 410 Gone"
	}
	await(t, "the endpoint that is gone is switched off", off)
	for name, r := range map[string]*receiver{"picky": picky, "down": down, "gone": gone} {
		r.recover()
		if err := webhook.Resume(ctx, db, name, "", time.Time{}); err != nil {
			t.Fatal(err)
		}
		wantAll(t, r, "")
	}
	down.mu.Lock()
	clear(down.got)
	down.mu.Unlock()
	if err := webhook.Resume(ctx, db, "down", "show-7", time.Now().Add(-time.Hour)); err != nil {
		t.Fatal(err)
	}
	await(t, "a replay", func() bool { return down.has("show-7", webhookChanges) })
	if len(down.got) != 1 {
		t.Errorf("other events were sent again, too: %v", down.got)
	}
}

func wantAll(t *testing.T, r *receiver, but string) {
	t.Helper()
	for i := range webhookEvents {
		if event := fmt.Sprint("show-", i); event != but {
			await(t, event, func() bool { return r.has(event, webhookChanges) })
		}
	}
}

// startSales starts a database with the relay's tables.
func startSales(t *testing.T) *sql.DB {
	t.Helper()
	_, db := startDatabase(t)
	if err := salesdb.Migrate(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	return db
}

// copiedUpTo writes an event's row as the copier does.
func copiedUpTo(t *testing.T, db *sql.DB, event string, revision int) {
	t.Helper()
	execute(t, db, `insert into events (event, revision, changes_revision, chart, name, currency, state)
		values ($1, $2, $2, 'hall', '', 'CHF', 'on_sale')
		on conflict (event) do update set revision = $2, changes_revision = $2`, event, revision)
}

// awaitPosition waits until the endpoint named shop has all changes of an event up to a revision.
func awaitPosition(t *testing.T, db *sql.DB, event string, want int) {
	t.Helper()
	await(t, "the endpoint is past what changed", func() bool {
		var revision int
		err := db.QueryRowContext(t.Context(), `select coalesce(p.revision, e.webhooks_revision) from events e
			join webhook_endpoints w on w.endpoint = 'shop' left join webhook_positions p using (endpoint, event)
			where event = $1 and coalesce(p.unsent, '{}') = '{}'`, event).Scan(&revision)
		return err == nil && revision == want
	})
}

// startSender sends to an endpoint named shop until the test ends.
func startSender(t *testing.T, db *sql.DB, r *receiver, types ...string) *prometheus.Registry {
	t.Helper()
	return startSenderTo(t, db, webhook.Endpoint{URL: r.url, Types: types})
}

func startSenderTo(t *testing.T, db *sql.DB, endpoint webhook.Endpoint) *prometheus.Registry {
	t.Helper()
	endpoint.Name, endpoint.Private = "shop", true
	config := &webhook.Config{GiveUpAfter: 48 * time.Hour, Endpoints: []webhook.Endpoint{endpoint}}
	registry := prometheus.NewRegistry()
	sender := webhook.NewSender(config, db, slog.New(slog.DiscardHandler), registry)
	ctx, stop := context.WithCancel(t.Context())
	var sending sync.WaitGroup
	sending.Go(func() { sender.Run(ctx) })
	t.Cleanup(func() { stop(); sending.Wait() })
	return registry
}

func TestAnEndpointThatFailsForDaysIsSwitchedOff(t *testing.T) {
	db := startSales(t)
	copiedUpTo(t, db, "show", 1)
	execute(t, db, `insert into changes values ('show', 1, 'hold.created', now(), '{"event": "show", "revision": 1}')`)
	execute(t, db, `insert into webhook_endpoints values ('shop', now() - interval '3 days')`)
	registry := startSender(t, db, startReceiver(t, map[string]int{"": 503}))
	await(t, "the metric says that the endpoint is off", func() bool { return gauge(t, registry, "endpoint_off", "shop") == 1 })
}

// gauge returns a metric of an endpoint, or -1 if there is none.
func gauge(t *testing.T, registry *prometheus.Registry, name, endpoint string) float64 {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.Metric {
			if f.GetName() == "parterre_relay_webhook_"+name && (len(m.Label) == 0 || m.Label[0].GetValue() == endpoint) {
				return m.GetGauge().GetValue()
			}
		}
	}
	return -1
}

// When an endpoint works again after a long failure, all its events are retried at once.
func TestARecoveredEndpointGetsPendingChanges(t *testing.T) {
	db := startSales(t)
	for event, next := range map[string]string{"due": "now()", "late": "now() + interval '1 day'"} {
		copiedUpTo(t, db, event, 1)
		execute(t, db, `insert into changes values ($1, 1, 'hold.created', now(), jsonb_build_object('event', $1::text, 'revision', 1))`,
			event)
		execute(t, db, `insert into webhook_positions values ('shop', $1, 0, 12, `+next+`)`, event)
	}
	execute(t, db, `insert into webhook_endpoints values ('shop', now() - interval '1 hour')`)
	shop := startReceiver(t, nil)
	startSender(t, db, shop)
	await(t, "what was put off until tomorrow is sent", func() bool { return shop.has("late", 1) })
}

// Both programs may be started together on an empty database: what was sold before is copied, and not sent.
func TestANewEndpointGetsNothingFromBefore(t *testing.T) {
	db, shop := startSales(t), startReceiver(t, nil)
	execute(t, db, `create table attempts ();
		create function note() returns trigger language plpgsql
			as 'begin insert into attempts default values; return null; end';
		create trigger note after insert on webhook_endpoints for each statement execute function note()`)
	startSender(t, db, shop)
	await(t, "the sender tries to begin before anything is copied", func() bool {
		var tried bool
		return db.QueryRowContext(t.Context(), `select count(*) > 0 from attempts`).Scan(&tried) == nil && tried
	})
	execute(t, db, `insert into positions values (0, '1')`)
	change := func(revision int, at string) {
		t.Helper()
		execute(t, db, `insert into events values ('show', $1, 'hall', '', null, 'CHF', 'on_sale') on conflict (event)
			do update set revision = $1`, revision)
		execute(t, db, `insert into changes values ('show', $1::bigint, 'order.confirmed', now() - $2::interval,
			jsonb_build_object('event', 'show', 'revision', $1::bigint))`, revision, at)
		execute(t, db, `update events set changes_revision = revision`)
	}
	change(0, "1 hour")
	change(1, "1 hour")
	change(2, "0")
	execute(t, db, `update positions set complete_until = now()`)
	change(3, "0")
	await(t, "what was sold since", func() bool {
		shop.mu.Lock()
		defer shop.mu.Unlock()
		return len(shop.got["show"]) == 2
	})
	shop.mu.Lock()
	defer shop.mu.Unlock()
	if !slices.Equal(shop.got["show"], []int{2, 3}) {
		t.Errorf("it got %v", shop.got["show"])
	}
}

// An endpoint that was down for longer than changes are kept is told which changes are missing, whatever types it asks
// for.
func TestAnEndpointIsToldWhatItWillNotGet(t *testing.T) {
	db := startSales(t)
	copiedUpTo(t, db, "show", 6)
	execute(t, db, `insert into changes select 'show', r, 'hold.created', now(), '{}' from generate_series(5, 6) r`)
	execute(t, db, `insert into webhook_endpoints values ('shop')`)
	execute(t, db, `insert into webhook_positions values ('shop', 'show', 1)`)
	shop := startReceiver(t, nil)
	startSender(t, db, shop, "order.confirmed")
	awaitPosition(t, db, "show", 6)
	shop.mu.Lock()
	defer shop.mu.Unlock()
	if !slices.Equal(shop.got["show"], []int{4}) {
		t.Errorf("it got %v, want word that all up to 4 is missing", shop.got)
	}
}
