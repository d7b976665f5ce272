package sale

import (
	"context"
	"database/sql"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// A change of sold tickets is planned without a lock. So the state of the purchase's row is read before all else, and
// the step that carries the change out is set only if the row still has the same version.

// rowState is the state of a purchase's row at the moment when readRowState has read it.
type rowState struct {
	id, step string
	version  int64
	isFree   bool // it is not sold, or no worker has it and no step is under way: its tickets can be changed
}

// dueNow is the wait of a step that is due at once.
const dueNow = 0

func (s *Sale) readRowState(ctx context.Context, id string) (rowState, error) {
	r := rowState{id: id}
	err := s.Store.QueryRowContext(ctx, `select step, version, sold_at = 0 or busy = 0 and step in `+StepsWith(Resting)+`
		from purchases where purchase = $1`, id).Scan(&r.step, &r.version, &r.isFree)
	return r, err
}

// setStepIfUnchanged moves the purchase to a step, which is due after wait. It returns ErrBusy if the row has changed
// since it was read, or if tickets are being passed on.
func (r rowState) setStepIfUnchanged(tx *sql.Tx, step string, wait time.Duration) error {
	isSame, err := store.Changed(tx.Exec(`update purchases set step = $3, due = $4, tries = 0, version = version + 1
		where purchase = $1 and version = $2`, r.id, r.version, step, jobs.Now()+wait.Milliseconds()))
	if err != nil {
		return err
	}
	if !isSame {
		return ErrBusy
	}

	// A transfer does not raise this row's version. But beginTransfer writes the step Take under the lock of the same
	// row, so one of the two transactions sees the other.
	var isTransferring bool
	err = tx.QueryRow(`select exists (select 1 from purchases where payer = $1 and payer != '' and sold_at = 0
		and step in ($2, $3))`, r.id, Take, Settle).Scan(&isTransferring)
	if err != nil {
		return err
	}
	if isTransferring {
		return ErrBusy
	}
	return nil
}
