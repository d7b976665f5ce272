package sale

import (
	"context"
	"maps"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
	"github.com/parterre/parterre/httpapi/client"
)

// Line is a part of what a purchase costs: places of one kind, or fees.
type Line struct {
	Event    string `json:"event"`
	Category string `json:"category,omitempty"` // "" = these are fees
	Type     string `json:"type,omitempty"`
	Quantity int64  `json:"quantity"`
	Price    int64  `json:"price"`          // of one, in minor units
	VAT      int    `json:"vat,omitempty"`  // that it contains, in hundredths of a percent
	Kept     bool   `json:"kept,omitempty"` // these fees stay due, though the core has given them back
}

// Bill is what a purchase costs, line by line.
type Bill []Line

func (b *Bill) add(l *Line) {
	for i := range *b {
		known := &(*b)[i]
		same := *known
		same.Quantity = l.Quantity
		if same == *l {
			known.Quantity += l.Quantity
			return
		}
	}
	*b = append(*b, *l)
}

func (b *Bill) addPlaces(event string, places []client.Place) {
	for i := range places {
		p := &places[i]
		b.add(&Line{Event: event, Category: p.Category, Type: p.Type, Quantity: int64(max(p.Quantity, 1)), Price: p.Price})
	}
}

func (b *Bill) addFees(event string, fees []client.Charge) {
	for i := range fees {
		if f := &fees[i]; f.Amount > 0 {
			b.add(&Line{Event: event, Quantity: f.Amount / f.Each, Price: f.Each})
		}
	}
}

// Tax is the part of a bill that has one rate of VAT.
type Tax struct {
	Rate          int   // in hundredths of a percent
	Gross, Amount int64 // the sum of its lines, and the VAT in it
}

// Taxes returns the VAT of each rate above 0, the lowest first.
func (b Bill) Taxes() (taxes []Tax) {
	sums := map[int]int64{}
	for i := range b {
		sums[b[i].VAT] += b[i].Quantity * b[i].Price
	}
	for _, rate := range slices.Sorted(maps.Keys(sums)) {
		tax := Tax{rate, sums[rate], setting.VATIn(max(sums[rate], -sums[rate]), rate)}
		if tax.Gross < 0 { // a credit note rounds as its invoice did
			tax.Amount = -tax.Amount
		}
		if rate > 0 {
			taxes = append(taxes, tax)
		}
	}
	return taxes
}

// kept returns the fees of each event that stay due, though the core has given them back, and their sum.
func (b Bill) kept() (fees map[string]int64, sum int64) {
	fees = map[string]int64{}
	for i := range b {
		if l := &b[i]; l.Kept {
			fees[l.Event] += l.Quantity * l.Price
			sum += l.Quantity * l.Price
		}
	}
	return fees, sum
}

// keptSince returns how much the kept fees differ from the kept fees of an earlier bill.
func (b Bill) keptSince(earlier Bill) map[string]int64 {
	more, _ := b.kept()
	before, _ := earlier.kept()
	for event, amount := range before {
		more[event] -= amount
	}
	maps.DeleteFunc(more, func(_ string, amount int64) bool { return amount == 0 })
	return more
}

// addVAT sets the VAT of the lines. A line that was on an earlier bill keeps its rate.
func (s *Sale) addVAT(ctx context.Context, bill, earlier Bill) error {
	rates := map[string]setting.Rates{}
	for i := range bill {
		l := &bill[i]
		if rate, found := earlier.rateOf(l); found {
			l.VAT = rate
			continue
		}
		if rates[l.Event] == nil {
			var err error
			if rates[l.Event], err = setting.RatesOf(ctx, s.Store, l.Event); err != nil {
				return err
			}
		}
		l.VAT = rates[l.Event].Of(l.Category)
	}
	return nil
}

func (b Bill) hasEvent(event string) bool {
	return slices.ContainsFunc(b, func(l Line) bool { return l.Event == event })
}

// charges reports whether a line has the category, the ticket type and the price of a place.
func (b Bill) charges(event string, place *client.Place) bool {
	return slices.ContainsFunc(b, func(l Line) bool {
		return l.Event == event && l.Category == place.Category && l.Type == place.Type && l.Price == place.Price
	})
}

func (b Bill) rateOf(l *Line) (rate int, found bool) {
	for i := range b {
		if b[i].Event == l.Event && b[i].Category == l.Category {
			return b[i].VAT, true
		}
	}
	return 0, false
}
