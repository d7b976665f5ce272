package sale

import (
	"maps"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// This file has calculations on orders that were read from the core: which orders belong together, and what an order
// would cost with more or fewer tickets. It makes no call, and changes only copies. An order's Removed lists the
// tickets that it has lost. If one was moved to another order, its entry names that order.

// OrderSet has orders of the cluster. Its key, a Part, is an order's event and ID.
type OrderSet map[Part]*client.Order

// Family returns an order and the orders that were split off from it, or nothing if the set lacks it.
func (all OrderSet) Family(first Part) (family []*client.Order) {
	if o := all[first]; o != nil {
		family = append(family, o)
	}

	// The list grows while it is walked, since a split-off order can be split again.
	for i := 0; i < len(family); i++ {
		for _, gone := range family[i].Removed {
			if next := all[Part{first.Event, gone.Order}]; next != nil && !slices.Contains(family, next) {
				family = append(family, next)
			}
		}
	}
	return family
}

// Roots returns the orders that were not split off from another order of the set.
func (all OrderSet) Roots() OrderSet {
	roots := maps.Clone(all)
	for _, o := range all {
		for i := range o.Removed {
			delete(roots, Part{o.Event, o.Removed[i].Order})
		}
	}
	return roots
}

// EverSold returns the places that an order has or had.
func EverSold(o *client.Order) []client.Place {
	places := slices.Clone(o.Places)
	for i := range o.Removed {
		places = append(places, o.Removed[i].Place)
	}
	return places
}

// withRestoredPlaces returns an order as it was before it lost the places for which isBack reports true.
func withRestoredPlaces(o *client.Order, isBack func(client.RemovedPlace) bool) *client.Order {
	before := *o
	before.Places = slices.Clone(o.Places)
	before.Fees = slices.Clone(o.Fees)
	for _, gone := range o.Removed {
		if isBack(gone) {
			before.Places = append(before.Places, gone.Place)
		}
	}

	// Each fee is set to its single amount, which is right for a fee per order. The function without, told to cancel
	// nothing, then works out the fees per ticket and the total.
	for i := range before.Fees {
		before.Fees[i].Amount = before.Fees[i].Each
	}
	return without(&before, func(client.Place) bool { return false })
}

// riseOf returns how much the prices of an order's tickets have risen through changes of their ticket types.
func riseOf(o *client.Order) (rise int64) {
	for i, former := range o.Repriced {
		// Repriced has only the former prices. The new price is in the ticket's next entry, or else in its place.
		var later []client.Place
		for _, next := range o.Repriced[i+1:] {
			later = append(later, next.Place)
		}
		later = append(later, EverSold(o)...)

		if at := slices.IndexFunc(later, func(p client.Place) bool { return p.Ticket == former.Ticket }); at >= 0 {
			rise += later[at].Price - former.Price
		}
	}
	return rise
}

// without returns an order as the core would have it after some of its places were cancelled.
func without(o *client.Order, isCancelled func(client.Place) bool) *client.Order {
	left := *o
	left.Places = nil
	left.Fees = slices.Clone(o.Fees)
	left.Removed = slices.Clone(o.Removed)

	paid := int64(0) // how many of the remaining places have a price
	for _, place := range o.Places {
		if isCancelled(place) {
			left.Removed = append(left.Removed, client.RemovedPlace{Place: place, Why: WhyCancelled})
			continue
		}
		left.Places = append(left.Places, place)
		if place.Price > 0 {
			paid++
		}
	}

	left.Total = sumOfPrices(left.Places)
	for i := range left.Fees {
		switch fee := &left.Fees[i]; {
		case len(left.Places) == 0:
			fee.Amount = 0
		case fee.Per == "ticket" && fee.PaidOnly:
			fee.Amount = fee.Each * paid
		case fee.Per == "ticket":
			fee.Amount = fee.Each * int64(len(left.Places))
		}
		left.Total += left.Fees[i].Amount
	}
	return &left
}
