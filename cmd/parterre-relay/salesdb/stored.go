package salesdb

import (
	"context"
	"database/sql"
	"slices"
	"strings"
	"time"
)

// orderKey names an order.
type orderKey struct{ event, order string }

// storedTicket is a row of the table tickets.
type storedTicket struct {
	orderKey
	name    string
	endedAt sql.Null[Time]
	counted int
}

// isLost reports whether a recovery has found that the cluster lacks the sale. Releases up to 0.4.0 left no mark, but
// their time reveals them: a cluster counts whole milliseconds.
func (t *storedTicket) isLost() bool {
	hasOtherClock := !t.endedAt.V.Truncate(time.Millisecond).Equal(t.endedAt.V.Time)
	return t.counted == endedInRecovery || t.counted < endedInRecovery && hasOtherClock
}

func (t *storedTicket) isRenamed() bool { return strings.Contains(t.name, "/") }

// isEarlierSaleOf reports whether the row has a sale of a ticket that the cluster knows, and not its latest sale.
func (t *storedTicket) isEarlierSaleOf(ticket string) bool {
	return strings.HasPrefix(t.name, ticket+"/") && !strings.Contains(t.name, lostSuffix)
}

// The conditions for ticketsOf.
const (
	allTickets   = `true`
	endedTickets = `cancelled_at is not null`
)

// ticketsOf reads the tickets of some orders that meet a condition. A ticket's earlier sales come in their order.
func (r *rows) ticketsOf(condition string, orders ...orderKey) (map[orderKey][]*storedTicket, error) {
	found := map[orderKey][]*storedTicket{}
	add := func(row *sql.Rows) error {
		t := &storedTicket{}
		err := row.Scan(&t.event, &t.order, &t.name, &t.endedAt, &t.counted)
		found[t.orderKey] = append(found[t.orderKey], t)
		return err
	}
	for some := range slices.Chunk(orders, maxRows) {
		var keys []any
		for _, o := range some {
			keys = append(keys, o.event, o.order)
		}
		err := eachRow(r.ctx, r.tx, add, `select event, order_id, ticket, cancelled_at, counted
			from (values `+placeholders(len(some), 2)+`) as touched cross join tickets
			where event = column1 and order_id = column2 and `+condition+` order by length(ticket), ticket`, keys...)
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// rename gives a row another name, unless another transaction has replaced the row.
func (r *rows) rename(t *storedTicket, name string) error {
	return r.exec(`update tickets set ticket = $4 where event = $1 and order_id = $2 and ticket = $3
		and not exists (select 1 from tickets t where t.event = $1 and t.order_id = $2 and t.ticket = $4)`,
		t.event, t.order, t.name, name)
}

// querier is a database or a transaction.
type querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
}

// eachRow calls a function for each row of a query.
func eachRow(ctx context.Context, db querier, do func(*sql.Rows) error, query string, args ...any) error {
	found, err := db.QueryContext(ctx, query, args...)
	if err != nil {
		return err
	}
	defer func() { _ = found.Close() }()
	for found.Next() {
		if err := do(found); err != nil {
			return err
		}
	}
	return found.Err()
}

// texts returns the only column of a query.
func texts(ctx context.Context, db querier, query string) (all []string, _ error) {
	err := eachRow(ctx, db, func(row *sql.Rows) error {
		all = append(all, "")
		return row.Scan(&all[len(all)-1])
	}, query)
	return all, err
}
