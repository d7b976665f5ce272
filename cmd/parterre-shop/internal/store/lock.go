package store

import "context"

// Lock waits until no other caller has a name, and keeps the others waiting until unlock. On PostgreSQL that includes
// all programs on the database, and a lock occupies a connection. Names must come from a short, fixed list.
func (s *Store) Lock(ctx context.Context, name string) (unlock func(), err error) {
	known, _ := s.locks.LoadOrStore(name, make(chan struct{}, 1))
	turn := known.(chan struct{})
	select {
	case turn <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if s.commits != nil {
		return func() { <-turn }, nil
	}
	tx, err := s.BeginTx(context.WithoutCancel(ctx), nil) // the lock lasts until unlock
	if err != nil {
		<-turn
		return nil, err
	}
	unlock = func() {
		_ = tx.Rollback() // a broken connection has lost its lock, too
		<-turn
	}
	if _, err := tx.ExecContext(ctx, `select pg_advisory_xact_lock(hashtext($1))`, name); err != nil {
		unlock()
		return nil, err
	}
	return unlock, nil
}
