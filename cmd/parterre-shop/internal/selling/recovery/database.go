package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// This file repairs a database that was restored from a backup. The cluster's orders carry a record of each purchase. A
// record is "ahead" if the database lacks its purchase, or has an older state of it. The file finds these records, and
// restores the purchases and their money from them. An order's Reference is the ID of the purchase that has paid for
// it, and its Buyer names the owner of the tickets.

// list reads all orders of an event. It returns an empty set if the cluster lacks the event.
func (r *Recovery) list(ctx context.Context, event string) (sale.OrderSet, error) {
	all := sale.OrderSet{}
	if r.events[event] == nil {
		return all, nil
	}

	for o, err := range r.sale.Core.AllOrders(ctx, event, client.ListQuery{Limit: 1000}, client.Strong()) {
		if err != nil {
			return nil, err
		}
		all[sale.Part{Event: event, Hold: o.Order}] = o
	}
	return all, nil
}

// findRecords finds the records that are ahead of the database.
func (r *Recovery) findRecords(ctx context.Context) error {
	for event := range r.events {
		orders, err := r.list(ctx, event)
		if err != nil {
			return err
		}

		var all []client.Metadata
		for _, o := range orders {
			all = append(all, o.Metadata)
			r.hasRecords = r.hasRecords || record.Text(o.Metadata) != ""
		}
		if err := r.noteRecords(ctx, all); err != nil {
			return err
		}
	}

	r.Purchases = len(r.records) // how many purchases must be restored
	return nil
}

// noteRecords keeps what the metadata of some orders has beyond the database: the newest record of each purchase, and
// the highest invoice number.
func (r *Recovery) noteRecords(ctx context.Context, all []client.Metadata) error {
	last, err := r.sale.InvoiceAhead(ctx, all)
	if err != nil {
		return err
	}
	if last != nil && last.Number > r.lastInvoice.Number {
		r.lastInvoice = *last
	}

	ahead, err := r.sale.RecordsAhead(ctx, all)
	if err != nil {
		return err
	}
	for id, found := range ahead {
		if found.IsNewer(r.records[id]) {
			r.records[id] = found
		}
	}
	return nil
}

// findOrders fills r.ordersOf with the cluster's orders of each purchase that must be restored. It reads the lists of
// orders a second time, so that only the orders that are needed stay in memory.
func (r *Recovery) findOrders(ctx context.Context) error {
	// An empty set marks a purchase whose orders are needed. A purchase that came from an exchange of tickets also
	// needs those of the purchase that it replaces (Instead), and of the one that has paid for that.
	for id, found := range r.records {
		r.ordersOf[id] = sale.OrderSet{}
		if found.Exchange != nil {
			r.ordersOf[found.Exchange.Instead] = sale.OrderSet{}
			r.ordersOf[cmp.Or(found.Exchange.PaidBy, found.Exchange.Instead)] = sale.OrderSet{}
		}
	}

	for event := range r.events {
		orders, err := r.list(ctx, event)
		if err != nil {
			return err
		}

		// Two more kinds of purchases need their orders, even if their records are not ahead: buyers of gift cards (see
		// restoreMoney), and payers of an order that was split off and has no record yet (see findOwners).
		roots := orders.Roots()
		for part, o := range orders {
			isSplitOff := roots[part] == nil
			isSplitOffWithoutRecord := isSplitOff && record.Text(o.Metadata) == ""
			if r.ordersOf[o.Reference] == nil && (r.repair.SellsGiftCards(event) || isSplitOffWithoutRecord) {
				r.ordersOf[o.Reference] = sale.OrderSet{}
			}
		}

		// After a transfer, an order's payer and its owner are two purchases.
		for part, o := range orders {
			for _, id := range []string{o.Reference, o.Buyer} {
				if wanted := r.ordersOf[id]; wanted != nil {
					wanted[part] = o
				}
			}
		}
	}
	return nil
}

// restorePurchases writes the rows of the purchases in r.records. The records still count as ahead of these rows until
// restoreMoney has run, so a recovery that is interrupted in between finds them again.
func (r *Recovery) restorePurchases(ctx context.Context) error {
	for id, kept := range r.records {
		if err := r.repair.RestorePurchase(ctx, r.remainsOf(kept)); err != nil {
			return fmt.Errorf("purchase %s: %w", id, err)
		}
	}
	return r.eachPurchase(ctx, r.findOwners)
}

// eachPurchase calls do for each purchase in r.ordersOf that belongs to this shop.
func (r *Recovery) eachPurchase(ctx context.Context, do func(context.Context, *sale.Purchase) error) error {
	for _, id := range slices.Sorted(maps.Keys(r.ordersOf)) {
		p, err := r.sale.Find(ctx, id)
		if errors.Is(err, sale.ErrNotFound) { // the order is another seller's
			continue
		}
		if err != nil {
			return fmt.Errorf("purchase %s: %w", id, err)
		}

		if err := do(ctx, p); err != nil {
			return fmt.Errorf("purchase %s: %w", id, err)
		}
	}
	return nil
}

// findOwners restores the new owners of a purchase's tickets who have no record. The cluster's backup may have fallen
// between a transfer's split of the order and the new owner's record.
func (r *Recovery) findOwners(ctx context.Context, p *sale.Purchase) error {
	for _, part := range p.Parts() {
		family := r.ordersOf[p.ID].Family(part) // the order of part comes first
		for _, o := range family {
			if o.Buyer == family[0].Buyer || len(o.Places) == 0 { // it was not passed on, or has no tickets left
				continue
			}

			var isKnown bool
			err := r.sale.Store.QueryRowContext(ctx, `select exists (select 1 from purchases where purchase = $1)
				or exists (select 1 from orders where event = $2 and order_id = $3)`, o.Buyer, o.Event, o.Order).Scan(&isKnown)
			if err != nil {
				return err
			}
			if isKnown {
				continue
			}

			if err := r.restoreOwner(ctx, p, o, family); err != nil {
				return err
			}
		}
	}
	return nil
}

// restoreOwner opens a case about an order whose owner has neither record nor address. It also restores the owner's
// purchase, so that its link works. If the box office has split the order through the API, the order's buyer is no
// purchase of the shop, and there is none to restore.
func (r *Recovery) restoreOwner(
	ctx context.Context, payer *sale.Purchase, o *client.Order, family []*client.Order,
) error {
	if err := r.repair.ReportLostOwner(payer); err != nil {
		return err
	}
	if !sale.IsPurchaseID(o.Buyer) {
		return nil
	}

	// The giver is the buyer of the order from which this order was split off.
	at := slices.IndexFunc(family, func(from *client.Order) bool {
		return slices.ContainsFunc(from.Removed, func(gone client.RemovedPlace) bool { return gone.Order == o.Order })
	})
	giver := family[at].Buyer
	if _, err := r.sale.Find(ctx, giver); errors.Is(err, sale.ErrNotFound) || giver == family[0].Buyer {
		giver = payer.ID // the core may know a line's buyer by another name
	} else if err != nil {
		return err
	}

	// A minimal record stands in for the missing one, so that the owner is restored like any other purchase.
	own := maps.Clone(r.ordersOf[payer.ID])
	maps.DeleteFunc(own, func(_ sale.Part, other *client.Order) bool { return other.Buyer != o.Buyer })
	r.ordersOf[o.Buyer] = own
	r.records[o.Buyer] = &record.Record{Purchase: o.Buyer, Payer: giver, Language: payer.Language, Currency: o.Currency}
	return r.repair.RestorePurchase(ctx, r.remainsOf(r.records[o.Buyer]))
}

// restoreMoney books what the records have beyond the database. Gift cards are issued before their payments are booked,
// and end only after that: the buyer of a cancelled card still pays what was spent of it.
func (r *Recovery) restoreMoney(ctx context.Context) error {
	err := r.eachPurchase(ctx, func(ctx context.Context, p *sale.Purchase) error {
		return r.repair.IssueCards(ctx, p, r.records[p.ID], r.ordersOf[p.ID])
	})
	if err != nil {
		return err
	}

	// The cards are read only now, so that those which were just issued are among them.
	cards, err := codes.ByTicket(ctx, r.sale.Store)
	if err != nil {
		return err
	}
	if r.IsDatabaseOlder() {
		if err := r.repair.RefundCardsInCarts(); err != nil {
			return err
		}
	}
	err = r.eachPurchase(ctx, func(ctx context.Context, p *sale.Purchase) error {
		return r.repair.RestoreMoney(ctx, p, r.records[p.ID], r.ordersOf, cards)
	})
	if err != nil {
		return err
	}

	return r.eachPurchase(ctx, func(_ context.Context, p *sale.Purchase) error {
		return r.repair.EndCancelledCards(p, r.ordersOf[p.ID])
	})
}
