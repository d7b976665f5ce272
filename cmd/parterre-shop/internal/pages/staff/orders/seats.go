package orders

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// seatsPage gives a buyer other seats.
type seatsPage struct {
	*catalog.Event
	Map   *desk.EventMap
	Order *ticket.Order
	Seats []numberedTicket
}

// MayExchange reports whether the page links to the exchange.
func (p *seatsPage) MayExchange() bool { return mayExchangeDate(p.Order, p.Event) }

type numberedTicket struct {
	ticket.Ticket
	Number int
}

// seatsAt returns the tickets for seats of one event.
func seatsAt(o *ticket.Order, event string) (seats []numberedTicket) {
	for i := range o.Tickets {
		if t := &o.Tickets[i]; t.Event == event && t.Kind == "seat" {
			seats = append(seats, numberedTicket{*t, len(seats) + 1})
		}
	}
	return seats
}

func showSeats(v *desk.Visit, o *ticket.Order) (err error) {
	p := &seatsPage{Order: o, Seats: seatsAt(o, v.R.PathValue("event"))}
	if p.Event, err = v.Catalog.Event(v.R.Context(), v.R.PathValue("event")); err != nil {
		return err
	}
	if p.Map, err = desk.ReadMap(v, p.Event); err != nil {
		return err
	}
	return v.ShowTitled("seats", v.T("Other seats: %s", p.Title()), p)
}

// seatChange gives the tickets of one of the core's orders other seats. Each line of a purchase is an order of its own.
type seatChange struct {
	order    string
	from, to []client.SeatTicket
}

// readSeatChanges reads the new seats that the form names for the tickets of an event, and describes each move.
func readSeatChanges(v *desk.Visit, o *ticket.Order, event string) (all []*seatChange, moves []string, _ error) {
	for _, t := range seatsAt(o, event) {
		names, err := desk.ReadHallNames(v, t.Of)
		if err != nil {
			return nil, nil, err
		}
		seat := names.Places.Spell(v.Field("seat:" + t.Name))
		if seat == "" {
			continue
		}
		order, _, _ := strings.Cut(t.Name, "-")
		if len(all) == 0 || all[len(all)-1].order != order { // the tickets come order by order
			all = append(all, &seatChange{order: order})
		}
		c := all[len(all)-1]
		c.from = append(c.from, client.SeatTicket{Seat: t.Place, Type: t.Type, Price: &t.Price})
		c.to = append(c.to, client.SeatTicket{Seat: seat, Type: t.Type, Price: &t.Price})
		moves = append(moves, t.PlaceName+" → "+t.Of.PlaceName(v.Words, seat, false).Name)
	}
	if len(all) == 0 {
		return nil, nil, desk.Invalid("Name the new seat of at least one ticket.")
	}
	return all, moves, nil
}

// seatsToFind returns the new seats that must be free: all but those that the same or an earlier change gives up.
func seatsToFind(all []*seatChange) (seats []client.SeatTicket) {
	isLeft := map[string]bool{}
	for _, c := range all {
		for _, t := range c.from {
			isLeft[t.Seat] = true
		}
		for _, t := range c.to {
			if !isLeft[t.Seat] {
				seats = append(seats, t)
			}
			delete(isLeft, t.Seat)
		}
	}
	return seats
}

// moveSeats makes all changes or none. The core changes one order at a time, so the seats of several orders are first
// held together: a refusal then ends no ticket. If another buyer gets a seat in the next moment, the earlier orders get
// their seats back, with new codes.
func moveSeats(ctx context.Context, core *client.Client, event string, allotments []string, all []*seatChange) error {
	ctx = context.WithoutCancel(ctx) // a browser that leaves must not stop it halfway
	if seats := seatsToFind(all); len(all) > 1 && len(seats) > 0 {
		trial := client.HoldRequest{Buyer: rand.Text(), Override: true, Allotments: allotments}
		trial.Tickets = seats
		h, err := core.Hold(ctx, event, trial)
		if err == nil {
			err = core.Release(ctx, event, h.Hold)
		}
		if err != nil {
			return err
		}
	}
	move := func(order string, from, to []client.SeatTicket) error {
		r := client.OrderChangeRequest{
			Override: true, Allotments: allotments, Remove: &client.Selection{}, Add: &client.Selection{Tickets: to},
		}
		for _, t := range from {
			r.Remove.Seats = append(r.Remove.Seats, t.Seat)
		}
		_, err := core.ChangeOrder(ctx, event, order, r)
		return err
	}
	for i, c := range all {
		if refusal := move(c.order, c.from, c.to); refusal != nil {
			var err error
			for _, done := range slices.Backward(all[:i]) {
				err = errors.Join(err, move(done.order, done.to, done.from))
			}
			if err != nil {
				return desk.Invalid("Only some of the seats were changed. Open the order to see its seats.")
			}
			return refusal
		}
	}
	return nil
}

// changeSeats changes seats in the user's name, so the rules for the shop's key do not apply.
func changeSeats(v *desk.Visit, o *ticket.Order) error {
	event := v.R.PathValue("event")
	changes, moves, err := readSeatChanges(v, o, event)
	if err != nil {
		return err
	}
	action, err := desk.ReadAction(v, "Other seats: %s", strings.Join(moves, ", "))
	if err != nil {
		return err
	}
	err = v.Sale.Change(v.R.Context(), o.Purchase, action, func() error {
		return moveSeats(v.R.Context(), v.Core, event, desk.ShownAllotments(v), changes)
	})
	if err != nil {
		return err
	}
	who, err := v.Sale.Buyer(v.R.Context(), o.ID)
	if err != nil {
		return err
	}
	note := "The seats are changed, and the new tickets are on their way."
	if who.Mail == "" {
		note = "The seats are changed. Give the customer the new tickets: there is no email address."
	}
	return v.Done(orderPath(o.ID), note)
}
