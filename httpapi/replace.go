package httpapi

import (
	"slices"
	"strconv"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// A change of an order may replace tickets: each gets another seat, type or price. This file reads these replacements,
// and writes what the tickets were before.

// formOfReplace names a replacement's fields. An empty seat or type counts as left out.
var formOfReplace = form{names: "ticket seat type price", blank: "seat type"}

// replacements reads the field "replace" of an order's change. A ticket's name is its order's ID, a hyphen and a
// number. The names are kept in d.tickets until resolveReplacedTickets turns them into numbers.
func (d *decoder) replacements() []seatmap.Replacement {
	d.tickets = nil
	return decodeList(d, command.MaxSelection, (*decoder).replacement)
}

func (d *decoder) replacement(r *seatmap.Replacement) {
	ticket := ""
	errorsBefore := len(d.Errors)
	isObject := d.fields(&formOfReplace, func(name string) bool {
		switch name {
		case "ticket":
			ticket = d.Words(seatmap.MaxLabelChars, notEmpty)
		case "seat":
			r.Seat = d.Words(seatmap.MaxLabelChars, notEmpty)
		case "type":
			r.Type = d.Words(seatmap.MaxLabelChars, notEmpty)
		case "price":
			r.Price = d.amount()
		default:
			return false
		}
		return true
	})

	// A value that is no object was refused already, so its ticket is not reported as missing, too. Likewise, "changes
	// nothing" is reported only if the replacement has no other error.
	d.Required("ticket", !isObject || ticket != "")
	changesNothing := *r == (seatmap.Replacement{})
	if changesNothing && len(d.Errors) == errorsBefore && !d.Stopped() {
		d.Reject("name a seat, a type or a price for the ticket")
	}

	d.tickets = append(d.tickets, ticket)
}

// resolveReplacedTickets checks that the tickets to replace belong to the order, and stores their numbers in the
// request. It runs after the whole body is read, since the order's ID may come after the list.
func (d *decoder) resolveReplacedTickets(r *seatmap.Request) {
	for i, text := range d.tickets {
		number, ok := ticketNumber(text, r.ID.String()+"-")
		if !ok {
			d.RejectAt("replace["+strconv.Itoa(i)+"].ticket", "is not a ticket of this order")
		}
		r.BoxOffice.Replace[i].Ticket = number
	}
}

// encodeRepriced writes the former types and prices of an order's tickets, if there are any.
func encodeRepriced(w *writer, ans *seatmap.Answer) {
	if !slices.ContainsFunc(ans.Cancelled, func(c seatmap.Cancelled) bool { return c.Why == seatmap.RemovedRepriced }) {
		return
	}

	w.BeginArray("repriced")
	for i := range ans.Cancelled {
		if c := &ans.Cancelled[i]; c.Why == seatmap.RemovedRepriced {
			w.BeginObject()
			encodePlace(w, &c.Place)
			w.Ticket(ans.ID, c.Place.Ticket)
			w.Moment("at", c.AtMillis)
			w.EndObject()
		}
	}
	w.EndArray()
}

// encodeReplaced writes the former places of the tickets that a change has replaced, if there are any.
func encodeReplaced(w *writer, c *seatmap.Change) {
	if len(c.Replaced) == 0 {
		return
	}

	w.BeginArray("replaced")
	for i := range c.Replaced {
		r := &c.Replaced[i]
		w.BeginObject()
		encodePlace(w, &r.Place)
		w.Ticket(c.Hold, r.Ticket)
		encodeReplacedBy(w, c.Hold, r.ReplacedBy)
		w.EndObject()
	}
	w.EndArray()
}

// encodeReplacedBy writes the name of the ticket that has taken a replaced ticket's place.
func encodeReplacedBy(w *writer, order seatmap.ID, ticket uint32) {
	w.Text("replaced_by", order.String()+"-"+string(appendTicketNumber(nil, ticket)))
}
