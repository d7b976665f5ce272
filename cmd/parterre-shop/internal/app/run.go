package app

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/analytics"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
)

// running has the parts of a shop that last from its start to its end.
type running struct {
	*Config
	db       *store.Store
	pulse    *salesdb.Pulse
	editions *Editions
	history  *history
	tracking *analytics.Analytics
	copier   *salesdb.Copier
	watch    *telemetry.Watch
	loops    sync.WaitGroup
}

// Run serves the shop until ctx ends. Then it takes nothing new, and finishes what is under way.
func (c *Config) Run(ctx context.Context) error {
	metrics, removeMetrics := cmp.Or(c.Exporter, &Exporter{}).add(c.URL)
	defer removeMetrics()
	keys, err := store.OpenKeys(ctx, c.Keys, c.Database, c.Log)
	if err != nil {
		return unlessStopped(ctx, err)
	}
	pulse := salesdb.NewPulse(metrics, "parterre_shop_database_silent_seconds")
	db, err := OpenDatabase(ctx, c.Database, keys, c.Log)
	if err != nil {
		return unlessStopped(ctx, err)
	}
	defer func() { _ = db.Close() }()
	db.Pauses = cmp.Or(c.Pauses, db.Pauses)
	c.repeatErasures(ctx, db)

	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	r := &running{Config: c, db: db, pulse: pulse}
	if err := r.assemble(ctx, metrics, stop); err != nil {
		return unlessStopped(ctx, err)
	}

	// This comes before any order can change, and needs no cluster.
	if err := r.editions.Now().Sale.StoreEarlierSubscriptions(ctx); err != nil {
		return unlessStopped(ctx, err)
	}
	return r.work(r.watch.In(ctx), stop)
}

// unlessStopped returns an error of the start, or nil if the shop was told to stop meanwhile.
func unlessStopped(ctx context.Context, err error) error {
	if errors.Is(context.Cause(ctx), context.Canceled) {
		return nil
	}
	return err
}

// assemble builds the parts, and registers their metrics. stop ends the shop.
func (r *running) assemble(ctx context.Context, metrics prometheus.Registerer, stop context.CancelCauseFunc) error {
	var err error
	if r.editions, err = r.NewEditions(ctx, r.db, runningCopier{r}); err != nil {
		return err
	}
	first := r.editions.Now()
	if err := shopsettings.KeepFirstZone(ctx, r.db, first.choices.zone); err != nil {
		return err
	}
	if first.Sale.Pay == nil && !first.Sale.IsOffline || !first.Post.Server.IsSet() {
		r.Log.Warn("payments or emails are not set up: see the staff's first page", "page", r.Address("/staff/"))
	}
	metrics.MustRegister(first.Sale.Metrics(), r.diskMetric(r.db), backupMetric(r.db), refusalsMetric(r.editions.clientWatch))
	first.Post.Register(metrics)
	r.history = &history{sale: first.Sale, log: r.Log, stop: stop, checked: make(chan struct{})}
	r.tracking = &analytics.Analytics{Services: r.Analytics, Store: r.db, Log: r.Log, TestPayments: stripe.TestPayments}
	r.copier = &salesdb.Copier{
		API: r.Core, DB: r.db.DB, Log: r.Log, Count: func(int, int, int) {}, Write: r.db.Background,
		Portion: store.Portion, Gather: r.db.Pauses.Gather, Inspect: r.history.inspect, Also: r.followCopy,
	}
	r.watch = r.newWatch(metrics)
	return nil
}

// followCopy tells the services of the changes that a transaction copies from the cluster.
func (r *running) followCopy(ctx context.Context, tx *sql.Tx, changes []client.Change) error {
	e := r.editions.Now()
	return errors.Join(e.Sale.Follow(ctx, tx, changes), e.Notify.Follow(ctx, tx, changes),
		r.tracking.Follow(ctx, tx, changes))
}

// work runs the loops and serves the pages. It returns when all have ended.
func (r *running) work(ctx context.Context, stop context.CancelCauseFunc) error {
	defer func() { r.editions.Now().Post.Server.CloseIdle() }()
	defer r.loops.Wait()
	defer stop(nil)
	guard.Task(r.Log, "watching for damage").GoIn(&r.loops, func() { stop(r.db.AwaitDamage(ctx)) })
	r.checkZone(ctx)
	r.startUpkeep(ctx, r.editions.Now())
	r.startWatching(ctx)
	r.startServices(ctx)
	if r.Beside != nil {
		r.startOnce(ctx, "playing the demo", func(ctx context.Context) { r.Beside(ctx, r.editions) })
	}
	stop(r.servePages(ctx))
	if cause := context.Cause(ctx); !errors.Is(cause, context.Canceled) {
		return cause
	}
	return nil
}

func (r *running) servePages(ctx context.Context) error {
	pages := r.watch.Handler(r.history.before(ctx, r.editions))
	if r.serveAt != nil {
		return r.serveAt(ctx, pages, r.watch)
	}
	return r.serve(ctx, pages)
}
