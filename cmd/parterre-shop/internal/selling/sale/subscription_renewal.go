package sale

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file works out which seats subscribers may renew for the next season. A subscription has one ticket for each
// seat and performance, and the seat that it renews is called its regular seat. That right lasts until all the seat's
// tickets are refunded, or until they are exchanged for another subscription. Passing a ticket on, or exchanging it for
// another date, keeps the right.
//
// subscribedSeats does the work, for one Line of a purchase. Such a line has one Part, which is one order, for each
// performance. For each of them, seasonTickets reads the tickets, markExchanged finds out what has become of the
// cancelled ones, and assignTickets gives each seat its ticket. A subscribedSeat then tells whether it renews, and with
// which label and ticket type. Past events may be deleted from the cluster by then, so the tickets come from the shop's
// copy.
//
// RegularSeats asks this for one line, and subscription_subscribers.go for all subscriptions of some events.

// subscribedSeat is a seat of a subscription with its ticket for each performance. Its record.Seat has two labels: Sold
// is the seat that the subscription was sold with, and Regular is the seat that staff have put in its place, or "".
type subscribedSeat struct {
	record.Seat
	tickets []seasonTicket
}

// seasonTicket is a ticket of a subscription, whoever owns it now. A ticket gets a new name when it moves to another
// order, and name is the newest.
type seasonTicket struct {
	name, ticketType string
	soldSeat         string // the seat that it was sold for; its present seat if the line has no note of its move
	isValid          bool
	isExchanged      bool // it was exchanged for a single ticket, which was not refunded since
	isGivenUp        bool // it was exchanged for another subscription
}

// keepsRight reports whether the ticket keeps the right to renew its seat.
func (t seasonTicket) keepsRight() bool { return t.isValid || t.isExchanged }

// has reports whether a ticket is one of the seat's, and is valid.
func (s *subscribedSeat) has(ticket string) bool {
	return slices.ContainsFunc(s.tickets, func(t seasonTicket) bool { return t.name == ticket && t.isValid })
}

// renews reports whether the seat may be renewed: at least one ticket keeps the right, and none was given up.
func (s *subscribedSeat) renews() bool {
	isGivenUp := func(t seasonTicket) bool { return t.isGivenUp }
	return slices.ContainsFunc(s.tickets, seasonTicket.keepsRight) && !slices.ContainsFunc(s.tickets, isGivenUp)
}

// label returns the regular seat. The seat must have a ticket. The first of these that applies is the result:
//   - Regular, if staff have named one.
//   - The soldSeat of the tickets, if they all agree. That is normally Sold. It is another seat if all tickets have
//     gone there and the line has no note of that: in releases up to 0.4.0 staff could not name a regular seat, and
//     another chart may rename a seat.
//   - Sold.
func (s *subscribedSeat) label() string {
	seat := s.tickets[0].soldSeat
	if slices.ContainsFunc(s.tickets, func(t seasonTicket) bool { return t.soldSeat != seat }) {
		seat = s.Sold
	}
	return cmp.Or(s.Regular, seat)
}

// ticketType returns the type that most of the seat's tickets have.
func (s *subscribedSeat) ticketType() (commonest string) {
	counts := map[string]int{}
	for _, t := range s.tickets {
		counts[t.ticketType]++
		if counts[t.ticketType] > counts[commonest] {
			commonest = t.ticketType
		}
	}
	return commonest
}

// RegularSeats returns the seats that a line of a purchase can renew.
func (s *Sale) RegularSeats(ctx context.Context, p *Purchase, l *Line) ([]client.SeatTicket, error) {
	// A plan that has only the purchase refunds no ticket.
	return s.RegularSeatsAfter(ctx, &Plan{planState: planState{owner: p}}, l)
}

// RegularSeatsAfter works like [Sale.RegularSeats], but as if a plan had been carried out: the tickets that it refunds
// do not count as valid. pl.owner is the purchase that the plan would change.
func (s *Sale) RegularSeatsAfter(ctx context.Context, pl *Plan, l *Line) (regular []client.SeatTicket, _ error) {
	seats, err := s.subscribedSeats(ctx, pl.owner, l)
	if err != nil {
		return nil, err
	}

	for _, seat := range seats {
		for i := range seat.tickets {
			if t := &seat.tickets[i]; pl.Request.Kind == ToRefund && pl.Has(t.name) {
				t.isValid = false
			}
		}
		if seat.renews() {
			regular = append(regular, client.SeatTicket{Seat: seat.label(), Type: seat.ticketType()})
		}
	}
	return regular, nil
}

// subscribedSeats returns the seats of a sold subscription with their tickets, also those that no longer renew. It
// returns nil for a line that is no subscription, or is not sold.
func (s *Sale) subscribedSeats(ctx context.Context, p *Purchase, l *Line) (seats []*subscribedSeat, _ error) {
	for _, seat := range l.regularSeats() {
		seats = append(seats, &subscribedSeat{Seat: seat})
	}
	if len(seats) == 0 || p.SoldAt == 0 {
		return nil, nil
	}
	slices.SortFunc(seats, func(a, b *subscribedSeat) int { return CompareLabels(a.Sold, b.Sold) })

	// Collect all orders that may have the tickets. A ticket that was passed on to a friend still keeps the
	// subscriber's right, so the friends' orders count, too.
	given, err := s.givenParts(ctx, p.ID)
	if err != nil {
		return nil, err
	}
	parts := slices.Concat(p.PartsOf(l), given, p.lost) // p.lost has the orders that a restored cluster lacks

	// For each performance, read the tickets of its orders, and give them to the seats.
	for _, event := range l.Events() {
		var tickets []seasonTicket
		for _, part := range parts {
			if part.Event != event {
				continue
			}

			some, err := s.seasonTickets(ctx, l, part)
			if err != nil {
				return nil, err
			}
			isSubscribers := !slices.Contains(given, part)
			if err := s.markExchanged(ctx, part, some, isSubscribers); err != nil {
				return nil, err
			}
			tickets = append(tickets, some...)
		}
		assignTickets(seats, tickets)
	}
	return seats, nil
}

// givenParts returns the orders of all purchases to which tickets of a purchase have been passed on, directly or
// through further friends. Such a purchase names the giver in its column payer.
func (s *Sale) givenParts(ctx context.Context, giver string) (parts []Part, _ error) {
	ids, err := s.Store.Texts(ctx, `select purchase from purchases where payer = $1 and payer != '' and sold_at > 0`, giver)
	if err != nil {
		return nil, err
	}

	for _, id := range ids {
		p, err := s.Find(ctx, id)
		if err != nil {
			return nil, err
		}
		further, err := s.givenParts(ctx, id)
		if err != nil {
			return nil, err
		}
		parts = slices.Concat(parts, p.Parts(), further)
	}
	return parts, nil
}

// seasonTickets returns the valid and the cancelled tickets of an order, the valid ones first. It leaves out those that
// ended through a change of the order, or by moving to another order.
func (s *Sale) seasonTickets(ctx context.Context, l *Line, part Part) (tickets []seasonTicket, _ error) {
	for scan := range s.Store.Rows(ctx, `select ticket, ticket_type, place, cancelled_at is null from tickets
		where event = $1 and order_id = $2 and kind = 'seat' and cancelled_why not in ($3, $4)
		order by cancelled_at is not null, length(ticket), ticket`, part.Event, part.Hold, WhyChanged, WhyPassedOn) {
		var t seasonTicket
		if err := scan(&t.name, &t.ticketType, &t.soldSeat, &t.isValid); err != nil {
			return nil, err
		}

		t.soldSeat = l.soldSeat(t.name, t.soldSeat)
		t.name, _, _ = strings.Cut(t.name, "/") // the copy adds a suffix to an ended ticket whose name was used again
		tickets = append(tickets, t)
	}
	return tickets, nil
}

// markExchanged sets isExchanged or isGivenUp in those cancelled tickets of an order that were exchanged. isSubscribers
// says that the order is the subscriber's own, and not a friend's: only the subscriber can give a seat up.
func (s *Sale) markExchanged(ctx context.Context, part Part, tickets []seasonTicket, isSubscribers bool) error {
	if !slices.ContainsFunc(tickets, func(t seasonTicket) bool { return !t.isValid }) {
		return nil
	}

	// Read the exchanges of this order's tickets. purchase has the new tickets. names lists the tickets that the
	// exchange has cancelled, and evenings those of them that became single tickets, both with spaces between them.
	type exchange struct{ purchase, names, evenings string }
	const query = `select purchase, names, evenings from exchanges where event = $1 and order_id = $2 and at > 0`
	all, err := store.All(s.Store.Rows(ctx, query, part.Event, part.Hold), func(x *exchange) []any {
		return []any{&x.purchase, &x.names, &x.evenings}
	})
	if err != nil {
		return err
	}

	// A ticket that became a single ticket, or that a friend has exchanged, keeps the right while its new ticket is
	// valid. Any other was given up.
	for _, x := range all {
		validSuccessors, err := s.NewTickets(ctx, x.purchase) // by the names of the old tickets
		if err != nil {
			return err
		}
		cancelled, evenings := strings.Fields(x.names), strings.Fields(x.evenings)
		for i := range tickets {
			t := &tickets[i]
			if t.isValid || !slices.Contains(cancelled, t.name) {
				continue
			}
			if isSubscribers && !slices.Contains(evenings, t.name) {
				t.isGivenUp = true
			} else {
				_, t.isExchanged = validSuccessors[t.name]
			}
		}
	}
	return nil
}

// laterExchanges returns the purchases for which tickets that a purchase has paid for were exchanged.
func (s *Sale) laterExchanges(ctx context.Context, p *Purchase) (all []string, _ error) {
	given, err := s.givenParts(ctx, p.ID)
	if err != nil {
		return nil, err
	}

	const query = `select purchase from exchanges where event = $1 and order_id = $2 and at > 0`
	for _, part := range slices.Concat(p.Parts(), given) {
		some, err := s.Store.Texts(ctx, query, part.Event, part.Hold)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}

	slices.Sort(all)
	return slices.Compact(all), nil
}

// assignTickets gives each seat its ticket among the tickets of one performance: first the ticket that was sold for it.
// A ticket matches no seat if it was moved and the line has no note of that. Such tickets go to the seats that have got
// none, in order. With the seats, and tickets for A-2 and C-7, A-1 gets the ticket for C-7.
func assignTickets(seats []*subscribedSeat, tickets []seasonTicket) {
	var remaining []*subscribedSeat
	for _, seat := range seats {
		at := slices.IndexFunc(tickets, func(t seasonTicket) bool { return t.soldSeat == seat.Sold })
		if at < 0 {
			remaining = append(remaining, seat)
			continue
		}
		seat.tickets = append(seat.tickets, tickets[at])
		tickets = slices.Delete(tickets, at, at+1)
	}

	for i, seat := range remaining[:min(len(remaining), len(tickets))] {
		seat.tickets = append(seat.tickets, tickets[i])
	}
}
