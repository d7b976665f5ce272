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
	described, orders := r.sortOrders(kept)
	missing := len(kept.Lines) - len(described)
	for i, d := range described {
		if d == nil {
			missing++
			left.CanConfirm = false
			continue
		}
		if lacks := 1 + d.Others - len(orders[i]); lacks > 0 && !r.hasSkipped(d, orders[i], kept) {
			missing += lacks
			left.CanConfirm = left.CanConfirm && d.Others == 0
		}
		left.Lines = append(left.Lines, sale.FoundLine{Line: d, Orders: orders[i]})
	}
	left.IsComplete = missing <= 0
	return left
}

// sortOrders returns the lines of a record and the orders of each, by date. An order without a record that no line
// names gets a further line.
func (r *Recovery) sortOrders(kept *record.Record) (lines []*record.Line, orders map[int][]*client.Order) {
	lines, orders = slices.Clone(kept.Lines), map[int][]*client.Order{}
	for _, o := range slices.SortedFunc(maps.Values(r.ordersOf[kept.Purchase].Roots()), func(a, b *client.Order) int {
		return cmp.Or(cmp.Compare(beginningOf(r.events[a.Event]), beginningOf(r.events[b.Event])),
			strings.Compare(a.Event, b.Event), strings.Compare(a.Order, b.Order))
	}) {
		own, _ := record.Read(r.sale.Store.Keys, o.Metadata) // findRecords has read it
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
			at, lines = len(lines), append(lines, line)
		case own != nil && own.Own < len(lines) && lines[own.Own] == nil && (len(o.Places) > 0 || own.Round == kept.Round):
			at, lines[own.Own] = own.Own, line
		default: // an earlier round has undone it
			continue
		}
		orders[at] = append(orders[at], o)
	}
	return lines, orders
}

// hasSkipped reports whether cancelled events explain the dates that the sale of a group lacks. A later record no
// longer counts those.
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
