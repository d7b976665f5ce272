package main

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// A mail that is cut off after its text would be sent twice.
func TestSavingASettingNeitherCutsNorAwaitsASlowStep(t *testing.T) {
	database := storetest.File(t)
	synctest.Test(t, func(t *testing.T) {
		c := &config{url: "https://shop.test", from: noSender, zone: time.UTC, log: slog.New(slog.DiscardHandler)}
		db := storetest.Open(t, database)
		all, err := c.newEditions(t.Context(), db, nil)
		succeeds(t, err)
		var begun, cut atomic.Int32
		q := &jobs.Queue{Store: db, Table: "cancelled_events", Key: "event", Log: c.log}
		q.Do = func(ctx context.Context, _ *jobs.Task) (jobs.Next, error) {
			begun.Add(1)
			defer cut.Add(1)
			return jobs.Next{}, jobs.Hold(ctx, func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() })
		}
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			all.withEach(ctx, "sweeping", isNewer, func(ctx context.Context, _ *edition) { q.Sweep(ctx) })
		}()
		for _, name := range []string{"first", "second"} {
			succeeds(t, all.now().House.Save(ctx, shopsettings.Values{shopsettings.Name: name}))
			succeeds(t, db.ExecTx(`insert into cancelled_events (event, step, due, created) values ($1, 'x', 1, 1)`, name))
			time.Sleep(time.Minute + time.Second/4) // between two sweeps
		}
		if begun.Load() != 2 || cut.Load() != 0 {
			t.Errorf("two rows began %d steps, and %d were cut", begun.Load(), cut.Load())
		}
		stop()
		if <-ended; cut.Load() != begun.Load() {
			t.Error("a step outlasts the shop")
		}
	})
}

// Stripe limits the reads of a month, and comparing the books takes many.
func TestOnlyANewKeyRepeatsTheDailyReadsOfStripe(t *testing.T) {
	s := openBareWithEvent(t)
	s.setPayments("online", liveKey)
	books := &house{db: s.db}
	const readings = `select count(*) from provider_readings where at > 0`
	books.becomes(t, 1, readings)
	succeeds(t, s.db.ExecTx(`update provider_readings set at = 0`))
	s.allowReturns("24")
	newBuyer(t).buy(s.street, "anna", "1")
	books.becomes(t, 0, readings)
	s.setPayments("online", "rk_live_rolled")
	books.becomes(t, 1, readings)
}
