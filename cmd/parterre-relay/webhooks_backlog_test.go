//go:build peers

package main

import (
	"database/sql"
	"encoding/json"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/webhook"
	"github.com/parterre/parterre/httpapi/client"
)

// inbox is an endpoint that keeps the changes which a function accepts.
type inbox struct {
	url      string
	attempts atomic.Int64
	mu       sync.Mutex
	changes  []client.Change
}

func startInbox(t *testing.T, accepts func(*client.Change) bool) *inbox {
	in := &inbox{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		in.attempts.Add(1)
		var body struct{ Data client.Change }
		if json.NewDecoder(r.Body).Decode(&body) != nil || !accepts(&body.Data) || r.Context().Err() != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		in.mu.Lock()
		defer in.mu.Unlock()
		in.changes = append(in.changes, body.Data)
	}))
	t.Cleanup(server.Close)
	in.url = server.URL
	return in
}

func (in *inbox) accepted() []client.Change {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.changes
}

func (in *inbox) await(t *testing.T, count int) {
	t.Helper()
	await(t, "messages arrive", func() bool { return len(in.accepted()) >= count })
}

// startQueue starts a database that knows the endpoint named shop.
func startQueue(t *testing.T) *sql.DB {
	db := startSales(t)
	execute(t, db, `insert into webhook_endpoints values ('shop')`)
	return db
}

// addChanges adds changes of an hour ago to the event named show. In the order's id, %s stands for the revision.
func addChanges(t *testing.T, db *sql.DB, first, last int, kind, order string) {
	t.Helper()
	execute(t, db, `insert into changes select 'show', r, $3::text, now() - interval '1 hour',
		jsonb_build_object('event', 'show', 'revision', r, 'type', $3::text, 'order', format($4::text, r))
		from generate_series($1::bigint, $2::bigint) r`, first, last, kind, order)
	copiedUpTo(t, db, "show", last)
}

func awaitTrue(t *testing.T, db *sql.DB, query string) {
	t.Helper()
	await(t, query, func() (holds bool) { return db.QueryRowContext(t.Context(), query).Scan(&holds) == nil && holds })
}

func resume(t *testing.T, db *sql.DB, since time.Time) {
	t.Helper()
	if err := webhook.Resume(t.Context(), db, "shop", "", since); err != nil {
		t.Fatal(err)
	}
}

const isEventPaused = `select retry_at > now() and may_overtake = 0 from webhook_positions where endpoint = 'shop'`

func TestAFailingOrderHoldsUpOthersOnlyWhenTooMuchWaits(t *testing.T) {
	db := startQueue(t)
	var isMended atomic.Bool
	in := startInbox(t, func(c *client.Change) bool { return c.Revision != 0 || isMended.Load() })
	addChanges(t, db, 0, 1, "order.changed", "bad")
	execute(t, db, `insert into webhook_positions values ('shop', 'show', -1, 20)`) // the next pause is minutes
	registry := startSenderTo(t, db, webhook.Endpoint{URL: in.url, Concurrency: 8})
	awaitTrue(t, db, `select unsent = '{0,1}' from webhook_positions`)
	addChanges(t, db, 2, 1201, "order.confirmed", "%s")
	in.await(t, 1200)

	addChanges(t, db, 1202, 2199, "order.changed", "bad")
	addChanges(t, db, 2200, 2200, "order.confirmed", "late")
	awaitTrue(t, db, isEventPaused)
	await(t, "the backlog is counted", func() bool { return gauge(t, registry, "backlog_messages", "shop") == 1001 })
	if n := in.attempts.Load(); n != 1201 {
		t.Errorf("%d attempts, want one for each order but the last", n)
	}
	isMended.Store(true)
	resume(t, db, time.Time{})
	await(t, "the last order arrives", func() bool {
		return slices.ContainsFunc(in.accepted(), func(c client.Change) bool { return c.Order == "late" })
	})
	in.await(t, 1210)
	arrivals := in.accepted()
	wantSequences(t, arrivals, len(arrivals))
	if arrivals[1200].Revision != 0 {
		t.Errorf("the failed order goes on with change %d", arrivals[1200].Revision)
	}
}

func TestASlowRequestDelaysNeitherNewOrdersNorRetries(t *testing.T) {
	db := startQueue(t)
	var hasFailed atomic.Bool
	in := startInbox(t, func(c *client.Change) bool {
		if c.Revision == 0 {
			<-t.Context().Done()
		}
		return hasFailed.Swap(true)
	})
	addChanges(t, db, 0, 0, "order.confirmed", "slow")
	startSenderTo(t, db, webhook.Endpoint{URL: in.url, Concurrency: 4})
	await(t, "the slow request", func() bool { return in.attempts.Load() > 0 })
	addChanges(t, db, 1, 50, "order.confirmed", "%s")
	awaitTrue(t, db, `select revision = 50 and unsent = '{0}' from webhook_positions`)
}

func TestTheSenderShowsACopyThatIsBehind(t *testing.T) {
	db := startQueue(t)
	execute(t, db, `insert into positions (partition_number, position) values (7, '0')`)
	in := startInbox(t, func(*client.Change) bool { return true })
	registry := startSenderTo(t, db, webhook.Endpoint{URL: in.url})
	awaitLag := func(hours float64) {
		t.Helper()
		await(t, "the lag is shown", func() bool {
			return math.Floor(gauge(t, registry, "copy_lag_seconds", "")/3600) == hours
		})
	}
	awaitLag(0) // not the time since 1970
	execute(t, db, `update positions set complete_until = now() - interval '1 hour' * partition_number`)
	awaitLag(7)
	execute(t, db, `update positions set complete_until = now()`)
	awaitLag(0)
}

func TestAReceiverThatIsDownIsSparedAndItsBacklogShown(t *testing.T) {
	db := startQueue(t)
	var isUp atomic.Bool
	in := startInbox(t, func(*client.Change) bool { return isUp.Load() })
	addChanges(t, db, 0, 199, "hold.created", "%s")
	addChanges(t, db, 200, 699, "order.confirmed", "%s")
	execute(t, db, `insert into webhook_endpoints values ('former')`)
	execute(t, db, `insert into webhook_positions values ('shop', 'show', -1, 20)`) // the next pause is minutes
	registry := startSenderTo(t, db, webhook.Endpoint{URL: in.url, Concurrency: 32, Types: []string{"order.confirmed"}})
	awaitBacklog := func(endpoint string, messages float64) {
		t.Helper()
		await(t, "the backlog of "+endpoint, func() bool {
			age := gauge(t, registry, "backlog_seconds", endpoint)
			return gauge(t, registry, "backlog_messages", endpoint) == messages && (age >= 3600) == (messages > 0)
		})
	}
	awaitTrue(t, db, isEventPaused)
	addChanges(t, db, 700, 799, "order.confirmed", "%s")
	awaitBacklog("shop", 600)
	awaitBacklog("former", 800)
	deleteOldChanges(t, db)
	wantCount(t, db, 800, `select count(*) from changes`)
	if n := in.attempts.Load(); n > 100 {
		t.Errorf("the receiver got %d requests", n)
	}
	isUp.Store(true)
	resume(t, db, time.Time{})
	if err := webhook.Remove(t.Context(), db, "former"); err != nil {
		t.Fatal(err)
	}
	awaitBacklog("shop", 0)
	awaitBacklog("former", 0)
	awaitTrue(t, db, `select count(*) = 0 from webhook_positions`)
	wantSequences(t, in.accepted(), 600)

	resume(t, db, time.Now().Add(-2*time.Hour)) // a position without a row moves back, too
	in.await(t, 1200)
	wantSequences(t, in.accepted()[600:], 600)
	awaitTrue(t, db, `select count(*) = 0 from webhook_positions`)
	deleteOldChanges(t, db)
	wantCount(t, db, 0, `select count(*) from changes`)
}

// deleteOldChanges runs the statement of the guide, for changes of any age.
func deleteOldChanges(t *testing.T, db *sql.DB) {
	t.Helper()
	text, err := os.ReadFile("../../docs/how-to/api/webhooks.md")
	if err != nil {
		t.Fatal(err)
	}
	_, statement, _ := strings.Cut(string(text), "```sql\n")
	statement, _, _ = strings.Cut(statement, "```")
	execute(t, db, strings.Replace(statement, "90 days", "0 days", 1))
}

// A new event and its namesake begin at any revision. Only deleted rows are missing, wherever they were.
func TestOnlyDeletedChangesAreReportedAsMissing(t *testing.T) {
	db := startQueue(t)
	in := startInbox(t, func(*client.Change) bool { return true })
	addChanges(t, db, 70, 70, "event.created", "")
	addChanges(t, db, 71, 71, "event.deleted", "")
	startSenderTo(t, db, webhook.Endpoint{URL: in.url})
	awaitPosition(t, db, "show", 71)
	awaitTrue(t, db, `select count(*) = 0 from webhook_positions`)
	addChanges(t, db, 500, 500, "event.created", "")
	addChanges(t, db, 503, 503, "order.confirmed", "a")
	copiedUpTo(t, db, "show", 505)
	awaitPosition(t, db, "show", 505)
	awaitTrue(t, db, `select count(*) = 0 from webhook_positions`)
	execute(t, db, `insert into webhook_positions (endpoint, event, revision, unsent) values ('shop', 'show', 505, '{501}')`)
	in.await(t, 7)
	var missing []uint64
	for _, c := range in.accepted() {
		if c.Type == "changes.missing" {
			missing = append(missing, c.Revision)
		}
	}
	if !slices.Equal(missing, []uint64{502, 505, 501}) {
		t.Errorf("changes are said to be missing up to %v", missing)
	}
}
