package recovery

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// This file repairs a cluster that was restored from a backup, and so is older than the shop's copy of its orders. Both
// phases of a recovery go through the events one by one, and begin each with compare:
//
//  1. Plan calls countTickets, which only counts the differences for the operator.
//  2. CarryOut calls repairCluster, which compares again, and has repairEvent make the cluster catch up. The repair of
//     a single order is in family.go and replace.go.
//  3. Last, CarryOut calls rejoinCluster, so that the copy follows the cluster's changes again.
//
// A ticket's name is its ID in the cluster. A ticket ends when it is cancelled, changed or passed on. An order's
// reference is the ID of the purchase that has paid. A sale.Part names an order by its event and its ID (the field
// Hold), and a sale.OrderSet has orders by their parts.
//
// To see which side knows more of a ticket, compare counts on each side how often the ticket was sold and how often it
// has ended. Each is one step: 1 = sold, 2 = ended, 3 = sold again under the same name, as when its fare changes. So an
// odd count means that the ticket is valid, and the side with the higher count has the newer state:
//
//	copy  cluster  what has happened                      what the repair does
//	1     0        sold after the backup (isLost)         sells it again
//	3     1        another fare since then (isLost)       repeats that change
//	2     1        ended after the backup (hasEnded)      cancels it
//	2     0        sold and ended after the backup        marks it in the copy (markUnknown)
//	1     2        ended, and the copy has not seen that  has its purchase settled (settleChanged)

// copiedTicket is a ticket of the shop's copy.
type copiedTicket struct {
	client.Place
	order, owner, allotment string // owner is the order's buyer
	why                     string // why it has ended; "" = it is valid
	soldAt                  salesdb.Time
	isUncopied              bool  // the shop has written it, and it is not copied yet, so soldAt is that of its order
	fees, orderFees         int64 // the ticket's own fees, and its order's fees per order
	isOthers                bool  // another seller has sold it

	// steps counts the ticket's sales and ends in the copy, and inCluster those in the cluster: see the table above.
	steps, inCluster int
	earlier          []client.Place // its earlier sales, oldest first
	isRepriced       bool           // the repair has repeated its changes of fare: see repriceAgain
}

// isValid reports whether the ticket is valid in the copy.
func (t *copiedTicket) isValid() bool { return t.steps%2 == 1 }

// isLost reports whether only the copy knows that the ticket is valid.
func (t *copiedTicket) isLost() bool { return t.steps > t.inCluster && t.isValid() }

// hasEnded reports whether only the copy knows that the ticket has ended.
func (t *copiedTicket) hasEnded() bool {
	return t.steps > t.inCluster && t.steps%2 == 0 && t.inCluster%2 == 1
}

// isOlderThan reports whether the ticket was sold before another. Sales are copied in the order in which they happened,
// so one that is not copied yet is later than any that is.
func (t *copiedTicket) isOlderThan(other *copiedTicket) bool {
	if t.isUncopied != other.isUncopied {
		return other.isUncopied
	}
	return t.soldAt.Before(other.soldAt.Time)
}

// comparison has the orders and tickets of an event, as the cluster and the copy know them. The names ahead and behind
// describe the copy: it is ahead where it knows more than the cluster, and behind where it knows less.
type comparison struct {
	event    string
	orders   sale.OrderSet              // as the cluster has them; the repair keeps them up to date
	taken    map[string]string          // by seat or table: the reference that keeps it
	standing map[string]int64           // by area: how many places stay sold
	resold   map[string]string          // by lost order: the order that a recovery has sold in its place
	ahead    map[string][]*copiedTicket // by reference: all its tickets, if the copy knows more of one of them
	behind   []*client.Order            // the orders of which the cluster knows more than the copy

	sharesTickets bool // the cluster has a ticket of the copy, so it is the same event
}

// note keeps an order as the cluster has answered it.
func (c *comparison) note(o *client.Order) {
	c.orders[sale.Part{Event: c.event, Hold: o.Order}] = o
}

// void cancels a ticket in the cluster.
func (c *comparison) void(ctx context.Context, core *client.Client, order, ticket string) error {
	o, err := core.Cancel(ctx, c.event, order, client.CancelRequest{Tickets: []string{ticket}, Override: true})
	if err != nil {
		return err
	}
	c.note(o)
	return nil
}

// isTaken reports whether another reference has bought the seat of a ticket.
func (c *comparison) isTaken(t *copiedTicket, reference string) bool {
	// A ticket has only one of Seat, Table and Area. So joining them, here and below, gives the one that is set.
	by, isSold := c.taken[t.Seat+t.Table]
	return isSold && by != reference
}

// findTaken fills c.taken and c.standing from the cluster's orders: who has bought each seat and table, and how full
// each area is. It leaves out the tickets that the repair will void. byName has the copy's tickets.
func (c *comparison) findTaken(byName map[string]*copiedTicket) {
	c.taken = map[string]string{}
	c.standing = map[string]int64{}

	for _, o := range c.orders {
		for _, place := range o.Places {
			t := byName[place.Ticket]
			// A standing place that the copy does not know, while the same purchase has lost one in that area, was sold
			// by an interrupted repair. The lost ticket stands for it, so it is not counted here.
			isLostHere := func(own *copiedTicket) bool { return own.isLost() && !own.isOthers && own.Area == place.Area }
			switch {
			case t != nil && t.hasEnded() && !t.isOthers: // the repair will void it
			case place.Area == "":
				c.taken[place.Seat+place.Table] = o.Reference
			case t == nil && slices.ContainsFunc(c.ahead[o.Reference], isLostHere): // an interrupted repair has sold it
			default:
				c.standing[place.Area]++
			}
		}
	}
}

// findLastBuyers adds to c.taken the seats of lost tickets that are free in the cluster. If several lost tickets have
// the same seat, the reference that bought it last keeps it. That happens if the copier, which writes the cluster's
// changes into the copy, has missed the end of the earlier ticket.
func (c *comparison) findLastBuyers() {
	last := map[string]*copiedTicket{}
	for _, reference := range slices.Sorted(maps.Keys(c.ahead)) {
		for _, t := range c.ahead[reference] {
			seat := t.Seat + t.Table
			if seat == "" || !t.isLost() || t.isOthers {
				continue
			}

			// A seat that is taken and not in last is sold in the cluster, and stays with that buyer.
			_, isTaken := c.taken[seat]
			isLater := last[seat] != nil && !t.isOlderThan(last[seat])
			if !isTaken || isLater {
				last[seat] = t
				c.taken[seat] = reference
			}
		}
	}
}

// eachComparison compares one event after the other, and calls a function with each result.
func (r *Recovery) eachComparison(ctx context.Context, do func(*comparison) error) error {
	for _, event := range append(slices.Sorted(maps.Keys(r.events)), r.LostEvents...) {
		c, err := r.compare(ctx, event)
		if err != nil {
			return fmt.Errorf("event %s: %w", event, err)
		}
		if err := do(c); err != nil {
			return fmt.Errorf("event %s: %w", event, err)
		}
	}
	return nil
}

// compare reads an event from the cluster and from the copy, and finds which side knows more of each ticket.
func (r *Recovery) compare(ctx context.Context, event string) (c *comparison, err error) {
	c = &comparison{event: event, resold: map[string]string{}}
	if c.orders, err = r.list(ctx, event); err != nil {
		return nil, err
	}
	// At first c.ahead has all references of the copy. It is cut down below, once the cluster's steps are counted.
	byName := map[string]*copiedTicket{}
	if c.ahead, err = r.readCopy(ctx, event, byName); err != nil {
		return nil, err
	}

	// An interrupted recovery may have sold lost orders again already. They must not be sold twice.
	for _, o := range c.orders.Roots() {
		c.resold[o.Metadata[record.ResoldFor]] = o.Order
	}

	// Count the cluster's steps. A valid ticket has one, its sale. A removed ticket or a former fare has its end, too.
	// The copy is behind on an order if it lacks one of its tickets, or has counted fewer steps for one.
	for _, o := range c.orders {
		isBehind := false
		sales := sale.EverSold(o)
		for _, former := range o.Repriced {
			sales = append(sales, former.Place)
		}

		for i, place := range sales {
			t := byName[place.Ticket]
			if t != nil {
				c.sharesTickets = true
				hasEnded := i >= len(o.Places) // sales begins with the places that the order still has
				t.inCluster += 1 + store.Bit(hasEnded)
			}
			isBehind = isBehind || t == nil || t.inCluster > t.steps
		}
		if isBehind {
			c.behind = append(c.behind, o)
		}
	}

	// Keep only the references of which the copy knows more than the cluster.
	maps.DeleteFunc(c.ahead, func(_ string, tickets []*copiedTicket) bool {
		return !slices.ContainsFunc(tickets, func(t *copiedTicket) bool { return t.steps > t.inCluster })
	})

	// Decide who gets each seat: its buyer in the cluster if it has one, and otherwise the last buyer in the copy.
	c.findTaken(byName)
	c.findLastBuyers()
	return c, nil
}

// readCopy returns the tickets of an event by the references of their orders, with their steps in the copy. It also
// adds them to byName. It leaves out the earlier sales that a restore has lost (their names contain "/lost"), since the
// cluster does not count them.
func (r *Recovery) readCopy(
	ctx context.Context, event string, byName map[string]*copiedTicket,
) (map[string][]*copiedTicket, error) {
	all := map[string][]*copiedTicket{}
	// A negative t.counted marks a ticket that only the shop has written. An order whose reference is no purchase of
	// this shop is another seller's.
	for scan := range r.sale.Store.Rows(ctx, `select o.reference, o.order_id, o.buyer, o.fees, t.ticket, t.kind, t.place,
		t.ticket_type, t.price, t.fees, t.allotment, t.cancelled_why, t.cancelled_at is not null, t.sold_at,
		t.counted < 0, not exists (select 1 from purchases where purchase = o.reference)
		from orders o cross join tickets t where o.event = $1 and t.event = o.event and t.order_id = o.order_id
		and t.ticket not like '%/lost%' order by o.order_id, length(t.ticket), t.ticket`, event) {
		var reference, kind, place string
		var hasEnded bool
		t := &copiedTicket{}
		err := scan(&reference, &t.order, &t.owner, &t.orderFees, &t.Ticket, &kind, &place, &t.Type, &t.Price, &t.fees,
			&t.allotment, &t.why, &hasEnded, &t.soldAt, &t.isUncopied, &t.isOthers)
		if err != nil {
			return nil, err
		}
		placeOf := map[string]*string{"seat": &t.Seat, "table": &t.Table, "area": &t.Area}
		*placeOf[kind] = place

		// The copy has a row for each sale of a name. The latest sale has the plain name, and so is read first. The
		// rows of earlier sales have a suffix after a slash.
		t.Ticket, _, _ = strings.Cut(t.Ticket, "/")
		if last := byName[t.Ticket]; last != nil {
			last.earlier = append(last.earlier, t.Place)
		} else {
			byName[t.Ticket] = t
			all[reference] = append(all[reference], t)
		}
		byName[t.Ticket].steps += 1 + store.Bit(hasEnded)
	}
	return all, nil
}

// countTickets counts what repairCluster would do, and changes nothing in the cluster or the copy. For the events that
// the cluster has, it also lists in r.Losses the valid tickets that the repair cannot keep. The operator must agree to
// those.
func (r *Recovery) countTickets(ctx context.Context) error {
	if !r.IsClusterOlder {
		return nil
	}

	return r.eachComparison(ctx, func(c *comparison) error {
		if err := r.findDisputed(ctx, c); err != nil {
			return err
		}

		// Sort the tickets of which the copy knows more. lost gets this shop's lost tickets whose seats nobody else
		// has.
		var lost []*copiedTicket
		taken := Loss{Event: c.event, Why: lossTaken}
		for reference, tickets := range c.ahead {
			for _, t := range tickets {
				switch {
				case t.isOthers:
					r.Others += store.Bit(t.isLost() || t.hasEnded())
				case t.hasEnded():
					r.EndedTickets++
				case t.isLost() && c.isTaken(t, reference):
					r.TakenSeats = append(r.TakenSeats, c.event+" "+t.Seat+t.Table)
					taken.Tickets++
				case t.isLost():
					lost = append(lost, t)
				}
			}
		}
		if taken.Tickets > 0 {
			r.Losses = append(r.Losses, taken)
		}

		// Even these may be impossible to sell again, as when their event is cancelled: lossIn counts how many. If the
		// cluster lacks the whole event, compareEvents has noted its loss already.
		if len(lost) == 0 || r.events[c.event] == nil {
			return nil
		}
		loss, err := r.lossIn(ctx, c, lost)
		if err != nil {
			return err
		}
		r.LostTickets += len(lost) - loss.Tickets
		if loss.Tickets > 0 {
			r.Losses = append(r.Losses, loss)
		}
		return nil
	})
}

// repairCluster gives an older cluster the shop's orders back.
func (r *Recovery) repairCluster(ctx context.Context) error {
	if !r.IsClusterOlder {
		return nil
	}

	if err := r.eachComparison(ctx, func(c *comparison) error { return r.repairEvent(ctx, c) }); err != nil {
		return err
	}

	// The copy forgets the events that the cluster no longer has.
	for _, event := range r.deleted {
		if err := r.sale.Store.Tx(func(tx *sql.Tx) error { return salesdb.ForgetEvent(ctx, tx, event) }); err != nil {
			return err
		}
	}

	return r.repair.RestartUnsold()
}

// rejoinCluster lets the database follow the repaired cluster. It comes last, so that an interrupted recovery finds the
// same work again.
func (r *Recovery) rejoinCluster(ctx context.Context) error {
	if !r.IsClusterOlder {
		return nil
	}
	return newCopier(r.sale, r.sale.Inspect).Rejoin(ctx)
}

// repairEvent gives the cluster the state that the copy has of an event's orders. It repairs one family (a lostFamily)
// at a time. A family may need a seat that another gives up, so those that are refused are tried again for as long as
// others succeed.
func (r *Recovery) repairEvent(ctx context.Context, c *comparison) error {
	if err := r.voidGivenUp(ctx, c); err != nil {
		return err
	}

	// Collect the families that need a repair, purchase by purchase.
	var left []*lostFamily
	for _, reference := range slices.Sorted(maps.Keys(c.ahead)) {
		p, err := r.sale.Find(ctx, reference)
		if errors.Is(err, sale.ErrNotFound) {
			// Another seller's tickets are not sold again, so those that are lost end in the copy.
			// nil: no ticket was issued again.
			err := r.sale.Store.Tx(func(tx *sql.Tx) error { return endInCopy(ctx, tx, c.event, c.ahead[reference], nil) })
			if err != nil {
				return err
			}
			continue
		}
		if err != nil {
			return err
		}
		left = append(left, r.familiesOf(p, c)...)

		// A second restore can bring back an order that an earlier recovery has replaced. Its tickets must end again.
		for _, t := range c.ahead[reference] {
			if t.hasEnded() && p.HasLost(sale.Part{Event: c.event, Hold: t.order}) {
				if err := c.void(ctx, r.sale.Core, t.order, t.Ticket); err != nil {
					return err
				}
			}
		}
	}

	// Repair them in rounds. A resort says how far a repair may go to get its places, from waiting for other orders to
	// giving some places up (family.go). A round without any success goes on to the next resort. The last resort never
	// gives errTaken, so the loop ends.
	for resort := waitForOthers; len(left) > 0; {
		var refusedNow []*lostFamily
		for _, f := range left {
			err := f.restore(ctx, resort)
			if errors.Is(err, errTaken) {
				refusedNow = append(refusedNow, f)
			} else if err != nil {
				return fmt.Errorf("purchase %s: %w", f.payer.ID, err)
			}
		}

		if len(refusedNow) == len(left) {
			resort++
		}
		left = refusedNow
	}

	if err := r.markUnknown(ctx, c); err != nil {
		return err
	}
	return r.settleChanged(ctx, c)
}

// markUnknown deals with tickets that were both sold and ended after the cluster's backup, so that the cluster knows
// nothing of them. The copy marks them as lost, so that it can take a new sale of the same seat under the same name.
func (r *Recovery) markUnknown(ctx context.Context, c *comparison) error {
	for _, tickets := range c.ahead {
		for _, t := range tickets {
			if t.isValid() || t.inCluster > 0 {
				continue
			}
			err := r.sale.Store.Tx(func(tx *sql.Tx) error {
				const isReplaced = false
				return salesdb.EndTicket(ctx, tx, c.event, t.order, t.Ticket, isReplaced)
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// settleChanged schedules purchases for settling: those whose orders have changed without the copy seeing it, and those
// whose records in the cluster are out of date. A record's serial is its version number.
func (r *Recovery) settleChanged(ctx context.Context, c *comparison) error {
	// A purchase keeps a signed summary of itself, its record, in the metadata of its orders. Find the newest one that
	// the cluster has of each purchase.
	serials := map[string]int64{}
	for _, o := range c.orders {
		// The error is not needed, since findRecords has read this record. Settling rewrites only the record in the
		// order of a purchase's first line (Own is 0), so the serials in its other orders are stale.
		if kept, _ := record.Read(r.sale.Store.Keys, o.Metadata); kept != nil && kept.Own == 0 {
			serials[kept.Purchase] = max(serials[kept.Purchase], kept.Serial)
		}
	}
	return r.repair.SettleChanged(ctx, c.event, c.behind, serials)
}

// endInCopy ends the lost tickets of the copy, except those that were issued again under the same name. names has the
// new name of each ticket that was issued again.
func endInCopy(ctx context.Context, tx *sql.Tx, event string, tickets []*copiedTicket, names map[string]string) error {
	for _, t := range tickets {
		if t.isLost() && names[t.Ticket] != t.Ticket {
			isReplaced := names[t.Ticket] != ""
			if err := salesdb.EndTicket(ctx, tx, event, t.order, t.Ticket, isReplaced); err != nil {
				return err
			}
		}
	}
	return nil
}

// voidGivenUp cancels orders that have come back: an earlier restore lost the order, its purchase gave it up, and now
// the cluster was restored from a backup that has it. The buyer's money has been refunded, or will be.
func (r *Recovery) voidGivenUp(ctx context.Context, c *comparison) error {
	for _, back := range c.behind {
		// For another seller's order, Find returns an empty purchase, which has lost nothing.
		p, err := r.sale.Find(ctx, back.Reference)
		if store.Optional(err) != nil {
			return err
		}

		first := sale.Part{Event: c.event, Hold: back.Order} // the order with which its family begins
		isCopied := slices.ContainsFunc(c.ahead[p.ID], func(t *copiedTicket) bool { return t.order == back.Order })
		if !p.HasLost(first) || isCopied { // repairEvent voids the orders that the copy has
			continue
		}

		for _, o := range c.orders.Family(first) {
			for _, place := range o.Places {
				if err := c.void(ctx, r.sale.Core, o.Order, place.Ticket); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
