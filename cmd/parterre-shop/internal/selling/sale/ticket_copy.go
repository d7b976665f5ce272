package sale

import (
	"context"
	"database/sql"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/httpapi/client"
)

// This file writes orders into the shop's copy at once, without waiting for the copier, which follows the cluster's
// changes in the background.
//
// If the cluster is lost, a recovery sells again whatever is valid in the copy, and the copier may be behind at that
// moment. So a ticket's end is written before a refund, an exchange or a new owner relies on it. And an exchange's new
// tickets are written before the old ones end.
//
// These writes get a transaction of their own to avoid a deadlock: a step's transaction locks the purchase first, while
// the copier locks the order first and then the purchase.

// writeOrders brings the shop's copy of some orders up to date. Readers of the copy find an order's owner in its column
// buyer, so that must be the purchase's ID.
func (p *Purchase) writeOrders(ctx context.Context, tx *sql.Tx, orders []*client.Order) error {
	for _, o := range orders {
		if err := salesdb.WriteOrder(ctx, tx, o); err != nil {
			return err
		}
		// In some orders the core names the buyer otherwise than by the purchase's ID, for example by the name that a
		// seat map has used. The copier may have written that name, so it is corrected.
		if p.hasOtherNames {
			if err := salesdb.WriteBuyer(ctx, tx, o); err != nil {
				return err
			}
		}
	}
	return nil
}

// copyEnded writes the orders of a purchase into the copy, if any of their tickets has ended or has another price.
func (s *Sale) copyEnded(ctx context.Context, p *Purchase, orders []*client.Order) error {
	hasChanged := slices.ContainsFunc(orders, func(o *client.Order) bool { return len(o.Removed)+len(o.Repriced) > 0 })
	if !hasChanged {
		return nil
	}
	return s.copyOwn(ctx, p, orders)
}

// copyOwn writes the orders of a purchase into the copy, before its settling is finished.
func (s *Sale) copyOwn(ctx context.Context, p *Purchase, orders []*client.Order) error {
	ctx = context.WithoutCancel(ctx) // other requests may share the transaction, so it must not be interrupted
	return s.Store.Tx(func(tx *sql.Tx) error { return p.writeOrders(ctx, tx, cloneOrders(orders)) })
}

// copyOrder writes another purchase's order into the copy. It includes the orders that were split off, since a recovery
// needs both sides of a split.
func (s *Sale) copyOrder(ctx context.Context, part Part) error {
	orders, err := s.readWithSplits(ctx, part)
	if IsRefusal(err) { // the event was deleted
		return nil
	}
	if err != nil {
		return err
	}

	ctx = context.WithoutCancel(ctx) // as in copyOwn
	return s.Store.Tx(func(tx *sql.Tx) error {
		for _, o := range cloneOrders(orders) {
			if err := salesdb.WriteOrder(ctx, tx, o); err != nil {
				return err
			}
		}
		return nil
	})
}

// cloneOrders returns copies of orders for salesdb.WriteOrder, which changes its argument: if an order has got a seat
// again, it renames the earlier, ended ticket for that seat.
func cloneOrders(orders []*client.Order) []*client.Order {
	clones := make([]*client.Order, len(orders))
	for i, o := range orders {
		clones[i] = new(*o)
		clones[i].Removed = slices.Clone(o.Removed)
	}
	return clones
}

// readWithSplits reads an order and all orders that were split off from it, whoever owns them.
func (s *Sale) readWithSplits(ctx context.Context, first Part) ([]*client.Order, error) {
	var orders []*client.Order
	// ids grows while it is read, and len(orders) is the index of the next one to read.
	for ids := []string{first.Hold}; len(orders) < len(ids); {
		o, err := s.Core.Order(ctx, first.Event, ids[len(orders)])
		if err != nil {
			return nil, err
		}
		orders = append(orders, o)

		for _, gone := range o.Removed {
			if gone.Order != "" && !slices.Contains(ids, gone.Order) {
				ids = append(ids, gone.Order)
			}
		}
	}
	return orders, nil
}
