package jobs

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/parterre/parterre/internal/guard"
)

const (
	renewal   = lease / 3        // between two renewals of a claim that is held
	heldLease = time.Minute      // after a renewal, so that a short stall lets no other shop repeat the call
	stopGrace = 20 * time.Second // for a step that holds its claim while the program stops
)

type (
	stopKey  struct{} // the context's value is a channel that is closed when the program stops
	claimKey struct{} // the context's value is a *claim
)

// claim is the claim under which a step runs.
type claim struct {
	queue *Queue
	task  *Task
	began time.Time
	outer context.Context // without the step's time limit
}

// Detach returns the context for a step that may finish after ctx has ended.
func Detach(ctx context.Context) context.Context { return context.WithoutCancel(withStop(ctx)) }

// Shift returns the context for a loop that may end while the program goes on. Its steps are cut only after ctx has
// ended.
func Shift(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithCancel(withStop(ctx))
}

// withStop marks the end of ctx as the program's stop, unless an outer context has that mark.
func withStop(ctx context.Context) context.Context {
	if ctx.Value(stopKey{}) != nil {
		return ctx
	}
	return context.WithValue(ctx, stopKey{}, ctx.Done())
}

// Hold calls wait without the time limit of the step that ctx belongs to, and renews the row's claim until wait
// returns. It is for a call that must not be repeated just because it is slow; wait needs a limit of its own. Its
// context ends when the claim is lost, and [stopGrace] after the program begins to stop. Outside of a step, wait gets
// ctx.
func Hold(ctx context.Context, wait func(context.Context) error) error {
	c, isStep := ctx.Value(claimKey{}).(*claim)
	if !isStep {
		return wait(ctx)
	}
	ctx, cancel := context.WithCancel(c.outer)
	var renewing sync.WaitGroup
	defer renewing.Wait()
	defer cancel()
	guard.Task(c.queue.Log, "holding a row of "+c.queue.Table).GoIn(&renewing, func() {
		defer cancel()
		c.keep(ctx)
	})
	return wait(ctx)
}

// keep renews the claim until ctx ends, the claim is lost, or the program cannot wait any longer.
func (c *claim) keep(ctx context.Context) {
	stop, _ := ctx.Value(stopKey{}).(<-chan struct{})
	var stopped <-chan time.Time
	next := time.NewTimer(renewal - time.Since(c.began))
	defer next.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-stop:
			stop, stopped = nil, time.After(stopGrace)
		case <-stopped:
			return
		case <-next.C:
			next.Reset(renewal)
			if isMine, err := c.renew(); err != nil {
				c.queue.Log.Warn("a claim could not be renewed", "table", c.queue.Table, "id", c.task.ID, "error", err)
			} else if !isMine {
				return
			}
		}
	}
}

func (c *claim) renew() (isMine bool, err error) {
	q := c.queue
	return q.Store.ChangeTx(fmt.Sprintf(`update %s set due = $1 where %s = $2 and version = $3`, q.Table, q.Key),
		Now()+heldLease.Milliseconds(), c.task.ID, c.task.version)
}
