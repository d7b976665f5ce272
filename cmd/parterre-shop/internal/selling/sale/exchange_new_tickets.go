package sale

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// An exchange gives tickets back and buys others, and does not store which new ticket stands for which old one. This
// file works that out: it sorts both lists in the same way, and pairs them by position. The sorting uses only facts
// that later changes leave alone. Tickets at a subscription's price ("evenings") come first, from the dearest down; the
// others follow by performance, and by the seat with which they were sold.

// NewTicket is the valid ticket that stands for an exchanged one.
type NewTicket struct {
	Ticket
	Purchase string // the exchange that has sold it
}

// NewTickets returns the valid tickets that stand for the old tickets of an exchange, by the old names. It follows
// moves, transfers and further exchanges.
func (s *Sale) NewTickets(ctx context.Context, exchange string) (map[string]NewTicket, error) {
	p, err := s.Find(ctx, exchange)
	if err != nil {
		return nil, store.Optional(err)
	}

	had, err := s.oldTickets(ctx, p)
	if err != nil {
		return nil, err
	}
	got, err := s.ticketsToPair(ctx, p)
	if err != nil {
		return nil, err
	}

	// A new ticket that is no longer valid may have been exchanged again.
	later, err := s.laterExchanges(ctx, p)
	if err != nil {
		return nil, err
	}
	further := map[string]NewTicket{}
	for _, id := range later {
		some, err := s.NewTickets(ctx, id)
		if err != nil {
			return nil, err
		}
		maps.Copy(further, some)
	}

	all := map[string]NewTicket{}
	for i := range min(len(had), len(got)) {
		if got[i].isValid {
			all[had[i].Name] = NewTicket{Ticket: got[i].Ticket, Purchase: p.ID}
		} else if t, has := further[got[i].Name]; has {
			all[had[i].Name] = t
		}
	}
	return all, nil
}

// pairedTicket is a valid or a cancelled ticket under its last name, whoever owns it.
type pairedTicket struct {
	Ticket
	soldSeat     string // the place with which it was sold, before any change of seats
	eveningPrice int64  // -1 = it has no subscription's price
	isValid      bool
}

// oldTickets returns the tickets that an exchange has ended, in the order of pairing.
func (s *Sale) oldTickets(ctx context.Context, p *Purchase) ([]pairedTicket, error) {
	lists, err := s.Store.Texts(ctx, `select names from exchanges where purchase = $1`, p.ID)
	if err != nil {
		return nil, err
	}
	names := strings.Fields(strings.Join(lists, " "))

	payer, err := s.Find(ctx, p.CreditFrom())
	if err != nil {
		return nil, store.Optional(err)
	}
	all, err := s.ticketsToPair(ctx, payer)
	if err != nil {
		return nil, err
	}

	isOther := func(t pairedTicket) bool { return t.isValid || !slices.Contains(names, t.Name) }
	return slices.DeleteFunc(all, isOther), nil
}

// ticketsToPair returns the tickets for performances that a purchase was sold, in the order of pairing.
func (s *Sale) ticketsToPair(ctx context.Context, p *Purchase) (all []pairedTicket, _ error) {
	kinds, err := readEventKinds(ctx, s.Store)
	if err != nil {
		return nil, err
	}
	given, err := s.givenParts(ctx, p.ID)
	if err != nil {
		return nil, err
	}

	// The tickets are in the purchase's own orders, in those that it has passed on, and in those that a restored
	// cluster has lost.
	for _, part := range slices.Concat(p.Parts(), given, p.lost) {
		// LineOf takes a ticket's name, but looks only at its beginning, which is the order's ID and a hyphen.
		l := cmp.Or(p.LineOf(part.Hold+"-"), p.FirstLineFor(part.Event))
		if l == nil || !kinds.isPerformance(l) {
			continue
		}

		some, err := s.readToPair(ctx, p, l, part)
		if err != nil {
			return nil, err
		}
		// A recovery has sold the valid tickets of a lost order again, so their places are in all already.
		if p.HasLost(part) {
			some = slices.DeleteFunc(some, func(t pairedTicket) bool { return slices.ContainsFunc(all, t.isSamePlace) })
		}
		all = append(all, some...)
	}

	events := p.Events()
	slices.SortStableFunc(all, func(a, b pairedTicket) int {
		return cmp.Or(
			cmp.Compare(b.eveningPrice, a.eveningPrice),
			slices.Index(events, a.Event)-slices.Index(events, b.Event),
			CompareLabels(a.soldSeat, b.soldSeat),
			CompareLabels(TicketNumber(a.Name), TicketNumber(b.Name)),
		)
	})
	return all, nil
}

func (t pairedTicket) isSamePlace(other pairedTicket) bool {
	return t.Event == other.Event && t.soldSeat == other.soldSeat
}

// readToPair reads the tickets of one order from the shop's copy. It leaves out those that were changed or passed on,
// since such a ticket lives on under another name.
func (s *Sale) readToPair(ctx context.Context, p *Purchase, l *Line, part Part) (all []pairedTicket, _ error) {
	for scan := range s.Store.Rows(ctx, `select ticket, place, kind, price, cancelled_at is null from tickets
		where event = $1 and order_id = $2 and cancelled_why not in ($3, $4)`, part.Event, part.Hold, WhyChanged, WhyPassedOn) {
		t := pairedTicket{Ticket: Ticket{Event: part.Event}, eveningPrice: -1}
		if err := scan(&t.Name, &t.Place, &t.Kind, &t.Price, &t.isValid); err != nil {
			return nil, err
		}

		t.soldSeat = t.Place
		for _, line := range p.Lines { // a transferred order does not name its line
			t.soldSeat = line.soldSeat(t.Name, t.soldSeat)
		}

		t.Name, _, _ = strings.Cut(t.Name, "/") // the copy adds a suffix to an ended ticket whose seat was sold again
		if l.IsEvening(t.Ticket) {
			t.eveningPrice = t.Price
		}
		all = append(all, t)
	}
	return all, nil
}
