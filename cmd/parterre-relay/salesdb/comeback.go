package salesdb

import (
	"fmt"

	"github.com/parterre/parterre/httpapi/client"
)

// An order can give a place back and get it again later, and then the ticket has its old name again. Each earlier sale
// has a row of its own, whose ticket ends with "/1", "/2" and so on.

// comeBack renames an order's earlier tickets for the places that it gets again. An end after the change is
// that of the new ticket, which a shop has written early, unless a recovery has written it.
func (r *rows) comeBack(c *client.Change) error {
	if err := r.flush(); err != nil {
		return err
	}
	isSold := map[string]bool{}
	for i := range c.Places {
		if c.Places[i].Is == "sold" {
			isSold[c.Places[i].Ticket] = true
		}
	}
	ended, err := r.renameLost([]any{c.Event, c.Order}, isSold)
	if err != nil {
		return err
	}
	for _, ticket := range ended {
		err := r.exec(`update tickets set ticket = ticket || '/' || (select 1 + count(*) from tickets earlier
			where earlier.event = $1 and earlier.order_id = $2 and earlier.ticket like $3 || '/%'
			and earlier.ticket not like '%/lost%')
			where event = $1 and order_id = $2 and ticket = $3 and (cancelled_at <= $4 or counted = $5)`,
			c.Event, c.Order, ticket, c.At, endedInBoth)
		if err != nil {
			return err
		}
	}
	return nil
}

// nameEarlierTimes does the same for an order that was read from a list.
func (r *rows) nameEarlierTimes(o *client.Order) error {
	later, times := map[string]bool{}, map[string]int{}
	for i := range o.Places {
		later[o.Places[i].Ticket] = true
	}
	for i := len(o.Removed) - 1; i >= 0; i-- {
		if ticket := o.Removed[i].Ticket; !later[ticket] {
			later[ticket] = true
		} else {
			times[ticket]++
		}
	}
	counted := map[string]int{}
	for i := range o.Removed {
		left := &o.Removed[i]
		ticket := left.Ticket
		if counted[ticket] == times[ticket] {
			continue
		}
		counted[ticket]++
		left.Ticket = fmt.Sprintf("%s/%d", ticket, counted[ticket])
		err := r.exec(`update tickets set ticket = $4 where event = $1 and order_id = $2 and ticket = $3
			and (cancelled_at = $5 or counted >= $6)
			and not exists (select 1 from tickets t where t.event = $1 and t.order_id = $2 and t.ticket = $4)`,
			o.Event, o.Order, ticket, left.Ticket, left.At, endedInRecovery)
		if err != nil {
			return err
		}
	}
	return nil
}
