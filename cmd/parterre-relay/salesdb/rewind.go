package salesdb

import "time"

// rewind deletes an event's changes after a revision, if it has any, since a restored cluster gives their numbers to
// other changes. Webhooks go on from there. Each endpoint's position is written, so that a sender which has read the
// former changes cannot move it.
func (r *rows) rewind(event string, revision int64) error {
	p, err := r.progressOf(event)
	if err != nil || p.changes <= revision {
		return err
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

// rewindDeleted makes room for a listed event that has the name of a deleted event, and may have a lower revision.
func (r *rows) rewindDeleted(event string, listed int64) error {
	p, err := r.progressOf(event)
	if err != nil || !p.isDeleted {
		return err
	}
	return r.rewind(event, listed-1) // the notice of the gap needs a revision, too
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
