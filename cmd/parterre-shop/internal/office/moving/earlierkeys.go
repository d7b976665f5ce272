package moving

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/movefile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// findKey returns the key of a row's order. An earlier file may not have revealed the row's placeholders, so an order
// of the same buyer that was imported with them keeps its key.
func (g *grouping) findKey(ctx context.Context, s *sale.Sale, row *movefile.Row, r *reading) (string, error) {
	key := g.orderKey(row, r)
	written, isChanged := g.shared.written[row.Line]
	if !isChanged || sale.KeyOfOldNumber(row.Order) != "" || r.leftOut == isPast {
		return key, nil
	}
	earlier := *row
	earlier.Customer.Details = written
	for _, number := range []string{written.Number, row.Customer.Number} {
		earlier.Customer.Number = number
		if nameOf(&earlier.Customer) == "" {
			break
		}
		earlierKey := g.orderKey(&earlier, r)
		buyer, err := g.earlierBuyer(ctx, s, earlierKey)
		if err != nil {
			return "", err
		}
		if buyer == nil || buyer.MayBeOtherThan(&written) {
			continue
		}
		if isHere, err := s.HasImport(ctx, key); err != nil || isHere {
			return key, err
		}
		return earlierKey, nil
	}
	return key, nil
}

// earlierBuyer returns the buyer of the order that was imported under a key, or nil.
func (g *grouping) earlierBuyer(ctx context.Context, s *sale.Sale, key string) (*customers.Details, error) {
	if buyer, isKnown := g.earlierBuyers[key]; isKnown {
		return buyer, nil
	}
	g.earlierBuyers[key] = nil
	found, err := s.FindImported(ctx, &sale.OldOrder{Key: key})
	if err == nil && found != nil {
		var who sale.Person
		who, err = s.Buyer(ctx, found.ID)
		g.earlierBuyers[key] = &customers.Details{Name: who.Name, Mail: who.Mail}
	}
	return g.earlierBuyers[key], err
}
