package sale

import (
	"context"
	"database/sql"
	"math"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// An offer is a purchase that the shop begins for a person on a waiting list, or for the winner of a ballot. It keeps
// places for that person until a deadline, and then ends as unpaid. But if an outage kept the person from paying, it
// ends with ReasonOfferEnded instead.

// ReasonOfferEnded says that staff or the shop have ended an offer. Its buyer keeps the place on the waiting list.
const ReasonOfferEnded = "offer_ended"

// OutageAfter is how long after an offer's deadline the shop may take to end it. If it takes longer, the shop counts as
// having been down, so that nobody could pay.
const OutageAfter = 2 * time.Minute

// IsOffer reports whether the shop has begun the purchase for a person on a waiting list.
func (p *Purchase) IsOffer() bool { return p.Request.KeepUntil != 0 }

// IsHalfOver reports whether an offer is still a cart after half of its time.
func (p *Purchase) IsHalfOver() bool {
	halfTime := (p.Created + p.Request.KeepUntil) / 2
	return p.Step == Cart && time.Now().UnixMilli() > halfTime
}

// hasEndedInOutage reports whether the time of an unsold offer has run out while its step failed or no shop ran.
func (p *Purchase) hasEndedInOutage(t *jobs.Task) bool {
	late := time.Since(time.UnixMilli(p.PayUntil))
	hasFailedAtEnd := late >= 0 && t.Tries > 0
	return p.IsOffer() && BeforeConfirm.Has(t.Step) && p.PayUntil > 0 && (hasFailedAtEnd || late > OutageAfter)
}

// undoUnpaid returns the step that gives the places back, since the buyer has not paid in time.
func (s *Sale) undoUnpaid(ctx context.Context, p *Purchase) (jobs.Next, error) {
	// An offer counts as unpaid only if the cluster answers for it. Otherwise this try fails, and the next one finds
	// that the offer has ended in an outage.
	if p.IsOffer() {
		if _, err := s.Core.GetHold(ctx, p.Event, p.Hold); err != nil && !IsRefusal(err) {
			return jobs.Next{}, err
		}
	}
	return p.undo(ReasonNotPaid), nil
}

// Offer begins a purchase for a person on a waiting list, whose places stay held until Request.KeepUntil. claim runs in
// the transaction that begins it, and reports whether the person still waits. Afterwards p.IsNew says whether this call
// has begun the purchase.
func (s *Sale) Offer(ctx context.Context, p *Purchase, claim func(*sql.Tx) (bool, error)) error {
	return s.change(ctx, p.ID, func(tx *sql.Tx) error {
		p.IsNew = false // the transaction may run more than once

		waits, err := claim(tx)
		if err != nil {
			return err
		}
		if !waits {
			return nil
		}

		p.IsNew, err = insert(tx, p, Hold)
		return err
	})
}

// extendOfferHold extends the new hold of an offer until the offer's deadline. Other holds are returned as they are.
func (s *Sale) extendOfferHold(ctx context.Context, p *Purchase, h *client.Hold) (*client.Hold, error) {
	// The time is rounded up, so that an offer until 9:00 is not shown as ending at 8:59.
	seconds := int(math.Ceil(time.Until(time.UnixMilli(p.Request.KeepUntil)).Seconds()))
	if !p.IsOffer() || seconds < 1 || !isHeld(h, p.ID) {
		return h, nil
	}
	return s.Core.ExtendOverriding(ctx, h.Event, h.Hold, seconds)
}

// EndOffer gives the places of an offer back, unless its buyer has begun to pay.
func (s *Sale) EndOffer(ctx context.Context, id string) error {
	writeReason := (&Purchase{ID: id}).set(`reason = $2`, ReasonOfferEnded)
	return s.advance(ctx, id, Cart, Undo, writeReason) // only if the purchase is still at the step Cart
}

// endEntry ends a person's entry in a ballot, once the offer that it has won is sold. It does nothing for other
// purchases.
func (s *Sale) endEntry(tx *sql.Tx, p *Purchase, soldAt int64) error {
	if p.Request.Entry == "" || soldAt == 0 {
		return nil
	}
	return s.Audience.EndEntry(tx, p.Request.Entry, p.ID)
}

// DeleteUnmadeOffer deletes the purchase of an offer that has failed before it had places. No person has seen it.
func DeleteUnmadeOffer(id string) func(*sql.Tx) error {
	return store.Statement(`delete from purchases where purchase = $1 and hold = '' and step = 'failed'`, id)
}
