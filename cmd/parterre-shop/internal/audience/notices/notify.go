package notices

import (
	"context"
	"database/sql"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
)

// Notify tells people what happens.
type Notify struct {
	Post *mailer.Post
	Push Push
	Log  *slog.Logger
	// Delay is how long a change must last before notices are sent. A mistake that is corrected at once, or a place that
	// is free for a moment, causes no notice.
	Delay time.Duration
	// RefundAfter is how long after an event was cancelled elsewhere than on the staff's pages its buyers get their money
	// back by themselves, besides Delay; 0 = when the box office cancels their orders.
	RefundAfter time.Duration
	// Ballots has the entries to which the waiting lists sell.
	Ballots ballot.Line

	watched catalog.Recent[struct{}] // events for which Watch has just succeeded
}

// The steps of watched events and notices, besides jobs.Done and jobs.Failed.
const (
	stepLearn = "learn"
	stepWatch = "watch"
	// stepResold marks an event that was sold again while its row said that it is cancelled.
	stepResold = "resold"
	// stepResend marks an offer whose mail is put off, but counts as sent: see notice.countsAsSent.
	stepResend = "resend"
)

func (n *Notify) events() *jobs.Queue {
	return &jobs.Queue{Store: n.Post.Store, Table: "watched_events", Key: "event", Do: n.look, Log: n.Log}
}

func (n *Notify) notices() *jobs.Queue {
	return &jobs.Queue{
		Store: n.Post.Store, Table: "notices", Key: "notice", Do: n.send, Log: n.Log, Pause: mailer.MaxPause,
		Tries: mailer.MaxTries, IsEager: n.Post.IsSending,
	}
}

// Run sends notices until ctx ends.
func (n *Notify) Run(ctx context.Context) {
	var working sync.WaitGroup
	defer working.Wait()
	task := guard.Task(n.Log, "sending notices")
	working.Go(task.Restarting(ctx, func() { n.events().Sweep(ctx) }))
	working.Go(task.Restarting(ctx, func() { n.notices().Sweep(ctx) }))
	for ctx.Err() == nil {
		if err := task.Run(n.learn); err != nil {
			n.Log.Warn("looking for new events failed", "error", err)
		}
		_ = jobs.Sleep(ctx, maxPause)
	}
}

// learn starts watching all events in the database. Follow does that for each new event, but changes can be missed: the
// cluster keeps them for some weeks only.
func (n *Notify) learn() error {
	return n.Post.Store.ExecTx(`insert into watched_events (event, step, due, created)
		select event, 'learn', cast($1 as bigint), cast($1 as bigint) from events where state != 'deleted'
		order by event on conflict do nothing`, jobs.Now())
}

// Follow schedules a look at each event that has changed. It is a hook for salesdb.Copier.
func (n *Notify) Follow(ctx context.Context, tx *sql.Tx, changes []client.Change) error {
	changed, freed, touched := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for i := range changes {
		c := &changes[i]
		if c.Settings != nil || c.Type == client.ChangeEventMoved || c.Type == client.ChangeEventDeleted {
			changed[c.Event] = true
		}
		touched[c.Event] = true
		if slices.ContainsFunc(c.Places, func(p client.ChangedPlace) bool { return p.Is == "free" }) {
			freed[c.Event] = true
		}
	}
	const begin = `insert into watched_events (event, step, due, created) values ($1, 'learn', $2, $2)
		on conflict do nothing`
	for _, event := range slices.Sorted(maps.Keys(changed)) { // so that no two transactions wait for each other
		if _, err := tx.ExecContext(ctx, begin, event, jobs.Now()); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, lookAgain, event, jobs.Now()); err != nil {
			return err
		}
	}
	for _, event := range slices.Sorted(maps.Keys(touched)) { // a look that is running may be about to set keeps
		if _, err := tx.ExecContext(ctx, lookAgain+` and (keeps = 1 or busy = 1)`, event, jobs.Now()); err != nil {
			return err
		}
	}
	later := jobs.Now() + n.Delay.Milliseconds()
	for _, event := range slices.Sorted(maps.Keys(freed)) {
		if _, err := tx.ExecContext(ctx, lookAgain+ifSomebodyWaits, event, later); err != nil {
			return err
		}
	}
	return nil
}

const (
	// lookAgainAt schedules a look at events by a given time. A look that is running is repeated, since it may have begun
	// too early.
	lookAgainAt = `update watched_events set stale = busy, due = case busy when 1 then due else $2 end,
		step = case step when 'done' then 'watch' else step end`
	ifLater   = `(busy = 1 or due is null or due > $2)`
	lookAgain = lookAgainAt + ` where event = $1 and ` + ifLater

	ifSomebodyWaits = ` and exists (select 1 from subscribers s
		where s.event = watched_events.event and s.topic = 'seats')`
)
