package store

import "context"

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
	leave := func() { <-s.lockers; <-turn }
	tx, err := s.BeginTx(context.WithoutCancel(ctx), nil) // the lock lasts until unlock
	if err != nil {
		leave()
		return nil, err
	}
	unlock = func() {
		_ = tx.Rollback() // a broken connection has lost its lock, too
		leave()
	}
	if _, err := tx.ExecContext(ctx, `select pg_advisory_xact_lock(hashtext($1))`, name); err != nil {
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
