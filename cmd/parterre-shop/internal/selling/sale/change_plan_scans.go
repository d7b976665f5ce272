package sale

import (
	"context"
	"slices"
	"time"
)

// A ticket that was scanned at the door may stand in the way of a change (change_plan.go). The shop's API key may not
// read tickets in the core. So scans are read from the "copy" of the cluster's orders in the shop's database, which may
// be behind. This file finds the scanned tickets of a plan, and decides what happens if the copy is behind.

// refuseScanned adds an obstacle for tickets that were used. A buyer is refused every ticket that was ever scanned.
// Staff are refused only the tickets whose holders are inside now, and may override that.
func (s *Sale) refuseScanned(ctx context.Context, pl *Plan) error {
	switch {
	case !pl.Request.ByStaff:
		used, err := s.usedTickets(ctx, pl.owner)
		if err != nil {
			return err
		}
		pl.refuseIf(ErrTicketUsed, among(used))
		return nil
	case pl.Request.AllTheSame: // staff have chosen to override check-ins
		return nil
	}
	return s.refuseInside(ctx, pl)
}

// refuseInside refuses the tickets whose holders are inside.
func (s *Sale) refuseInside(ctx context.Context, pl *Plan) error {
	inside, err := s.scannedOf(ctx, pl, pl.Tickets, stillInside)
	if err != nil {
		return err
	}
	pl.refuseIf(pl.errScanned(), among(inside))
	return nil
}

// errScanned returns the obstacle for a ticket that is checked in.
func (pl *Plan) errScanned() error {
	if pl.Request.ByStaff {
		return ErrInside
	}
	return ErrTicketUsed
}

// copyPatience is how long a plan waits for the newest scans. It is short, so that the box office can change single
// orders while the copy is stuck: the core checks those itself.
const copyPatience = 3 * time.Second

// whichScans says whether a scan still counts after its ticket was checked out.
type whichScans bool

const (
	everScanned whichScans = true
	stillInside whichScans = false
)

// scannedOf returns those of some tickets that were scanned, unless their event is cancelled. If the copy does not
// catch up within copyPatience, it answers from what the copy has, and sets pl.lacksScans.
func (s *Sale) scannedOf(ctx context.Context, pl *Plan, tickets []Ticket, which whichScans) ([]Ticket, error) {
	waiting, stop := context.WithTimeout(ctx, copyPatience)
	defer stop()

	var scanned []Ticket
	for _, o := range pl.families.orders() {
		own := where(tickets, isIn(o))
		if len(own) == 0 {
			continue
		}

		// A copy that is behind is no error here. refuseUnchecked decides whether the plan can do without its scans.
		if s.Copier.Await(waiting, o.Event) != nil {
			pl.lacksScans = true
		}

		names, err := s.Store.Texts(ctx, `select ticket from admissions where event = $1 and order_id = $2
			and (left_at is null or $4) and not exists (select 1 from events where event = $1 and state = $3)`,
			o.Event, o.Order, stateCancelled, which == everScanned)
		if err != nil {
			return nil, err
		}
		scanned = append(scanned, where(own, func(t Ticket) bool { return slices.Contains(names, t.Name) })...)
	}
	return scanned, nil
}

// refuseUnchecked refuses a plan that relies on the copy while the copy is behind. The cancellation of a performance
// fails, and its step is tried again. A buyer gets ErrBusy. Staff get an obstacle that they may override.
func (pl *Plan) refuseUnchecked() error {
	if !pl.lacksScans || !pl.reliesOnCopy() {
		return nil
	}

	switch {
	case pl.Request.Kind == ToCancelDate:
		return ErrScansMissing
	case !pl.Request.ByStaff:
		return ErrBusy
	case !pl.Request.AllTheSame:
		pl.refuse(ErrScansMissing)
	}
	return nil
}

// reliesOnCopy reports whether a missing scan could make a plan give money back wrongly. The core itself refuses
// tickets that are checked in, but that is not enough in two cases. In a refund of several orders, only the first order
// can refuse. And the core does not remember that an add-on was used once it has been checked out again.
func (pl *Plan) reliesOnCopy() bool {
	refundsSeveralOrders := pl.Request.Kind == ToRefund && len(pl.endings) > 1
	takesAddOnsAlong := !pl.Request.OnlyTicked && slices.ContainsFunc(pl.Followers, among(pl.Tickets))
	return refundsSeveralOrders || takesAddOnsAlong
}
