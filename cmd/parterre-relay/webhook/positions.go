package webhook

import (
	"context"
	"database/sql"
	"errors"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
)

// positions are an endpoint's places in the queue.
type positions struct {
	db       *sql.DB
	endpoint string
	began    time.Time // when this process started
	// isWorking is set while the database is known to have no failure of the endpoint.
	isWorking atomic.Bool
}

// offReason returns why the endpoint is switched off; "" = it is on. begun is false for a new endpoint that has to
// wait.
func (p *positions) offReason(ctx context.Context) (reason string, begun bool, err error) {
	err = p.db.QueryRowContext(ctx, `select coalesce(off_reason, '') from webhook_endpoints where endpoint = $1`,
		p.endpoint).Scan(&reason)
	if errors.Is(err, sql.ErrNoRows) {
		return "", false, p.begin(ctx)
	}
	return reason, err == nil, err
}

// begin starts a new endpoint at the changes made since this process began. It waits until the tables have all earlier
// changes. Otherwise the endpoint would get old sales as they are copied.
func (p *positions) begin(ctx context.Context) error {
	return inTransaction(ctx, p.db, withoutFolding, func(tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, `with added as (
				insert into webhook_endpoints (endpoint) select $1::text
				where (select min(complete_until) from positions) >= $2::timestamptz
					and not exists (select 1 from events where changes_revision < revision)
				on conflict do nothing returning endpoint
			) insert into webhook_positions (endpoint, event, revision)
			select a.endpoint, e.event, coalesce((select min(c.revision) - 1 from changes c
				where c.event = e.event and c.at >= $2::timestamptz and c.type != $3::text), e.revision)
			from added a, events e where exists (select 1 from added)
			on conflict do nothing`, p.endpoint, p.began, salesdb.ChangesMissing)
		return err
	})
}

// eventsBehind selects the positions of the endpoint $1 in all events that may have pending changes.
const eventsBehind = `select event, revision, unsent, next_attempt, may_overtake,
		(select changes_revision from events e where e.event = p.event) as copied
	from webhook_positions p where endpoint = $1
	union all
	select event, webhooks_revision, '{}', null, 0, changes_revision from events e
	where changes_revision > webhooks_revision and exists (select 1 from webhook_endpoints where endpoint = $1)
		and (select revision from webhook_positions p where p.endpoint = $1 and p.event = e.event) is null`

// maxDue is how many events one poll finds.
const maxDue = 1000

// due lists the events with changes to send. Events that have failed come last.
func (p *positions) due(ctx context.Context) ([]string, error) {
	return list(ctx, p.db, scanText, `select event from (`+eventsBehind+`) b
		where case when next_attempt > $2 then may_overtake = 1 and copied > revision
			else unsent != '{}' or copied > revision end
		order by next_attempt nulls first limit $3`, p.endpoint, time.Now(), maxDue)
}

// position is an endpoint's place in an event.
type position struct {
	revision    int64 // all later changes are pending
	hasUnsent   bool  // so are some earlier changes
	nextAttempt sql.NullTime
	mayOvertake bool  // later changes need not wait for nextAttempt
	copied      int64 // the event's last revision when the position was loaded
}

func (p *position) isPaused() bool { return p.nextAttempt.Time.After(time.Now()) }

func (p *positions) load(ctx context.Context, event string) (at position, err error) {
	err = p.db.QueryRowContext(ctx, `select coalesce(p.revision, e.webhooks_revision), (p.unsent != '{}') is true,
		p.next_attempt, (p.may_overtake = 1) is true, e.changes_revision
		from events e left join webhook_positions p on p.endpoint = $1 and p.event = e.event where e.event = $2`,
		p.endpoint, event).Scan(&at.revision, &at.hasUnsent, &at.nextAttempt, &at.mayOvertake, &at.copied)
	return at, err
}

// progress is what a turn has achieved.
type progress struct {
	revision     int64
	unsent       []int64
	mayOvertake  bool
	hasFailures  bool // the pause goes on
	isOldestSent bool // the next pause is the shortest again
}

// errResumed means that the position was moved meanwhile, to send changes again.
var errResumed = errors.New("the endpoint was resumed elsewhere")

// save moves a position, and updates its revision and its next attempt.
func (p *positions) save(ctx context.Context, event string, at *position, to progress) error {
	err := p.db.QueryRowContext(ctx, `insert into webhook_positions as p (endpoint, event, revision, unsent, may_overtake)
		values ($1, $2, $4, $5::bigint[]::text, $6::boolean::integer)
		on conflict (endpoint, event) do update set revision = excluded.revision, unsent = excluded.unsent,
			may_overtake = excluded.may_overtake, next_attempt = case when $7 then p.next_attempt end,
			failures = case when $8 then 0 else p.failures end
		where p.revision = $3 returning revision, next_attempt`,
		p.endpoint, event, at.revision, to.revision, to.unsent, to.mayOvertake, to.hasFailures, to.isOldestSent,
	).Scan(&at.revision, &at.nextAttempt)
	if errors.Is(err, sql.ErrNoRows) {
		return errResumed
	}
	return err
}

// longFailure is the length of an outage after which all failed events are retried at once when the endpoint works
// again. It also bounds how often an event is retried that always fails while others do not.
const longFailure = time.Minute

// works notes that the endpoint takes messages.
func (p *positions) works(ctx context.Context) error {
	if p.isWorking.Swap(true) {
		return nil
	}
	err := p.endFailure(ctx)
	if err != nil {
		p.isWorking.Store(false)
	}
	return err
}

func (p *positions) endFailure(ctx context.Context) error {
	var since time.Time
	err := p.db.QueryRowContext(ctx, `update webhook_endpoints e set failing_since = null from webhook_endpoints old
		where e.endpoint = $1 and old.endpoint = $1 and old.failing_since is not null returning old.failing_since`,
		p.endpoint).Scan(&since)
	if errors.Is(err, sql.ErrNoRows) {
		return nil
	}
	if err != nil || time.Since(since) < longFailure {
		return err
	}
	_, err = p.db.ExecContext(ctx, `update webhook_positions set next_attempt = null
		where endpoint = $1 and next_attempt is not null`, p.endpoint)
	return err
}

// failed puts the event's next attempt off, and returns since when the endpoint takes nothing. The pauses differ at
// random: an endpoint that is down would else be asked for all its events at once, and then for long not at all.
// Failures during a pause share that pause.
func (p *positions) failed(ctx context.Context, event string, after int64) (since time.Time, err error) {
	defer p.isWorking.Store(false)
	_, err = p.db.ExecContext(ctx, `insert into webhook_positions as p (endpoint, event, revision, failures, next_attempt)
		values ($1, $2, $3, 1, $4::timestamptz + $5 * interval '1 second')
		on conflict (endpoint, event) do update set failures = p.failures + 1, next_attempt = $4::timestamptz
			+ least($6, $5 * power(2, least(p.failures, 20))) * (0.5 + random() / 2) * interval '1 second'
		where p.next_attempt is null or p.next_attempt <= $4::timestamptz`,
		p.endpoint, event, after, time.Now(), firstPause.Seconds(), lastPause.Seconds())
	if err != nil {
		return since, err
	}
	err = p.db.QueryRowContext(ctx, `update webhook_endpoints set failing_since = coalesce(failing_since, $2)
		where endpoint = $1 returning failing_since`, p.endpoint, time.Now()).Scan(&since)
	return since, err
}

func (p *positions) switchOff(ctx context.Context, reason string) error {
	_, err := p.db.ExecContext(ctx, `update webhook_endpoints set off_at = $2, off_reason = $3 where endpoint = $1`,
		p.endpoint, time.Now(), reason)
	return err
}
