package httpapi

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/body"
)

// This file reads the seats, tables and areas that a request names. Each may come with a fare, which is a ticket type
// or price: {"seat": "A-1-6", "type": "child"}. Most requests name no fares, and then none are allocated.

// namedFares holds a body's ticket types and prices, by the list that they appear in. seats[i] is the fare of the
// request's i-th seat, and so on. A list is only as long as its last fare needs.
type namedFares struct {
	seats, tables, areas []seatmap.Fare
	removed              []string               // ticket types of the removed areas
	party                []seatmap.TypeQuantity // how many of each type a request for the best available places wants
}

// fares returns the decoder's namedFares, and creates it on first use.
func (d *decoder) fares() *namedFares {
	if d.placeFares == nil {
		d.placeFares = &namedFares{}
	}
	return d.placeFares
}

// isRemoving reports whether the places that are being read are taken out of a hold: they are split off, or stand in
// the field "remove".
func (d *decoder) isRemoving() bool {
	return d.splits || d.Inside("remove")
}

// putFares moves the named fares into the request.
func (d *decoder) putFares(r *seatmap.Request) {
	if d.placeFares == nil {
		return
	}

	b := r.WithBoxOffice()
	b.SeatFares = d.placeFares.seats
	b.TableFares = d.placeFares.tables
	b.AreaFares = d.placeFares.areas
	b.RemovedTypes = d.placeFares.removed
	b.PartyTypes = d.placeFares.party
}

// seatTickets reads seats, as labels or as objects with a fare. The list's memory comes from d.arena, if the decoder
// has one, which saves an allocation.
func (d *decoder) seatTickets(limit int) []string {
	labels := d.arena.take()
	d.Array(limit, func() { labels = append(labels, d.seatTicket(len(labels))) })
	return d.arena.keep(labels)
}

// seatTicket reads the seat with the index at.
func (d *decoder) seatTicket(at int) string {
	switch d.Peek() {
	case body.TokenText: // the common case, with a single peek
		return d.Checked(d.Text(), seatmap.MaxLabelChars, seatmap.MaxLabelBytes, notEmpty)
	case body.TokenObject:
		label, fare := d.ticket("seat", &seatForms)
		if fare != (seatmap.Fare{}) {
			growAndSet(&d.fares().seats, at, fare)
		}
		return label
	}
	return d.Words(seatmap.MaxLabelChars, notEmpty) // this rejects the value
}

// tableTickets reads whole tables with their fares.
func (d *decoder) tableTickets(limit int) (keys []string) {
	d.Array(limit, func() {
		key, fare := d.ticket("table", &tableForms)
		keys = append(keys, key)
		if fare != (seatmap.Fare{}) {
			growAndSet(&d.fares().tables, len(keys)-1, fare)
		}
	})
	return keys
}

// areaTickets reads quantities of areas with their fares.
func (d *decoder) areaTickets(limit int) (areas []seatmap.AreaQuantity) {
	d.Array(limit, func() {
		var a seatmap.AreaQuantity
		var fare seatmap.Fare
		isObject := d.fields(d.formOf(&areaForms), func(name string) bool {
			switch name {
			case "area":
				a.Area = d.Words(seatmap.MaxLabelChars, notEmpty)
			case "quantity":
				a.Quantity = int32(d.Number(1, seatmap.MaxAreaCapacity))
			case "type":
				fare.Type = d.Words(seatmap.MaxLabelChars, notEmpty)
			default:
				return d.ownPrice(name, &fare)
			}
			return true
		})
		// A value that is no object is refused already, so its fields are not reported as missing.
		d.Required("area", !isObject || a.Area != "")
		d.Required("quantity", !isObject || a.Quantity != 0)

		at := len(areas)
		areas = append(areas, a)
		switch {
		case fare == (seatmap.Fare{}): // no fare was named
		case d.isRemoving() && !d.splits: // in the field "remove"
			growAndSet(&d.fares().removed, at, fare.Type)
		default:
			growAndSet(&d.fares().areas, at, fare)
		}
	})
	return areas
}

// ticket reads an object with a seat or table and its fare. kind is the field with the label: "seat" or "table".
func (d *decoder) ticket(kind string, forms *placeForms) (label string, fare seatmap.Fare) {
	isObject := d.fields(d.formOf(forms), func(name string) bool {
		switch {
		case name == kind:
			label = d.Words(seatmap.MaxLabelChars, notEmpty)
		case name == "type" && !d.isRemoving():
			fare.Type = d.Words(seatmap.MaxLabelChars, notEmpty)
		default:
			return d.ownPrice(name, &fare)
		}
		return true
	})
	d.Required(kind, !isObject || label != "")
	return label, fare
}

// placeForms lists the fields that one kind of place may have: when it is taken, and when it leaves a hold. A place
// that leaves has no fare. Only an area may then name a type, which says which of its places leave. In a form, names
// has all fields, and blank has those for which an empty text means that the field is left out.
type placeForms struct{ taken, leaving form }

var (
	seatForms  = placeForms{form{names: "seat type price", blank: "type"}, form{names: "seat"}}
	tableForms = placeForms{form{names: "table type price", blank: "type"}, form{names: "table"}}
	areaForms  = placeForms{
		form{names: "area quantity type price", blank: "type"}, form{names: "area quantity type", blank: "type"},
	}
)

func (d *decoder) formOf(forms *placeForms) *form {
	if d.isRemoving() {
		return &forms.leaving
	}
	return &forms.taken
}

// ownPrice reads the field price of a place, and reports whether name is that field and is allowed here.
func (d *decoder) ownPrice(name string, fare *seatmap.Fare) bool {
	if name != "price" || d.isRemoving() {
		return false
	}
	fare.Price = d.amount()
	return true
}

// growAndSet sets an element of a list, and grows the list up to that element. at must not be below the list's last
// index.
func growAndSet[T any](list *[]T, at int, value T) {
	*list = append(*list, make([]T, at+1-len(*list))...)
	(*list)[at] = value
}

// partyTypes reads {"<ticket type>": <quantity>, …}, which a request for the best available places may send in place of
// a quantity. It returns the sum.
func (d *decoder) partyTypes() (quantity int32) {
	var party []seatmap.TypeQuantity
	d.Entries(func(name string) {
		if slices.ContainsFunc(party, func(t seatmap.TypeQuantity) bool { return t.Type == name }) {
			d.Reject("is named twice")
			d.Skip()
			return
		}
		if reason := body.LineReason(name, seatmap.MaxLabelChars, seatmap.MaxLabelBytes, notEmpty); reason != "" {
			d.Reject("its name " + reason)
		}

		t := seatmap.TypeQuantity{Type: name, Quantity: int32(d.Number(1, command.MaxSelection))}
		party = append(party, t)
		quantity += t.Quantity
		if len(party) == seatmap.MaxTicketTypes+1 { // only the first entry past the limit is reported
			d.Reject("must have at most 100 entries")
		}
	})

	// Equal bodies must make equal commands, whatever the order of their entries.
	slices.SortFunc(party, func(t, u seatmap.TypeQuantity) int { return strings.Compare(t.Type, u.Type) })
	d.fares().party = party
	return quantity
}

// total reads the expected total.
func (d *decoder) total() seatmap.Amount { return seatmap.AmountOf(d.Money(0, maxTotal)) }

// isSwitchedOff reads a switch whose default is true, and reports whether it is off.
func (d *decoder) isSwitchedOff() bool { return !d.Boolean() }

// maxTotal is the highest integer that every JSON parser represents exactly.
const maxTotal = 1<<53 - 1
