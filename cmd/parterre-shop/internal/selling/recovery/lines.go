package recovery

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// This file matches the lines of a purchase's record with the cluster's orders, so that a restored database can get the
// purchase back. ordersByLine gives each order to a line. remainsOf then counts the orders that are missing, and its
// result goes to [sale.Repair.RestorePurchase], which writes the purchase's row.
//
// Each order carries a record of the whole purchase, in which Own is the index of that order's line. The newest
// of these records counts. A record's size is limited, so it may have nil in place of the other lines. A line has one
// order. A season ticket's line has one for each date, and Others counts the dates after the first.
//
// For example, a purchase has the lines A, B and C, and the newest record is the shortened one of A's order:
// [A, nil, nil]. The own record of B's order is [nil, B, nil], and so supplies the second line. If the cluster has no
// order for C, that line stays nil. Then the purchase is not complete, and it cannot be confirmed either, since C's
// hold is unknown.

// remainsOf returns what the cluster has of a record's purchase. In the result, IsComplete says that no order is
// missing. CanConfirm says that the holds of all missing orders are known, so that the shop could still confirm them.
func (r *Recovery) remainsOf(newest *record.Record) *sale.Remains {
	remains := &sale.Remains{
		Record: newest, Orders: r.ordersOf[newest.Purchase], CanConfirm: true,
		Events: r.events, IsClusterOlder: r.IsClusterOlder,
	}

	// missing counts the orders that the record expects and the cluster lacks. It begins below 0 if ordersByLine has
	// added lines, so each order of such a line makes up for a missing one.
	lines, orders := r.ordersByLine(newest)
	missing := len(newest.Lines) - len(lines)
	for i, line := range lines {
		if line == nil { // the record had no room for this line, and no order describes it
			missing++
			remains.CanConfirm = false
			continue
		}

		// Count the line's dates that have no order, unless they were never sold.
		if lacks := 1 + line.Others - len(orders[i]); lacks > 0 && !r.hasSkipped(line, orders[i], newest) {
			missing += lacks
			// A line names only the hold of its first date, so a season ticket that lacks an order cannot be confirmed.
			remains.CanConfirm = remains.CanConfirm && line.Others == 0
		}
		remains.Lines = append(remains.Lines, sale.FoundLine{Line: line, Orders: orders[i]})
	}

	remains.IsComplete = missing <= 0
	return remains
}

// ordersByLine returns the lines of a record, completed from the orders' own records. It also returns the orders of
// each line by the line's index, the earliest date first. Orders that were split off from another one are left out.
func (r *Recovery) ordersByLine(newest *record.Record) (lines []*record.Line, orders map[int][]*client.Order) {
	lines = slices.Clone(newest.Lines)
	orders = map[int][]*client.Order{}
	for _, o := range r.rootsByDate(newest.Purchase) {
		own, line := r.readOwnRecord(o)
		at := indexOfLine(lines, o, line)
		switch {
		case at >= 0: // the order's line is known
		case own == nil && (newest.IsSold || newest.Payer != ""):
			// No record describes the order, but the purchase is sold, or has tickets that another purchase (its Payer)
			// has paid for. So the order gets a further line.
			at = len(lines)
			lines = append(lines, line)
		case own != nil && fillsGap(lines, own) && !wasUndone(o, own, newest):
			at = own.Own
			lines[at] = line
		default: // an earlier round of the purchase has undone this order
			continue
		}
		orders[at] = append(orders[at], o)
	}
	return lines, orders
}

// rootsByDate returns a purchase's orders that were not split off from another one, the earliest date first.
func (r *Recovery) rootsByDate(purchase string) []*client.Order {
	return slices.SortedFunc(maps.Values(r.ordersOf[purchase].Roots()), func(a, b *client.Order) int {
		return cmp.Or(
			cmp.Compare(beginningOf(r.events[a.Event]), beginningOf(r.events[b.Event])),
			strings.Compare(a.Event, b.Event),
			strings.Compare(a.Order, b.Order),
		)
	})
}

// readOwnRecord returns the record that an order carries, which may not be the newest, and the order's line in it. For
// an order without a record it returns nil, and a line with only the order's event and ID.
func (r *Recovery) readOwnRecord(o *client.Order) (*record.Record, *record.Line) {
	own, _ := record.Read(r.sale.Store.Keys, o.Metadata) // findRecords has read it without an error
	if own == nil {
		return nil, &record.Line{Event: o.Event, Hold: o.Order}
	}
	return own, own.Lines[own.Own]
}

// indexOfLine returns the index of an order's line, or -1. ownLine is that line as the order itself describes it. The
// line is found by its hold, or by the group's hold that the order is a part of.
func indexOfLine(lines []*record.Line, o *client.Order, ownLine *record.Line) int {
	return slices.IndexFunc(lines, func(l *record.Line) bool {
		return l != nil && (l.Hold == o.Order || l.Hold == ownLine.Hold || (l.Group != "" && l.Group == ownLine.Group))
	})
}

// fillsGap reports whether an order's own record describes a line for which the newest record had no room.
func fillsGap(lines []*record.Line, own *record.Record) bool {
	return own.Own < len(lines) && lines[own.Own] == nil
}

// wasUndone reports whether an order has no tickets, and is from another round than the newest record. The round rises
// whenever the purchase needs new idempotency keys, as when it begins again after it was undone.
func wasUndone(o *client.Order, own, newest *record.Record) bool {
	return len(o.Places) == 0 && own.Round != newest.Round
}

// hasSkipped reports whether the season ticket's line lacks orders only because the events of those dates are
// cancelled. Such orders were never made, so they are not lost. For example, a line of five dates has four orders, and
// one other event of its group is cancelled. Once a purchase is sold, its record no longer counts such dates.
func (r *Recovery) hasSkipped(line *record.Line, orders []*client.Order, newest *record.Record) bool {
	if line.Group == "" || len(orders) == 0 || newest.IsSold {
		return false
	}

	// Count the dates with an order, and the group's cancelled events without one. Their keys are "group:name".
	group, _, _ := strings.Cut(line.Event, ":")
	dates := len(orders)
	for key, e := range r.events {
		if e.State == stateCancelled && strings.HasPrefix(key, group+":") &&
			!slices.ContainsFunc(orders, func(o *client.Order) bool { return o.Event == key }) {
			dates++
		}
	}
	// Nothing is lost if all dates of the line were counted, and the cluster has its event.
	return dates >= 1+line.Others && r.events[line.Event] != nil
}

// beginningOf returns when an event begins, in milliseconds; 0 = it has no date.
func beginningOf(e *client.Event) int64 {
	if e.StartsAt == nil {
		return 0
	}
	return e.StartsAt.UnixMilli()
}
