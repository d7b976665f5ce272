package sale

import (
	"maps"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// This file remembers how much a promo code has taken off standing places. Prices can change during a sale, so two
// places of one area and ticket type can have different list prices in the same cart. A sold ticket shows only the
// reduced price, and not which list price it had. So the cart notes a reduction for each such place, and settling
// matches the reductions with the tickets.

// reduction is what a code takes off one standing place.
type reduction struct {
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

// assignReductions matches each of a line's Reductions with one ticket of the same area, type and price, and stores it
// in Discounts. It then clears Reductions, so it does this only once.
func (l *Line) assignReductions(orders []*client.Order) {
	if len(l.Reductions) == 0 {
		return
	}

	left := slices.Clone(l.Reductions)
	discounts := map[string]int64{}
	for _, o := range orders {
		for _, t := range EverSold(o) {
			// The key has the number that the ticket was sold with, so it stays the same if the ticket changes seats.
			key := discountKey(l.firstNumber(t.Ticket), t.Price)
			at := slices.IndexFunc(left, func(r reduction) bool {
				return r.Area == t.Area && r.Type == t.Type && r.Price == t.Price
			})
			if _, has := discounts[key]; !has && at >= 0 {
				discounts[key] = left[at].Discount
				left = slices.Delete(left, at, at+1)
			}
		}
	}

	maps.Copy(discounts, l.Discounts) // a discount that is noted already stays
	l.Discounts = discounts
	l.Reductions = nil
}
