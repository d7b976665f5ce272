package sale

import (
	"context"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// The core changes no hold of a group, and another buyer could take the places between a release and a new hold. So a
// place that is dropped from a season's cart stays held. It is sold with the others, and cancelled before money is
// taken.

// dropFromSeason takes a place out of a season. The last place stays.
func (l *Line) dropFromSeason(r *client.Selection) {
	at := slices.IndexFunc(l.Places, func(o client.Place) bool {
		return slices.Contains(r.Seats, o.Seat) || slices.Contains(r.Tables, client.Table{Table: o.Table}) ||
			slices.Contains(r.Areas, client.AreaQuantity{Area: o.Area, Quantity: 1, Type: o.Type})
	})
	if at >= 0 && l.Count() > 1 {
		l.Season.Dropped = append(l.Season.Dropped, singles(l.Places[at : at+1])[0])
	}
}

// matchDropped returns a function that takes the single places of one event in turn, and reports which were dropped.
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

// leaveOutDropped takes the dropped places and their fees off the copy of a hold.
func (s *Season) leaveOutDropped(h *client.Hold) {
	if len(s.Dropped) > 0 {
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
			isDropped(o.Removed[i].Place)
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

		// After a refusal the next try reads the order again. A retry is useless only if the guest is inside.
		_, err = s.Core.CancelTickets(ctx, part.Event, part.Hold, tickets)
		if err != nil && client.CodeOf(err) != client.CodeAlreadyInside {
			return err
		}
	}
	return nil
}
