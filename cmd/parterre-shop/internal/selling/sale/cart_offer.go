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

// ReasonOfferEnded says that staff or the shop have ended an offer. Its buyer keeps the place in line.
const ReasonOfferEnded = "offer_ended"

// OutageAfter is how late the shop may come to the end of an offer. If it is later, it was down, and nobody could pay.
const OutageAfter = 2 * time.Minute

// IsOffer reports whether the shop has begun the purchase for a person on a waiting list.
func (p *Purchase) IsOffer() bool { return p.Request.KeepUntil != 0 }

// IsHalfOver reports whether an offer is still a cart after half of its time.
func (p *Purchase) IsHalfOver() bool {
	return p.Step == Cart && time.Now().UnixMilli() > (p.Created+p.Request.KeepUntil)/2
}

// hasEndedInOutage reports whether the time of an unsold offer has run out while its step failed or no shop ran.
func (p *Purchase) hasEndedInOutage(t *jobs.Task) bool {
	late := time.Since(time.UnixMilli(p.PayUntil))
	return p.IsOffer() && BeforeConfirm.Has(t.Step) && p.PayUntil > 0 &&
		(late >= 0 && t.Tries > 0 || late > OutageAfter)
}

// checkCluster returns an error if a purchase is an offer, and the cluster does not answer for it.
func (s *Sale) checkCluster(ctx context.Context, p *Purchase) error {
	if !p.IsOffer() {
		return nil
	}
	if _, err := s.Core.GetHold(ctx, p.Event, p.Hold); !IsRefusal(err) {
		return err
	}
	return nil
}

// Offer begins a purchase for a person on a waiting list, whose places stay held until Request.KeepUntil. claim runs in
// the transaction that begins it, and reports whether the person still waits. It sets IsNew.
func (s *Sale) Offer(ctx context.Context, p *Purchase, claim func(*sql.Tx) (bool, error)) error {
	return s.change(ctx, p.ID, func(tx *sql.Tx) error {
		waits, err := claim(tx)
		p.IsNew = false
		if err == nil && waits {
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

// endEntry ends the ballot's entry of a sold purchase, if it has one.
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
