package sale

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file recognises a ticket after its name has changed. A name is the order's ID, a dash and a number that stands
// for the seat. So it changes when the ticket gets another seat, or moves to another order for a new barcode. A
// ticket's identity is its first name, which the shop notes in the ticket's metadata before it moves the ticket.
//
// For example, a ticket is sold as A-1. It gets another seat, and is now A-7. Then it is split off into the order B,
// where it keeps its number and is B-7. Its first name is still A-1.
//
// Without that note, the order's history tells. o.Removed lists the names that have ended, oldest first. In the
// example, A has two entries: A-1 with ReplacedBy with Order B.
//
// firstName goes back from any name to the first one. ticket_history.go goes the other way, and ticket_moves.go stores
// the results in the purchase.

// orderIn returns the order that a ticket's name begins with.
func orderIn(ticket string) string {
	order, _, _ := strings.Cut(ticket, "-")
	return order
}

// lineage is where a ticket's history is looked up: the orders of one line of a purchase, with those that were split
// off from them.
type lineage struct {
	*Purchase
	orders []*client.Order
}

// hasOrderOf reports whether a ticket's name belongs to one of the lineage's orders.
func (g lineage) hasOrderOf(ticket string) bool {
	return slices.ContainsFunc(g.orders, func(o *client.Order) bool { return o.Order == orderIn(ticket) })
}

// firstName returns the first name of a ticket of the order o. A name can be used again after it has ended, so end says
// which use is meant: it is the index in o.Removed at which the name ended, or len(o.Removed) if the ticket is valid.
//
// It does not look beyond the purchase's own orders. So a ticket that came by a transfer has its first name from that
// transfer.
func (g lineage) firstName(o *client.Order, ticket string, end int) string {
	if noted := g.notedFirstName(o, ticket, end); noted != "" {
		return noted
	}

	// There is no usable note, as after a move that another program has made.
	ticket, isReused := oldestName(o, ticket, end)
	if isReused { // so our ticket began in this order, after the earlier one
		return ticket
	}

	// ticket is now the oldest name in this order. If it was split off from another order, its history goes on there.
	for _, parent := range g.orders {
		for i, entry := range parent.Removed {
			if entry.Order == o.Order && TicketNumber(entry.Ticket) == TicketNumber(ticket) {
				return g.firstName(parent, entry.Ticket, i)
			}
		}
	}
	return ticket
}

// notedFirstName returns the first name that the shop has noted for a ticket, or "" if there is no usable note. end is
// as for firstName.
func (g lineage) notedFirstName(o *client.Order, ticket string, end int) string {
	// The note under a name is about the last ticket that had this name.
	noted := o.TicketMetadata[ticket][record.FirstName]
	hasEnded := end < len(o.Removed)
	isNameReused := hasEnded && (hasTicket(o, ticket) || endOf(o, ticket, end+1) >= 0)
	if noted == "" || isNameReused {
		return ""
	}

	// A note that names another purchase's order is from an earlier owner. An order of this purchase is among g.orders,
	// unless a restored cluster has lost it.
	if !g.hasOrderOf(noted) && !g.HasLost(Part{o.Event, orderIn(noted)}) {
		return ""
	}
	return noted
}

// FirstName returns the first name of a valid ticket of an order, which belongs to a family of the purchase's orders.
func (p *Purchase) FirstName(family []*client.Order, o *client.Order, ticket string) string {
	return lineage{p, family}.firstName(o, ticket, len(o.Removed))
}
