package moving

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

var errOtherBuyer = i18n.NewText("This order has another customer or another email here.")

// compareBuyer lists an order that has another buyer here, and drops a number that is somebody else's.
func (p *portion) compareBuyer(ctx context.Context, it *item) error {
	c := it.Customer
	record, err := p.Customers.WithNumber(ctx, c.Number)
	var here sale.Person
	if err == nil && it.ID != "" {
		here, err = p.Sale.Buyer(ctx, it.ID)
	}
	if err != nil {
		return err
	}
	differs := contradict(here.Mail, c.Mail) || here.Name != "" && c.Name != "" && !customers.IsSameName(here.Name, c.Name)
	switch {
	case record == nil || record.ID == here.Customer:
	case c.Name+c.Mail == "":
		differs = record.MayBeOtherThan(&customers.Details{Name: here.Name, Mail: here.Mail})
	case record.MayBeOtherThan(&c.Details):
		p.dropNumber(c)
	}
	if differs && it.State == Here {
		p.note(it, Different, it.Row, errOtherBuyer).Purchase = it.ID
	}
	return nil
}
