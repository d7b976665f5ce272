package store

import (
	"context"
	"database/sql"
)

// Snapshot calls a function that reads the database as it was at one moment. The function may pause for as long as ctx
// allows, as it does while a browser downloads a file. Snapshots take turns, so they occupy one connection at most.
func (s *Store) Snapshot(ctx context.Context, read func(Querier) error) error {
	known, _ := s.locks.LoadOrStore("snapshot", make(chan struct{}, 1))
	turn := known.(chan struct{})
	if err := take(ctx, turn); err != nil {
		return err
	}
	defer func() { <-turn }()
	return s.ReadMany(ctx, read)
}

// ReadMany works like Snapshot for a function that never pauses, and so takes no turn. PostgreSQL's JIT is off, since
// it takes longer to compile a query over the whole journal than it saves.
func (s *Store) ReadMany(ctx context.Context, read func(Querier) error) error {
	tx, err := s.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // it has written nothing
	if s.commits == nil {                // it locks no row, so no writer waits for it
		_, err = tx.ExecContext(ctx, `select set_config('idle_in_transaction_session_timeout', '0', true),
			set_config('jit', 'off', true)`)
	}
	if err != nil {
		return err
	}
	return read(tx)
}
