package sale

import (
	"slices"
	"strings"
)

// This file maps the lines of a purchase to holds and orders in the core. A line has one part, or one for each event of
// a subscription (a season). When its tickets get new barcodes ("new codes"), they move to further orders, which count
// as parts, too. A ticket's name is its order's ID, a dash and its number.

// Part is what a purchase has in one event: a hold, and later the order of that id.
type Part struct {
	Event string `json:"event"`
	Hold  string `json:"hold"`
}

// hasTicket reports whether a ticket's name belongs to the part's order.
func (p *Part) hasTicket(ticket string) bool { return strings.HasPrefix(ticket, p.Hold+"-") }

// ticketsAmong returns those of some tickets that belong to the part's order.
func (p *Part) ticketsAmong(tickets []string) (own []string) {
	for _, name := range tickets {
		if p.hasTicket(name) {
			own = append(own, name)
		}
	}
	return own
}

// NewOrder is an order to which tickets of a line have moved for new codes.
type NewOrder struct {
	Part
	Line string `json:"line,omitempty"` // "" = the first line of its event, as in release 0.3.0
}

// Parts returns the holds of a line.
func (l *Line) Parts() []Part { return append([]Part{{l.Event, l.Hold}}, l.Season.Others...) }

// PartsOf returns the holds or orders of a line, and then the orders that have its tickets under new codes.
func (p *Purchase) PartsOf(l *Line) []Part {
	parts := l.Parts()
	for _, o := range p.Reissued {
		hasEvent := func(l *Line) bool { return slices.Contains(l.Events(), o.Event) }
		// Release 0.3.0 named no line, and meant the first line of the order's event.
		if o.Line == l.ID || (o.Line == "" && slices.IndexFunc(p.Lines, hasEvent) == slices.Index(p.Lines, l)) {
			parts = append(parts, o.Part)
		}
	}
	return parts
}

// Parts returns all parts of a purchase.
func (p *Purchase) Parts() []Part { return p.partsIf(func(*Line) bool { return true }) }

// partsIf returns the parts of some lines.
func (p *Purchase) partsIf(counts func(*Line) bool) (parts []Part) {
	for _, l := range p.Lines {
		if counts(l) {
			parts = append(parts, p.PartsOf(l)...)
		}
	}
	return parts
}

// LineOf returns the line that has a ticket, or nil.
func (p *Purchase) LineOf(ticket string) *Line {
	for _, l := range p.Lines {
		if slices.ContainsFunc(p.PartsOf(l), func(part Part) bool { return part.hasTicket(ticket) }) {
			return l
		}
	}
	return nil
}

// IsReissued reports whether an order has tickets of the purchase under new codes. Such tickets were not passed on.
func (p *Purchase) IsReissued(event, order string) bool {
	return slices.ContainsFunc(p.Reissued, func(o NewOrder) bool { return o.Part == Part{event, order} })
}

// ticketName returns the name of an order's ticket with a number.
func ticketName(order, number string) string { return order + "-" + number }

// TicketNumber returns the part of a ticket's name that stays the same when the ticket moves to another order.
func TicketNumber(ticket string) string { return ticket[strings.LastIndexByte(ticket, '-')+1:] }

// Events returns the keys of all events that a purchase is about.
func (p *Purchase) Events() (keys []string) {
	for _, part := range p.Parts() {
		keys = append(keys, part.Event)
	}
	for i := range p.Bill {
		keys = append(keys, p.Bill[i].Event)
	}

	slices.Sort(keys)
	return slices.Compact(keys)
}
