package sale

import (
	"context"
	"database/sql"
	"math"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/httpapi/client"
)

// ReasonOfferEnded says that staff have ended an offer of the waiting list. Its buyer keeps the place in line.
const ReasonOfferEnded = "offer_ended"

// IsOffer reports whether the shop has begun the purchase for a person on a waiting list.
func (p *Purchase) IsOffer() bool { return p.Request.KeepUntil != 0 }

// Offer begins a purchase for a person on a waiting list, whose places stay held until Request.KeepUntil. claim runs in
// the transaction that begins it, and reports whether the person still waits. It sets IsNew.
func (s *Sale) Offer(ctx context.Context, p *Purchase, claim func(*sql.Tx) (bool, error)) error {
	return s.change(ctx, p.ID, func(tx *sql.Tx) error {
		waits, err := claim(tx)
		if p.IsNew = false; err == nil && waits {
			p.IsNew, err = insert(tx, p, Hold)
		}
		return err
	})
}

// keepLonger extends the new hold of an offer. Other holds are returned as they are.
func (s *Sale) keepLonger(ctx context.Context, p *Purchase, h *client.Hold) (*client.Hold, error) {
	seconds := int(math.Ceil(time.Until(time.UnixMilli(p.Request.KeepUntil)).Seconds())) // 9:00 must not read 8:59
	if !p.IsOffer() || seconds < 1 || !isHeld(h, p.ID) {
		return h, nil
	}
	return s.Core.ExtendOverriding(ctx, h.Event, h.Hold, seconds)
}

// EndOffer gives the places of an offer back, unless its buyer has begun to pay.
func (s *Sale) EndOffer(ctx context.Context, id string) error {
	return s.advance(ctx, id, Cart, Undo, (&Purchase{ID: id}).set(`reason = $2`, ReasonOfferEnded))
}

// DeleteUnmadeOffer deletes the purchase of an offer that has failed before it had places. No person has seen it.
func DeleteUnmadeOffer(id string) func(*sql.Tx) error {
	return store.Statement(`delete from purchases where purchase = $1 and hold = '' and step = 'failed'`, id)
}
