package sale

import (
	"context"
	"maps"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// A bill lists what a purchase costs: its places by event, category, type and price, and its fees, each with its rate
// of VAT. Settling works it out from the orders and stores it. This file builds bills, and computes their sums and
// taxes.

// BillLine is a part of what a purchase costs: places of one kind, or fees.
type BillLine struct {
	Event    string `json:"event"`
	Category string `json:"category,omitempty"` // "" = these are fees
	Type     string `json:"type,omitempty"`
	Quantity int64  `json:"quantity"`
	Price    int64  `json:"price"`          // the price of one, in minor units such as cents
	VAT      int    `json:"vat,omitempty"`  // the rate that Price includes, in hundredths of a percent
	Kept     bool   `json:"kept,omitempty"` // the buyer still owes this, though the core's orders no longer charge it
	// IsFee is set in a kept line that is a real fee. A kept line without it is what was spent of a gift card before
	// the card was cancelled. Invoices do not store this field.
	IsFee bool `json:"fee,omitempty"`
}

// Bill is what a purchase costs, line by line.
type Bill []BillLine

// add adds a line, or only its quantity if the bill has a line that is the same otherwise.
func (b *Bill) add(l *BillLine) {
	for i := range *b {
		known := &(*b)[i]
		candidate := *known
		candidate.Quantity = l.Quantity // so that the comparison ignores the quantity
		if candidate == *l {
			known.Quantity += l.Quantity
			return
		}
	}
	*b = append(*b, *l)
}

func (b *Bill) addPlaces(event string, places []client.Place) {
	for i := range places {
		p := &places[i]
		// A seat or a table may have no quantity, and counts as one.
		b.add(&BillLine{Event: event, Category: p.Category, Type: p.Type, Quantity: int64(max(p.Quantity, 1)), Price: p.Price})
	}
}

func (b *Bill) addFees(event string, fees []client.Charge) {
	for i := range fees {
		if f := &fees[i]; f.Amount > 0 {
			b.add(&BillLine{Event: event, Quantity: f.Amount / f.Each, Price: f.Each})
		}
	}
}

// Tax is the part of a bill that has one rate of VAT.
type Tax struct {
	Rate   int   `json:"rate"`  // in hundredths of a percent
	Gross  int64 `json:"gross"` // the sum of its lines
	Amount int64 `json:"vat"`   // the VAT that Gross includes
}

// Taxes returns the VAT of each rate above 0, the lowest first.
func (b Bill) Taxes() (taxes []Tax) {
	sums := map[int]int64{}
	for i := range b {
		sums[b[i].VAT] += b[i].Quantity * b[i].Price
	}

	for _, rate := range slices.Sorted(maps.Keys(sums)) {
		absolute := max(sums[rate], -sums[rate])
		tax := Tax{Rate: rate, Gross: sums[rate], Amount: shows.VATIn(absolute, rate)}
		if tax.Gross < 0 { // a credit note rounds as its invoice did
			tax.Amount = -tax.Amount
		}
		if rate > 0 {
			taxes = append(taxes, tax)
		}
	}
	return taxes
}

// Taxes returns the VAT that an invoice or a credit note states. Those of one purchase add up to the VAT of its bill.
func (i *Invoice) Taxes() []Tax {
	if i.VAT == nil {
		return i.Bill().Taxes()
	}
	return i.VAT
}

// taxesLeft returns the VAT of a bill less the VAT that the invoices have stated, the lowest rate first. The result is
// never nil, since [Invoice.Taxes] works the VAT out anew for nil.
func (all Invoices) taxesLeft(bill Bill) []Tax {
	left := append([]Tax{}, bill.Taxes()...)
	for i := range all {
		for _, stated := range all[i].Taxes() {
			k, found := slices.BinarySearchFunc(left, stated.Rate, func(t Tax, rate int) int { return t.Rate - rate })
			if !found {
				left = slices.Insert(left, k, Tax{Rate: stated.Rate})
			}
			left[k].Gross -= stated.Gross
			left[k].Amount -= stated.Amount
		}
	}

	return slices.DeleteFunc(left, func(t Tax) bool { return t.Gross == 0 && t.Amount == 0 })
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

// keptSince returns by how much the kept fees of each event have grown since an earlier bill. An amount is negative if
// they have fallen. Events without a change are left out.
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
	rates := map[string]shows.Rates{}
	for i := range bill {
		l := &bill[i]
		if rate, found := earlier.rateOf(l); found {
			l.VAT = rate
			continue
		}

		if rates[l.Event] == nil {
			read, err := shows.RatesOf(ctx, s.Store, l.Event)
			if err != nil {
				return err
			}
			rates[l.Event] = read
		}
		l.VAT = rates[l.Event].Of(l.Category)
	}
	return nil
}

func (b Bill) hasEvent(event string) bool {
	return slices.ContainsFunc(b, func(l BillLine) bool { return l.Event == event })
}

// charges reports whether a line has the category, the ticket type and the price of a place.
func (b Bill) charges(event string, place *client.Place) bool {
	return slices.ContainsFunc(b, func(l BillLine) bool {
		return l.Event == event && l.Category == place.Category && l.Type == place.Type && l.Price == place.Price
	})
}

// rateOf returns the VAT that the bill has for a line's event and category.
func (b Bill) rateOf(l *BillLine) (rate int, found bool) {
	for i := range b {
		if b[i].Event == l.Event && b[i].Category == l.Category {
			return b[i].VAT, true
		}
	}
	return 0, false
}

func (b Bill) total() (sum int64) {
	for i := range b {
		sum += b[i].Quantity * b[i].Price
	}
	return sum
}

// hasPlacesOf reports whether the bill charges for more of an event than fees.
func (b Bill) hasPlacesOf(event string) bool {
	return slices.ContainsFunc(b, func(l BillLine) bool { return l.Event == event && l.Category != "" && l.Quantity > 0 })
}
