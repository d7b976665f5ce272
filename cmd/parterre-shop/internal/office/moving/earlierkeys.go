package moving

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/movefile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// findKey returns the key of a row's order. An earlier file may have had other placeholders, so an order of the same
// person that was imported with or without them keeps its key.
func (g *grouping) findKey(ctx context.Context, s *sale.Sale, row *movefile.Row, r *reading) (string, error) {
	key := g.orderKey(row, r)
	c := &row.Customer.Details
	if sale.KeyOfOldNumber(row.Order) != "" || r.leftOut == isPast {
		return key, nil
	}

	var forms []customers.Details
	if written, isChanged := g.shared.written[row.Line]; isChanged {
		forms = append(forms, written, customers.Details{Number: c.Number, Mail: written.Mail})
	}
	if g.keepsMail(c.Mail) {
		forms = append(forms, customers.Details{})
	}

	for _, form := range forms {
		earlier := *row
		earlier.Customer.Number = form.Number
		earlier.Customer.Mail = form.Mail
		if nameOf(&earlier.Customer) == "" {
			break
		}

		earlierKey := g.orderKey(&earlier, r)
		buyer, err := g.earlierBuyer(ctx, s, earlierKey)
		if err != nil {
			return "", err
		}
		if buyer == nil || !isSamePerson(buyer, c) {
			continue
		}

		isHere, err := s.HasImport(ctx, key)
		if err != nil {
			return "", err
		}
		if isHere {
			return key, nil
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
	if err != nil {
		return nil, err
	}
	if found == nil {
		return nil, nil
	}

	who, err := s.Buyer(ctx, found.ID)
	if err != nil {
		return nil, err
	}
	g.earlierBuyers[key] = &customers.Details{Name: who.Name, Mail: who.Mail}
	return g.earlierBuyers[key], nil
}
