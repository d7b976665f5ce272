package app

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

const forgetEvery = 24 * time.Hour

// forgetDaily deletes expired rows at once and then every day, until ctx ends.
func forgetDaily(ctx context.Context, db *store.Store, events *catalog.Catalog, log *slog.Logger) {
	for ctx.Err() == nil {
		err := errors.Join(personaldata.Expire(ctx, db, time.Now()),
			ForgetAnswers(ctx, db, events, time.Now().Add(forgetEvery-personaldata.Briefly))) // tomorrow would be too late
		if err != nil && ctx.Err() == nil {
			log.Warn("old names and addresses were not deleted; trying again tomorrow", "error", err)
		}
		_ = jobs.Sleep(ctx, forgetEvery)
	}
}

// ForgetAnswers deletes the answers and imported barcodes of the events that ended before a time, or were deleted.
func ForgetAnswers(ctx context.Context, db *store.Store, events *catalog.Catalog, before time.Time) error {
	return personaldata.ExpireAnswers(ctx, db, func(key string) (bool, error) {
		e, err := events.Event(ctx, key, client.Strong())
		if err != nil {
			return client.CodeOf(err) == client.CodeUnknownEvent, err
		}
		end := cmp.Or(e.EndsAt(), e.StartsAt)
		return end != nil && end.Before(before) && e.IsPast(), nil
	})
}

// repeatErasures erases the people whom a restore has brought back, before any job can write to them. A failure does
// not keep the shop from selling, since the database is seldom a backup.
func (c *Config) repeatErasures(ctx context.Context, db *store.Store) {
	lost, err := personaldata.Repeat(ctx, db)
	if err != nil {
		if ctx.Err() == nil {
			c.Log.Error("if the database comes from a backup, erased people may be back", "error", err)
		}
		return
	}

	for _, file := range lost.Overtaken {
		c.Log.Warn(personaldata.OvertakenAdvice, "file", file)
	}
	if len(lost.Due) > 0 {
		c.Log.Warn("the database comes from a backup, so erasures were repeated: stop all shops, and run "+
			"parterre-shop recover", "erasures", len(lost.Due))
	}
}
