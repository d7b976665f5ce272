package seatmap

import "slices"

// This file computes the range of prices at which a buyer can get a place now.

// PriceRange returns the lowest and the highest price of the free places of some allotments, or of the open places if
// allotments is empty. Prices are those of the first ticket type, with the fees per ticket. ok is false if no place is
// free. The call walks all slots if it names allotments.
func (v *View) PriceRange(allotments []string) (lowest, highest int64, ok bool) {
	if len(allotments) > 0 {
		v = v.TakingFrom(allotments)
	}

	var prices []int64
	for category, counts := range v.CategoryCounts() {
		if counts.Free > 0 {
			prices = append(prices, v.config.priceWithFees(category))
		}
	}

	if len(prices) == 0 {
		return 0, 0, false
	}
	return slices.Min(prices), slices.Max(prices), true
}

// priceWithFees returns the price of a category at the first ticket type, with the fees per ticket.
func (c *Config) priceWithFees(category int) int64 {
	var price int64
	if len(c.Prices) > 0 {
		price = c.Prices[category].Price
	}
	return withTicketFees(price, c.Fees)
}

// withTicketFees returns the price of a place with the fees per ticket.
func withTicketFees(price int64, fees []Fee) int64 {
	total := price
	for _, fee := range fees {
		if fee.Per == FeePerTicket && (price > 0 || !fee.PaidOnly) {
			total += fee.Amount
		}
	}
	return total
}
