package salesdb

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// An order can give a place back and get it again later, and then the ticket has its old name again. Each earlier sale
// has a row of its own, whose ticket ends with "/1", "/2" and so on.

// findUnusual notes the orders of some changes that have a lost ticket or an earlier sale. All other orders need no
// query of their own when they are confirmed, cancelled or split.
func (r *rows) findUnusual(changes []client.Change) error {
	touched := map[orderKey]bool{}
	for i := range changes {
		switch c := &changes[i]; c.Type {
		case client.ChangeOrderConfirmed, client.ChangeOrderCancelled:
			touched[orderKey{c.Event, c.Order}] = true
		case client.ChangeOrderSplit:
			touched[orderKey{c.Event, c.Order}] = true
			touched[orderKey{c.Event, c.From.Order}] = true
		}
	}

	ended, err := r.ticketsOf(endedTickets, slices.Collect(maps.Keys(touched))...)
	if err != nil {
		return err
	}

	r.isUnusual = map[orderKey]bool{}
	for order := range touched {
		r.isUnusual[order] = slices.ContainsFunc(ended[order], func(t *storedTicket) bool {
			return t.isLost() || t.isRenamed()
		})
	}
	return nil
}

var errOvertaken = errors.New("a shop has written a later sale of a ticket meanwhile")

// checkUsual returns errOvertaken if a collected order has got an earlier sale since findUnusual, so that its collected
// tickets have the wrong names. The rows of the orders must be locked.
func (r *rows) checkUsual() error {
	var usual []orderKey
	for row := range slices.Chunk(r.orders.values, len(r.orders.columns)) {
		order := orderKey{row[0].(string), row[1].(string)}
		if isUnusual, isKnown := r.isUnusual[order]; isKnown && !isUnusual {
			usual = append(usual, order)
		}
	}

	ended, err := r.ticketsOf(endedTickets, usual...)
	if err != nil {
		return err
	}

	for _, tickets := range ended {
		if slices.ContainsFunc(tickets, (*storedTicket).isRenamed) {
			return errOvertaken
		}
	}
	return nil
}

// comeBack renames an order's earlier tickets for the places that it gets again. An end after the change is
// that of the new ticket, which a shop has written early, unless a recovery has written it. comeBack returns the former
// rows of the change's orders, or none if the names in the change are sure to be right.
func (r *rows) comeBack(c *client.Change) ([]*storedTicket, error) {
	own, from := orderKey{c.Event, c.Order}, orderKey{}
	if c.From != nil {
		from = orderKey{c.Event, c.From.Order}
	}
	if !changesPlaces(c) && !r.isUnusual[own] && !r.isUnusual[from] {
		return nil, nil
	}
	if err := r.flush(); err != nil {
		return nil, err
	}
	r.isUnusual[own] = true
	// The lock keeps a shop from renaming the tickets after they were read.
	err := r.exec(`update orders set state = state where event = $1 and order_id in ($2, $3)`, c.Event, from.order, c.Order)
	if err != nil {
		return nil, err
	}
	stored, err := r.ticketsOf(allTickets, own, from)
	if err != nil {
		return nil, err
	}
	ended, err := r.renameLost(validInChange(c), stored[own])
	if err != nil {
		return nil, err
	}
	for _, t := range ended {
		isUncopied := t.counted == early && t.endedAt.V.Equal(c.At) // it is sold and ends within this millisecond
		if isUncopied || t.endedAt.V.After(c.At) && t.counted != endedInBoth {
			continue
		}
		if err := r.rename(t, earlierName(t.name, len(earlierSales(stored[own], t.name))+1)); err != nil {
			return nil, err
		}
	}
	return append(stored[own], stored[from]...), nil
}

func changesPlaces(c *client.Change) bool {
	return c.Type == client.ChangeOrderChanged || c.Type == client.ChangeOrderMoved
}

func earlierName(ticket string, number int) string { return fmt.Sprintf("%s/%d", ticket, number) }

func earlierSales(stored []*storedTicket, ticket string) []*storedTicket {
	return slices.DeleteFunc(slices.Clone(stored), func(t *storedTicket) bool { return !t.isEarlierSaleOf(ticket) })
}

// rowFor returns the name of the row that a ticket's sale or end belongs to. That is an earlier sale if a shop has
// written a later sale early.
func rowFor(stored []*storedTicket, ticket string, isSale bool, at time.Time) string {
	if !slices.ContainsFunc(stored, func(t *storedTicket) bool { return t.name == ticket && t.counted == early }) {
		return ticket
	}
	for _, t := range earlierSales(stored, ticket) {
		if isSale && t.counted == early && !t.endedAt.V.Before(at) || !isSale && t.endedAt.V.Equal(at) {
			return t.name
		}
	}
	return ticket
}

// nameEarlierTimes renames the earlier sales of an order that was read from a list, in the order and in the table.
func (r *rows) nameEarlierTimes(o *client.Order, ended []*client.RemovedPlace) error {
	later, times := map[string]bool{}, map[string]int{}
	for i := range o.Places {
		later[o.Places[i].Ticket] = true
	}
	for _, left := range slices.Backward(ended) {
		if ticket := left.Ticket; !later[ticket] {
			later[ticket] = true
		} else {
			times[ticket]++
		}
	}
	if len(times) > 0 && r.counted == early { // the order's row makes a shop wait for the copier's tickets
		if err := r.orders.write(r, "orders"); err != nil {
			return err
		}
	}
	counted := map[string]int{}
	for _, left := range ended {
		ticket := left.Ticket
		if counted[ticket] == times[ticket] {
			continue
		}
		counted[ticket]++
		left.Ticket = earlierName(ticket, counted[ticket])
		err := r.exec(`update tickets set ticket = $4 where event = $1 and order_id = $2 and ticket = $3
			and (cancelled_at is null or cancelled_at = $5 or counted >= $6)
			and not exists (select 1 from tickets t where t.event = $1 and t.order_id = $2 and t.ticket = $4)`,
			o.Event, o.Order, ticket, left.Ticket, left.At, endedInRecovery)
		if err != nil {
			return err
		}
	}
	return nil
}

// withoutEarlierSales returns only the ended sales that are the last sales of their tickets. Earlier sales are numbered
// from the oldest, so a truncated list does not tell their names.
func withoutEarlierSales(o *client.Order, ended []*client.RemovedPlace) (last []*client.RemovedPlace) {
	hasLater := map[string]bool{}
	for i := range o.Places {
		hasLater[o.Places[i].Ticket] = true
	}

	for _, left := range slices.Backward(ended) {
		if !hasLater[left.Ticket] {
			last = append(last, left)
		}
		hasLater[left.Ticket] = true
	}
	return last
}
