package sale

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// This file reads a purchase's tickets, and their scans at the entrance, from the shop's copy of the orders.
//
// A ticket's name is its order's ID, a dash and its number. The name changes when the ticket gets another seat, or
// moves to another order for a new barcode. Its first number, with which it was sold, identifies it through all that.

// Ticket is a place that a buyer has.
type Ticket struct {
	Event    string
	Name     string // as the core names it
	Place    string
	Kind     string // seat, table or area
	Category string
	Type     string
	Price    int64
	IsUsed   bool // it was scanned: at the entrance, or where things are handed out
}

// Tickets returns the valid tickets that a purchase owns.
func (s *Sale) Tickets(ctx context.Context, p *Purchase) (tickets []Ticket, err error) {
	if p.SoldAt == 0 { // it owns nothing, so a cart's page needs no query
		return nil, nil
	}

	// A ticket may have been scanned under an earlier name, even in an earlier order.
	type identity struct{ line, event, firstNumber string }
	isScanned := map[identity]bool{}
	for _, part := range p.Parts() {
		copied, err := s.readCopiedOrder(ctx, part)
		if err != nil {
			return nil, err
		}

		l := p.lineOfOrder(part.Hold)
		identityOf := func(ticket string) identity { return identity{l.ID, part.Event, l.firstNumber(ticket)} }
		for _, name := range copied.scanned {
			isScanned[identityOf(name)] = true
		}
		if !p.Owns(&copied.order) { // a line may name an order that is not this purchase's
			continue
		}

		slices.SortStableFunc(copied.valid, func(a, b Ticket) int { return CompareLabels(a.Place, b.Place) })
		for _, t := range copied.valid {
			t.IsUsed = isScanned[identityOf(t.Name)]
			tickets = append(tickets, t)
		}
	}
	return tickets, nil
}

// copiedOrder is an order of the shop's copy with its tickets.
type copiedOrder struct {
	order   client.Order // it has only its event, ID, buyer and reference
	valid   []Ticket
	scanned []string // the names of the tickets that were scanned, whether they are valid or have ended
}

func (s *Sale) readCopiedOrder(ctx context.Context, part Part) (*copiedOrder, error) {
	const query = `select o.buyer, o.reference, t.ticket, t.place, t.kind, t.category, t.ticket_type, t.price,
		t.cancelled_at is null,
		exists (select 1 from admissions a where a.event = t.event and a.order_id = t.order_id and a.ticket = t.ticket)
		from orders o join tickets t on t.event = o.event and t.order_id = o.order_id
		where o.event = $1 and o.order_id = $2 order by length(t.ticket), t.ticket`

	copied := &copiedOrder{order: client.Order{Event: part.Event, Order: part.Hold}}
	for scan := range s.Store.Rows(s.Store.Brief(ctx), query, part.Event, part.Hold) {
		t := Ticket{Event: part.Event}
		var isValid bool
		err := scan(&copied.order.Buyer, &copied.order.Reference,
			&t.Name, &t.Place, &t.Kind, &t.Category, &t.Type, &t.Price, &isValid, &t.IsUsed)
		if err != nil {
			return nil, err
		}
		if t.IsUsed {
			copied.scanned = append(copied.scanned, t.Name)
		}
		if isValid {
			copied.valid = append(copied.valid, t)
		}
	}
	return copied, nil
}

// CopyOf returns an order of a deleted event from the shop's copy, with its buyer and the places that it has lost. If
// the copy lacks the order, the result has only its event and ID.
func (s *Sale) CopyOf(ctx context.Context, p *Purchase, part Part) (*client.Order, error) {
	o := &client.Order{Event: part.Event, Order: part.Hold}
	err := s.Store.QueryRowContext(ctx, `select buyer, reference from orders where event = $1 and order_id = $2`,
		part.Event, part.Hold).Scan(&o.Buyer, &o.Reference)
	if err != nil {
		return o, store.Optional(err)
	}

	o.Removed, err = s.removedFrom(ctx, p, part)
	return o, err
}

// removedFrom returns the places that an order of a purchase has lost. It leaves out the tickets that only got new
// codes.
func (s *Sale) removedFrom(ctx context.Context, p *Purchase, part Part) ([]client.RemovedPlace, error) {
	// A ticket with a new code has the same number in a later order of its line.
	parts := p.PartsOf(p.lineOfOrder(part.Hold))
	isReissued := map[string]bool{}
	for _, later := range parts[slices.Index(parts, part)+1:] {
		if later.Event != part.Event {
			continue
		}
		names, err := s.Store.Texts(ctx, `select ticket from tickets where event = $1 and order_id = $2`,
			part.Event, later.Hold)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			isReissued[TicketNumber(name)] = true
		}
	}

	removed, err := s.endedInCopy(ctx, part)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(removed, func(r client.RemovedPlace) bool {
		return r.Why == WhyPassedOn && isReissued[TicketNumber(r.Ticket)]
	}), nil
}

// endedInCopy returns the tickets of an order that have ended in the shop's copy.
func (s *Sale) endedInCopy(ctx context.Context, part Part) (removed []client.RemovedPlace, _ error) {
	// The query returns the place as a seat or as an area, and the time of the ending without fractions and zone.
	for scan := range s.Store.Rows(ctx, `select ticket, case kind when 'area' then '' else place end,
		case kind when 'area' then place else '' end, cancelled_why, substr(cast(cancelled_at as text), 1, 19)
		from tickets where event = $1 and order_id = $2 and cancelled_at is not null`, part.Event, part.Hold) {
		var r client.RemovedPlace
		var at string
		err := scan(&r.Ticket, &r.Seat, &r.Area, &r.Why, &at)
		if err != nil {
			return nil, err
		}

		if r.At, err = time.Parse(time.DateTime, at); err != nil {
			return nil, err
		}
		r.Why = cmp.Or(r.Why, WhyCancelled)
		removed = append(removed, r)
	}
	return removed, nil
}

// ErrTicketUsed says that a buyer cannot return a ticket, since it was scanned.
var ErrTicketUsed = errors.New("sale: the ticket was used")

// usedTickets returns the valid tickets of a purchase that were ever scanned. Once a guest has been scanned out again,
// the core forgets the scan, and would cancel the ticket. Only the shop's copy has all scans, so usedTickets waits
// until that is up to date.
func (s *Sale) usedTickets(ctx context.Context, p *Purchase) ([]Ticket, error) {
	ctx, cancel := context.WithTimeout(ctx, busyLimit)
	defer cancel()

	for _, event := range p.Events() {
		if err := s.Copier.Await(ctx, event); err != nil {
			return nil, err
		}
	}

	tickets, err := s.Tickets(ctx, p)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(tickets, func(t Ticket) bool { return !t.IsUsed }), nil
}

// CompareLabels orders labels as people count: A-1-9, A-1-10, A-2-1, and row Z before row AA.
func CompareLabels(a, b string) int {
	return slices.CompareFunc(strings.Split(a, "-"), strings.Split(b, "-"), func(a, b string) int {
		return cmp.Or(cmp.Compare(len(a), len(b)), strings.Compare(a, b))
	})
}

// ScanTimes returns the times at which the given valid tickets of a purchase were let in, by the tickets' names. A
// ticket may have been scanned under an earlier name. Of several scans in one order, the last counts.
func (s *Sale) ScanTimes(ctx context.Context, p *Purchase, tickets []Ticket) (map[string]time.Time, error) {
	all := map[string]time.Time{}
	for _, part := range p.Parts() {
		l := p.lineOfOrder(part.Hold)
		names := map[string]string{} // the present names, by first number
		for _, t := range tickets {
			if t.Event == part.Event && p.LineOf(t.Name) == l {
				names[l.firstNumber(t.Name)] = t.Name
			}
		}
		if len(names) == 0 {
			continue
		}

		for scan := range s.Store.Rows(ctx, `select ticket, substr(cast(at as text), 1, 19) from admissions
			where event = $1 and order_id = $2 order by at`, part.Event, part.Hold) {
			var scanned, at string
			if err := scan(&scanned, &at); err != nil {
				return nil, err
			}
			name, has := names[l.firstNumber(scanned)]
			if !has {
				continue
			}

			when, err := time.Parse(time.DateTime, at)
			if err != nil {
				return nil, err
			}
			all[name] = when
		}
	}
	return all, nil
}
