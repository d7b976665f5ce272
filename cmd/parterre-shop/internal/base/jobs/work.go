// Package jobs runs tasks that must survive crashes: rows of a table that are processed step by step.
//
// A row's step names the call that may be under way, and is written before the call is made. So a worker that finds the
// row later repeats the call, and calls must be idempotent. A row has one worker: a claim raises its version, and a
// worker that does not know the newest version writes nothing. A claim ends after [lease], unless [Hold] renews it.
package jobs

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/internal/guard"
)

// The last steps of every row.
const (
	Done   = "done"
	Failed = "failed"
)

const (
	lease = 15 * time.Second // longer than a step may take, so that a row has one worker
	limit = 10 * time.Second // for a step

	firstPause = 200 * time.Millisecond // after a step that failed
	lastPause  = 10 * time.Second

	sweepRows = 100
)

// How many rows Sweep works on at once. A sweep would find no rows for more workers.
const (
	UsualWorkers = 16
	MaxWorkers   = sweepRows
)

// Task is a row that a worker has claimed.
type Task struct {
	ID, Step string
	Tries    int // of the step before this one
	// Round is part of idempotency keys. It rises when a permanent error is stored under the old keys.
	Round int
	// Found is what a step leaves for the steps that follow at once. It is not stored, so a crash or a pause drops it.
	Found   any
	version int64
}

// Next is the result of a step.
type Next struct {
	Step string        // "" = the same again
	Wait time.Duration // before it
	// Result is what logs and metrics call the outcome; "" = the next step.
	Result string
	// Write writes what the step found out, in the transaction that writes the step. It may be nil.
	Write func(*sql.Tx) error
	// Update replaces the statement that writes the step, so that further columns of the row need no statement of their
	// own. It must set [StepColumns] under the condition [IfClaimed]; step has the values of $1 to $7. It may be nil.
	Update func(tx *sql.Tx, step ...any) (sql.Result, error)
}

// The parts of the statement that writes a step. $1 is the row's key.
const (
	StepColumns = `version = version + 1, step = $2, due = $3, busy = $4, tries = $5, round = $6`
	IfClaimed   = `version = $7`
)

// Queue is a table of tasks.
type Queue struct {
	Store *store.Store
	// Table and Key are the table's name and that of its primary key.
	Table, Key string
	Do         func(context.Context, *Task) (Next, error)
	// Stuck reports whether an error would come for ever under the same idempotency key; nil = none does.
	Stuck func(error) bool
	// Pause is the longest pause after steps that failed; 0 = 10 seconds.
	Pause time.Duration
	// Tries is the number of failures after which a step is given up and its row fails; 0 = never.
	Tries int
	// Workers is how many rows Sweep works on at once; 0 = UsualWorkers.
	Workers int
	// IsEager reports whether Sweep may go on without a pause while many rows are due; nil = never. With pauses, it
	// begins 200 rows a second at most.
	IsEager func() bool
	Log     *slog.Logger
}

var errLost = errors.New("another worker has claimed the row")

// Now returns the current time as rows store it, in Unix milliseconds.
func Now() int64 { return time.Now().UnixMilli() }

// Run works on a row until it is done or has to wait, if the row is due and no other worker has it.
func (q *Queue) Run(ctx context.Context, id string) {
	if err := q.After(ctx, id, func(*sql.Tx) error { return nil }); err != nil {
		q.Log.Warn("a task could not be claimed", "table", q.Table, "id", id, "error", err)
	}
}

// After writes something and claims the row in one transaction, and then works as Run does. It returns the error of
// that transaction. Later errors are logged, and the row makes the work go on.
func (q *Queue) After(ctx context.Context, id string, write func(*sql.Tx) error) error {
	t, more := &Task{ID: id}, false
	err := q.Store.Tx(func(tx *sql.Tx) error {
		if err := write(tx); err != nil {
			return err
		}
		err := tx.QueryRow(fmt.Sprintf(`update %s set version = version + 1, busy = 1, due = $1 where %s = $2 and due <= $3
			returning step, tries, round, version`, q.Table, q.Key), Now()+lease.Milliseconds(), id, Now()).
			Scan(&t.Step, &t.Tries, &t.Round, &t.version)
		more = err == nil
		return store.Optional(err)
	})
	for err == nil && more {
		more = q.step(ctx, t)
	}
	return err
}

// step makes one step, and reports whether the next one can follow at once. A step has failed, too, if what it found out
// cannot be written yet, as when another row has to be free for that.
func (q *Queue) step(ctx context.Context, t *Task) (more bool) {
	before, result := *t, string(telemetry.Error)
	ctx, end := q.observe(ctx, t)
	defer func() { end(result) }()
	next, err := q.try(ctx, t)
	if err == nil {
		if next.Step != "" {
			t.Step, t.Tries = next.Step, 0
		}
		more = t.Step != Done && t.Step != Failed && next.Wait <= 0
		err = q.write(t, &next, more)
	}
	if err == nil {
		result = cmp.Or(next.Result, next.Step, telemetry.Waiting)
		return more
	}
	*t = before
	if !errors.Is(err, errLost) {
		next = q.failed(t, err)
		err = q.write(t, &next, false)
	}
	if err != nil {
		q.Log.Warn("a task was interrupted", "table", q.Table, "id", t.ID, "step", t.Step, "error", err)
	}
	return false
}

// observe begins to watch a step. A step of another table than the purchases' has its key's name, such as "mail", and
// counts only if it names its purchase itself.
func (q *Queue) observe(ctx context.Context, t *Task) (_ context.Context, end func(result string)) {
	if q.Table != "purchases" {
		return telemetry.Step(ctx, q.Key)
	}
	ctx, end = telemetry.Step(ctx, t.Step)
	telemetry.Purchase(ctx, t.ID)
	return ctx, end
}

// try runs the step and recovers from a panic. Otherwise one bad row would crash the program at each start.
func (q *Queue) try(ctx context.Context, t *Task) (Next, error) {
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, claimKey{}, &claim{q, t, time.Now(), ctx}), limit)
	defer cancel()
	return guard.Returning(guard.Task(q.Log, "a step in "+q.Table), func() (Next, error) { return q.Do(ctx, t) })()
}

// failed returns a retry of the step after a pause.
func (q *Queue) failed(t *Task, err error) Next {
	q.Log.Warn("a step failed; it is tried again",
		"table", q.Table, "id", t.ID, "step", t.Step, "tries", t.Tries, "error", err)
	const doublings = 14 // to almost an hour
	pause := min(firstPause<<min(t.Tries, doublings), cmp.Or(q.Pause, lastPause))
	t.Tries++
	if q.Stuck != nil && q.Stuck(err) {
		t.Round++
	}
	if q.Tries > 0 && t.Tries >= q.Tries {
		q.Log.Error("a step is given up", "table", q.Table, "id", t.ID, "step", t.Step)
		t.Step = Failed
	}
	return Next{Wait: pause}
}

func (q *Queue) write(t *Task, next *Next, more bool) error {
	busy := 0
	due := new(int64)
	switch {
	case more:
		busy = 1
		*due = Now() + lease.Milliseconds()
	case t.Step == Done || t.Step == Failed:
		due = nil
	default:
		*due = Now() + next.Wait.Milliseconds()
	}

	update := next.Update
	if update == nil {
		update = func(tx *sql.Tx, step ...any) (sql.Result, error) {
			return tx.Exec(fmt.Sprintf(`update %s set %s where %s = $1 and %s`, q.Table, StepColumns, q.Key, IfClaimed),
				step...)
		}
	}

	err := q.Store.Tx(func(tx *sql.Tx) error {
		mine, err := store.Changed(update(tx, t.ID, t.Step, due, busy, t.Tries, t.Round, t.version))
		if err != nil {
			return err
		}
		if !mine {
			return errLost
		}
		if next.Write != nil {
			return next.Write(tx)
		}
		return nil
	})
	if err != nil {
		return err
	}

	t.version++
	return nil
}

// Sweep works on every row that is due, until ctx ends: rows that have waited long enough, and rows left behind by a
// crash, a lost webhook or a buyer who left. It returns when the steps that it began are done.
func (q *Queue) Sweep(ctx context.Context) {
	var working sync.WaitGroup
	defer working.Wait()
	slots := make(chan struct{}, cmp.Or(q.Workers, UsualWorkers))
	var begun sync.Map // a row is due until its claim is written, which may have to wait
	for oldest := ""; ctx.Err() == nil; {
		due, err := q.due(ctx)
		if err != nil && ctx.Err() == nil {
			q.Log.Warn("looking for tasks failed", "table", q.Table, "error", err)
		}
		for _, id := range due {
			if _, isBegun := begun.LoadOrStore(id, nil); isBegun {
				continue
			}
			slots <- struct{}{}
			if ctx.Err() != nil { // each further row would delay the stop
				return
			}
			guard.Task(q.Log, "a row of "+q.Table).GoIn(&working, func() {
				defer func() { begun.Delete(id); <-slots }()
				q.Run(Detach(ctx), id)
			})
		}
		hasMore := len(due) == sweepRows && due[0] != oldest // the same row stays first while claims fail
		if hasMore && q.IsEager != nil && q.IsEager() {
			oldest = due[0]
			continue
		}
		_ = Sleep(ctx, q.Store.Pauses.Sweep)
	}
}

// Sleep waits for a time. If ctx ends before that, it returns the context's error.
func Sleep(ctx context.Context, pause time.Duration) error {
	select {
	case <-time.After(pause):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// due returns the rows that are due and not locked. A lock may belong to a shop whose machine has vanished, and each
// worker that waited for it would occupy a connection.
func (q *Queue) due(ctx context.Context) ([]string, error) {
	return q.Store.Texts(ctx, fmt.Sprintf(`select %s from %s where due <= $1 order by due limit %d%s`,
		q.Key, q.Table, sweepRows, q.Store.SkipLocked()), Now())
}
