package sale

import (
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// A purchase with several lines pays the fee per order only once: one line bears it, and the others have NoFee. When
// that line's last ticket is cancelled, the core gives the fee back. But the buyer still owes it while the other lines
// have tickets. This file finds such a fee, and keeps it on the bill as a "kept" line. A subscription does not share in
// this: each of its evenings has its own fee.

// sharesFee reports whether a line for a performance has tickets, and has its fee borne by another line.
func (p *Purchase) sharesFee(k eventKinds, hasTickets func(*Line) bool) bool {
	return slices.ContainsFunc(p.Lines, func(l *Line) bool { return l.NoFee && k.isPerformance(l) && hasTickets(l) })
}

// mayBearFee reports whether a line's fee per order, if it has one, is for the whole purchase.
func (l *Line) mayBearFee() bool { return !l.NoFee && !l.IsSeason() }

// sharedFee returns the fee that stays due although its own line has no tickets left, or nil. A fee that is no longer
// on the stored bill is never charged again.
func (s *soldOrders) sharedFee(p *Purchase) Bill {
	// s.of has each line's orders. s.over has the events that the core has deleted, for which only the bill tells.
	hasTickets := func(l *Line) bool {
		return slices.ContainsFunc(s.of[l], func(o *client.Order) bool { return len(o.Places) > 0 }) ||
			(slices.Contains(s.over, l.Event) && p.Bill.hasPlacesOf(l.Event))
	}
	if !p.sharesFee(s.kinds, hasTickets) {
		return nil
	}

	for _, l := range p.Lines {
		if !l.mayBearFee() || hasTickets(l) || slices.Contains(s.over, l.Event) {
			continue
		}
		if fee := p.Bill.orderFeeOf(l.Event, s.of[l]); fee != nil {
			return fee
		}
	}
	return nil
}

// keep adds a fee that stays due to the bill and the totals of s.
func (s *soldOrders) keep(fee Bill) {
	for i := range fee {
		s.bill.add(&fee[i])
		s.keptFeeOf = fee[i].Event
	}
	s.total += fee.total()
	s.fees += fee.total()
}

// orderFeeOf returns the fees per order of a family that the bill still charges, as kept lines. If a restored cluster
// has lost the family, family is empty, and the result is the bill's own fee lines for the event.
func (b Bill) orderFeeOf(event string, family []*client.Order) (fees Bill) {
	for _, l := range b {
		if len(family) == 0 && l.Event == event && l.IsFee && l.Quantity > 0 {
			l.VAT = 0
			fees = append(fees, l)
		}
	}

	for _, o := range family {
		for _, fee := range o.Fees {
			if isPerOrder(fee) && fee.Each > 0 && !wasPassedOn(o) && b.chargesOrderFee(o, fee.Each) {
				fees = append(fees, BillLine{Event: event, Quantity: 1, Price: fee.Each, Kept: true, IsFee: true})
			}
		}
	}
	return fees
}

// chargesOrderFee reports whether the bill charges an order's fee per order of this amount. The bill adds up fees of
// the same amount in one line, so a fee per ticket may be in that line, too.
func (b Bill) chargesOrderFee(o *client.Order, amount int64) bool {
	// count becomes the number of fees of this amount, less those that the tickets' own fees explain.
	var count int64
	for _, l := range b {
		switch {
		case l.Event != o.Event: // a line of another event does not count
		case l.IsFee: // it is marked as a fee per order that stays due
			return true
		case l.Category != "": // a line of places: each of them explains the fees per ticket
			for _, fee := range o.Fees {
				if !isPerOrder(fee) && fee.Each == amount && (l.Price > 0 || !fee.PaidOnly) {
					count -= l.Quantity
				}
			}
		case l.Price == amount:
			count += l.Quantity
		}
	}
	return count > 0
}

// wasFeeCredited reports whether an exchange of release 0.4.0 or earlier has ended the last ticket of a fee's line.
// Such an exchange has counted the fee into its credit, and has charged a new one with its tickets. So the old fee must
// not stay due.
func (s *Sale) wasFeeCredited(ctx context.Context, p *Purchase, fee Bill) (bool, error) {
	if fee == nil {
		return false, nil
	}

	for _, part := range p.partsIf(func(l *Line) bool { return l.mayBearFee() && l.Event == fee[0].Event }) {
		var r Request
		var version uint32
		err := s.Store.QueryRowContext(ctx, `select p.request, x.version from exchanges x
			join purchases p on p.purchase = x.purchase where x.event = $1 and x.order_id = $2 and x.at > 0 and x.fees >= $3
			order by x.version desc limit 1`, part.Event, part.Hold, fee.total()).Scan(asJSON{&r}, &version)
		if errors.Is(err, sql.ErrNoRows) {
			continue
		}
		if err != nil {
			return false, err
		}
		if !isReleasedKey(r.Exchanged) || p.HasLost(part) { // isReleasedKey: the key is from release 0.4.0 or earlier
			continue
		}

		// The exchange has raised the order's version by one. If it is no higher, that was the last change.
		o, err := s.Core.Order(ctx, part.Event, part.Hold)
		if err != nil {
			return false, err
		}
		if o.Version <= version+1 {
			return true, nil
		}
	}
	return false, nil
}

// addSharedFee adds the fee that stays due to what is sold.
func (s *Sale) addSharedFee(ctx context.Context, p *Purchase, all *soldOrders) error {
	fee := all.sharedFee(p)
	isCredited, err := s.wasFeeCredited(ctx, p, fee)
	if err != nil {
		return err
	}

	if !isCredited {
		all.keep(fee)
	}
	return nil
}
