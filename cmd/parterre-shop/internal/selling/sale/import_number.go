package sale

import (
	"context"
	"strings"
)

// KeyOfOldNumber returns the key of an old order with a number, or "". A spreadsheet drops leading zeros, and some
// systems give the number 0 to all sales without an order. Purchases are stored under its hash, so it must never
// change.
func KeyOfOldNumber(number string) string {
	number = strings.TrimLeft(number, "0")
	if number == "" {
		return ""
	}
	return "order\n" + number
}

// FindByOldNumber returns the purchase of the order that had a number in the old system, or nil.
func (s *Sale) FindByOldNumber(ctx context.Context, number string) (*Purchase, error) {
	id, exists, err := s.purchaseFor(ctx, KeyOfOldNumber(number))
	if err != nil {
		return nil, err
	}
	if !exists {
		return nil, nil
	}
	return s.Find(ctx, id)
}
