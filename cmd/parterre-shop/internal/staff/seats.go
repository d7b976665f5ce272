package staff

import (
	"cmp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// seatsPage gives a buyer other seats.
type seatsPage struct {
	*catalog.Event
	Map   *eventMap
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

func (v *Visit) showSeats(o *ticket.Order) (err error) {
	p := &seatsPage{Order: o, Seats: seatsAt(o, v.R.PathValue("event"))}
	if p.Event, err = v.Catalog.Event(v.R.Context(), v.R.PathValue("event")); err != nil {
		return err
	}
	if p.Map, err = v.readMap(p.Event); err != nil {
		return err
	}
	return v.showAs("seats", v.T("Other seats: %s", p.Title()), p)
}

// allotments returns the allotments that the page's map shows as free.
func (v *Visit) allotments() []string {
	return slices.Compact([]string{open, cmp.Or(v.R.FormValue("show"), open)})
}

// changeSeats changes seats in the user's name, so the rules for the shop's key do not apply.
func (v *Visit) changeSeats(o *ticket.Order) error {
	event, order, what := v.R.PathValue("event"), "", []string(nil)
	change := client.OrderChangeRequest{
		Override: true, Allotments: v.allotments(), Remove: &client.Selection{}, Add: &client.Selection{},
	}
	for _, t := range seatsAt(o, event) {
		names, err := v.namesOf(t.Of)
		if err != nil {
			return err
		}
		seat := names.places.Spell(v.text("seat:" + t.Name))
		if seat == "" {
			continue
		}
		order, _, _ = strings.Cut(t.Name, "-")
		what = append(what, t.PlaceName+" → "+t.Of.PlaceName(v.Words, seat, false).Name)
		change.Remove.Seats = append(change.Remove.Seats, t.Place)
		change.Add.Tickets = append(change.Add.Tickets, client.SeatTicket{Seat: seat, Type: t.Type, Price: &t.Price})
	}
	if len(what) == 0 {
		return invalid("Name the new seat of at least one ticket.")
	}
	action, err := v.action("Other seats: %s", strings.Join(what, ", "))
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
		note = "The seats are changed. Give the buyer the new tickets: there is no mail address."
	}
	return v.Done("/staff/orders/"+o.ID, note)
}
