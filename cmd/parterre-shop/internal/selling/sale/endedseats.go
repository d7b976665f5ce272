package sale

import (
	"cmp"
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// A ticket's name is its order and its seat, and its code is that name with a signature. So an order that gets a seat
// again makes the old code valid again. That is harmless while the code's ticket lives on in another seat.

// EndedSeats returns the seats that an order must not get again: those that a ticket had at any time before it was
// returned, exchanged, passed on or given a new code.
func (s *Sale) EndedSeats(ctx context.Context, o *client.Order) (map[string]bool, error) {
	if err := checkHistory(o); err != nil {
		return nil, err
	}

	ended := map[string]bool{}
	for i, gone := range o.Removed {
		if gone.Seat != "" && !livesOn(o, i) {
			ended[gone.Seat] = true
		}
	}

	// A restored cluster may have lost a part of the order's history, which the copy still has.
	copied, err := s.endedInCopy(ctx, Part{o.Event, o.Order})
	if err != nil {
		return nil, err
	}

	known := map[string]bool{}
	for _, place := range EverSold(o) {
		known[place.Seat] = true
	}

	hasLostTicket := false
	for _, gone := range copied {
		hasLostTicket = hasLostTicket || gone.Why != WhyChanged
	}

	for _, gone := range copied {
		// The copy does not say where a ticket has moved, so a move that the cluster lacks may be any ended ticket's.
		if gone.Why != WhyChanged || hasLostTicket && !known[gone.Seat] {
			ended[gone.Seat] = true
		}
	}

	return ended, nil
}

// checkHistory refuses an order whose oldest records the cluster has left out. Those records may have ended a seat's
// code, or name a split-off order whose tickets would otherwise be refunded.
func checkHistory(o *client.Order) error {
	if !o.Truncated {
		return nil
	}
	return i18n.NewText("The order %s has changed so often that the shop cannot read its whole history. "+
		"It can be changed only through the API.", o.Order).At("")
}

// livesOn reports whether the ticket that left an order's i-th removed place is still a valid ticket of that order.
func livesOn(o *client.Order, i int) bool {
	for o.Removed[i].ReplacedBy != "" {
		i = endOf(o, o.Removed[i].ReplacedBy, i+1)
		if i < 0 {
			return true
		}
	}

	gone := &o.Removed[i]
	if gone.Why != WhyChanged {
		return false
	}

	// Below replaceLevel, only the notes say which ticket has taken over.
	return notedAs(o, cmp.Or(o.TicketMetadata[gone.Ticket][record.FirstName], gone.Ticket)) != ""
}
