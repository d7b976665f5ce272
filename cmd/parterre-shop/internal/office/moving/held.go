package moving

import (
	"cmp"
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// An order of an earlier import may have lost places since: a ticket was refunded, or a reservation has lapsed.

// findHeld notes the places that the purchase of an order has now. An unchanged order of paid seats is not read, since
// the free seats tell which of them it has lost.
func (p *portion) findHeld(ctx context.Context, it *item) error {
	o := it.Order
	if o == nil {
		return nil
	}

	o.Held = nil
	o.OnlyReserved = nil
	hasArea := slices.ContainsFunc(o.Places, func(pl *place) bool { return pl.Area != "" })
	if it.ID == "" || it.State == New || it.State == LeftOut || it.State == Here && o.ReserveUntil == 0 && !hasArea {
		return nil
	}

	purchase, err := p.Sale.Find(ctx, it.ID)
	if err != nil {
		return err
	}
	tickets, err := p.ticketsWithHolders(ctx, purchase)
	if err != nil {
		return err
	}

	o.Held = map[string]int{}
	for _, t := range tickets {
		o.Held[areaAt(t.Event, t.Place)]++
	}
	if o.ReserveUntil > 0 {
		countReserved(o.Held, purchase)
		return nil
	}

	// The file says that the order is paid. An earlier file may have said otherwise of all its rows, or of some.
	o.OnlyReserved = map[string]int{}
	countReserved(o.OnlyReserved, purchase)
	unpaid := p.oldOrder(it)
	unpaid.Key += unpaidSuffix
	found, err := p.Sale.FindImported(ctx, unpaid)
	if err != nil {
		return err
	}
	if found == nil {
		return nil
	}

	if purchase, err = p.Sale.Find(ctx, found.ID); err != nil {
		return err
	}
	countReserved(o.OnlyReserved, purchase)
	return nil
}

// countReserved adds the places that a purchase keeps until they are paid.
func countReserved(counts map[string]int, purchase *sale.Purchase) {
	if purchase.SoldAt > 0 || !purchase.IsReserved() && !purchase.AwaitsLink() {
		return
	}

	for _, line := range purchase.Lines {
		for _, event := range line.Events() {
			for _, pl := range line.Places {
				counts[areaAt(event, cmp.Or(pl.Seat, pl.Table, pl.Area))] += max(1, pl.Quantity)
			}
		}
	}
}

// takeHeld returns how many of some places an earlier import has brought for an order. Each place counts once.
// hasOwner says that the place is not free, or only through an offer.
func (it *item) takeHeld(m *mention, event string, hasOwner bool) int {
	if it.Order.Held == nil {
		return m.Count * store.Bit(it.State == Here && hasOwner)
	}

	return take(it.Order.Held, areaAt(event, m.spot().label()), m.Count)
}

// take lowers a count by at most some number, and returns by how much.
func take(counts map[string]int, key string, most int) int {
	taken := min(most, counts[key])
	if taken > 0 {
		counts[key] -= taken
	}
	return taken
}
