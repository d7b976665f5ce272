package sale

import (
	"fmt"
	"maps"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// This file works out a ticket's discount: how much a promo code has taken off it. For most tickets, that is the list
// price in Line.Places less the ticket's own price. For the others, Line.Discounts notes the amount. They are:
//
//   - tickets whose seat or type was changed after the sale;
//   - standing places of one area and ticket type that had different list prices in the same cart, since prices changed
//     during the sale. Such a ticket does not show which list price it had. So the cart notes a pendingDiscount for
//     each of these places, and settling matches them with the tickets.

// discountOf returns what the code takes off tickets of the line.
func (l *Line) discountOf(tickets ...client.Place) (discount int64) {
	var notNoted []client.Place
	for _, t := range tickets {
		if noted, has := l.Discounts[discountKey(l.firstNumber(t.Ticket), t.Price)]; has {
			discount += noted
		} else {
			notNoted = append(notNoted, t)
		}
	}
	return discount + sumOfPrices(l.atListPrices(notNoted)) - sumOfPrices(notNoted)
}

// discountOfOrders returns what the code takes off the valid tickets in orders of the line.
func (l *Line) discountOfOrders(orders []*client.Order) (discount int64) {
	for _, o := range orders {
		discount += l.discountOf(o.Places...)
	}
	return discount
}

// discountKey returns a ticket's key in Line.Discounts, such as "7@4500": the number that it was sold with, and its
// price. The price is in the key since a discount is noted before a change, and must not count if the core refuses that
// change.
func discountKey(firstNumber string, price int64) string { return fmt.Sprint(firstNumber, "@", price) }

// pendingDiscount is what a code takes off one standing place that has no ticket yet.
type pendingDiscount struct {
	Area     string `json:"area"`
	Type     string `json:"type,omitempty"`
	Price    int64  `json:"price"` // with the code
	Discount int64  `json:"discount"`
}

// hasSeveralPrices reports whether the line has the area and ticket type of a place at more than one list price.
func (l *Line) hasSeveralPrices(place client.Place) bool {
	return place.Area != "" && slices.ContainsFunc(l.Places, func(o client.Place) bool {
		return o.Area == place.Area && o.Type == place.Type && o.Price != place.Price
	})
}

// assignPendingDiscounts gives each pending discount to one ticket of the same area, type and price. None is pending
// afterwards, so it does this only once.
func (l *Line) assignPendingDiscounts(orders []*client.Order) {
	if len(l.PendingDiscounts) == 0 {
		return
	}

	unassigned := slices.Clone(l.PendingDiscounts)
	discounts := map[string]int64{}
	for _, o := range orders {
		for _, t := range EverSold(o) {
			// The key has the number that the ticket was sold with, so it stays the same if the ticket changes seats.
			key := discountKey(l.firstNumber(t.Ticket), t.Price)
			at := slices.IndexFunc(unassigned, func(d pendingDiscount) bool {
				return d.Area == t.Area && d.Type == t.Type && d.Price == t.Price
			})
			if _, has := discounts[key]; !has && at >= 0 {
				discounts[key] = unassigned[at].Discount
				unassigned = slices.Delete(unassigned, at, at+1)
			}
		}
	}

	maps.Copy(discounts, l.Discounts) // a discount that is noted already stays
	l.Discounts = discounts
	l.PendingDiscounts = nil
}
