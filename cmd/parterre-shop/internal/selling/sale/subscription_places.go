package sale

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/parterre/parterre/httpapi/client"
)

// A subscription (a season) has one ticket for each of its places at each of its events, or evenings. Two seats for
// five evenings are ten tickets in five orders, and two places with five tickets each. This file groups the tickets by
// place, since a buyer can usually return a place only with all its evenings (see [Right]).
//
// seasonPlaces makes the groups. A ticket belongs to the place that it was sold for (soldSeat), even if it has changed
// seats since. lossesOf tells it which places are "broken", because one of their evenings was passed on or exchanged.
// keepPlacesWhole applies the result to a buyer's request for a refund.

// SeasonPlace has the valid tickets of one place of a subscription. Its buyer can return them only together, since the
// remaining tickets would cost less than single ones.
type SeasonPlace struct {
	Tickets []Ticket
	// IsBroken says that one of its evenings was passed on or exchanged. The buyer cannot return the others then.
	IsBroken bool
}

// SeasonPlaces groups the subscriptions' tickets among the valid tickets of a purchase. It reads the shop's copy.
func (s *Sale) SeasonPlaces(ctx context.Context, p *Purchase, valid []Ticket) ([]SeasonPlace, error) {
	return s.seasonPlaces(ctx, p, valid, nil /* read */)
}

// seasonPlaces works like SeasonPlaces. read has the purchase's orders if the caller has just read them from the core,
// and is nil otherwise. Those orders are preferred to the copy, which may be behind.
func (s *Sale) seasonPlaces(
	ctx context.Context, p *Purchase, valid []Ticket, read orderFamilies,
) (all []SeasonPlace, _ error) {
	for _, l := range p.Lines {
		if !l.IsSeason() {
			continue
		}

		broken, hasMoved, err := s.lossesOf(ctx, p, l, read)
		if err != nil {
			return nil, err
		}

		// The grouping needs the seat that each ticket was sold for. seats collects these labels, to check that the
		// subscription really was sold with all of them.
		tickets := where(valid, func(t Ticket) bool { return p.LineOf(t.Name) == l })
		seats := slices.Clone(broken)
		for _, t := range tickets {
			seats = append(seats, l.soldSeat(t.Name, t.Place))
		}
		if hasMoved && slices.ContainsFunc(seats, func(seat string) bool { return !l.wasSoldWith(seat) }) {
			// A ticket has another seat, and Line.Moved does not say which it had. So all tickets count as one place.
			all = append(all, SeasonPlace{Tickets: tickets, IsBroken: len(broken) > 0})
			continue
		}

		// Put each ticket into its place. A seat's label is enough for that, but the standing places of an area share a
		// label. So the first "Floor" ticket of each evening goes to the place "Floor/1", and the second to "Floor/2".
		index := map[string]int{}    // by label and n, such as "Floor/2": the index of that place in all
		count := map[[2]string]int{} // by event and label: how many such tickets have a place so far
		for _, t := range tickets {
			seat := l.soldSeat(t.Name, t.Place)
			at := [2]string{t.Event, seat}
			count[at]++
			name := fmt.Sprint(seat, "/", count[at])
			if _, isKnown := index[name]; !isKnown {
				index[name] = len(all)
				all = append(all, SeasonPlace{IsBroken: slices.Contains(broken, seat)})
			}
			all[index[name]].Tickets = append(all[index[name]].Tickets, t)
		}
	}
	return all, nil
}

// lossesOf looks at the tickets that have left a subscription's orders. broken has the labels of the places for which a
// ticket was transferred to somebody else or exchanged. hasMoved reports whether any ticket has got another seat.
func (s *Sale) lossesOf(
	ctx context.Context, p *Purchase, l *Line, read orderFamilies,
) (broken []string, hasMoved bool, _ error) {
	// A Part names one order. p.lost has the orders that a restored cluster lacks, and that a recovery has replaced.
	// The table exchanges still names those, so they are searched too, but only for exchanged tickets.
	parts := p.PartsOf(l)
	for _, part := range p.lost {
		if slices.Contains(l.Events(), part.Event) {
			parts = append(parts, part)
		}
	}

	for _, part := range parts {
		removed, err := s.removedOf(ctx, p, part, read)
		if err != nil {
			return nil, false, err
		}
		if len(removed) == 0 {
			continue
		}

		// The core only says that an exchanged ticket was cancelled. The column evenings of the table exchanges names
		// those whose subscription's price an exchange has carried over.
		rows, err := s.Store.Texts(ctx, `select evenings from exchanges where event = $1 and order_id = $2`,
			part.Event, part.Hold)
		if err != nil {
			return nil, false, err
		}
		exchanged := strings.Fields(strings.Join(rows, " ")) // each row has names of tickets, with spaces between them

		for _, r := range removed {
			hasMoved = hasMoved || (r.Why == WhyChanged && !p.HasLost(part))
			// A ticket also leaves its order as "passed on" when it only gets a new barcode. That is no transfer.
			isPassedOn := r.Why == WhyPassedOn && !p.IsReissued(part.Event, r.Order) && !p.HasLost(part)
			if isPassedOn || slices.Contains(exchanged, r.Ticket) {
				broken = append(broken, l.soldSeat(r.Ticket, labelOf(&r.Place)))
			}
		}
	}
	return broken, hasMoved, nil
}

// removedOf returns the places that have left an order. It takes the order from read if it is there, and else from the
// copy.
func (s *Sale) removedOf(
	ctx context.Context, p *Purchase, part Part, read orderFamilies,
) ([]client.RemovedPlace, error) {
	if _, o := read.find(part.Hold + "-"); o != nil { // find wants a ticket's name, which begins like this
		return o.Removed, nil
	}
	if p.HasLost(part) {
		return s.endedInCopy(ctx, part)
	}
	return s.removedFrom(ctx, p, part)
}

// keepPlacesWhole extends a buyer's return of some tickets to the other evenings of their places, as far as the buyer
// may return those. It refuses the tickets of a place that is broken.
//
// pl is the plan of that return. pl.old is the purchase that owns the tickets, pl.valid has all its valid tickets, and
// pl.Has reports whether the plan returns one of them.
func (s *Sale) keepPlacesWhole(ctx context.Context, pl *Plan) error {
	places, err := s.seasonPlaces(ctx, pl.old, pl.valid, pl.families)
	if err != nil {
		return err
	}

	for _, place := range places {
		// ticked has the tickets that the buyer has chosen, and may return only with the whole place.
		ticked := where(place.Tickets, func(t Ticket) bool { return pl.Has(t.Name) && pl.rightTo(t) == ReturnWithPlace })
		switch {
		case len(ticked) == 0:
		case place.IsBroken:
			pl.refuse(ErrSeasonBroken, ticked...)
		default:
			returnable := where(place.Tickets, func(t Ticket) bool { return pl.rightTo(t) != NoReturn })
			pl.include(namesOf(returnable))
		}
	}
	return nil
}
