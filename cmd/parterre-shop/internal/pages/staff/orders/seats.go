package orders

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// seatsPage gives a buyer other seats, which staff pick on the seating plan.
type seatsPage struct {
	Map    *frame.EventMap
	Order  *ticket.Order
	Change *change
}

// seatsAt returns the tickets for seats of the event that the path names.
func seatsAt(v *frame.Visit, o *ticket.Order) []ticket.Ticket {
	return slices.DeleteFunc(slices.Clone(o.Tickets), func(t ticket.Ticket) bool {
		return t.Event != v.R.PathValue("event") || t.Kind != "seat"
	})
}

func showSeats(v *frame.Visit, o *ticket.Order) error {
	e, err := v.Catalog.Event(v.R.Context(), v.R.PathValue("event"))
	if err != nil {
		return err
	}
	p := &seatsPage{Order: o, Change: &change{View: describeOtherSeats(v)}}
	p.Change.addFields(o, seatsAt(v, o))
	if p.Map, err = frame.ReadMap(v, e); err != nil {
		return err
	}
	return v.ShowTitled("seats", v.T("Other seats: %s", o.TitleAndDay(e)), p)
}

// readNewSeats returns the seats that the form names for some tickets, by ticket.
func readNewSeats(v *frame.Visit, tickets []ticket.Ticket) (map[string]string, error) {
	seats := map[string]string{}
	for i := range tickets {
		t := &tickets[i]
		field := "seat:" + t.Name
		if v.Field(field) == "" {
			continue
		}
		names, err := frame.ReadHallNames(v, t.Of)
		if err != nil {
			return nil, err
		}
		labels, err := frame.LabelSpoken(v, t.Of, field, []string{v.Field(field)})
		if err != nil {
			return nil, err
		}
		seats[t.Name] = names.Places.Spell(labels[0])
	}
	if len(seats) == 0 {
		return nil, frame.Invalid("Name the new seat of at least one ticket.")
	}
	return seats, nil
}

// changeSeats takes the form below the seating plan.
func changeSeats(v *frame.Visit, o *ticket.Order) error {
	for field, typed := range v.R.PostForm {
		if name, is := strings.CutPrefix(field, "seat:"); is && typed[0] != "" && !ticket.HasAll(o.Tickets, []string{name}) {
			return errTicketsGone
		}
	}
	request, err := readChangeRequest(v, o, sale.ToOtherSeats, ticket.Names(seatsAt(v, o)))
	if err != nil {
		return err
	}
	return moveSeats(v, o, request)
}

// moveSeats changes seats in the user's name, so the rules for the shop's key do not apply.
func moveSeats(v *frame.Visit, o *ticket.Order, request sale.ChangeRequest) error {
	var moves []string
	for i := range o.Tickets {
		t := &o.Tickets[i]
		if seat := request.To[t.Name]; seat != "" && (seat != t.Place || request.AreRegular) {
			moves = append(moves, frame.NameTicket(o, t)+" → "+o.PlaceName(t.Of, seat, false))
		}
	}
	action, err := frame.ReadAction(v, "Other seats: %s", strings.Join(moves, ", "))
	if err != nil {
		return err
	}
	if request.AreRegular {
		action.Values = []any{action.Text()}
		action.What = "%s (regular seats from now on)"
	}
	r, err := carryOut(v, o, request, sale.Consent{Action: action})
	if err != nil {
		return err
	}
	if note := tellUnfinished(v, o, r); note != "" {
		return v.Done(orderPath(o.ID), "%s", note)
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
