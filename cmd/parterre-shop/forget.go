package main

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/personal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

const forgetEvery = 24 * time.Hour

// forgetDaily deletes expired rows at once and then every day, until ctx ends.
func forgetDaily(ctx context.Context, db *store.Store, events *catalog.Catalog, log *slog.Logger) {
	for ctx.Err() == nil {
		err := errors.Join(personal.Expire(ctx, db, time.Now()),
			forgetAnswers(ctx, db, events, time.Now().Add(forgetEvery-personal.Briefly))) // tomorrow would be too late
		if err != nil && ctx.Err() == nil {
			log.Warn("old names and addresses were not deleted; trying again tomorrow", "error", err)
		}
		_ = work.Sleep(ctx, forgetEvery)
	}
}

// forgetAnswers deletes the answers of the events that ended before a time, or were deleted.
func forgetAnswers(ctx context.Context, db *store.Store, events *catalog.Catalog, before time.Time) error {
	return personal.ExpireAnswers(ctx, db, func(key string) (bool, error) {
		e, err := events.Event(ctx, key, client.Strong())
		if err != nil {
			return client.CodeOf(err) == client.CodeUnknownEvent, err
		}
		end := cmp.Or(e.EndsAt(), e.StartsAt)
		return end != nil && end.Before(before) && e.IsPast(), nil
	})
}
