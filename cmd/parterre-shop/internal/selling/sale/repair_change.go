package sale

import (
	"context"
	"database/sql"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// The database may be lost when a change has reached only some of a purchase's orders. So the purchase's record
// describes such a change from before its first order is changed until it is settled.

// recordChange brings the record of a purchase up to date before its orders change. If lines share a fee per order, the
// record already names that fee as kept. A restored purchase has no bill that would show this, and would refund the fee
// although its other lines still have tickets.
func (s *Sale) recordChange(ctx context.Context, p *Purchase) error {
	sold, err := s.sold(ctx, p)
	if err != nil {
		return err
	}

	for _, l := range p.Lines {
		if p.hasLineWithoutFee() && sold.keptFeeOf == "" && l.mayBearFee() && chargesFee(sold.of[l]) {
			sold.keptFeeOf = l.Event
		}
	}

	return s.keepRecord(ctx, p, sold)
}

func (p *Purchase) hasLineWithoutFee() bool {
	return slices.ContainsFunc(p.Lines, func(l *Line) bool { return l.NoFee })
}

// chargesFee reports whether an order and those that were split off from it cost a fee per order.
func chargesFee(family []*client.Order) bool {
	var all soldOrders
	all.add(family)
	return all.fees > 0
}

// recordSharedFee runs recordChange for a purchase whose lines may share a fee.
func (s *Sale) recordSharedFee(ctx context.Context, id string) error {
	p, err := s.Find(ctx, id)
	if err != nil {
		return store.Optional(err)
	}
	if !p.hasLineWithoutFee() {
		return nil
	}
	return s.recordChange(ctx, p)
}

// changeUnderWay returns what the record says of a change of several orders, or nil.
func (p *Purchase) changeUnderWay() *record.Change {
	switch terms := p.accepted; {
	case p.refundsSeveralOrders():
		return &record.Change{
			Refunds: p.Cancelling, Event: terms.First.Event, Order: terms.First.Hold, Version: terms.Version,
			AllTheSame: terms.AllTheSame,
		}
	case p.Lines[0].Intent.orders() > 1:
		return &record.Change{}
	}
	return nil
}

// restoreChange returns the function that continues a refund, or opens a case about any other change. It returns nil if
// no change was under way.
func (r *Repair) restoreChange(p *Purchase, c *record.Change) func(*sql.Tx) error {
	switch {
	case c == nil:
		return nil
	case c.Refunds == nil: // it is no refund, or the record had no room for its tickets
		return r.openCase(p, "change", whyChange)
	}

	terms := acceptedPlan{First: Part{c.Event, c.Order}, Version: c.Version, AllTheSame: c.AllTheSame}
	return store.InOrder(p.restart(Cancel), p.set(`cancelling = $2, accepted = $3`, asJSON{c.Refunds}, asJSON{terms}))
}
