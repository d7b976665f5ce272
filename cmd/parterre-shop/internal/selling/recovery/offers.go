package recovery

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// An offer is a cart that the shop holds for a person on a waiting list. After a restore, the database may have offers
// whose holds the cluster does not have. This file ends them.

// endStaleOffers ends the unsold offers whose holds are gone. Their people stay in line, even those who have declined.
// It runs after AdoptPayments has found the paid ones, and after repairCluster, which may release holds.
func (r *Recovery) endStaleOffers(ctx context.Context) error {
	for event := range r.events {
		// Read the event's offers that have a hold, and are neither ended (they would have a reason) nor sold.
		rows := r.sale.Store.Rows(ctx, `select p.purchase, p.hold, p.step from subscribers s
			join purchases p on p.purchase = s.offer where s.event = $1 and s.offer != '' and p.hold != ''
			and p.reason = '' and p.sold_at = 0`, event)
		open, err := store.All(rows, func(p *sale.Purchase) []any { return []any{&p.ID, &p.Hold, &p.Step} })
		if err != nil {
			return err
		}

		for i := range open {
			if err := r.endIfStale(ctx, event, &open[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

// endIfStale ends an offer whose hold is gone, unless its sale has been decided or a payment can still complete it.
func (r *Recovery) endIfStale(ctx context.Context, event string, p *sale.Purchase) error {
	// MaybePaid and BeforeConfirm are sets of steps. At any other step, the purchase's outcome is already decided.
	mayBePaid := sale.MaybePaid.Has(p.Step)
	if !mayBePaid && !sale.BeforeConfirm.Has(p.Step) {
		return nil
	}

	_, err := r.sale.Core.GetHold(ctx, event, p.Hold)
	switch {
	case !sale.IsRefusal(err): // the hold is there, or the call has failed
		return err
	case mayBePaid && client.CodeOf(err) == client.CodeHoldExpired: // a payment in time takes the places again
		return nil
	}
	return r.repair.EndOffer(p)
}
