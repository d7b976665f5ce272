package notices

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// watchAgain is how long Watch trusts its last check of an event.
const watchAgain = time.Second

// errCancelled keeps Watch from trusting its check of a cancelled event, which may go on sale again at any moment.
var errCancelled = errors.New("notify: the event is cancelled")

// Watch makes sure that the next buyer of an event hears of later changes, even if they come before the next look. It
// is called before each sale, and reads the database at most once a second for each event on sale.
func (n *Notify) Watch(ctx context.Context, event string) error {
	_, err := n.watched.Read(ctx, event, watchAgain, func(ctx context.Context) (struct{}, error) {
		return struct{}{}, n.storeKnown(ctx, event)
	})
	if client.CodeOf(err) == client.CodeUnknownEvent || errors.Is(err, errCancelled) { // the sale finds that out, too
		return nil
	}
	return err
}

// storeKnown stores an event's current state as what its buyers know, unless its row has that already. If the row says
// that the event is cancelled and it is not, another cancellation becomes news again.
func (n *Notify) storeKnown(ctx context.Context, event string) error {
	step, isCancelled := stepLearn, false
	err := n.Post.Store.QueryRowContext(ctx, `select step, cancelled = 1 from watched_events where event = $1`, event).
		Scan(&step, &isCancelled)
	if store.Optional(err) != nil {
		return err
	}
	if step == stepResold || step != stepLearn && !isCancelled {
		return nil
	}
	onSaleAt := jobs.Now()
	e, err := n.Post.Tickets.Catalog.Event(ctx, event, client.Strong())
	if err != nil {
		return err
	}
	if e.IsCancelled() {
		return errCancelled
	}
	k, public := knownOf(e), dates{}
	if !e.IsDraft() {
		public.note(k.startsAt)
	}
	// The new version keeps a look that is running from writing: it may read the event after the sale.
	return n.Post.Store.Tx(func(tx *sql.Tx) error {
		_, err := tx.Exec(`insert into watched_events (event, step, due, created, starts_at, hall, public_start)
			values ($1, 'watch', $2, $2, $3, $4, $5)
			on conflict (event) do update set step = excluded.step, version = watched_events.version + 1,
			starts_at = excluded.starts_at, hall = excluded.hall, public_start = excluded.public_start
			where watched_events.step = 'learn'`, event, jobs.Now(), k.startsAt, k.hall, public.public)
		if err == nil && isCancelled {
			_, err = tx.Exec(`update watched_events set step = 'resold', version = version + 1, busy = 0, due = $2,
				differs_at = case differs_at when 0 then $2 else differs_at end where event = $1 and cancelled = 1`,
				event, onSaleAt)
		}
		return err
	})
}

// ExpectRename notes that the hall which an event's buyers know under one name is about to get another, so that they
// are not told of a move. An empty new name withdraws that. Buyers who know another hall are still told.
func (n *Notify) ExpectRename(event, from, to string) error {
	return n.Post.Store.ExecTx(`update watched_events set renamed_hall = case hall when $2 then $3 else '' end
		where event = $1`, event, from, to)
}

// dates are an event's announced start and its previous start; 0 = unknown.
type dates struct{ public, previous int64 }

// note records an event's start. The previous date is kept, whether or not there is a new date.
func (d *dates) note(startsAt int64) {
	if d.public != 0 && d.public != startsAt {
		d.previous = d.public
	}
	d.public = startsAt
}

// PostponedFrom returns an event's previous start, or nil if the public never saw another date.
func (n *Notify) PostponedFrom(ctx context.Context, e *catalog.Event) (*time.Time, error) {
	var d dates
	err := n.Post.Store.QueryRowContext(ctx, `select public_start, previous_start from watched_events where event = $1`,
		e.Key()).Scan(&d.public, &d.previous)
	if store.Optional(err) != nil {
		return nil, err
	}
	d.note(knownOf(e).startsAt) // the row may not know it yet
	if d.previous == 0 || d.previous == d.public {
		return nil, nil
	}
	return new(time.UnixMilli(d.previous)), nil
}
