package salesdb

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// progress is how far an event is copied. Its orders are ahead of its changes after they were read from their list.
type progress struct {
	event           string
	orders, changes int64 // revisions
	isDeleted       bool
}

// rowReader is a database or a transaction.
type rowReader interface {
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

func (r *rows) progressOf(event string) (*progress, error) { return readProgress(r.ctx, r.tx, event) }

// lockProgress returns an event's progress, which no other copier can change until the transaction ends. An unknown
// event gets an empty row, which the caller fills.
func (r *rows) lockProgress(event string) (*progress, error) {
	err := r.exec(`insert into events (event, revision, chart, name, currency, state) values ($1, -1, '', '', '', '')
		on conflict (event) do update set revision = events.revision`, event)
	if err != nil {
		return nil, err
	}
	return r.progressOf(event)
}

func readProgress(ctx context.Context, db rowReader, event string) (*progress, error) {
	p := &progress{event: event, orders: -1, changes: -1}
	err := db.QueryRowContext(ctx, `select revision, changes_revision, state = 'deleted' from events
		where event = $1`, event).Scan(&p.orders, &p.changes, &p.isDeleted)
	if errors.Is(err, sql.ErrNoRows) {
		err = nil
	}
	return p, err
}

// page adds changes, and returns the new changes: a page may have been stored in part.
func (r *rows) page(changes []client.Change) (added []client.Change, err error) {
	if err := r.findUnusual(changes); err != nil {
		return nil, err
	}
	events := map[string]*progress{}
	for i := range changes {
		c := &changes[i]
		p := events[c.Event]
		if p == nil {
			if p, err = r.progressOf(c.Event); err != nil {
				return nil, err
			}
			events[c.Event] = p
		}
		if c.Type == client.ChangeEventCreated {
			if err := r.begin(p, c); err != nil {
				return nil, err
			}
		}
		if int64(c.Revision) <= p.changes {
			if err := checkCopied(r.ctx, r.tx, c); err != nil {
				return nil, err
			}
			continue
		}
		if err := r.next(p, c); err != nil {
			return nil, err
		}
		added = append(added, *c)
	}
	for _, p := range events {
		err := r.exec(`update events set revision = $1, changes_revision = $2 where event = $3`, p.orders, p.changes, p.event)
		if err != nil {
			return nil, err
		}
	}
	return added, nil
}

// lastCreation is SQL for the time of the last creation of the event $1 that was copied, or null.
const lastCreation = `coalesce((select created_at from events where event = $1),
	(select max(at) from changes where event = $1 and type = 'event.created'))`

// begin moves an event's progress to just before its creation, which may have any revision. It leaves a gap if the
// deletion of an earlier event of that name was not copied.
func (r *rows) begin(p *progress, c *client.Change) error {
	before := int64(c.Revision) - 1
	if before < p.changes {
		if !p.isDeleted { // the change is stored already
			return nil
		}
		var createdAt sql.Null[Time]
		err := r.tx.QueryRowContext(r.ctx, `select `+lastCreation, p.event).Scan(&createdAt)
		if err != nil {
			return err
		}
		if !createdAt.V.Before(c.At) { // both the change and the event's deletion are stored
			return nil
		}
		p.orders, p.changes = before, before // a restored cluster has never known the earlier event
		return r.rewind(p.event, before)
	}
	isComplete := p.changes < 0 || p.isDeleted
	switch {
	case p.orders > before && p.changes >= 0: // a list has replaced the earlier event's state
		if err := r.flush(); err != nil {
			return err
		}
		err := r.tx.QueryRowContext(r.ctx, `select exists (select 1 from changes
			where event = $1 and revision = $2 and type = $3)`, p.event, p.changes, client.ChangeEventDeleted).Scan(&isComplete)
		if err != nil {
			return err
		}
	case p.orders <= before && p.orders > p.changes: // only a list has shown how the earlier event went on
		isComplete = false
	}
	if isComplete {
		p.orders, p.changes = max(p.orders, before), before
	}
	return nil
}

// next adds an event's next change.
func (r *rows) next(p *progress, c *client.Change) error {
	revision := int64(c.Revision)
	if revision > p.orders+1 {
		return &gapError{c.Event, revision}
	}
	if revision > p.changes+1 {
		r.addMissing(p, revision-1, c.At)
	}
	if err := r.change(c, revision > p.orders); err != nil {
		return err
	}
	p.orders, p.changes = max(p.orders, revision), revision
	p.isDeleted = c.Type == client.ChangeEventDeleted
	if c.Type != client.ChangeEventCreated {
		return nil
	}
	return r.exec(`update events set created_at = $2 where event = $1`, c.Event, c.At)
}

// noteMissing looks for changes that are missing at the end of an event: all up to a log index were seen, and its orders
// were read from their list before that.
func (r *rows) noteMissing(partition int, seen int64) error {
	hasFound := false
	add := func(row *sql.Rows) error {
		p := &progress{}
		if err := row.Scan(&p.event, &p.orders, &p.changes); err != nil {
			return err
		}
		r.addMissing(p, p.orders, time.Now())
		hasFound = true
		return nil
	}
	err := eachRow(r.ctx, r.tx, add, `select event, revision, changes_revision from events
		where partition_number = $1 and changes_revision < revision and listed_at <= $2`, partition, seen)
	if err != nil {
		return err
	}
	if !hasFound {
		return nil
	}
	return r.exec(`update events set changes_revision = revision
		where partition_number = $1 and changes_revision < revision and listed_at <= $2`, partition, seen)
}

// addMissing adds a line in place of an event's changes up to a revision.
func (r *rows) addMissing(p *progress, last int64, at time.Time) {
	r.changes.add(p.event, last, ChangesMissing, at, "", nil, string(MissingBody(p.event, p.changes+1, last, at)))
	if count := (last - p.changes) % leftOut; count < leftOut/2 { // else the copy was ahead of a restored cluster
		r.missing += int(count)
	}
	p.changes = last
}

// leftOut is how many revisions of each event a cluster leaves out when it is restored or recovered (package cluster):
// there are no changes of these.
const leftOut = 1 << 32

// ChangesMissing is the type of a row that stands for changes which are lost.
const ChangesMissing = "changes.missing"

// MissingBody returns a body in the form of a change that says which changes of an event are missing.
func MissingBody(event string, first, last int64, at time.Time) []byte {
	body, _ := json.Marshal(map[string]any{ // it never fails
		"event": event, "revision": last, "type": ChangesMissing, "at": at.UTC(), "first_revision": first,
	})
	return body
}
