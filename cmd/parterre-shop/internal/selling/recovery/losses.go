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

// This file finds the tickets that a recovery cannot keep, so that the operator can agree before anything changes. A
// ticket is lost if it is valid in the shop's copy of the orders, and the restored cluster lacks its sale. Most lost
// tickets are sold again. They become a Loss only if that is impossible, as when their event or seat is gone.
//
// A second restore can also bring back what an earlier one had lost. Whole orders that come back are called revived,
// and single tickets disputed. They can be a Loss, too, since the recovery would cancel them.
//
//  1. Plan fills r.Losses. compareEvents (events.go) adds the missing events. countTickets (cluster.go) adds the seats
//     that others have bought, and calls findDisputed and lossIn for each event. findRevived comes last.
//  2. The command refuses to go on while there are UnconfirmedLosses. The operator agrees by naming the events in
//     --give-up-events, which calls GiveUp.
//  3. CarryOut calls voidRevived. repairCluster then sells lost tickets again, in the events that maySellIn allows.
//
// A comparison, c, has one event's orders from the cluster beside its tickets from the copy. A copiedTicket is one of
// those tickets. Its isLost says that only the copy has its sale, and its hasEnded that only the copy has its end. An
// order's reference is the ID of the purchase that has paid for it.

// Loss is an event whose valid tickets a recovery cannot keep. The operator must agree to each with [Recovery.GiveUp].
type Loss struct {
	Event    string
	Tickets  int
	Why      string   // continues a sentence that begins with the event
	Disputed []string // the names of the tickets that findDisputed has found
}

// The values of Loss.Why.
const (
	lossMissing   = "is missing in the cluster"
	lossCancelled = "is cancelled in the cluster"
	lossCurrency  = "has another currency in the cluster"
	lossDate      = "has another date in the cluster, and none of its orders"
	lossPlaces    = "lacks sold places in the cluster's seating plan, or others have bought them"
	lossTaken     = "has seats of lost tickets that others have bought since"
	lossRevived   = "has valid tickets in the cluster that the shop lists as lost"
	lossDisputed  = "has valid tickets in the cluster that an earlier restore had lost"
)

// IsRevived reports whether an earlier recovery has given the tickets up, and the cluster has them again.
func (l Loss) IsRevived() bool { return l.Why == lossRevived }

// GiveUp notes that the operator agrees to the losses of an event. An event without losses is accepted too, so that the
// operator can repeat the same command.
func (r *Recovery) GiveUp(ctx context.Context, event string) error {
	var isKnown bool
	err := r.sale.Store.QueryRowContext(ctx, `select exists (select 1 from events where event = $1)
		or exists (select 1 from orders where event = $1)`, event).Scan(&isKnown)
	if err != nil {
		return err
	}

	if !isKnown && r.events[event] == nil {
		return fmt.Errorf("the shop has no event %q", event)
	}

	r.givenUp = append(r.givenUp, event)
	return nil
}

// UnconfirmedLosses returns the losses to which the operator has not agreed.
func (r *Recovery) UnconfirmedLosses() []Loss {
	return slices.DeleteFunc(slices.Clone(r.Losses), func(l Loss) bool { return slices.Contains(r.givenUp, l.Event) })
}

// maySellIn reports whether lost tickets are sold again in an event. The cluster must have the event. If it has another
// currency or date there, it may be another performance under the same key. It then gets no tickets once the operator
// has given them up.
func (r *Recovery) maySellIn(event string) bool {
	isAnother := slices.ContainsFunc(r.Losses, func(l Loss) bool {
		return l.Event == event && (l.Why == lossCurrency || l.Why == lossDate)
	})
	return r.events[event] != nil && (!isAnother || !slices.Contains(r.givenUp, event))
}

// lossIn returns how many of an event's lost tickets cannot be sold again, and why. All are affected if the cluster's
// event is cancelled or seems to be another performance. Otherwise only those are that have no place any more.
func (r *Recovery) lossIn(ctx context.Context, c *comparison, lost []*copiedTicket) (loss Loss, err error) {
	loss = Loss{Event: c.event, Tickets: len(lost)}
	now := r.events[c.event] // the event in the cluster
	was := &copiedEvent{}    // the event in the copy
	if at := slices.IndexFunc(r.copied, func(e *copiedEvent) bool { return e.key == c.event }); at >= 0 {
		was = r.copied[at]
	}

	switch {
	case now.State == stateCancelled:
		loss.Why = lossCancelled
	case was.currency != "" && was.currency != now.Currency:
		loss.Why = lossCurrency
	case was.hasOtherDate(now) && !c.sharesTickets: // with a ticket in common, it would be the same performance
		loss.Why = lossDate
	default:
		loss.Why = lossPlaces
		loss.Tickets, err = r.countPlaceless(ctx, c, lost)
	}
	return loss, err
}

// countPlaceless counts the lost tickets for which an event's chart has no seat or table, or no room in their area. If
// an area has 100 places and 98 stay sold, then 3 of 5 lost tickets for it have no place.
func (r *Recovery) countPlaceless(ctx context.Context, c *comparison, lost []*copiedTicket) (count int, _ error) {
	hall, err := r.sale.Core.SeatMap(ctx, c.event, client.Strong())
	if err != nil {
		return 0, err
	}

	// room has how many more tickets each table and area can take. c.standing counts the places of an area that stay
	// sold. Seats are looked up one by one.
	room := map[string]int64{}
	for _, table := range hall.Tables {
		room[table.Table] = 1
	}
	for _, area := range hall.Areas {
		room[area.Area] = area.Capacity - c.standing[area.Area]
	}

	for _, t := range lost {
		if t.Seat == "" {
			label := t.Table + t.Area // only one of them is set
			room[label]--
			if room[label] < 0 {
				count++
			}
			continue
		}

		_, err := r.sale.Core.Seat(ctx, c.event, t.Seat)
		if client.CodeOf(err) == client.CodeUnknownSeat {
			count++
		} else if err != nil {
			return 0, err
		}
	}
	return count, nil
}

// findDisputed finds the tickets that an earlier restore had lost, and that a surviving order has again. Either a
// second restore has brought them back, or the order has bought their seats again before the shop could copy that.
func (r *Recovery) findDisputed(ctx context.Context, c *comparison) error {
	var names []string
	// c.ahead has, by reference, all tickets of the purchases of which the copy knows more than the cluster.
	for reference, tickets := range c.ahead {
		for _, t := range tickets {
			// A ticket can be disputed only if this shop has sold it, if it has ended in the copy but is valid in the
			// cluster, and if no other ticket takes its place.
			if t.isOthers || !t.hasEnded() || slices.ContainsFunc(tickets, t.isReplacedBy) {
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
	isSamePlace := t.Seat == other.Seat && t.Table == other.Table && t.Area == other.Area
	return t.why != sale.WhyCancelled && isSamePlace && other.isLost()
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
		orders, err := r.list(ctx, event)
		if err != nil {
			return err
		}
		surplus, err := r.countSurplus(ctx, event, orders)
		if err != nil {
			return err
		}

		// Note the revived orders of purchases with a surplus, for voidRevived. An order's family is the order itself
		// and all that were split off from it.
		revived := map[string]int{} // how many tickets these orders have, by purchase
		for _, part := range lostIn[event] {
			for _, o := range orders.Family(part) {
				order := sale.Part{Event: event, Hold: o.Order}
				if len(o.Places) > 0 && surplus[o.Reference] > 0 && r.revived[order] == nil {
					r.revived[order] = o
					revived[o.Reference] += len(o.Places)
				}
			}
		}

		// A revived ticket is no loss if its purchase keeps or gets another ticket in its place.
		loss := Loss{Event: event, Why: lossRevived}
		for purchase, tickets := range revived {
			loss.Tickets += min(tickets, surplus[purchase])
		}
		if loss.Tickets > 0 {
			r.Losses = append(r.Losses, loss)
		}
	}
	return nil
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

	byName := map[string]*copiedTicket{} // readCopy fills it, but it is not needed here
	inCopy, err := r.readCopy(ctx, event, byName)
	if err != nil {
		return nil, err
	}
	for purchase, tickets := range inCopy {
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
