package salesdb

import (
	"context"
	"database/sql"
	"slices"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// A recovery ends the tickets that a restored cluster has lost. If the order gets such a place again, the lost sale
// keeps a row whose ticket ends with "/lost1", "/lost2" and so on. So "/1" stays the first sale that the cluster knows.
const lostSuffix = "/lost"

// validOrder is an order with tickets that a change or a list shows as valid.
type validOrder struct {
	orderKey
	reference   string
	confirmedAt *time.Time // nil = unknown
	fees        int64
	tickets     []string
}

func validInList(o *client.Order) *validOrder {
	valid := &validOrder{orderKey{o.Event, o.Order}, o.Reference, o.ConfirmedAt, orderFees(o.Fees), nil}
	for i := range o.Places {
		valid.tickets = append(valid.tickets, o.Places[i].Ticket)
	}
	return valid
}

func validInChange(c *client.Change) *validOrder {
	valid := &validOrder{orderKey{c.Event, c.Order}, c.Reference, nil, orderFees(c.Fees), nil}
	if c.Type == client.ChangeOrderConfirmed {
		valid.confirmedAt = &c.At
	}
	for i := range c.Places {
		if c.Places[i].Is == "sold" {
			valid.tickets = append(valid.tickets, c.Places[i].Ticket)
		}
	}
	return valid
}

// renameLostOfList calls renameLost for listed orders, and returns the names of the tickets that stay ended.
func (r *rows) renameLostOfList(orders []*client.Order) (disputed []string, _ error) {
	var keys []orderKey
	for _, o := range orders {
		keys = append(keys, orderKey{o.Event, o.Order})
	}
	ended, err := r.ticketsOf(endedTickets, keys...)
	if err != nil {
		return nil, err
	}
	for i, o := range orders {
		others, err := r.renameLost(validInList(o), ended[keys[i]])
		if err != nil {
			return nil, err
		}
		for _, t := range others {
			disputed = append(disputed, t.name)
		}
	}
	return disputed, nil
}

// renameLost renames an order's lost tickets whose names are valid again, and reopens the order if it has ended with
// them. It returns the rows with valid names that have ended for another reason, such as a refund.
func (r *rows) renameLost(o *validOrder, stored []*storedTicket) (others []*storedTicket, _ error) {
	for _, t := range stored {
		switch {
		case !t.endedAt.Valid || !slices.Contains(o.tickets, t.name):
		case t.isLost():
			if err := r.setAside(t, t.name); err != nil {
				return nil, err
			}
		default:
			others = append(others, t)
		}
	}
	if len(others) == len(o.tickets) || !slices.ContainsFunc(stored, (*storedTicket).isLost) {
		return others, nil
	}
	return others, r.restate(o, `state = 'cancelled'`)
}

// setAside renames an ended row to the next lost sale of a ticket.
func (r *rows) setAside(t *storedTicket, ticket string) error {
	return r.exec(`update tickets set counted = $5, ticket = $4 || (select 1 + count(*) from tickets earlier
		where earlier.event = $1 and earlier.order_id = $2 and earlier.ticket like $4 || '%')
		where event = $1 and order_id = $2 and ticket = $3 and cancelled_at is not null`,
		t.event, t.order, t.name, ticket+lostSuffix, endedInRecovery)
}

// restate makes an order valid with the cluster's reference, time and fees, if its row meets a condition. A restored
// hold may have been confirmed with another payment. The caller counts the order afterwards.
func (r *rows) restate(o *validOrder, condition string) error {
	which := `event = $1 and order_id = $2 and ` + condition
	if err := r.uncountFees(which, o.event, o.order); err != nil {
		return err
	}
	return r.exec(`update orders set state = 'confirmed', reference = $3, confirmed_at = coalesce($4, confirmed_at),
		fees = $5 where `+which, o.event, o.order, o.reference, o.confirmedAt, o.fees)
}

// IsTicketLost reports whether [EndTicket] has ended a ticket, and the copy has seen no sale or end of it since.
func IsTicketLost(ctx context.Context, db *sql.DB, event, order, ticket string) (bool, error) {
	var t storedTicket
	err := db.QueryRowContext(ctx, `select cancelled_at, counted from tickets
		where event = $1 and order_id = $2 and ticket = $3`, event, order, ticket).Scan(&t.endedAt, &t.counted)
	return t.isLost(), err
}
