package sale

import (
	"context"
	"strings"
)

// ReservedPart follows the key of an old order in the key of its unpaid places, if its other places are paid.
const ReservedPart = "\nreserved"

// KeyOfOldNumber returns the key of an old order with a number, or "". A spreadsheet drops leading zeros, and some
// systems give the number 0 to all sales without an order. Purchases are stored under its hash, so it must never change.
func KeyOfOldNumber(number string) string {
	number = strings.TrimLeft(number, "0")
	if number == "" {
		return ""
	}
	return "order\n" + number
}

// FindByOldNumber returns the purchases of the order that had a number in the old system.
func (s *Sale) FindByOldNumber(ctx context.Context, number string) (found []*Purchase, _ error) {
	key := KeyOfOldNumber(number)
	for _, part := range []string{key, key + ReservedPart} {
		id, exists, err := s.purchaseFor(ctx, part)
		if err != nil {
			return nil, err
		}
		if !exists {
			continue
		}
		p, err := s.Find(ctx, id)
		if err != nil {
			return nil, err
		}
		found = append(found, p)
	}
	return found, nil
}
