package sale

import (
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// This file decides whether an order in the core belongs to a purchase. It is not enough that one of the purchase's
// lines names the order: a browser can send any ID as its hold, and a transfer of tickets begins with lines that name
// the giver's orders. Such lines stay in the row when the purchase fails. So only the core's own fields count: an
// order's Buyer, which is its owner, and its Reference, which is the purchase that paid.

// Owns reports whether the tickets of an order belong to the purchase. A purchase that was not sold owns none.
// [Sale.Tickets] applies this rule for all code that shows or sends tickets.
func (p *Purchase) Owns(o *client.Order) bool {
	return p.SoldAt > 0 && slices.Contains(p.Parts(), Part{Event: o.Event, Hold: o.Order}) && p.hasOrdered(o)
}

// hasOrdered reports whether the core has the purchase as an order's buyer or payer. A purchase's steps take no other
// order as its own. So they never charge for a stranger's order, or name the purchase as its owner in the shop's copy.
func (p *Purchase) hasOrdered(o *client.Order) bool {
	// A line may be held under another name than the purchase's ID, such as that of seasonBuyer.
	wasHeldFor := func(l *Line) bool { return o.Buyer == l.BuyerIn(p) }
	return o.Buyer == p.ID || o.Reference == p.ID || slices.ContainsFunc(p.Lines, wasHeldFor)
}
