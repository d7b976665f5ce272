package main

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	// keepFor is how long the shop keeps the data of people who never got what they asked for.
	// docs/how-to/shop/personal-data.md names it, too.
	keepFor     = 30 * 24 * time.Hour
	forgetEvery = 24 * time.Hour
)

// forgotten are the rows that are deleted after that time ($2).
var forgotten = []struct{ table, key, which string }{
	{"people", "purchase", `exists (select 1 from purchases p where p.purchase = people.purchase
		and p.step = 'failed' and p.sold_at = 0 and p.created < $2)
		and not exists (select 1 from money_cases c where c.purchase = people.purchase and c.settled_at = 0)`},
	{"subscribers", "subscriber", `(confirmed = 0 or topic = 'turn') and created < $2`},
	{"refused_addresses", "address", `at < $2`},
	{"notices", "notice", `due is null and created < $2`},
}

// forgetDaily deletes expired rows at once and then every day, until ctx ends.
func forgetDaily(ctx context.Context, db *store.Store, events *catalog.Catalog, log *slog.Logger) {
	for ctx.Err() == nil {
		err := errors.Join(forget(ctx, db, work.Now()-keepFor.Milliseconds()),
			forgetAnswers(ctx, db, events, time.Now().Add(forgetEvery-keepFor))) // tomorrow would be too late
		if err != nil && ctx.Err() == nil {
			log.Warn("old names and addresses were not deleted; trying again tomorrow", "error", err)
		}
		select {
		case <-time.After(forgetEvery):
		case <-ctx.Done():
		}
	}
}

func forget(ctx context.Context, db *store.Store, before int64) error {
	// Staff's notes may identify the person.
	_, err := db.ExecContext(ctx, `update staff_actions set why = '' where at < $1 and length(why) > 0 and purchase in
		(select purchase from purchases where step = 'failed' and sold_at = 0 and created < $1)`, before)
	for _, f := range forgotten {
		if err == nil {
			err = db.DeleteOld(ctx, f.table, f.key, f.which, before)
		}
	}
	return err
}

// forgetAnswers deletes the answers of the events that ended before a time, or were deleted.
func forgetAnswers(ctx context.Context, db *store.Store, events *catalog.Catalog, before time.Time) error {
	keys, failed := db.Texts(ctx, `select distinct event from answers`)
	for _, key := range keys {
		e, err := events.Event(ctx, key, client.Strong())
		isOver := client.CodeOf(err) == client.CodeUnknownEvent
		if err == nil {
			end := cmp.Or(e.EndsAt(), e.StartsAt)
			isOver = end != nil && end.Before(before) && e.IsPast()
		}
		if isOver {
			err = db.Background(ctx, func(tx *sql.Tx) error {
				_, err := tx.ExecContext(ctx, `delete from answers where event = $1`, key)
				return err
			})
		}
		failed = errors.Join(failed, err)
	}
	return failed
}
