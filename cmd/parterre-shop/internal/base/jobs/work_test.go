package jobs

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/internal/testing/poll"
)

// A mail to an address that does not exist must not keep the shop busy for ever.
func TestAPermanentFailureIsRetriedSeldom(t *testing.T) {
	for longest, want := range map[time.Duration]time.Duration{0: lastPause, time.Hour / 4: time.Hour / 4} {
		q := &Queue{Log: slog.New(slog.DiscardHandler), Pause: longest}
		task := &Task{}
		if first := q.failed(task, errors.New("refused")).Wait; first != firstPause {
			t.Errorf("the first pause is %s", first)
		}
		task.Tries = 1000
		if got := q.failed(task, errors.New("refused")).Wait; got != want {
			t.Errorf("after many tries it pauses for %s, want %s", got, want)
		}
		q.Tries = 1002
		if task.Step == Failed {
			t.Error("it is given up, though nobody wants that")
		}
		q.failed(task, errors.New("refused"))
		if task.Step != Failed {
			t.Error("it is never given up")
		}
	}
}

func TestAPanicIsTheErrorOfItsRow(t *testing.T) {
	q := &Queue{Do: func(context.Context, *Task) (Next, error) { panic("too many seats") }}
	if _, err := q.try(t.Context(), &Task{}); err == nil {
		t.Error("nobody hears of it")
	}
}

// newQueue returns a queue with one row, at its first step.
func newQueue(t *testing.T, do func(context.Context, *Task) (Next, error)) *Queue {
	t.Helper()
	s := storetest.Open(t, storetest.Database(t))
	if _, err := s.Exec(`insert into cancelled_events (event, step, due, created) values ('show', 'first', 1, 1)`); err != nil {
		t.Fatal(err)
	}
	return &Queue{Store: s, Table: "cancelled_events", Key: "event", Log: slog.New(slog.DiscardHandler), Do: do}
}

// PostgreSQL ends one of two transactions that wait for each other. Its buyer must not wait until the row's lease ends.
func TestAStepThatLosesADeadlockIsWrittenAtOnce(t *testing.T) {
	deadlocks, steps := 0, map[string]string{"first": "second", "second": Done}
	q := newQueue(t, func(_ context.Context, task *Task) (Next, error) {
		lost := false
		return Next{Step: steps[task.Step], Write: func(*sql.Tx) error {
			if lost {
				return nil
			}
			lost = true
			deadlocks++
			return errors.Join(&pgconn.PgError{Code: "40P01"}, &pgconn.PgError{Code: "25P02"})
		}}, nil
	})
	q.Store = &store.Store{DB: q.Store.DB, Pauses: q.Store.Pauses} // it commits as it does on PostgreSQL
	q.Run(t.Context(), "show")
	var step string
	err := q.Store.QueryRow(`select step from cancelled_events`).Scan(&step)
	if err != nil || step != Done || deadlocks != 2 {
		t.Errorf("after %d deadlocks it is at %s, %v", deadlocks, step, err)
	}
}

// An exchange gives another purchase back, which may be busy. The buyer must not have to wait until the row's lease
// ends.
func TestAStepWhoseWriteFailsIsRetried(t *testing.T) {
	isBusy := errors.New("another row is busy")
	q := newQueue(t, func(context.Context, *Task) (Next, error) {
		return Next{Step: Done, Write: func(*sql.Tx) error { return isBusy }}, nil
	})
	for _, want := range []string{"first", Done} {
		q.Run(t.Context(), "show")
		var step string
		var busy int
		err := q.Store.QueryRow(`select step, busy from cancelled_events`).Scan(&step, &busy)
		if err != nil || step != want || busy != 0 {
			t.Errorf("it is at %s, and busy = %d: %v", step, busy, err)
		}
		isBusy = nil
		if _, err := q.Store.Exec(`update cancelled_events set due = 1`); err != nil {
			t.Fatal(err)
		}
	}
}

// A worker that has lost its row must not go on with a call that the new worker makes, too.
func TestAHeldStepEndsWhenItsClaimIsLost(t *testing.T) {
	var q *Queue
	var ended error
	q = newQueue(t, func(ctx context.Context, _ *Task) (Next, error) {
		if _, err := q.Store.Exec(`update cancelled_events set version = version + 1`); err != nil {
			t.Error(err)
		}
		ctx.Value(claimKey{}).(*claim).began = time.Now().Add(-renewal)
		ended = Hold(ctx, func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		})
		return Next{}, ended
	})
	q.Run(t.Context(), "show")
	if !errors.Is(ended, context.Canceled) {
		t.Error(ended)
	}
}

const addRow = `insert into cancelled_events (event, step, due, created) values ($1, '', 2, 1)`

func TestAnEagerQueueMakesNoPauseWhileRowsAreDue(t *testing.T) {
	var done atomic.Int32
	q := newQueue(t, func(context.Context, *Task) (Next, error) {
		done.Add(1)
		return Next{Step: Done}, nil
	})
	for i := range sweepRows {
		if _, err := q.Store.Exec(addRow, strconv.Itoa(i)); err != nil {
			t.Fatal(err)
		}
	}
	q.Store.Pauses.Sweep = time.Hour
	q.IsEager = func() bool { return true }
	var sweeping sync.WaitGroup
	t.Cleanup(sweeping.Wait)
	sweeping.Go(func() { q.Sweep(t.Context()) })
	poll.For(t, "more rows than one look finds", func() bool { return done.Load() > sweepRows })
}

// An eager queue must not hammer a database that takes no writes.
func TestAnEagerQueuePausesWhileClaimsFail(t *testing.T) {
	q := newQueue(t, nil)
	for i := range sweepRows {
		if _, err := q.Store.Exec(addRow, strconv.Itoa(i)); err != nil {
			t.Fatal(err)
		}
	}
	_, err := q.Store.Exec(`alter table cancelled_events rename column round to lost`) // only a claim reads it
	if err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	q.IsEager, q.Log = func() bool { return true }, slog.New(slog.NewTextHandler(&log, nil))
	ctx, cancel := context.WithTimeout(t.Context(), q.Store.Pauses.Sweep-time.Millisecond)
	defer cancel()
	q.Sweep(ctx)
	if claims := strings.Count(log.String(), "could not be claimed"); claims > 2*sweepRows {
		t.Errorf("%d claims were tried without a pause", claims)
	}
}

// Stuck runs outside a step's own guard.
func TestRowsThatPanicGiveTheirWorkersBack(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	q := newQueue(t, func(context.Context, *Task) (Next, error) { return Next{}, errors.New("it fails") })
	for i := range UsualWorkers {
		_, err := q.Store.Exec(addRow, strconv.Itoa(i))
		if err != nil {
			t.Fatal(err)
		}
	}
	var rows atomic.Int32
	q.Stuck = func(error) bool {
		if rows.Add(1) > UsualWorkers {
			stop()
		}
		panic("oh")
	}
	q.Sweep(ctx) // it would wait for ever for a worker
}

func TestAQueueHasAsManyWorkersAsItIsGiven(t *testing.T) {
	const workers = UsualWorkers + 1
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var begun atomic.Int32
	q := newQueue(t, func(context.Context, *Task) (Next, error) {
		if begun.Add(1) == workers {
			stop()
		}
		<-ctx.Done()
		return Next{Step: Done}, nil
	})
	for i := range workers - 1 {
		if _, err := q.Store.Exec(addRow, strconv.Itoa(i)); err != nil {
			t.Fatal(err)
		}
	}
	q.Workers = workers
	q.Sweep(ctx) // it would wait for ever for the last worker
}
