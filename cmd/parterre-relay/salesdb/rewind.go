package salesdb

import (
	"context"
	"database/sql"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// rewind deletes an event's changes after a revision, if it has any, since a restored cluster gives their numbers to
// other changes. Webhooks go on from there. Each endpoint's position is written, so that a sender which has read the
// former changes cannot move it.
func (r *rows) rewind(event string, revision int64) error {
	p, err := r.progressOf(event)
	if err != nil {
		return err
	}
	if p.changes <= revision {
		return nil
	}
	err = r.exec(`insert into rewinds (event, number, first_revision, last_revision)
		values ($1, (select count(*) + 1 from rewinds where event = $1), $2, $3)`, event, revision+1, p.changes)
	if err != nil {
		return err
	}
	for _, statement := range []string{
		`update events set revision = $2, changes_revision = $2,
			webhooks_revision = case when webhooks_revision > $2 then $2 else webhooks_revision end where event = $1`,
		`insert into webhook_positions as p (endpoint, event, revision, rewind)
			select endpoint, event, webhooks_revision, (select count(*) from rewinds where event = $1)
			from webhook_endpoints, events where event = $1
			on conflict (endpoint, event) do update set rewind = excluded.rewind,
				revision = case when p.revision > $2 then $2 else p.revision end`,
		`delete from changes where event = $1 and revision > $2`,
	} {
		if err := r.exec(statement, event, revision); err != nil {
			return err
		}
	}
	return nil
}

// changeStamp tells an event's change from a lost one with the same revision.
type changeStamp struct {
	revision int64
	at       time.Time
}

// rewindLost frees an event's revision for the notice of a gap, if the copy is ahead of the cluster or has another
// change there. last is the event's last change in an earlier scan of the cluster; zero = the cluster keeps none.
func (c *Copier) rewindLost(ctx context.Context, event string, last changeStamp) error {
	e, err := c.API.Event(ctx, event, client.Strong()) // a list of events may be behind the copy
	if err != nil {
		return err
	}
	revision := int64(e.Revision)
	return c.store(ctx, func(r *rows) error {
		p, err := r.progressOf(event)
		if err != nil {
			return err
		}
		var copiedAt sql.Null[Time]
		err = r.tx.QueryRowContext(ctx, `select max(at) from changes where event = $1 and revision = $2`,
			event, last.revision).Scan(&copiedAt)
		if err != nil {
			return err
		}
		if p.changes == revision && (last.at.IsZero() || copiedAt.V.Equal(last.at)) {
			return nil
		}
		return r.rewind(event, revision-1)
	})
}

// endEvent marks an event as deleted that the cluster lacks. No later change will reveal a gap, so it adds the notice.
func (r *rows) endEvent(event string) error {
	p, err := r.progressOf(event)
	if err != nil {
		return err
	}
	last, now := p.orders+1, time.Now().UTC()
	r.addMissing(p, last, now)
	if err := r.deleted(event, last, now); err != nil {
		return err
	}
	return r.exec(`update events set changes_revision = revision where event = $1`, event)
}
