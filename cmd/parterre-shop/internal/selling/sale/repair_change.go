package sale

import (
	"context"
	"database/sql"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// A change, such as a refund, may affect several orders of a purchase, and the core changes them one at a time. If the
// database is lost half-way, only the purchase's record in the cluster can tell that the change is unfinished. This
// file writes the change into the record before the first order is touched, and resumes it in a recovery.

// recordChange brings the record of a purchase up to date before its orders change.
//
// Several lines can share one fee per order: one line is charged it, and the others have NoFee. That fee stays due
// while any line has tickets, even if the line that was charged is returned. A restored purchase has no bill that would
// show this, and would refund the fee. So the record names the fee's event in advance (keptFeeOf).
func (s *Sale) recordChange(ctx context.Context, p *Purchase) error {
	sold, err := s.sold(ctx, p) // the purchase's orders; sold.byLine has the family of each line
	if err != nil {
		return err
	}

	for _, l := range p.Lines {
		if p.hasLineWithoutFee() && sold.keptFeeOf == "" && l.mayBearFee() && chargesFee(sold.byLine[l]) {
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

// changeUnderWay returns the record's entry for an unfinished change of several orders, or nil if there is none.
func (p *Purchase) changeUnderWay() *record.Change {
	switch terms := p.accepted; { // accepted says how the step Cancel carries out a refund
	case p.refundsSeveralOrders():
		return &record.Change{
			Refunds: p.Cancelling, Event: terms.First.Event, Order: terms.First.Hold, Version: terms.Version,
			AllTheSame: terms.AllTheSame,
		}
	case p.Lines[0].Intent.orders() > 1: // a pending change of seats or ticket types, in more than one order
		return &record.Change{} // the record says only that there was one
	}
	return nil
}

// restoreChange returns the function that deals with the unfinished change c from a purchase's record. A refund goes on
// in the step Cancel. Any other change becomes a case for staff. It returns nil if no change was under way.
func (r *Repair) restoreChange(p *Purchase, c *record.Change) func(*sql.Tx) error {
	switch {
	case c == nil:
		return nil
	case c.Refunds == nil: // it is no refund, or the record had no room for its tickets
		return r.openCase(p, "change", whyChange)
	}

	first := Part{Event: c.Event, Hold: c.Order}
	terms := acceptedPlan{First: first, Version: c.Version, AllTheSame: c.AllTheSame}
	return store.InOrder(p.restart(Cancel), p.set(`cancelling = $2, accepted = $3`, asJSON{c.Refunds}, asJSON{terms}))
}
