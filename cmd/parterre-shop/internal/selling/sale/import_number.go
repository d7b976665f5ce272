package sale

import (
	"context"
	"strings"
)

// KeyOfOldNumber returns the key that identifies an order from another ticket system by its number there, or "" if it
// has no number. Leading zeros do not count, since a spreadsheet drops them. The number 0 counts as none, since some
// systems give it to all sales without an order. The IDs of imported purchases are hashes of this key, so its form must
// never change.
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
