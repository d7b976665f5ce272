package sale

import (
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// This file gives a purchase the orders that a recovery has sold in place of lost ones (repair_tickets.go). It changes
// the purchase only in memory. A Part names one order, by its event and its ID (the field Hold).

// replaceOrders gives a purchase the family's present orders in place of the lost ones.
func (r *ticketRepair) replaceOrders(p *Purchase) {
	r.noteLostOrders(p)

	// Each order that was not split off from another of these goes into a line. An order that was split off, and still
	// belongs to this purchase, only has its tickets under new barcodes.
	own := r.ordersOf(p)
	for root := range own.Roots() {
		l := r.putIntoLine(p, root)
		splitOff := own.Family(root)[1:]
		for _, o := range splitOff {
			if o.Buyer == p.ID && !p.IsReissued(o.Event, o.Order) {
				p.Reissued = append(p.Reissued, NewOrder{Part: Part{Event: o.Event, Hold: o.Order}, Line: l.ID})
			}
		}
		p.Currency = own[root].Currency
	}
}

// noteLostOrders lists in p.lost each order of the copy that the family no longer has in the cluster. It takes such
// orders out of p.Reissued, the orders to which the purchase's tickets have moved for new barcodes.
func (r *ticketRepair) noteLostOrders(p *Purchase) {
	for _, t := range r.Tickets {
		exists := slices.ContainsFunc(r.Orders, func(o *client.Order) bool { return o.Order == t.Order })
		if part := (Part{Event: r.Event, Hold: t.Order}); !exists && !p.HasLost(part) {
			p.lost = append(p.lost, part)
		}
	}
	p.Reissued = slices.DeleteFunc(p.Reissued, func(o NewOrder) bool { return p.HasLost(o.Part) })
}

// ordersOf returns the present orders that concern a purchase: the whole family for the payer, and only its own orders
// for any other owner.
func (r *ticketRepair) ordersOf(p *Purchase) OrderSet {
	orders := OrderSet{}
	for _, o := range r.Orders {
		if o.Buyer == p.ID || p.ID == r.Payer.ID {
			orders[Part{Event: o.Event, Hold: o.Order}] = o
		}
	}
	return orders
}

// putIntoLine makes sure that a line of a purchase has an order, and returns that line. If no line has the order yet,
// it takes the place of the order that it replaces, or else gets a new line.
func (r *ticketRepair) putIntoLine(p *Purchase, order Part) *Line {
	if l := p.lineOfOrder(order.Hold); l != nil {
		return l
	}

	for _, l := range p.Lines {
		parts := l.Parts()
		at := slices.IndexFunc(parts, func(part Part) bool { return r.isReplaced(p, part) })
		if at < 0 {
			continue
		}

		// A line keeps its first order in Hold, and the other orders of a subscription in Season.Others.
		parts[at] = order
		l.Hold = parts[0].Hold
		l.Season.Others = parts[1:]
		if p.SoldAt == 0 {
			l.Season.Hold = "" // its dates are confirmed or undone one by one
		}
		return l
	}

	l := &Line{ID: order.Hold, Event: order.Event, Hold: order.Hold}
	p.Lines = append(p.Lines, l)
	return l
}

// isReplaced reports whether an order in a purchase's line gives way to a new one. That applies to a lost order of the
// family. In an unfinished transfer, whose lines still name the giver's orders, it applies to any order of the family.
func (r *ticketRepair) isReplaced(p *Purchase, order Part) bool {
	isOfFamily := slices.ContainsFunc(r.Tickets, func(t FormerTicket) bool { return t.Order == order.Hold })
	isUnfinishedTransfer := p.Step == Take
	return isOfFamily && (p.HasLost(order) || isUnfinishedTransfer)
}
