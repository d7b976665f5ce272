package main

import (
	"context"
	"database/sql"
	"log/slog"
	"time"
)

const (
	maxKeptDays   = 36_500
	pruneInterval = time.Minute
	// prunePortion is how many events one statement prunes.
	prunePortion = 20
)

// keepPruning deletes the changes of events that were deleted some days ago, until ctx ends.
func keepPruning(ctx context.Context, db *sql.DB, days int, log *slog.Logger) {
	for {
		select {
		case <-time.After(pruneInterval):
		case <-ctx.Done():
			return
		}
		if err := prune(ctx, db, time.Now().AddDate(0, 0, -days)); err != nil && ctx.Err() == nil {
			log.Warn("pruning changes failed; trying again", "error", err, "pause", pruneInterval)
		}
	}
}

// prune deletes the changes of events that were deleted before a time, unless a webhook is pending. A later event of
// the same name keeps its changes.
func prune(ctx context.Context, db *sql.DB, before time.Time) error {
	for {
		result, err := db.ExecContext(ctx, `with due as (
				select event, prune_until from events e where prune_until < $1 and not exists (
					select 1 from webhook_endpoints w
					left join webhook_positions p on p.endpoint = w.endpoint and p.event = e.event
					where coalesce(p.revision, e.webhooks_revision) < e.changes_revision or p.unsent != '{}'
				) order by prune_until limit $2 for no key update skip locked
			), pruned as (
				delete from changes c using due where c.event = due.event and c.at <= due.prune_until
			) update events e set prune_until = (select min(at) from changes c
				where c.event = e.event and c.type = 'event.deleted' and c.at > due.prune_until)
			from due where e.event = due.event`, before, prunePortion)
		if err != nil {
			return err
		}

		events, err := result.RowsAffected()
		if err != nil {
			return err
		}
		if events == 0 {
			return nil
		}
	}
}
