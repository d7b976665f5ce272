package ballot

import (
	"context"
	"database/sql"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// date is a row of ballot_dates.
type date struct {
	event       string
	begins      int64
	isCancelled bool
	told        uint64
}

func (s *Ballots) dates(ctx context.Context, name string) ([]date, error) {
	rows := s.Post.Store.Rows(ctx, `select event, begins, cancelled = 1, told from ballot_dates where ballot = $1
		order by begins, event`, name)
	return store.All(rows, func(d *date) []any { return []any{&d.event, &d.begins, &d.isCancelled, &d.told} })
}

// followDates stores what has become of a ballot's dates, and queues mails about the cancelled ones. It reports whether
// the entries have expired, and whether more mails are to be queued.
func (s *Ballots) followDates(ctx context.Context, b *Ballot) (isOver, hasMore bool, err error) {
	dates, err := s.dates(ctx, b.Name)
	if err != nil {
		return false, false, err
	}

	began := time.Now()
	isOver = true
	for _, was := range dates {
		d := was
		e, err := s.Post.Tickets.Catalog.Core.Event(ctx, d.event, client.Strong())
		isDeleted := client.CodeOf(err) == client.CodeUnknownEvent
		if err != nil && !isDeleted {
			return false, false, err
		}

		d.isCancelled = isDeleted || e.State == "cancelled"
		if !isDeleted && e.StartsAt != nil {
			d.begins = e.StartsAt.UnixMilli()
		}
		isPostponed := !d.isCancelled && e.StartsAt == nil
		isOver = isOver && !isPostponed && s.now().Sub(time.UnixMilli(d.begins)) > personaldata.Briefly

		if d != was {
			err := s.Post.Store.ExecTx(`update ballot_dates set begins = $2, cancelled = $3, told = told * $3
				where event = $1`, d.event, d.begins, store.Bit(d.isCancelled))
			if err != nil {
				return false, false, err
			}
		}

		isRetired := isDeleted && d.begins < s.now().UnixMilli()
		for d.isCancelled && !isRetired && d.told < b.Count && !hasMore {
			upTo := min(d.told+store.Portion, b.Count)
			err := s.Post.Store.Background(ctx, func(tx *sql.Tx) error { return s.tellCancelled(ctx, tx, b, d, upTo) })
			if err != nil {
				return false, false, err
			}
			d.told = upTo
			hasMore = time.Since(began) > lookTime
		}
	}
	return isOver, hasMore, nil
}

// tellCancelled queues a mail for the next entries that want a cancelled date, up to a number.
func (s *Ballots) tellCancelled(ctx context.Context, tx *sql.Tx, b *Ballot, d date, upTo uint64) error {
	isMine, err := store.Changed(tx.Exec(`update ballot_dates set told = $3 where event = $1 and told = $2`,
		d.event, d.told, upTo))
	if err != nil {
		return err
	}
	if !isMine {
		return nil
	}
	ids, err := store.All(store.RowsIn(ctx, tx, `select entry from entries where ballot = $1 and number > 0
		and number between $2 and $3 and state in ('in', 'aside', 'offered') and `+store.Contains("dates", "$4"),
		b.Name, d.told+1, upTo, " "+d.event+" "), func(id *string) []any { return []any{id} })
	if err != nil {
		return err
	}
	return tell(tx, mailCancelled, d.event, jobs.Now()+s.Delay.Milliseconds(), ids...)
}
