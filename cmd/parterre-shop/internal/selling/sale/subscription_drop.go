package sale

import (
	"context"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// This file lets a buyer remove one place from a subscription (a season) in the cart. The core cannot change the hold
// of a group of events, and between a release and a new hold another buyer could take the other places. So the removed
// place is only noted as dropped, and stays held. It is sold with the others, and cancelled before any money is taken.

// dropFromSeason notes the place that r names as dropped. It does nothing if that is the line's last place.
func (l *Line) dropFromSeason(r *client.Selection) {
	at := slices.IndexFunc(l.Places, func(o client.Place) bool {
		return slices.Contains(r.Seats, o.Seat) || slices.Contains(r.Tables, client.Table{Table: o.Table}) ||
			slices.Contains(r.Areas, client.AreaQuantity{Area: o.Area, Quantity: 1, Type: o.Type})
	})
	if at >= 0 && l.Count() > 1 {
		// The entry may stand for several standing places, of which only one is dropped.
		one := singles(l.Places[at : at+1])[0]
		l.Season.Dropped = append(l.Season.Dropped, one)
	}
}

// matchDropped returns a function that reports whether a single place is one of the dropped places. Each dropped place
// matches only once, so each event needs a new function.
func (s *Season) matchDropped() func(client.Place) bool {
	left := slices.Clone(s.Dropped)
	return func(place client.Place) bool {
		at := slices.IndexFunc(left, func(o client.Place) bool {
			return o.Seat == place.Seat && o.Table == place.Table && o.Area == place.Area && o.Type == place.Type
		})
		if at >= 0 {
			left = slices.Delete(left, at, at+1)
		}
		return at >= 0
	}
}

// leaveOutDropped takes the dropped places and their fees off h. The hold in the core stays as it is.
func (s *Season) leaveOutDropped(h *client.Hold) {
	if len(s.Dropped) > 0 {
		// The function without works on orders, so the hold's single places are wrapped in one.
		left := without(&client.Order{Places: singles(h.Places), Fees: h.Fees}, s.matchDropped())
		h.Places = merged(left.Places)
		h.Fees = left.Fees
		h.Total = left.Total
	}
}

// cancelDropped cancels the tickets of the dropped places. Repeating it changes nothing.
func (s *Sale) cancelDropped(ctx context.Context, l *Line) error {
	if len(l.Season.Dropped) == 0 {
		return nil
	}

	for _, part := range l.Parts() {
		o, err := s.Core.Order(ctx, part.Event, part.Hold)
		if IsRefusal(err) { // the event was cancelled before the sale
			continue
		}
		if err != nil {
			return err
		}

		// The tickets that an earlier try has cancelled are matched first. Otherwise a repeat would cancel a second
		// one of several equal standing places.
		isDropped := l.Season.matchDropped()
		for i := range o.Removed {
			isDropped(o.Removed[i].Place) // only to use the match up
		}
		var tickets []string
		for _, place := range o.Places {
			if isDropped(place) {
				tickets = append(tickets, place.Ticket)
			}
		}
		if len(tickets) == 0 {
			continue
		}

		// After an error the step is repeated, and reads the order again. But if the guest has already entered with the
		// ticket, no retry can cancel it, so the sale goes on.
		_, err = s.Core.CancelTickets(ctx, part.Event, part.Hold, tickets)
		if err != nil && client.CodeOf(err) != client.CodeAlreadyInside {
			return err
		}
	}
	return nil
}
