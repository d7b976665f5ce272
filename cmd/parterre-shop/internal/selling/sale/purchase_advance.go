package sale

import (
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// This file has the helpers by which a request changes a purchase from outside its worker: they write the row, and then
// run the steps that have become due.

// change writes something about a purchase, and then runs its steps until it has to wait. The steps go on even if the
// buyer's request ends. Only the error of the write is returned: the queue repeats a step that fails.
func (s *Sale) change(ctx context.Context, id string, write func(*sql.Tx) error) error {
	return s.Queue().After(context.WithoutCancel(ctx), id, write)
}

// moveOnSQL moves a purchase from the step $2 to the step $3. It leaves a row alone that a worker has claimed, since
// that worker may be in the middle of a call.
// The higher version tells a worker that has read the row before that it has changed.
const moveOnSQL = `update purchases set step = $3, due = $4, tries = 0, version = version + 1
	where purchase = $1 and step = $2 and busy = 0`

// moveOn moves a purchase that waits in one step to another one.
func moveOn(tx *sql.Tx, id, from, to string) (moved bool, err error) {
	return store.Changed(tx.Exec(moveOnSQL, id, from, to, jobs.Now()))
}

// advance moves a purchase that waits in one step to another one, and then works on it. write is called in the same
// transaction, unless the purchase is in another step or busy; nil = there is nothing more to write.
func (s *Sale) advance(ctx context.Context, id, from, to string, write func(*sql.Tx) error) error {
	return s.change(ctx, id, func(tx *sql.Tx) error {
		moved, err := moveOn(tx, id, from, to)
		if err != nil {
			return err
		}
		if !moved || write == nil {
			return nil
		}
		return write(tx)
	})
}
