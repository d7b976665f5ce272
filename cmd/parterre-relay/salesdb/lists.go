package salesdb

import (
	"context"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// readAll reads every event of a partition from its lists, and goes on with the first changes that are kept. Events
// that are made meanwhile are among these.
func (c *Copier) readAll(ctx context.Context, partition int, position, first string) error {
	if err := c.checkBeginning(ctx, position, first); err != nil {
		return err
	}
	c.Log.Warn("the cluster has dropped the next changes; reading its lists", "partition", partition, "position", position)
	events, err := c.events(ctx, partition)
	if err != nil {
		return err
	}
	for _, event := range events {
		err := c.readEvent(ctx, event)
		if err != nil && client.CodeOf(err) != client.CodeUnknownEvent { // else the changes will have its deletion
			return err
		}
	}
	return c.store(ctx, func(r *rows) error { return r.move(partition, position, first, nil) })
}

const allPartitions = -1

// events lists the events of a partition.
func (c *Copier) events(ctx context.Context, partition int) (events []string, err error) {
	for page := (client.Page{Limit: listLimit}); ; {
		list, err := c.API.Events(ctx, page)
		if err != nil {
			return nil, err
		}
		for i := range list.Events {
			if int(list.Events[i].Partition) == partition || partition == allPartitions {
				events = append(events, list.Events[i].Event)
			}
		}
		page.After = list.Next
		if page.After == "" {
			return events, nil
		}
	}
}

// readEvent copies an event and its orders as they are now. The event is read first, so that its orders lack nothing up
// to its revision, and written last, so that all is read again after a crash. No transaction waits for the cluster.
func (c *Copier) readEvent(ctx context.Context, event string) error {
	before, err := readProgress(ctx, c.DB, event)
	if err != nil {
		return err
	}
	var meta client.Meta
	e, err := c.API.Event(ctx, event, client.Strong(), client.WithMeta(&meta))
	if err != nil {
		return err
	}
	if !before.isDeleted && before.changes > int64(e.Revision) {
		return ErrOlderDirectory
	}
	err = c.eachPortion(ctx, event, func(orders []*client.Order) error { return c.storeListed(ctx, event, orders) })
	if err != nil {
		return err
	}
	return c.store(ctx, func(r *rows) error {
		p, err := r.lockProgress(event)
		if err != nil {
			return err
		}
		if *p != *before && p.orders >= int64(e.Revision) { // another copier has overtaken the list
			return nil
		}
		if p.isDeleted { // a namesake that a restore has lost may have higher revisions
			if err := r.rewind(event, int64(e.Revision)-1); err != nil { // the notice of the gap needs a revision, too
				return err
			}
		}
		if err := r.event(e); err != nil {
			return err
		}
		return r.exec(`update events set partition_number = $1, listed_at = $2 where event = $3`,
			int64(e.Partition), logIndex(meta.Position), event)
	})
}

// storeListed stores a portion of an event's list of orders.
func (c *Copier) storeListed(ctx context.Context, event string, orders []*client.Order) error {
	for _, o := range orders {
		if o.Truncated && c.Log != nil {
			c.Log.Warn("the cluster lists only the newest part of an order's history, so the database may lack "+
				"earlier sales of its tickets, or show a ticket's former price or state; compare the order with the "+
				"list of orders as CSV", "event", event, "order", o.Order)
		}
	}

	var disputed []string
	err := c.store(ctx, func(r *rows) (err error) {
		for _, o := range orders {
			own := *o // listed renames ended tickets, and the transaction may be repeated
			own.Removed = slices.Clone(o.Removed)
			if err := r.listed(&own); err != nil {
				return err
			}
		}
		disputed, err = r.renameLostOfList(orders)
		return err
	})
	if err == nil && len(disputed) > 0 && c.Log != nil { // Rejoin needs no log
		c.Log.Warn("tickets have ended in the database, but the cluster lists them as valid; if it still does, cancel "+
			"them there, or split them off to give them new codes", "event", event, "tickets", disputed)
	}
	return err
}

// eachPortion reads the orders of an event, and passes them to Inspect and to a function in portions.
func (c *Copier) eachPortion(ctx context.Context, event string, do func([]*client.Order) error) error {
	var orders []*client.Order
	var metadata []client.Metadata
	size := 0
	pass := func() (err error) {
		if c.Inspect != nil {
			err = c.Inspect(ctx, metadata)
		}
		if err == nil && size > 0 {
			err = do(orders)
		}
		orders, metadata, size = nil, nil, 0
		return err
	}
	for order, err := range c.API.AllOrders(ctx, event, client.ListQuery{Limit: listLimit}) {
		if err != nil {
			return err
		}
		orders, metadata = append(orders, order), append(metadata, order.Metadata)
		size += 1 + len(order.Places) + len(order.Removed) + len(order.Repriced)
		if size < c.portion() {
			continue
		}
		if err := pass(); err != nil {
			return err
		}
	}
	return pass()
}
