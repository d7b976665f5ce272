package sale

import (
	"maps"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// With live prices, equal places of an area can differ in their list price, and a ticket does not say which one it had.
// So a cart notes what its code takes off each of them, and the sale passes that on to the tickets.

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

// assignReductions turns the reductions of a line's cart into the discounts of its tickets.
func (l *Line) assignReductions(orders []*client.Order) {
	if len(l.Reductions) == 0 {
		return
	}

	left := slices.Clone(l.Reductions)
	discounts := map[string]int64{}
	for _, o := range orders {
		for _, t := range EverSold(o) {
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
