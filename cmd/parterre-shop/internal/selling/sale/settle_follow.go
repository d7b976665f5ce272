package sale

import (
	"context"
	"database/sql"
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/httpapi/client"
)

// Orders can change in the core without the shop, as when the box office cancels a ticket through the API. This file
// watches the core's changes while they are copied into the database, and has the affected purchases settled again.

// Follow schedules purchases for settling whose orders were changed, for example by the box office. It is a hook for
// salesdb.Copier.
func (s *Sale) Follow(ctx context.Context, tx *sql.Tx, changes []client.Change) error {
	for i := range changes {
		var err error
		switch c := &changes[i]; c.Type {
		case client.ChangeOrderCancelled, client.ChangeOrderChanged, client.ChangeOrderMoved:
			err = settleAgain(ctx, tx, c.Reference, c.Buyer) // the payer and the owner of the tickets
		case client.ChangeEventChanged:
			// Tickets that need new barcodes keep their old ones while their event is cancelled. Reservations, too,
			// must learn that the event was cancelled, or that its cancellation was undone.
			err = errors.Join(settleOldCodes(ctx, tx, c.Event), followChange(tx, c))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// settleAgain schedules two purchases for settling, which may be the same: the payer and the owner of an order. If a
// worker has one of them (busy = 1), it is marked as stale instead, and the worker then settles it once more, since it
// may have read the order before the change.
func settleAgain(ctx context.Context, tx *sql.Tx, payer, owner string) error {
	_, err := tx.ExecContext(ctx, `update purchases set stale = 1 where purchase in ($1, $2) and busy = 1`, payer, owner)
	if err != nil {
		return err
	}

	// The Resting steps are those of a purchase that is sold and settled. A purchase in any other step has its settling
	// still ahead, or has no tickets.
	_, err = tx.ExecContext(ctx, `update purchases set step = $3, due = $4, version = version + 1
		where purchase in ($1, $2) and busy = 0 and step in `+StepsWith(Resting), payer, owner, Settle, jobs.Now())
	return err
}
