package sandbox

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/rush"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
)

const (
	maxPastEvents = 50_000
	// datesOfPastShow is how many past events are dates of one show.
	datesOfPastShow = 20
	// settleLimit bounds the shop's work on the past events.
	settleLimit = 30 * time.Minute
)

// makeHistory creates the past events, and the purchase that will be copied. It returns when the shop has stored both.
func (r *rushed) makeHistory(ctx context.Context) error {
	if r.history.Events == 0 {
		return nil
	}
	fmt.Fprintf(r.Std.Err, "The shop gets %d past events and %d earlier purchases.\n", r.history.Events,
		r.history.Purchases)
	purchases := min(1, r.history.Purchases)
	last := r.warmUp + r.purchases // no buyer of the run has this number
	if _, err := r.buy(ctx, replay.Buyers{First: last, Count: purchases, AtOnce: 1, PerEvent: last + 1}); err != nil {
		return err
	}
	if len(r.report.Problems) > 0 {
		return fmt.Errorf("the purchase that was to be copied has failed: %s", r.report.Problems[0])
	}
	return r.withStore(func(db *store.Store) error {
		if err := r.openPastEvents(ctx, db); err != nil {
			return err
		}
		return process.Await(ctx, settleLimit, func(ctx context.Context) error {
			return r.history.CheckSettled(ctx, db, purchases)
		})
	})
}

// openPastEvents creates an event for each hour before last week. Their hall is small, to spare the nodes' memory.
func (r *rushed) openPastEvents(ctx context.Context, db *store.Store) error {
	const hall = `{"categories": [{"key": "1"}], "areas": [{"key": "Hall", "category": "1", "capacity": 100}]}`
	if _, err := r.Core.PutChart(ctx, "past-hall", client.Drawing(hall)); err != nil {
		return err
	}
	const atOnce = 64
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(atOnce)
	for i := range r.history.Events {
		all.Go(guard.Task(r.Log, "making a past event").Failing(func() error {
			key, begins := rush.PastEvent(i), r.today.AddDate(0, 0, -7).Add(-time.Duration(i)*time.Hour)
			_, err := r.Core.PutEvent(ctx, key, client.Settings{
				Chart: "past-hall", State: "on_sale", StartsAt: &begins, Currency: "CHF",
				Prices: map[string]int64{"1": 5000},
			})
			if err != nil {
				return fmt.Errorf("event %s: %w", key, err)
			}
			date := shows.Show{DateOf: shows.ShowScope(rush.PastEvent(i - i%datesOfPastShow))}
			return date.Save(db, key, shows.DateOfColumn)
		}))
	}
	return all.Wait()
}

// copyHistory adds the earlier purchases, while the shop does not run.
func (r *rushed) copyHistory(ctx context.Context, db *store.Store) error {
	if r.history.Purchases > 0 {
		if err := r.history.CopyPurchase(ctx, db); err != nil {
			return fmt.Errorf("--earlier-purchases: %w", err)
		}
	}
	if r.history.Events > 0 && r.report.Database == rush.PostgreSQL {
		return rush.Vacuum(ctx, r.Database)
	}
	return nil
}
