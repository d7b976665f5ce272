package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file restores an exchange in a recovery. An exchange is a purchase that cancels (swaps) tickets of an old
// purchase, and takes their money as credit (exchange_swap.go). The table exchanges lists those old tickets. The
// exchange's record has only its key, a short text that names them. So the plan of the exchange is worked out again,
// from that key and the cluster's orders.

// restoreExchange returns the function that restores the exchange p, or nil if there is nothing to write. recorded is
// what p's record says of the exchange; nil = p is none. The work depends on how far the exchange had come:
//
//   - If it had cancelled the old tickets and moved their money, its rows in exchanges are written as final.
//   - If it was stopped after it had cancelled some or all of them, the rows are written, and the step Swap goes on.
//   - If it had cancelled none, no row is written, and it is judged again.
func (r *Repair) restoreExchange(
	ctx context.Context, p *Purchase, recorded *record.Exchange, ordersOf map[string]OrderSet,
) (func(*sql.Tx) error, error) {
	if recorded == nil {
		return nil, nil
	}

	// old owns the old tickets, and payer has paid for them. They differ after a transfer.
	old, err := r.sale.Find(ctx, recorded.Instead)
	if errors.Is(err, ErrNotFound) && !recorded.IsSwapped {
		return r.undoExchangeOfLost(p), nil
	}
	if err != nil {
		return nil, store.Optional(err) // a missing purchase is no error: there is then nothing to write
	}
	payer, err := r.sale.Find(ctx, p.CreditFrom())
	if err != nil {
		return nil, store.Optional(err)
	}

	plan := &Plan{Request: ChangeRequest{Kind: ToExchange, Key: recorded.Key, BeganMillis: p.Created}}
	plan.owner = old
	plan.payer = payer
	plan.events = &eventCache{eventKinds: r.kinds}
	plan.hasLegacyRules = isLegacyKey(recorded.Key) // the exchange is from release 0.4.0 or earlier
	lastCancelledAt := plan.replay(ordersOf[payer.ID])
	wasInterrupted := lastCancelledAt > 0 && recorded.IsSwapping && p.Step == Settle

	return func(tx *sql.Tx) error {
		hasFinalRows, err := p.dropUnfinishedSwap(tx)
		if err != nil {
			return err
		}

		switch {
		case hasFinalRows:
			return nil
		case wasInterrupted: // the old purchases wait, or they would refund the tickets whose money is to be the credit
			return store.InOrder(p.noteExchanged(plan), p.restart(Swap), payer.restart(Halted), old.restart(Halted))(tx)
		case recorded.IsSwapped:
			swappedAt := cmp.Or(lastCancelledAt, p.SoldAt)
			return store.InOrder(p.noteExchanged(plan),
				store.Statement(`update exchanges set at = $2 where purchase = $1`, p.ID, swappedAt))(tx)
		}
		return nil
	}, nil
}

// undoExchangeOfLost returns the write that undoes an exchange whose old purchase both the database and the cluster
// have lost, so that nothing is left to exchange.
func (r *Repair) undoExchangeOfLost(p *Purchase) func(*sql.Tx) error {
	p.Request.Instead = ""
	p.Request.PaidBy = ""
	return store.InOrder(p.restart(Undo),
		p.set(`request = $2, reason = $3, doubted = $4`, asJSON{&p.Request}, ReasonNotExchanged, r.Began))
}

// dropUnfinishedSwap deletes the stale rows that the backup has of an unfinished swap, which have no time. It reports
// whether the exchange has rows left, which are final.
func (p *Purchase) dropUnfinishedSwap(tx *sql.Tx) (hasFinalRows bool, err error) {
	if _, err := tx.Exec(`delete from exchanges where purchase = $1 and at = 0`, p.ID); err != nil {
		return false, err
	}
	err = tx.QueryRow(`select exists (select 1 from exchanges where purchase = $1)`, p.ID).Scan(&hasFinalRows)
	return hasFinalRows, err
}

// replay makes the plan what it was before the exchange cancelled any ticket. orders has the payer's orders as they are
// now. It fills in pl.Tickets, and pl.endings, which says what each order loses. It returns when the last of those
// tickets was cancelled; 0 = none was.
func (pl *Plan) replay(orders OrderSet) (lastCancelledAt int64) {
	for _, l := range pl.payer.Lines {
		for _, part := range l.Parts() {
			pl.families = append(pl.families, orderFamily{line: l, event: part.Event, orders: orders.Family(part)})
		}
	}

	key := readKey(pl.owner, pl.Request.Key)
	oldLines := pl.owner.linesOfOwnOrders(orders)
	isBegun := map[string]bool{} // by order: the exchange has cancelled tickets of it
	for _, family := range pl.families {
		for i, o := range family.orders {
			swap := orderSwap{order: o, line: oldLines[o], key: &key, beganMillis: pl.Request.BeganMillis}
			for _, removed := range o.Removed {
				if swap.hasCancelled(removed) {
					lastCancelledAt = max(lastCancelledAt, removed.At.UnixMilli())
					isBegun[o.Order] = true
				}
			}

			before := withRestoredPlaces(o, swap.hasCancelled)
			family.orders[i] = before
			pl.Tickets = append(pl.Tickets, swap.ticketsAmong(before.Places)...)
		}
	}

	keepsFee := !pl.hasLegacyRules
	pl.changeOrders(keepsFee) // it fills pl.endings; the costs that it returns are not needed

	// The step Swap cancels the orders one by one, and gives the exchange up only if the first is refused. So the
	// orders whose tickets are cancelled already come first.
	slices.SortStableFunc(pl.endings, func(a, b ending) int {
		return store.Bit(isBegun[b.Hold]) - store.Bit(isBegun[a.Hold])
	})
	return lastCancelledAt
}

// linesOfOwnOrders returns the line of each of the orders that the purchase owns. It leaves out the orders whose
// tickets it has passed on.
func (p *Purchase) linesOfOwnOrders(orders OrderSet) map[*client.Order]*Line {
	lines := map[*client.Order]*Line{}
	for _, l := range p.Lines {
		for _, part := range l.Parts() {
			for _, o := range orders.Family(part) {
				if o.Buyer == orders[part].Buyer || o.Buyer == p.ID {
					lines[o] = l
				}
			}
		}
	}
	return lines
}

// orderSwap is what an exchange does to one order of the payer.
type orderSwap struct {
	order       *client.Order
	line        *Line // the old purchase's line that has the order; nil = the order is somebody else's
	key         *exchangeKey
	beganMillis int64 // when the exchange began
}

// takes reports whether the exchange is about a ticket of the order, be it cancelled yet or not.
func (s orderSwap) takes(ticket string) bool {
	return s.line != nil && s.key.names(s.line, s.order.Event, ticket)
}

// hasCancelled reports whether it was the exchange that has removed a ticket from the order.
func (s orderSwap) hasCancelled(removed client.RemovedPlace) bool {
	return removed.Why == WhyCancelled && removed.At.UnixMilli() >= s.beganMillis && s.takes(removed.Ticket)
}

// ticketsAmong returns the tickets that the exchange takes among some places of the order.
func (s orderSwap) ticketsAmong(places []client.Place) (tickets []Ticket) {
	for _, place := range places {
		if s.takes(place.Ticket) {
			tickets = append(tickets, Ticket{Event: s.order.Event, Name: place.Ticket, Price: place.Price})
		}
	}
	return tickets
}
