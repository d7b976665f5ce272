package recovery

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// A second restore can bring back what an earlier one had lost. Whole orders that come back are called revived, and
// single tickets disputed. The recovery would cancel them, so this file lists them as a Loss, to which the operator
// must agree first (losses.go).
//
// An order's reference is the ID of the purchase that has paid for it.

// findDisputed finds the tickets that an earlier restore had lost, and that a surviving order has again. Either a
// second restore has brought them back, or the order has bought their seats again before the shop could copy that.
func (r *Recovery) findDisputed(ctx context.Context, c *comparison) error {
	var names []string
	// c.ahead has, by reference, all tickets of the purchases of which the copy knows more than the cluster.
	for reference, tickets := range c.ahead {
		for _, t := range tickets {
			// A ticket can be disputed only if this shop has sold it, if it has ended in the copy but is valid in the
			// cluster, and if no other ticket takes its place.
			if t.isOtherSellers || !t.isEndLost() || slices.ContainsFunc(tickets, t.isReplacedBy) {
				continue
			}

			// It is disputed only if an earlier recovery has marked it as lost in the copy.
			wasLost, err := salesdb.IsTicketLost(ctx, r.sale.Store.DB, c.event, t.order, t.Ticket)
			if err != nil {
				return err
			}
			p, err := r.sale.Find(ctx, reference)
			if err != nil {
				return err
			}
			if wasLost && !p.HasLost(sale.Part{Event: c.event, Hold: t.order}) { // findRevived reports whole lost orders
				names = append(names, t.Ticket)
			}
		}
	}

	if len(names) > 0 {
		slices.Sort(names)
		r.Losses = append(r.Losses, Loss{Event: c.event, Tickets: len(names), Why: lossDisputed, Disputed: names})
	}
	return nil
}

// isReplacedBy reports whether the ended ticket t has given its place to other, a lost ticket that the repair issues
// again. A cancelled ticket is never replaced.
func (t *copiedTicket) isReplacedBy(other *copiedTicket) bool {
	return t.why != sale.WhyCancelled && isSamePlace(t.Place, other.Place) && other.isLost()
}

// findRevived finds the valid orders of the cluster that their purchases list as lost.
//
// Say that a restore has lost an order of two tickets, and a second restore brings it back. If the first recovery has
// sold both tickets again, the purchase has two valid tickets in the copy, and needs no more. Its surplus is 0, and
// repairCluster simply cancels the old order. If they were not sold again, its surplus is 2: cancelling would leave it
// with fewer tickets. The first recovery may have run against the wrong cluster, so these two count as a Loss.
func (r *Recovery) findRevived(ctx context.Context) error {
	lostIn, err := r.repair.LostOrders(ctx)
	if err != nil {
		return err
	}

	for _, event := range slices.Sorted(maps.Keys(lostIn)) {
		orders, err := r.listOrders(ctx, event)
		if err != nil {
			return err
		}
		surplus, err := r.countSurplus(ctx, event, orders)
		if err != nil {
			return err
		}

		// A revived ticket is no loss if its purchase keeps or gets another ticket in its place.
		loss := Loss{Event: event, Why: lossRevived}
		for purchase, tickets := range r.addRevived(lostIn[event], orders, surplus) {
			loss.Tickets += min(tickets, surplus[purchase])
		}
		r.addLoss(loss)
	}
	return nil
}

// addRevived adds to r.revived the lost orders of an event that are valid among the cluster's orders, with those that
// were split off from them. Only purchases with a surplus count. It returns how many tickets it has added, by purchase.
func (r *Recovery) addRevived(lost []sale.Part, orders sale.OrderSet, surplus map[string]int) map[string]int {
	tickets := map[string]int{}
	for _, root := range lost {
		for _, o := range orders.Family(root) {
			part := sale.Part{Event: root.Event, Hold: o.Order}
			if len(o.Places) > 0 && surplus[o.Reference] > 0 && r.revived[part] == nil {
				r.revived[part] = o
				tickets[o.Reference] += len(o.Places)
			}
		}
	}
	return tickets
}

// countSurplus returns, by purchase, how many more valid tickets it has in an event's orders than the repair would
// leave it. repairCluster keeps or issues the tickets that are valid in the copy. It runs only for an older cluster,
// so otherwise every ticket counts as surplus.
func (r *Recovery) countSurplus(ctx context.Context, event string, orders sale.OrderSet) (map[string]int, error) {
	surplus := map[string]int{}
	for _, o := range orders {
		surplus[o.Reference] += len(o.Places)
	}
	if !r.IsClusterOlder {
		return surplus, nil
	}

	copied, err := r.readCopy(ctx, event)
	if err != nil {
		return nil, err
	}
	for purchase, tickets := range copied.byReference {
		for _, t := range tickets {
			if t.isValid() {
				surplus[purchase]--
			}
		}
	}
	return surplus, nil
}

// voidRevived cancels the orders that findRevived has found in the events that were given up.
func (r *Recovery) voidRevived(ctx context.Context) error {
	for part := range r.revived {
		if !slices.Contains(r.givenUp, part.Event) {
			continue
		}
		if _, err := r.sale.Core.Cancel(ctx, part.Event, part.Hold, client.CancelRequest{Override: true}); err != nil {
			return fmt.Errorf("event %s: %w", part.Event, err)
		}
	}
	return nil
}
