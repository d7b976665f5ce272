package store

import (
	"context"
	"database/sql"
	"sync"
	"sync/atomic"
	"time"
)

// Portion is about how many rows a transaction in the background should write: a few milliseconds of work.
const Portion = 100

const (
	// busyFor is for how long after a call of Tx more of them are expected.
	busyFor = time.Second
	// restFactor is how many times as long as it has worked the background rests while the shop is busy.
	restFactor = 2
	// maxRest bounds that, since a transaction may have waited rather than worked.
	maxRest = time.Second
)

// turns lets work in the background give way.
type turns struct {
	urgent atomic.Pointer[time.Time] // when Tx was last called
	mu     sync.Mutex                // one transaction in the background runs at a time
	worked time.Duration             // how long the statements of the last one took
}

// Background works like Tx, for work that no request waits for. Such transactions run one after the other, and work a
// third of the time at most while others write. So they never stop, and a buyer waits for one Portion at most.
func (s *Store) Background(ctx context.Context, do func(*sql.Tx) error) error {
	t := &s.turns
	t.mu.Lock()
	defer t.mu.Unlock()
	if urgent := t.urgent.Load(); urgent != nil && time.Since(*urgent) < busyFor {
		select {
		case <-time.After(min(restFactor*t.worked, maxRest)):
		case <-ctx.Done():
		}
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	return s.write(func(tx *sql.Tx) error {
		began := time.Now()
		defer func() { t.worked = time.Since(began) }()
		return do(tx)
	})
}

// InPortions repeats a write with Background while it reports more work, but begins none after a time limit.
func (s *Store) InPortions(
	ctx context.Context, limit time.Duration, do func(*sql.Tx) (bool, error),
) (hasMore bool, err error) {
	for began := time.Now(); ; {
		err = s.Background(ctx, func(tx *sql.Tx) (err error) { hasMore, err = do(tx); return err })
		if err != nil {
			return hasMore, err
		}
		if !hasMore || time.Since(began) > limit {
			return hasMore, nil
		}
	}
}

// Beside works like Background for a command that runs beside a shop. It cannot see whether the shop is busy, so it
// always rests: SQLite's lock has no queue.
func (s *Store) Beside(ctx context.Context, do func(*sql.Tx) error) error {
	began := time.Now()
	err := s.Background(ctx, do)
	time.Sleep(min(restFactor*time.Since(began), maxRest))
	return err
}
