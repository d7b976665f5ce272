package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
)

// The books are the shop's double-entry journal. Staff close them up to a day, so that the figures of that day and of
// all earlier days never change again. The column closed_until has the first moment that is still open.

// closeAfter is how long after its end a day can be closed. A sale that was under way at midnight has been booked by
// then, and so still counts on its own day.
const closeAfter = time.Hour

// Reasons why the books were not closed.
var (
	ErrTooEarly    = errors.New("sale: the day has not been over for an hour")
	ErrClosedLater = errors.New("sale: the books are closed up to a later day")
	ErrBooksInUse  = store.ErrInUse // as during a backup: try again later
)

// CheckClosing returns why the books cannot be closed up to a day, if that is known beforehand.
func (s *Sale) CheckClosing(ctx context.Context, day time.Time) error {
	_, _, err := s.endOfPeriod(ctx, day)
	return err
}

// endOfPeriod returns the calendar that says where the books' days begin, and the first moment that stays open if the
// books are closed up to a day. It returns ErrTooEarly or ErrClosedLater if that day cannot be closed.
func (s *Sale) endOfPeriod(ctx context.Context, day time.Time) (days *journal.Calendar, until time.Time, err error) {
	zone := cmp.Or(s.Zone, time.UTC)
	if days, err = journal.ReadCalendar(ctx, s.Store, zone); err != nil {
		return nil, until, err
	}
	until = days.Bound(journal.EndOf(day, zone))
	if until.UnixMilli() > jobs.Now()-closeAfter.Milliseconds() {
		return nil, until, ErrTooEarly
	}

	var closedUntil int64
	err = s.Store.QueryRowContext(ctx, `select closed_until from shop`).Scan(&closedUntil)
	if err != nil {
		return nil, until, err
	}
	if closedUntil > until.UnixMilli() {
		return nil, until, ErrClosedLater
	}
	return days, until, nil
}

// CloseBooks closes the books up to the end of a day in the shop's zone, for good. The time of day in the argument is
// ignored. A later booking for a closed day counts at the first open moment. Closing the same day again changes
// nothing. The writes in also are made in the same transaction.
func (s *Sale) CloseBooks(day time.Time, also ...func(*sql.Tx) error) error {
	ctx := context.Background()
	days, until, err := s.endOfPeriod(ctx, day)
	if err != nil {
		return err
	}
	// keep is the write that stores the period's time zone and the days of its events. So the files that are exported
	// for the closed period stay the same, even if those change later.
	keep, err := days.Keep(ctx, s.Store, until)
	if err != nil {
		return err
	}

	// Each statement that adds to the journal reads closed_until from the table shop. TxAlone makes sure that none is
	// under way with the old value.
	return s.Store.TxAlone("shop", func(tx *sql.Tx) error {
		// The day is compared again, since somebody may have closed a later day meanwhile.
		isClosed, err := store.Changed(tx.Exec(`update shop set closed_until = $1 where closed_until <= $1`,
			until.UnixMilli()))
		if err != nil {
			return err
		}
		if !isClosed {
			return ErrClosedLater
		}

		return store.InOrder(keep, store.InOrder(also...))(tx)
	})
}
