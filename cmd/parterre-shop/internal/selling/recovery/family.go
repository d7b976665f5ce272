package recovery

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/barcodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// This file repairs one family, which is an order with all that were split off from it, in a cluster that was restored
// from a backup. The shop's copy of the orders is newer, and says which tickets should be valid.
//
// A copiedTicket (cluster.go) is a ticket as the copy has it. It is "lost" if it is valid there, and the cluster lacks
// its sale. It has "ended" if it was cancelled, changed or passed on. Both sides were compared before the repair, so a
// ticket still counts as lost after it is sold again. A ticket's name is its order's ID and a number, such as A-1.
//
// repairEvent finds the families with familiesOf, and calls restore for each. restore takes these steps, and each of
// them asks match what is left to do:
//
//  1. It repeats lost changes of seat or fare (replace.go).
//  2. sell sells the lost tickets whose places the family does not have in the cluster.
//  3. cancel cancels the tickets that have ended.
//  4. split moves tickets to new orders, for their present owners.
//  5. write tells the database the names that the lost tickets have now.
//
// For example, the cluster has. After the backup, A-1 was returned, A-2 was passed on and became B-2, and
// staff added A-3. So B-2 and A-3 are lost. match pairs B-2 with A-2, which has its seat. It finds A-3 missing, and A-1
// ended. The repair sells A-3, cancels A-1, and splits A-2 off into a new order C. The new name of B-2 is C-2.

// lostFamily is an order of the copy with all that was split off from it, of which the cluster has lost something.
// Each call to the cluster is worked out from what the cluster has at that moment. So an interrupted repair can be
// repeated.
type lostFamily struct {
	*Recovery   // the whole recovery, with the shop (f.sale) and the counts of the result, such as f.Issued
	*comparison // the family's event (f.event), its orders in the cluster (f.orders), and those sold again (f.resold)

	payer   *sale.Purchase  // the purchase that has paid for the family, whoever owns its tickets now
	line    *sale.Line      // the payer's line that has bought the root order
	root    string          // the ID of the order with which the family begins in the copy
	tickets []*copiedTicket // all tickets of the family in the copy, both valid and ended
}

// familiesOf returns the families of a purchase in an event that need a repair.
func (r *Recovery) familiesOf(p *sale.Purchase, c *comparison) (all []*lostFamily) {
	for _, l := range p.Lines {
		for _, part := range l.Parts() {
			// A part is the line's order at one event, and part.Hold is that order's ID. c.ahead has all tickets of the
			// purchase if the copy knows more than the cluster about one of them.
			tickets := descendants(c.ahead[p.ID], part.Hold, p)
			f := &lostFamily{Recovery: r, comparison: c, payer: p, line: l, root: part.Hold, tickets: tickets}
			if part.Event == c.event && slices.ContainsFunc(f.tickets, f.needsRepair) {
				all = append(all, f)
			}
		}
	}
	return all
}

// descendants returns the tickets of an order, and of the orders that were split off from it. A ticket keeps its number
// when it moves to another order, which ties the two orders together.
func descendants(tickets []*copiedTicket, root string, p *sale.Purchase) (found []*copiedTicket) {
	// isRoot reports whether the purchase has bought an order itself. Such an order begins a family of its own, even if
	// a ticket number repeats there. p.Parts also lists the reissued orders, which are no roots: they were only split
	// off to give tickets new barcodes.
	isRoot := func(order string) bool {
		return slices.ContainsFunc(p.Parts(), func(o sale.Part) bool {
			return o.Hold == order && !p.IsReissued(o.Event, order)
		})
	}

	// The list of orders grows while it is walked. Each round first takes the tickets of one order, and notes the
	// numbers of those that were passed on. It then adds the other orders that have tickets with these numbers.
	orders := []string{root}
	for i := 0; i < len(orders); i++ {
		passed := map[string]bool{}
		for _, t := range tickets {
			if t.order == orders[i] {
				found = append(found, t)
				passed[sale.TicketNumber(t.Ticket)] = t.why == sale.WhyPassedOn
			}
		}

		for _, t := range tickets {
			if passed[sale.TicketNumber(t.Ticket)] && !slices.Contains(orders, t.order) && !isRoot(t.order) {
				orders = append(orders, t.order)
			}
		}
	}
	return found
}

// needsRepair reports whether the cluster has an older state of a ticket, or lacks its order. A missing order needs no
// repair if an earlier recovery has already noted it as lost in the payer's purchase.
func (f *lostFamily) needsRepair(t *copiedTicket) bool {
	part := sale.Part{Event: f.event, Hold: t.order}
	return t.isLost() || t.hasEnded() || (f.orders[part] == nil && !f.payer.HasLost(part))
}

// inCluster returns the family's orders in the cluster, beginning with the order from which the others were split off.
func (f *lostFamily) inCluster() []*client.Order {
	// If a recovery has sold the root order again, the family begins with that new order.
	return f.orders.Family(sale.Part{Event: f.event, Hold: cmp.Or(f.resold[f.root], f.root)})
}

// owner returns the ID of the purchase that a buyer's name stands for. The name is that ID already, unless a seat map
// has held the payer's places under a name of its own (Line.Buyer).
func (f *lostFamily) owner(buyer string) string {
	if buyer == f.line.Buyer {
		return f.payer.ID
	}
	return buyer
}

// clusterTicket is a valid ticket of the cluster, with its order.
type clusterTicket struct {
	client.Place
	order *client.Order
}

// match compares the family's tickets in the copy with those that the cluster has now. It changes nothing.
//
//   - pairs gives a lost ticket the valid ticket of the cluster that stands in for it, with the same place and price.
//   - missing has the lost tickets without such a partner. They must be sold again.
//   - ended has the tickets that are still valid in the cluster, and stand in for none. They must be cancelled.
func (f *lostFamily) match() (pairs map[*copiedTicket]clusterTicket, missing []*copiedTicket, ended []clusterTicket) {
	// Collect the spare tickets of the cluster, which may stand in for lost ones. A ticket is spare if the copy does
	// not know its name, if the copy has a newer state of it, or if its name is borrowed (see isBorrowed). The copy's
	// state is newer if it counts more sales and ends of that name (t.steps) than the cluster did (t.inCluster).
	var spare []clusterTicket
	for _, o := range f.inCluster() {
		for _, place := range o.Places {
			if t := f.copyOf(place.Ticket); t == nil || t.steps > t.inCluster || f.isBorrowed(t) {
				spare = append(spare, clusterTicket{Place: place, order: o})
			}
		}
	}

	// Pair lost tickets with spare ones. Place and price must always agree, but that is true of many standing places.
	// So there are four passes, from the closest likeness to the weakest: the same number, the same owner and type, the
	// same type, and any. Numbers are not compared if the order was sold again, since it has numbered its tickets anew.
	likenesses := []func(*copiedTicket, clusterTicket) bool{
		func(t *copiedTicket, s clusterTicket) bool {
			return sale.TicketNumber(t.Ticket) == sale.TicketNumber(s.Ticket) && f.resold[f.root] == ""
		},
		func(t *copiedTicket, s clusterTicket) bool {
			return f.owner(t.owner) == f.owner(s.order.Buyer) && t.Type == s.Type
		},
		func(t *copiedTicket, s clusterTicket) bool { return t.Type == s.Type },
		func(*copiedTicket, clusterTicket) bool { return true },
	}
	pairs = map[*copiedTicket]clusterTicket{}
	missing = slices.Clone(f.tickets)
	for _, isAlike := range likenesses {
		// Each pass removes from missing the tickets that are not lost, and those for which it finds a pair.
		missing = slices.DeleteFunc(missing, func(t *copiedTicket) bool {
			if !t.isLost() {
				return true
			}
			at := slices.IndexFunc(spare, func(s clusterTicket) bool {
				return s.Seat == t.Seat && s.Table == t.Table && s.Area == t.Area && s.Price == t.Price && isAlike(t, s)
			})
			if at < 0 {
				return false
			}

			pairs[t] = spare[at]
			spare = slices.Delete(spare, at, at+1)
			return true
		})
	}

	// The spare tickets that are left over must end, except for those that the copy does not know at all.
	ended = slices.DeleteFunc(spare, func(s clusterTicket) bool { return f.copyOf(s.Ticket) == nil })
	return pairs, missing, ended
}

// isBorrowed reports whether a ticket has ended in the copy, and a lost ticket of the family has its seat. Say A-1 was
// returned, and its seat was later sold as the lost ticket. When the repair sells that seat again, the cluster may call
// it A-1. The lost ticket only borrows that name: split then moves the seat to a new order, where it gets a new name.
// A standing place (one with an Area) has no seat that another ticket could have, so it never counts.
func (f *lostFamily) isBorrowed(ended *copiedTicket) bool {
	hasItsSeat := func(t *copiedTicket) bool { return t.isLost() && t.Seat == ended.Seat && t.Table == ended.Table }
	return !ended.isValid() && ended.Area == "" && slices.ContainsFunc(f.tickets, hasItsSeat)
}

// copyOf returns the family's ticket of a name as the copy has it, or nil.
func (f *lostFamily) copyOf(ticket string) *copiedTicket {
	if at := slices.IndexFunc(f.tickets, func(t *copiedTicket) bool { return t.Ticket == ticket }); at >= 0 {
		return f.tickets[at]
	}
	return nil
}

// A resort says how far a repair may go if the places that it needs are not free. The mildest comes first, and each
// includes those before it. repairEvent goes on to the next resort when restore has failed for all families left.
const (
	waitForOthers = iota // try again later, since the repair of another family may free the places
	cancelFirst          // cancel ended tickets before selling, since two orders may have swapped their seats
	releaseHolds         // release the holds on the places, since a buyer who has paid comes before a cart
	giveUpPlaces         // sell the places that can be had, and give the others up
)

// These are the values of the argument evicts of sell.
const (
	evictHolds = true
	keepHolds  = false
)

var errTaken = errors.New("recovery: the places cannot be sold again")

// restore sells, cancels and splits until the cluster has the family's valid tickets, and then writes their new names.
// It returns errTaken if the cluster refuses the places, unless the resort is giveUpPlaces.
func (f *lostFamily) restore(ctx context.Context, resort int) error {
	// Lost changes of seat or fare are repeated before anything is sold, so that their tickets keep their check-ins
	// (see replace.go). vacateAgain comes first: it repeats the moves away from seats that another ticket of the family
	// has taken since.
	if f.maySellIn(f.event) {
		if err := runInOrder(ctx, f.vacateAgain, f.repriceAgain, f.moveAgain); err != nil {
			return err
		}
	}

	// Ended tickets are usually cancelled after the sale. With this resort they go first, which frees their seats.
	if resort >= cancelFirst {
		if err := runInOrder(ctx, f.reportCheckIns, f.cancel); err != nil {
			return err
		}
	}

	// Sell what is still missing, except for seats that another buyer has bought since.
	_, missing, _ := f.match()
	missing = slices.DeleteFunc(missing, func(t *copiedTicket) bool { return f.isTaken(t, f.payer.ID) })
	if len(missing) > 0 && f.maySellIn(f.event) {
		err := f.sell(ctx, missing, keepHolds)
		code := client.CodeOf(err)
		areUnavailable := code == client.CodeSeatUnavailable || code == client.CodeNotEnoughSeats
		if areUnavailable && resort >= releaseHolds {
			err = f.sell(ctx, missing, evictHolds)
		}

		// If the cluster still refuses, the caller tries again later. Only the last resort goes on without all places.
		switch {
		case sale.IsRefusal(err) && resort < giveUpPlaces:
			return errTaken
		case sale.IsRefusal(err):
			f.sale.Log.Warn("not all lost tickets can be sold again", "purchase", f.payer.ID, "event", f.event, "error", err)
			for _, t := range missing { // one by one, so that a refused place does not cost the others
				if err := f.sell(ctx, []*copiedTicket{t}, keepHolds); err != nil && !sale.IsRefusal(err) {
					return err
				}
			}
		case err != nil:
			return err
		}
	}

	// Finish the repair. reportCheckIns must run before cancel, since it asks the cluster about the check-ins of
	// tickets that are about to be cancelled. The database is written last, when all new names are known.
	return runInOrder(ctx, f.reportCheckIns, f.cancel, f.split, f.noteFirstNames, f.write)
}

// cancel cancels the cluster's tickets that have ended in the copy, and stand in for no lost ticket.
func (f *lostFamily) cancel(ctx context.Context) error {
	_, _, ended := f.match()
	for _, s := range ended {
		if err := f.void(ctx, f.sale.Core, s.order.Order, s.Ticket); err != nil {
			return err
		}
	}
	return nil
}

// sell sells places at their stored prices: into an order of the family, or as a new order if none has tickets. If
// evicts is set, it first releases all holds on those places.
func (f *lostFamily) sell(ctx context.Context, missing []*copiedTicket, evicts bool) error {
	core := f.sale.Core
	orders := f.inCluster()

	request, err := f.request(ctx, missing)
	if err != nil {
		return err
	}
	if err := f.release(ctx, missing, evicts); err != nil {
		return err
	}

	// Add the places to the first lost ticket's own order if that has tickets, or else to the family's largest order.
	// They need not go into their owner's order at once, since split moves them afterwards.
	if slices.ContainsFunc(orders, func(o *client.Order) bool { return len(o.Places) > 0 }) {
		into := slices.MaxFunc(orders, func(a, b *client.Order) int { return len(a.Places) - len(b.Places) })
		if own := f.orders[sale.Part{Event: f.event, Hold: missing[0].order}]; own != nil && len(own.Places) > 0 {
			into = own
		}

		change := client.OrderChangeRequest{Add: &request.Selection, Allotments: request.Allotments, Override: true}
		changed, err := core.ChangeOrder(ctx, f.event, into.Order, change)
		if err != nil {
			return err
		}
		f.note(changed)
		return nil
	}

	// The cluster has no ticket of the family, so a new hold is made and confirmed. Its order replaces the root order.
	h, err := core.Hold(ctx, f.event, request)
	if err != nil {
		return err
	}

	// The new order names the lost order, so that a repeated recovery finds it and sells nothing twice. The request has
	// no expected total: a fee that has changed must not cost the buyer the seats.
	confirm := client.ConfirmRequest{
		Hold: h.Hold, Reference: f.payer.ID, Override: true, Metadata: &client.Metadata{record.ResoldFor: f.root},
	}
	if f.line.NoFee {
		confirm.OrderFees = new(false) // the line had no fee per order, so the new order gets none
	}
	sold, err := core.Confirm(ctx, f.event, confirm)
	if err != nil {
		return err
	}

	f.note(sold)
	f.resold[f.root] = h.Hold
	return nil
}

// request returns the request that holds some lost places at their old prices. A seat is taken from whichever allotment
// has it. A ticket whose type the cluster has lost is asked for without a type.
func (f *lostFamily) request(ctx context.Context, missing []*copiedTicket) (client.HoldRequest, error) {
	// "open" stands for the places that are in no allotment.
	r := client.HoldRequest{Buyer: f.line.BuyerIn(f.payer), Override: true, Allotments: []string{"open"}}

	// Name the places. AddPlace joins equal places of an area into one entry with a quantity.
	var places []client.Place
	for _, t := range missing {
		place := t.Place
		place.Type = f.knownType(t.Type)
		places = sale.AddPlace(places, place)
	}
	for _, p := range places {
		switch {
		case p.Table != "":
			r.Tables = append(r.Tables, client.Table{Table: p.Table, Type: p.Type, Price: &p.Price})
		case p.Area != "":
			r.Areas = append(r.Areas, client.AreaQuantity{Area: p.Area, Quantity: p.Quantity, Type: p.Type, Price: &p.Price})
		default:
			r.Tickets = append(r.Tickets, client.SeatTicket{Seat: p.Seat, Type: p.Type, Price: &p.Price})
		}
	}

	all, err := f.sale.Core.Allotments(ctx, f.event)
	if err != nil {
		return r, err
	}

	// Name the allotments from which the places may be taken. A request has room for only 16, so a first pass adds the
	// likeliest: those that the tickets came from. A second pass adds all others as guesses, unless each ticket is a
	// standing place whose allotment is known.
	const maxAllotments = 16
	const ownAllotments, guessedAllotments = false, true // the two passes
	for _, isGuess := range []bool{ownAllotments, guessedAllotments} {
		for _, a := range all.Allotments {
			has := func(t *copiedTicket) bool {
				return t.allotment == a.Allotment || (isGuess && (t.Area == "" || t.allotment == ""))
			}
			if slices.ContainsFunc(missing, has) && !slices.Contains(r.Allotments, a.Allotment) {
				r.Allotments = append(r.Allotments, a.Allotment)
			}
		}
	}
	r.Allotments = r.Allotments[:min(len(r.Allotments), maxAllotments)]
	return r, nil
}

// knownType returns a ticket type, or "" if the event has lost it.
func (f *lostFamily) knownType(key string) string {
	if slices.ContainsFunc(f.events[f.event].TicketTypes, func(o client.TicketType) bool { return o.Key == key }) {
		return key
	}
	return ""
}

// release releases the hold from which the lost order was made: the cluster's backup may have fallen between that hold
// and its confirmation. If evicts is set, it also releases all other holds on the lost places.
func (f *lostFamily) release(ctx context.Context, missing []*copiedTicket, evicts bool) error {
	if err := f.releaseHold(ctx, f.event, &client.Hold{Hold: f.root, Buyer: f.payer.ID}); err != nil {
		return err
	}
	if !evicts {
		return nil
	}

	for _, t := range missing {
		place := t.Seat + t.Table + t.Area // only one of the three is set
		if err := f.releaseHoldsOn(ctx, f.event, place); err != nil {
			return err
		}
	}
	return nil
}

// split moves tickets to new orders: to give them to their owners, or to give them new names. A ticket needs a new name
// if its name has ended in the copy, since a returned ticket's printout would else be valid again.
func (f *lostFamily) split(ctx context.Context) error {
	// Group the tickets by their present order and their new buyer. Each group becomes one new order.
	type move struct{ from, to string } // an order, and the new buyer; "" = the buyer stays
	moves := map[move][]string{}
	pairs, _, _ := f.match()
	for t, s := range pairs {
		m := move{from: s.order.Order, to: f.owner(t.owner)}
		if m.to == f.owner(s.order.Buyer) {
			m.to = ""
		}

		was := f.copyOf(s.Ticket)
		hasEndedName := was != nil && !was.isValid()
		if m.to != "" || hasEndedName {
			moves[m] = append(moves[m], s.Ticket)
		}
	}

	for m, tickets := range moves {
		err := f.splitOrder(ctx, m.from, client.OrderSplitRequest{Tickets: tickets, Buyer: m.to, Override: true})
		if client.CodeOf(err) == client.CodeEventCancelled {
			return fmt.Errorf("%w: set the event's state to paused until the recovery is done", err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// splitOrder splits an order, and notes both orders.
func (f *lostFamily) splitOrder(ctx context.Context, order string, request client.OrderSplitRequest) error {
	splitOff, err := f.sale.Core.SplitOrder(ctx, f.event, order, request)
	if err != nil {
		return err
	}
	f.note(splitOff)

	// The answer has only the new order.
	rest, err := f.sale.Core.Order(ctx, f.event, order)
	if err != nil {
		return err
	}
	f.note(rest)
	return nil
}

// write gives the database the new orders and tickets of a repaired family.
func (f *lostFamily) write(ctx context.Context) error {
	pairs, missing, _ := f.match()
	f.Issued += len(pairs)
	f.NotIssued += len(missing)

	// Describe the repair for package sale: the new name of each lost ticket, what these tickets had cost, the places
	// that could not be sold again, and the family's tickets before the repair.
	with := &sale.Replacement{
		Payer: f.payer, Line: f.line, Event: f.event, Root: f.root, Resold: f.resold[f.root],
		NewNames: map[string]string{}, FormerTotal: f.tickets[0].orderFees,
	}
	for t, s := range pairs {
		with.NewNames[t.Ticket] = s.Ticket
		with.FormerTotal += t.Price + t.fees
	}
	for _, t := range missing {
		with.LostPlaces = append(with.LostPlaces, t.Seat+t.Table+t.Area)
	}

	for _, t := range f.tickets {
		former := sale.FormerTicket{Name: t.Ticket, Order: t.order, Owner: f.owner(t.owner), IsLost: t.isLost()}
		with.Tickets = append(with.Tickets, former)
	}

	// The database gets copies of the cluster's orders, with the ID of a purchase as each buyer.
	for _, o := range f.inCluster() {
		own := *o
		own.Buyer = f.owner(o.Buyer)
		own.Removed = slices.Clone(o.Removed)
		with.Orders = append(with.Orders, &own)
	}

	// ReplaceTickets changes the owners' purchases, and tells the owners. In the same transaction, the function ends
	// the lost names in the copy, and moves stored barcodes to the new names.
	return f.repair.ReplaceTickets(ctx, with, func(tx *sql.Tx) error {
		if err := endInCopy(ctx, tx, f.event, f.tickets, with.NewNames); err != nil {
			return err
		}
		return barcodes.Table{Store: f.sale.Store}.Rename(ctx, tx, f.event, with.NewNames)
	})
}
