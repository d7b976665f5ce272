package sale

import (
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// A line that names an order proves nothing: a browser can send any id as its hold, and a transfer begins with the
// giver's orders. Such lines stay in the row when the purchase fails. Only the buyer and the reference that the core
// has for the order count.

// Owns reports whether the tickets of an order belong to the purchase. A purchase that was not sold owns none.
// [Sale.Tickets] applies this rule for all that shows or sends tickets.
func (p *Purchase) Owns(o *client.Order) bool {
	return p.SoldAt > 0 && slices.Contains(p.Parts(), Part{o.Event, o.Order}) && p.hasOrdered(o)
}

// hasOrdered reports whether the core has the purchase as an order's buyer or payer. The steps adopt no other order,
// so they never charge for a stranger's order, or write themselves into the shop's copy as its owner.
func (p *Purchase) hasOrdered(o *client.Order) bool {
	wasHeldFor := func(l *Line) bool { return o.Buyer == l.BuyerIn(p) }
	return o.Buyer == p.ID || o.Reference == p.ID || slices.ContainsFunc(p.Lines, wasHeldFor)
}
