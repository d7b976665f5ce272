package notices

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Line is an event's waiting list as staff see it, without addresses.
type Line struct {
	HasBegun       bool
	SoldOutAt      int64 // above 0: the list begins a cart's time later
	People, Places int64 // in line, and wanted by them
	Unconfirmed    int64
	Offers         []Offer
}

// Offer is an open offer.
type Offer struct {
	Purchase        string
	Quantity, Until int64
}

// ReadLine returns the waiting list of an event, with the offers that end first.
func (n *Notify) ReadLine(ctx context.Context, event string) (*Line, error) {
	const shown = 100
	line, db := &Line{}, n.Post.Store
	err := db.QueryRowContext(ctx, `select kept != '', sold_out_at from watched_events where event = $1`, event).
		Scan(&line.HasBegun, &line.SoldOutAt)
	if store.Optional(err) == nil {
		err = db.QueryRowContext(ctx, `select count(*), cast(coalesce(sum(s.quantity), 0) as bigint), (select count(*)
			from subscribers where event = $1 and topic = 'seats' and confirmed = 0)`+inLine, event).
			Scan(&line.People, &line.Places, &line.Unconfirmed)
	}
	if err != nil {
		return nil, err
	}
	const open = `select s.offer, s.quantity, p.pay_until` + withOffer +
		` and p.sold_at = 0 and p.hold != '' and p.step != 'failed' order by p.pay_until limit $2`
	line.Offers, err = store.All(db.Rows(ctx, open, event, shown), func(o *Offer) []any {
		return []any{&o.Purchase, &o.Quantity, &o.Until}
	})
	return line, err
}

// IsAwaited reports whether any person waits for places at an event.
func (n *Notify) IsAwaited(ctx context.Context, event string) (is bool, err error) {
	err = n.Post.Store.QueryRowContext(ctx, `select exists (select 1`+inLine+`) or `+anEntryWaits, event).Scan(&is)
	return is, err
}
