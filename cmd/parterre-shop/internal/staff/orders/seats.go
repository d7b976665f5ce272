package orders

import (
	"cmp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// seatsPage gives a buyer other seats.
type seatsPage struct {
	*catalog.Event
	Map   *desk.EventMap
	Order *ticket.Order
	Seats []numberedTicket
}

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

// shownAllotments returns the allotments that the page's map shows as free.
func shownAllotments(v *desk.Visit) []string {
	return slices.Compact([]string{desk.OpenAllotment, cmp.Or(v.R.FormValue("show"), desk.OpenAllotment)})
}

// changeSeats changes seats in the user's name, so the rules for the shop's key do not apply.
func changeSeats(v *desk.Visit, o *ticket.Order) error {
	event, order, what := v.R.PathValue("event"), "", []string(nil)
	change := client.OrderChangeRequest{
		Override: true, Allotments: shownAllotments(v), Remove: &client.Selection{}, Add: &client.Selection{},
	}
	for _, t := range seatsAt(o, event) {
		names, err := desk.ReadHallNames(v, t.Of)
		if err != nil {
			return err
		}
		seat := names.Places.Spell(v.Field("seat:" + t.Name))
		if seat == "" {
			continue
		}
		order, _, _ = strings.Cut(t.Name, "-")
		what = append(what, t.PlaceName+" → "+t.Of.PlaceName(v.Words, seat, false).Name)
		change.Remove.Seats = append(change.Remove.Seats, t.Place)
		change.Add.Tickets = append(change.Add.Tickets, client.SeatTicket{Seat: seat, Type: t.Type, Price: &t.Price})
	}
	if len(what) == 0 {
		return desk.Invalid("Name the new seat of at least one ticket.")
	}
	action, err := readAction(v, "Other seats: %s", strings.Join(what, ", "))
	if err != nil {
		return err
	}
	err = v.Sale.Change(v.R.Context(), o.Purchase, action, func() error {
		_, err := v.Core.ChangeOrder(v.R.Context(), event, order, change)
		return err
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
