package sale

import (
	"cmp"
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// This file finds the ticket that each place of an imported order has become. An OldPlace, a place as the import's file
// has it, names one event, or all coming events ("evenings") of a subscription, and has a ticket for each.

// soldTicket is a ticket of an imported order, as the shop's copy has it.
type soldTicket struct {
	name, label, ticketType string // an ended ticket has no name
	total                   int64
}

// ticketsFor returns the names of the tickets that an old order's places have become. names[i][k] belongs to the place
// o.Places[i] at its event k. A name is "" if the ticket has ended or is not found. Equal places of an area get their
// tickets in the order of the sale.
func (s *Sale) ticketsFor(ctx context.Context, p *Purchase, o *OldOrder) ([][]string, error) {
	unassigned, err := s.readSoldTickets(ctx, p)
	if err != nil {
		return nil, err
	}

	// Each place takes the best match out of its group, so that no ticket is given twice.
	names := make([][]string, len(o.Places))
	for i, place := range o.Places {
		names[i] = make([]string, len(place.Events))
		for evening, event := range place.Events {
			group := ticketGroup{event: event, isSubscription: place.Subscription != ""}
			if at := place.findTicket(unassigned[group], evening); at >= 0 {
				names[i][evening] = unassigned[group][at].name
				unassigned[group] = slices.Delete(unassigned[group], at, at+1)
			}
		}
	}
	return names, nil
}

// ticketGroup names the single tickets of an event, or its tickets from subscriptions.
type ticketGroup struct {
	event          string
	isSubscription bool
}

// readSoldTickets reads a purchase's tickets from the copy.
func (s *Sale) readSoldTickets(ctx context.Context, p *Purchase) (map[ticketGroup][]soldTicket, error) {
	const query = `select case when cancelled_at is null then ticket else '' end,
		place, ticket_type, price + fees from tickets where event = $1 and order_id = $2
		order by length(ticket), ticket`
	columns := func(t *soldTicket) []any { return []any{&t.name, &t.label, &t.ticketType, &t.total} }

	byGroup := map[ticketGroup][]soldTicket{}
	for _, l := range p.Lines {
		for _, part := range l.Parts() {
			tickets, err := store.All(s.Store.Rows(ctx, query, part.Event, part.Hold), columns)
			if err != nil {
				return nil, err
			}
			group := ticketGroup{event: part.Event, isSubscription: l.IsSeason()}
			byGroup[group] = append(byGroup[group], tickets...)
		}
	}
	return byGroup, nil
}

// findTicket returns the index of the ticket that is most like the place at one of its evenings, or -1. The ticket must
// have the place's label. In an area many do, so the price and the type decide, and then the order of the list.
func (place *OldPlace) findTicket(tickets []soldTicket, evening int) int {
	best := -1
	bestLikeness := -1
	for i, t := range tickets {
		// The likeness is 3 for the same price and type, 2 for the price alone, 1 for the type alone, and else 0.
		hasSamePrice := t.total == place.PriceAt(evening)
		hasSameType := t.ticketType == cmp.Or(place.Type, t.ticketType) // a place without a type matches any
		likeness := 2*store.Bit(hasSamePrice) + store.Bit(hasSameType)
		if t.label == place.label() && likeness > bestLikeness {
			best = i
			bestLikeness = likeness
		}
	}
	return best
}
