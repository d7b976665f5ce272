package salesdb

import (
	"context"
	"database/sql"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// whyLost is the reason of a ticket that a relay has ended, since a restored cluster lacks its sale.
const whyLost = "lost"

// copiedOrder is an order of the database.
type copiedOrder struct {
	orderKey
	account          string
	buyer, reference string
	confirmedAt      time.Time
	fees             int64
	sales            map[string][]*copiedSale // by ticket, oldest first
}

// copiedSale is a sale of a ticket in the database.
type copiedSale struct {
	storedTicket
	place, ticketType, allotment, why string
	price, fees                       int64
}

// readOrders reads the orders of an event, without the sales that were found to be lost before.
func readOrders(ctx context.Context, db *sql.DB, event string) (map[string]*copiedOrder, error) {
	orders := map[string]*copiedOrder{}
	add := func(row *sql.Rows) error {
		o, s := &copiedOrder{}, &copiedSale{}
		err := row.Scan(&o.event, &o.order, &o.account, &o.buyer, &o.reference, &o.confirmedAt, &o.fees,
			&s.name, &s.endedAt, &s.place, &s.ticketType, &s.allotment, &s.why, &s.price, &s.fees)
		if orders[o.order] == nil {
			orders[o.order], o.sales = o, map[string][]*copiedSale{}
		}
		s.orderKey = o.orderKey
		ticket, _, _ := strings.Cut(s.name, "/")
		orders[o.order].sales[ticket] = append(orders[o.order].sales[ticket], s)
		return err
	}
	return orders, eachRow(ctx, db, add, `select event, order_id, account, buyer, reference, confirmed_at, o.fees,
		ticket, cancelled_at, place, ticket_type, allotment, cancelled_why, price, t.fees
		from orders o join tickets t using (event, order_id) where event = $1 and ticket not like $2
		order by ticket not like '%/%', length(ticket), ticket`, event, "%"+lostSuffix+"%")
}

// listedSale is a sale of a ticket in the cluster.
type listedSale struct {
	client.Place
	hasEnded bool
}

// salesOf returns the sales of each ticket of an order, oldest first.
func salesOf(o *client.Order) map[string][]listedSale {
	sales := map[string][]listedSale{}
	for _, left := range endedSales(o) {
		place := left.Place
		sales[place.Ticket] = append(sales[place.Ticket], listedSale{place, true})
	}
	for _, place := range o.Places {
		sales[place.Ticket] = append(sales[place.Ticket], listedSale{place, false})
	}
	return sales
}

// ticketSales has the sales of one ticket on both sides.
type ticketSales struct {
	ticket string
	copied []*copiedSale
	listed []listedSale
}

// isSameSale reports whether both sides have a sale, whether or not it has ended.
func (t *ticketSales) isSameSale(i int) bool {
	return i < min(len(t.copied), len(t.listed)) &&
		t.copied[i].price == t.listed[i].Price && t.copied[i].ticketType == t.listed[i].Type
}

// countKept counts the first copied sales of which the cluster has lost nothing.
func (t *ticketSales) countKept() (kept int) {
	for t.isSameSale(kept) && (t.listed[kept].hasEnded || !t.copied[kept].endedAt.Valid) {
		kept++
	}
	return kept
}

// nameOf returns the name that the row of a listed sale must have.
func (t *ticketSales) nameOf(i int) string {
	if i == len(t.listed)-1 {
		return t.ticket
	}
	return earlierName(t.ticket, i+1)
}

// compareOrder compares an order with the cluster's; nil = the cluster lacks it.
func (c *comparison) compareOrder(o *copiedOrder, listed *client.Order) {
	about := Difference{
		Event: o.event, Order: o.order, Account: o.account, Buyer: o.buyer, Reference: o.reference, Currency: c.currency,
	}
	if listed != nil && listed.Truncated { // sales are matched by their position from the oldest
		about.What = orderNotCompared
		c.differences = append(c.differences, about)
		return
	}

	var sales map[string][]listedSale
	if listed != nil && (listed.Reference == o.reference || o.reference == "") {
		sales = salesOf(listed)
	} else { // its restored hold may have been confirmed with another payment
		about.What, about.Amount = orderLost, o.fees
		c.differences = append(c.differences, about)
	}
	var differing []*ticketSales
	for _, ticket := range slices.Sorted(maps.Keys(o.sales)) {
		t := &ticketSales{ticket, o.sales[ticket], sales[ticket]}
		if t.countKept() < len(t.copied) || len(t.listed) > len(t.copied) {
			differing = append(differing, t)
			c.noteLost(t, about)
		}
	}
	if len(differing) > 0 {
		c.mends = append(c.mends, func(r *rows) error { return r.mendOrder(differing, listed) })
	}
}

// noteLost adds a difference for each sale of a ticket of which the cluster has lost something.
func (c *comparison) noteLost(t *ticketSales, d Difference) {
	for i := t.countKept(); i < len(t.copied); i++ {
		s := t.copied[i]
		d.Ticket, d.Place, d.Amount, d.Why = t.ticket, s.place, s.price+s.fees, s.why
		switch {
		case !s.endedAt.Valid:
			d.What = saleLost
		case t.isSameSale(i):
			d.What = endLost
		default:
			d.What = saleAndEndLost
		}
		c.differences = append(c.differences, d)
	}
}

// mendOrder sets the lost sales of an order aside, and writes the order as the cluster lists it.
func (r *rows) mendOrder(tickets []*ticketSales, listed *client.Order) error {
	for _, t := range tickets {
		if err := r.mendTicket(t); err != nil {
			return err
		}
		// A ticket whose end was lost counts as sold today, so that no closed day changes.
		if i := t.countKept(); t.isSameSale(i) {
			place := &client.ChangedPlace{Place: t.listed[i].Place, Allotment: t.copied[i].allotment}
			r.ticket(listed.Event, listed.Order, place, listed.Fees, time.Now().UTC(), nil, "")
		}
	}
	if listed == nil {
		return nil
	}
	if len(listed.Places) > 0 {
		if err := r.restate(validInList(listed), `(state = 'cancelled' or fees != 0)`); err != nil {
			return err
		}
	}
	return r.listed(listed)
}

// mendTicket ends and renames the lost sales of a ticket, and numbers the other sales as the cluster does.
func (r *rows) mendTicket(t *ticketSales) error {
	kept := t.countKept()
	for _, s := range t.copied[kept:] {
		if err := r.endTicket(s.event, s.order, s.name, whyLost); err != nil {
			return err
		}
		if err := r.setAside(&s.storedTicket, t.ticket); err != nil {
			return err
		}
	}
	if kept == 0 {
		return nil
	}
	return r.rename(&t.copied[kept-1].storedTicket, t.nameOf(kept-1))
}
