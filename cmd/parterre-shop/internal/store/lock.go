package store

import (
	"context"
	"time"

	"github.com/parterre/parterre/internal/guard"
)

// unlockLimit is how long the database may take to end a lock. Then its connection is closed, which ends it, too.
const unlockLimit = 10 * time.Second

// Lock waits until no other caller has a name, and keeps the others waiting until unlock. On PostgreSQL that includes
// all programs on the database, and a lock occupies a connection. Names must come from a short, fixed list.
func (s *Store) Lock(ctx context.Context, name string) (unlock func(), err error) {
	known, _ := s.locks.LoadOrStore(name, make(chan struct{}, 1))
	turn := known.(chan struct{})
	if err := take(ctx, turn); err != nil {
		return nil, err
	}
	if s.commits != nil {
		return func() { <-turn }, nil
	}
	if err := take(ctx, s.lockers); err != nil {
		<-turn
		return nil, err
	}
	held, end := context.WithCancel(context.WithoutCancel(ctx)) // ctx ends the waiting, but not the lock
	ending := guard.Task(nil, "ending a lock")
	keep := context.AfterFunc(ctx, ending.Func(end))
	tx, err := s.BeginTx(held, nil)
	if err == nil {
		_, err = tx.ExecContext(held, `select pg_advisory_xact_lock(hashtext($1))`, name)
	}
	unlock = func() {
		if tx != nil {
			defer time.AfterFunc(unlockLimit, ending.Func(end)).Stop()
			_ = tx.Rollback() // a broken connection has lost its lock, too
		}
		end()
		<-s.lockers
		<-turn
	}
	if !keep() {
		err = ctx.Err()
	}
	if err != nil {
		unlock()
		return nil, err
	}
	return unlock, nil
}

// take waits for room in a channel.
func take(ctx context.Context, room chan struct{}) error {
	select {
	case room <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
