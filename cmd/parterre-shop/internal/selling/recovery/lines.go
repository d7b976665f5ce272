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

// remainsOf returns what the cluster has of a record's purchase.
func (r *Recovery) remainsOf(kept *record.Record) *sale.Remains {
	left := &sale.Remains{
		Record: kept, Orders: r.ordersOf[kept.Purchase], CanConfirm: true,
		Events: r.events, IsClusterOlder: r.IsClusterOlder,
	}

	// missing counts the orders that the record describes, and the cluster lacks. It falls below 0 if the cluster has
	// orders that the record does not describe.
	described, orders := r.ordersByLine(kept)
	missing := len(kept.Lines) - len(described)
	for i, d := range described {
		if d == nil { // the record had no room for this line, and no order describes it
			missing++
			left.CanConfirm = false
			continue
		}

		// A line has one order, and one more for each further date of a season.
		if lacks := 1 + d.Others - len(orders[i]); lacks > 0 && !r.hasSkipped(d, orders[i], kept) {
			missing += lacks
			left.CanConfirm = left.CanConfirm && d.Others == 0
		}
		left.Lines = append(left.Lines, sale.FoundLine{Line: d, Orders: orders[i]})
	}

	left.IsComplete = missing <= 0
	return left
}

// ordersByLine returns the lines of a record, and for the index of each line its orders by date. An order gets a
// further line if it has no record, and no line names it.
func (r *Recovery) ordersByLine(kept *record.Record) (lines []*record.Line, orders map[int][]*client.Order) {
	byDate := slices.SortedFunc(maps.Values(r.ordersOf[kept.Purchase].Roots()), func(a, b *client.Order) int {
		return cmp.Or(cmp.Compare(beginningOf(r.events[a.Event]), beginningOf(r.events[b.Event])),
			strings.Compare(a.Event, b.Event), strings.Compare(a.Order, b.Order))
	})

	lines = slices.Clone(kept.Lines)
	orders = map[int][]*client.Order{}
	for _, o := range byDate {
		own, _ := record.Read(r.sale.Store.Keys, o.Metadata) // findRecords has read it without an error
		line := &record.Line{Event: o.Event, Hold: o.Order}
		if own != nil {
			line = own.Lines[own.Own]
		}

		at := slices.IndexFunc(lines, func(l *record.Line) bool {
			return l != nil && (l.Hold == o.Order || l.Hold == line.Hold || l.Group != "" && l.Group == line.Group)
		})
		switch {
		case at >= 0:
		case own == nil && (kept.IsSold || kept.Payer != ""):
			at = len(lines)
			lines = append(lines, line)
		case own != nil && own.Own < len(lines) && lines[own.Own] == nil && (len(o.Places) > 0 || own.Round == kept.Round):
			// The newest record had no room for this line, so the order's own record describes it.
			at = own.Own
			lines[at] = line
		default: // an earlier round of the purchase has undone this order
			continue
		}
		orders[at] = append(orders[at], o)
	}
	return lines, orders
}

// hasSkipped reports whether a group's sale lacks dates only because their events are cancelled. The record of a sold
// purchase no longer counts such dates.
func (r *Recovery) hasSkipped(d *record.Line, orders []*client.Order, kept *record.Record) bool {
	if d.Group == "" || len(orders) == 0 || kept.IsSold {
		return false
	}

	group, _, _ := strings.Cut(d.Event, ":")
	dates := len(orders)
	for key, e := range r.events {
		if e.State == stateCancelled && strings.HasPrefix(key, group+":") &&
			!slices.ContainsFunc(orders, func(o *client.Order) bool { return o.Event == key }) {
			dates++
		}
	}
	return dates > d.Others && r.events[d.Event] != nil
}

// beginningOf returns when an event begins, in milliseconds; 0 = it has no date.
func beginningOf(e *client.Event) int64 {
	if e.StartsAt == nil {
		return 0
	}
	return e.StartsAt.UnixMilli()
}
