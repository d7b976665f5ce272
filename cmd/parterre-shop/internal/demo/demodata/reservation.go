package demodata

import (
	"context"
	"errors"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// reservedEvent has the example's reservation.
const reservedEvent = "mozart:cosi"

// addReservation reserves two seats for the customer who has no email.
func addReservation(ctx context.Context, shop *sale.Sale) error {
	caller, err := (&customers.Records{Store: shop.Store}).Remember(ctx, "", records[2])
	if err != nil {
		return err
	}
	p, err := holdPair(ctx, shop, reservedEvent)
	if err == nil {
		err = shop.Reserve(ctx, p, caller.Person(), 0, &orderhistory.Action{Who: "example", What: "Reserved"})
	}
	if errors.Is(err, sale.ErrBegun) { // the example may be dated in the past
		err = shop.LeaveCart(ctx, p.ID)
	}
	if err != nil {
		return fmt.Errorf("the example's reservation: %w", err)
	}
	return nil
}
