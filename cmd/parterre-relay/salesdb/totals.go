package salesdb

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// The table sales_totals has sums for each quarter of an hour. Tickets and orders remember in counted how much of them
// is in the sums. So it does not matter who wrote them, in which order and how often: the copier counts them once.

// counting takes over what is not in the totals yet, of the rows that touched names. Each statement returns event,
// category, ticket type, allotment, number of tickets, price, fees, time, and why it is not valid any more; sold = it is.
var counting = []string{
	`update tickets set counted = 1 from (values %s) as touched where %s and counted = 0
		returning event, category, ticket_type, allotment, 1, price, fees, sold_at, 'sold'`,
	`update tickets set counted = 2 from (values %s) as touched where %s and counted = 1 and cancelled_at is not null
		returning event, category, ticket_type, allotment, 1, price, fees, cancelled_at, cancelled_why`,
	`update orders set counted = 1 from (values %s) as touched where %s and counted = 0 and fees != 0
		returning event, '', '', '', 0, 0, fees, confirmed_at, 'sold'`,
	`update orders set counted = 2 from (values %s) as touched where %s and counted = 1 and state = 'cancelled'
		returning event, '', '', '', 0, 0, fees, ` + lastCancelled("cancelled_at") + `, ` + lastCancelled("cancelled_why"),
}

// lastCancelled returns SQL for a column of the last ticket that an order had.
func lastCancelled(column string) string {
	return `(select ` + column + ` from tickets t where t.event = orders.event and t.order_id = orders.order_id
		and cancelled_at is not null order by cancelled_at desc limit 1)`
}

// quarter of an hour
const quarter = 15 * time.Minute

// period is a line of the totals.
type period struct {
	event                           string
	quarter                         int64
	category, ticketType, allotment string
}

func (p period) compare(other period) int {
	return cmp.Or(strings.Compare(p.event, other.event), cmp.Compare(p.quarter, other.quarter),
		strings.Compare(p.category, other.category), strings.Compare(p.ticketType, other.ticketType),
		strings.Compare(p.allotment, other.allotment))
}

type sum struct{ tickets, prices, fees int64 }

func (s *sum) add(sign int64, other sum) {
	s.tickets += sign * other.tickets
	s.prices += sign * other.prices
	s.fees += sign * other.fees
}

type total struct{ sold, returned sum }

// countOrders adds the collected orders to the totals.
func (r *rows) countOrders() error {
	const keys = 2
	var orders []any
	for row := range slices.Chunk(r.orders.values, len(r.orders.columns)) {
		orders = append(orders, row[:keys]...)
	}
	for touched := range slices.Chunk(orders, keys*maxRows) {
		if err := r.count(`event = column1 and order_id = column2`, keys, touched); err != nil {
			return err
		}
	}
	return nil
}

// countEvent adds all that is uncounted of an event to the totals.
func (r *rows) countEvent(event string) error { return r.count(`event = column1`, 1, []any{event}) }

// count adds the uncounted part of some tickets and orders to the totals.
func (r *rows) count(which string, columns int, touched []any) error {
	totals := map[period]*total{}
	for _, query := range counting {
		query = fmt.Sprintf(query, placeholders(len(touched)/columns, columns), which)
		if err := r.sumUp(totals, query, touched); err != nil {
			return err
		}
	}
	return r.addTotals(totals)
}

// uncountFees takes the fees of some orders out of the totals, at the times at which they were counted.
func (r *rows) uncountFees(which string, args ...any) error {
	totals := map[period]*total{}
	for _, query := range []string{
		`update orders set counted = 1 where ` + which + ` and counted = 2
			returning event, '', '', '', 0, 0, -fees, ` + lastCancelled("cancelled_at") + `, ` + lastCancelled("cancelled_why"),
		`update orders set counted = 0 where ` + which + ` and counted = 1
			returning event, '', '', '', 0, 0, -fees, confirmed_at, 'sold'`,
	} {
		if err := r.sumUp(totals, query, args); err != nil {
			return err
		}
	}
	return r.addTotals(totals)
}

func (r *rows) sumUp(totals map[period]*total, query string, touched []any) error {
	found, err := r.tx.QueryContext(r.ctx, query, touched...)
	if err != nil {
		return err
	}
	defer func() { _ = found.Close() }()
	for found.Next() {
		var p period
		var s sum
		var at Time
		var why string
		err := found.Scan(&p.event, &p.category, &p.ticketType, &p.allotment, &s.tickets, &s.prices, &s.fees, &at, &why)
		if err != nil {
			return err
		}
		p.quarter = at.Truncate(quarter).Unix()
		if totals[p] == nil {
			totals[p] = &total{}
		}
		totals[p].add(why, s)
	}
	return found.Err()
}

func (t *total) add(why string, s sum) {
	switch why {
	case "sold":
		t.sold.add(1, s)
	case whyChanged, whySplit: // another place or order has it: nothing was given back
		t.sold.add(-1, s)
	default:
		t.returned.add(1, s)
	}
}

// CountKept adds fees to the totals, by events, that the cluster gave back with an order's last ticket and a shop did
// not: a ticket that was passed on is still valid. A negative amount was kept until now, and goes back.
func CountKept(ctx context.Context, tx *sql.Tx, kept map[string]int64) error {
	totals, now := map[period]*total{}, time.Now().Truncate(quarter).Unix()
	for event, amount := range kept {
		totals[period{event: event, quarter: now}] = &total{returned: sum{fees: -amount}}
	}
	return newRows(ctx, tx).addTotals(totals)
}

// addTotals writes lines in one order, so that two programs that copy at once wait for each other.
func (r *rows) addTotals(totals map[period]*total) error {
	lines := table{
		columns: []string{
			"event", "quarter", "category", "ticket_type", "allotment", "begins",
			"tickets_sold", "prices", "fees", "tickets_returned", "prices_returned", "fees_returned",
		},
		keys: 5,
	}
	var added []string
	for _, column := range lines.columns[6:] {
		added = append(added, fmt.Sprintf("%s = sales_totals.%[1]s + excluded.%[1]s", column))
	}
	lines.onConflict = "update set " + strings.Join(added, ", ")
	var periods []period
	for p := range totals {
		periods = append(periods, p)
	}
	slices.SortFunc(periods, period.compare)
	for _, p := range periods {
		t := totals[p]
		lines.add(p.event, p.quarter, p.category, p.ticketType, p.allotment, time.Unix(p.quarter, 0).UTC(),
			t.sold.tickets, t.sold.prices, t.sold.fees, t.returned.tickets, t.returned.prices, t.returned.fees)
	}
	return lines.write(r, "sales_totals")
}

// countOld counts events that have rows from before there were totals, one by one.
func (c *Copier) countOld(ctx context.Context) error {
	for {
		var event string
		err := c.DB.QueryRowContext(ctx, `select event from events where counted = 0 limit 1`).Scan(&event)
		if errors.Is(err, sql.ErrNoRows) {
			return nil
		}
		if err != nil {
			return err
		}
		err = c.store(ctx, func(r *rows) error {
			if err := r.countEvent(event); err != nil {
				return err
			}
			return r.exec(`update events set counted = 1 where event = $1`, event)
		})
		if err != nil {
			return err
		}
	}
}

// Time is a time as either database gives it: SQLite has texts.
type Time struct{ time.Time }

// Scan implements sql.Scanner.
func (m *Time) Scan(column any) (err error) {
	switch at := column.(type) {
	case time.Time:
		m.Time = at
	case string:
		m.Time, err = time.Parse("2006-01-02 15:04:05Z07:00", at)
	default:
		err = fmt.Errorf("salesdb: %v is no time", column)
	}
	return err
}
