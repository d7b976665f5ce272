package salesdb

import (
	"slices"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// A recovery ends the tickets that a restored cluster has lost. If the order gets such a place again, the lost sale
// keeps a row whose ticket ends with "/lost1", "/lost2" and so on. So "/1" stays the first sale that the cluster knows.

// endedTicket is a ticket that has ended in the copy.
type endedTicket struct {
	event, order, name string
	at                 Time
	counted            int
}

// isLost reports whether only a recovery has ended the ticket. Releases up to 0.4.0 left no mark, but their time
// reveals them: a cluster counts whole milliseconds.
func (t *endedTicket) isLost() bool {
	hasOtherClock := !t.at.Truncate(time.Millisecond).Equal(t.at.Time)
	return t.counted == endedInRecovery || t.counted < endedInRecovery && hasOtherClock
}

// renameLostOfList calls renameLost for the valid tickets of listed orders.
func (r *rows) renameLostOfList(orders []*client.Order) (disputed []string, _ error) {
	for some := range slices.Chunk(orders, maxRows) {
		var keys []any
		isValid := map[string]bool{}
		for _, o := range some {
			keys = append(keys, o.Event, o.Order)
			for i := range o.Places {
				isValid[o.Places[i].Ticket] = true
			}
		}
		others, err := r.renameLost(keys, isValid)
		if err != nil {
			return nil, err
		}
		disputed = append(disputed, others...)
	}
	return disputed, nil
}

// renameLost renames the lost tickets of some orders whose names are valid in the cluster again. It returns the valid
// names that have ended for another reason, such as a refund. orders has pairs of event and order.
func (r *rows) renameLost(orders []any, isValid map[string]bool) (others []string, _ error) {
	ended, err := r.endedTickets(orders)
	for i := 0; i < len(ended) && err == nil; i++ {
		switch t := &ended[i]; {
		case !isValid[t.name]:
		case t.isLost():
			err = r.makeWay(t)
		default:
			others = append(others, t.name)
		}
	}
	return others, err
}

func (r *rows) endedTickets(orders []any) (ended []endedTicket, _ error) {
	const keys = 2
	found, err := r.tx.QueryContext(r.ctx, `select event, order_id, ticket, cancelled_at, counted
		from (values `+placeholders(len(orders)/keys, keys)+`) as touched cross join tickets
		where event = column1 and order_id = column2 and cancelled_at is not null`, orders...)
	if err != nil {
		return nil, err
	}
	defer func() { _ = found.Close() }()
	for found.Next() {
		var t endedTicket
		if err := found.Scan(&t.event, &t.order, &t.name, &t.at, &t.counted); err != nil {
			return nil, err
		}
		ended = append(ended, t)
	}
	return ended, found.Err()
}

// makeWay frees the name of a lost ticket. If its order has ended with it, the order is valid and its fees count again.
func (r *rows) makeWay(t *endedTicket) error {
	err := r.exec(`update orders set state = 'confirmed', counted = case counted when 2 then 0 else counted end
		where event = $1 and order_id = $2 and state = 'cancelled'`, t.event, t.order)
	if err != nil {
		return err
	}
	return r.exec(`update tickets set ticket = ticket || '/lost' || (select 1 + count(*) from tickets earlier
		where earlier.event = $1 and earlier.order_id = $2 and earlier.ticket like $3 || '/lost%')
		where event = $1 and order_id = $2 and ticket = $3 and cancelled_at is not null and counted = $4`,
		t.event, t.order, t.name, t.counted)
}
