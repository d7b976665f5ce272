package app

import (
	"context"
	"log/slog"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/moving"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/internal/guard"
)

// startWatching starts the loops that need not wait until the database is compared with the cluster.
func (r *running) startWatching(ctx context.Context) {
	for name, loop := range map[string]func(context.Context){
		"comparing with the cluster": r.history.check,
		"watching the database":      func(ctx context.Context) { r.pulse.Run(ctx, r.db.Background) },
		"checking health":            r.watch.Run,
		"following the settings":     r.editions.follow,
	} {
		r.loops.Go(guard.Task(r.Log, name).Restarting(ctx, func() { loop(ctx) }))
	}
}

// startUpkeep starts the loops that need none of the staff's settings, and so keep the first edition.
func (r *running) startUpkeep(ctx context.Context, first *Edition) {
	for name, loop := range map[string]func(context.Context){
		"copying sales":           func(ctx context.Context) { r.history.stopFor(r.copier.Run(ctx)) },
		"sending analytics":       r.tracking.Run,
		"indexing names":          first.Sale.IndexNames,
		"indexing entries":        first.Ballots.IndexMailboxes,
		"freeing presales":        first.Planner.WatchPresales,
		"converting lengths":      func(ctx context.Context) { convertLengths(ctx, first.Catalog, r.Log) },
		"forgetting uploads":      func(ctx context.Context) { moving.ForgetDrafts(ctx, r.db, r.Log) },
		"forgetting expired data": func(ctx context.Context) { forgetDaily(ctx, r.db, first.Catalog, r.Log) },
	} {
		r.loops.Go(guard.Task(r.Log, name).Restarting(ctx, func() { r.history.then(ctx, loop) }))
	}
}

// editionLoops are loops, by name, that work with the services of one edition.
type editionLoops map[string]func(context.Context, *Edition)

// startServices starts the loops that follow the staff's settings.
func (r *running) startServices(ctx context.Context) {
	r.startWithEach(ctx, isNewer, editionLoops{
		"resuming purchases":    func(ctx context.Context, e *Edition) { e.Sale.Queue().Sweep(ctx) },
		"refunding events":      func(ctx context.Context, e *Edition) { e.Sale.CancelledEvents().Sweep(ctx) },
		"sending mails":         func(ctx context.Context, e *Edition) { e.Post.Run(ctx) },
		"sending sign-in links": func(ctx context.Context, e *Edition) { e.People.Queue().Sweep(ctx) },
		"reporting changes":     func(ctx context.Context, e *Edition) { e.Audit.Queue().Sweep(ctx) },
		"sending notices":       func(ctx context.Context, e *Edition) { e.Notify.Run(ctx) },
		"running ballots":       func(ctx context.Context, e *Edition) { e.Ballots.Run(ctx) },
		"writing to members":    func(ctx context.Context, e *Edition) { e.Post.SendSlowly(ctx, e.Members.Queue()) },
		"sending newsletters":   func(ctx context.Context, e *Edition) { e.Post.SendSlowly(ctx, e.Letters.Queue()) },
		"inviting to rooms":     func(ctx context.Context, e *Edition) { e.Post.SendSlowly(ctx, e.Letters.Invitations()) },
		"retiring events":       func(ctx context.Context, e *Edition) { r.Retirer(e.Selling, time.Now).Run(ctx, r.Log) },
	})
	r.startWithEach(ctx, hasOtherKeys, editionLoops{ // each start costs many of the provider's reads
		"reconciling payments": func(ctx context.Context, e *Edition) { e.Sale.ReconcileDaily(ctx) },
		"booking payouts":      func(ctx context.Context, e *Edition) { e.Payouts.ImportDaily(ctx) },
	})
}

// startWithEach starts loops, and starts them anew with each edition that differs.
func (r *running) startWithEach(ctx context.Context, differs func(a, b *Edition) bool, loops editionLoops) {
	for name, loop := range loops {
		r.startOnce(ctx, name, func(ctx context.Context) { r.editions.withEach(ctx, name, differs, loop) })
	}
}

// startOnce starts a task once the database is compared with the cluster.
func (r *running) startOnce(ctx context.Context, name string, task func(context.Context)) {
	guard.Task(r.Log, name).GoIn(&r.loops, func() { r.history.then(ctx, task) })
}

// convertLengths keeps the ends of the events of an earlier version. It tries until the cluster answers.
func convertLengths(ctx context.Context, events *catalog.Catalog, log *slog.Logger) {
	const pause = 10 * time.Second
	for err := events.ConvertLengths(ctx); err != nil && ctx.Err() == nil; err = events.ConvertLengths(ctx) {
		log.Warn("the lengths of events were not converted; trying again", "error", err)
		_ = jobs.Sleep(ctx, pause)
	}
}
