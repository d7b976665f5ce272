package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// This file lets a buyer remove one place from a subscription (a season) in the cart. A seat that is held date by date is
// released. But the core cannot change the hold of a group of events, and between a release and a new hold another buyer
// could take the other places. So there the removed place is only noted as dropped, and stays held. It is sold with the
// others, and cancelled before any money is taken. The table dropped_tickets keeps it out of the reports.
//
// That sale would resell an offered ticket. So a place that has one cannot be removed.

// removes reports whether an edit takes a place out of a subscription.
func (edit *CartEdit) removes(o client.Place) bool {
	r := &edit.Remove
	return slices.Contains(r.Seats, o.Seat) || slices.Contains(r.Tables, client.Table{Table: o.Table}) ||
		slices.Contains(r.Areas, client.AreaQuantity{Area: o.Area, Quantity: 1, Type: o.Type})
}

// explainRemoval returns ErrDropOffered if a subscription still has the place that an edit has named, because of an
// offered ticket.
func (s *Sale) explainRemoval(ctx context.Context, id string, edit *CartEdit) error {
	p, err := s.Find(ctx, id)
	if err != nil {
		return err
	}
	if p.Step != Cart {
		return nil
	}

	l := p.Line(cmp.Or(edit.Line, p.Lines[0].ID))
	if l == nil || !l.IsSeason() {
		return nil
	}
	at := slices.IndexFunc(l.Places, edit.removes)
	if at < 0 {
		return nil
	}
	return s.checkDroppable(ctx, l, l.Places[at:at+1])
}

// checkRelease returns ErrDropOffered if staff release the place of an offered ticket from a group's hold that stays.
func (s *Sale) checkRelease(ctx context.Context, p *Purchase, ticks []CartPlace) error {
	for _, l := range p.Lines {
		ticked, others := l.divideByTicks(ticks)
		if l.Season.Hold == "" || len(others) == 0 {
			continue
		}
		if err := s.checkDroppable(ctx, l, ticked); err != nil {
			return err
		}
	}
	return nil
}

// dropFromSeason removes the place that an edit names. It does nothing if that is the line's last place, or has an
// offered ticket.
func (s *Sale) dropFromSeason(ctx context.Context, l *Line, edit *CartEdit) error {
	at := slices.IndexFunc(l.Places, edit.removes)
	if at < 0 || l.Count() == 1 {
		return nil
	}
	one := singles(l.Places[at : at+1])[0] // the entry may stand for several standing places

	err := s.checkDroppable(ctx, l, []client.Place{one})
	if errors.Is(err, ErrDropOffered) {
		return nil
	}
	if err != nil {
		return err
	}

	// If only some dates release the place, it counts as dropped at the others. That takes a place with a label of its
	// own: of an area, a second place would go.
	if l.Season.Hold == "" && one.Area == "" {
		isReleased, err := s.releaseFromDates(ctx, l, one, edit.Key)
		if err != nil {
			return err
		}
		if isReleased {
			return nil
		}
	}

	l.Season.Dropped = append(l.Season.Dropped, one)
	return nil
}

// releaseFromDates takes a place out of each hold of a line, and reports whether the core has allowed it at all dates.
func (s *Sale) releaseFromDates(ctx context.Context, l *Line, place client.Place, key string) (bool, error) {
	change := client.ChangeRequest{Remove: new(selectionOf([]client.Place{place}))}
	for _, part := range l.Parts() {
		_, err := s.Core.Change(ctx, part.Event, part.Hold, change, client.WithKey(key+"/"+part.Hold))
		if isHopeless(err) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
	}
	return true, nil
}

// noteDropped lists the tickets of a sold purchase's dropped places. The copy must have its orders.
func (p *Purchase) noteDropped(ctx context.Context, tx *sql.Tx) error {
	for _, l := range p.Lines {
		for _, part := range l.Parts() {
			for _, place := range l.Season.Dropped {
				// Of equal standing places, the dropped one was the first to be cancelled.
				_, err := tx.ExecContext(ctx, `insert into dropped_tickets (event, order_id, ticket)
					select event, order_id, ticket from tickets t
					where event = $1 and order_id = $2 and place = $3 and ticket_type = $4 and cancelled_why = $5
					and not exists (select 1 from dropped_tickets d
						where d.event = t.event and d.order_id = t.order_id and d.ticket = t.ticket)
					order by cancelled_at, ticket limit 1`, part.Event, part.Hold, labelOf(&place), place.Type, WhyCancelled)
				if err != nil {
					return err
				}
			}
		}
	}
	return nil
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
