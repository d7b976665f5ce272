package app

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
		c := &Config{URL: "https://shop.test", From: NoSender, Zone: time.UTC, Log: slog.New(slog.DiscardHandler)}
		db := storetest.Open(t, database)
		all, err := c.NewEditions(t.Context(), db, NoCopier{})
		succeeds(t, err)
		var begun, cut atomic.Int32
		q := &jobs.Queue{Store: db, Table: "cancelled_events", Key: "event", Log: c.Log}
		q.Do = func(ctx context.Context, _ *jobs.Task) (jobs.Next, error) {
			begun.Add(1)
			defer cut.Add(1)
			return jobs.Next{}, jobs.Hold(ctx, func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() })
		}
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			all.withEach(ctx, "sweeping", isNewer, func(ctx context.Context, _ *Edition) { q.Sweep(ctx) })
		}()
		for _, name := range []string{"first", "second"} {
			succeeds(t, all.Now().House.Save(ctx, shopsettings.Values{shopsettings.Name: name}))
			succeeds(t, db.ExecTx(`insert into cancelled_events (event, step, due, created) values ($1, 'x', 1, 1)`, name))
			time.Sleep(time.Minute + time.Second/4) // between two sweeps
		}
		if begun.Load() != 2 || cut.Load() != 0 {
			t.Errorf("two rows began %d steps, and %d were cut", begun.Load(), cut.Load())
		}
		stop()
		<-ended
		if cut.Load() != begun.Load() {
			t.Error("a step outlasts the shop")
		}
	})
}

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
