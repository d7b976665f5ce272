package sale

import (
	"context"
	"database/sql"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/httpapi/client"
)

// A recovery sells again what is valid in the shop's copy of orders, and the copier may be behind when the cluster is
// lost. So the end of a ticket is written before a refund, an exchange or a new owner relies on it, and an
// exchange's new tickets before the old ones end. That takes a transaction of its own, since a step locks its purchase
// first, and the copier locks it after the order.

// writeOrders brings the shop's copy of orders up to date. Everything that reads the copy finds the owner by its buyer.
func (p *Purchase) writeOrders(ctx context.Context, tx *sql.Tx, orders []*client.Order) error {
	for _, o := range orders {
		if err := salesdb.WriteOrder(ctx, tx, o); err != nil {
			return err
		}
		if p.hasOtherNames { // the copier may have written the core's name
			if err := salesdb.WriteBuyer(ctx, tx, o); err != nil {
				return err
			}
		}
	}
	return nil
}

// copyEnded writes the orders of a purchase into the copy, if any of their tickets has ended or has another price.
func (s *Sale) copyEnded(ctx context.Context, p *Purchase, orders []*client.Order) error {
	hasEnded := slices.ContainsFunc(orders, func(o *client.Order) bool { return len(o.Removed)+len(o.Repriced) > 0 })
	if !hasEnded {
		return nil
	}
	return s.copyOwn(ctx, p, orders)
}

// copyOwn writes the orders of a purchase into the copy, before its settling is finished.
func (s *Sale) copyOwn(ctx context.Context, p *Purchase, orders []*client.Order) error {
	ctx = context.WithoutCancel(ctx) // others may share the transaction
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

	ctx = context.WithoutCancel(ctx) // others may share the transaction
	return s.Store.Tx(func(tx *sql.Tx) error {
		for _, o := range cloneOrders(orders) {
			if err := salesdb.WriteOrder(ctx, tx, o); err != nil {
				return err
			}
		}
		return nil
	})
}

// cloneOrders returns copies of orders for salesdb.WriteOrder, which changes its argument: it renames the ended tickets
// whose places have come back.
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
