package store

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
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
		_, err = tx.ExecContext(held, `set local lock_timeout = 0`)
	}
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
	guard.Task(nil, "renewing a lock").Go(func() { renew(held, tx) })
	return unlock, nil
}

// renew keeps a lock's transaction in use until it ends. PostgreSQL ends one that is idle for a few seconds, which
// frees the locks of a program that has vanished.
func renew(ctx context.Context, tx *sql.Tx) {
	for err := error(nil); err == nil; {
		select {
		case <-time.After(time.Second):
			_, err = tx.ExecContext(ctx, `select 1`)
		case <-ctx.Done():
			return
		}
	}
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

// ErrInUse says that other transactions kept using a table, such as those of a backup.
var ErrInUse = errors.New("store: the table is in use")

// TxAlone works like [Store.Tx] while no other transaction uses a table. Those that have read the table end first, and
// later ones read what do has written. The later ones wait meanwhile, so TxAlone soon gives up, with ErrInUse.
func (s *Store) TxAlone(table string, do func(*sql.Tx) error) error {
	if s.commits != nil { // SQLite has one writer
		return s.Tx(do)
	}
	return s.Tx(func(tx *sql.Tx) error {
		_, err := tx.Exec(`set local lock_timeout = '500ms'; lock table ` + table + ` in access exclusive mode`)
		if salesdb.IsTransient(err) {
			return errors.Join(ErrInUse, err)
		}
		if err != nil {
			return err
		}
		return do(tx)
	})
}

// LockIn keeps other transactions that ask for a name waiting until a transaction ends. SQLite has one writer anyway.
func (s *Store) LockIn(tx *sql.Tx, name string) (err error) {
	if s.commits == nil {
		_, err = tx.Exec(`select pg_advisory_xact_lock(hashtext($1))`, name)
	}
	return err
}
