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

// This file repairs a database that was restored from a backup. The metadata of the cluster's orders carries a record
// of each purchase: a signed summary of it. A record is "ahead" if the database lacks its purchase, or has an older
// state of it.
//
// Plan runs the first two steps, which only read. CarryOut runs the other two:
//  1. findRecords puts the records that are ahead into r.records.
//  2. findOrders puts the orders of their purchases into r.ordersOf.
//  3. restorePurchases writes the purchases' rows. findOwners adds people who have got tickets, but no record.
//  4. restoreMoney writes their gift cards, payments and invoices.
//
// r.repair, a sale.Repair, does the writing. An OrderSet has orders by their Part, which is an event and an order's ID.
//
// An order's Reference is the ID of the purchase that has paid for it, and its Buyer names the owner of the tickets. If
// Anna passes a ticket on to Ben (a transfer), it is split off into a new order. That order's Reference is still Anna's
// purchase, and its Buyer is a new purchase for Ben. Anna's order is the root, and both orders are its family.

// listOrders reads all orders of an event. It returns an empty set if the cluster lacks the event.
func (r *Recovery) listOrders(ctx context.Context, event string) (sale.OrderSet, error) {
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

// findRecords reads the orders of all events, and puts the records that are ahead of the database into r.records.
func (r *Recovery) findRecords(ctx context.Context) error {
	for event := range r.events {
		orders, err := r.listOrders(ctx, event)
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

// noteRecords looks through the metadata of some orders for what the database lacks. It keeps the highest such invoice
// number in r.lastInvoice, and the newest such record of each purchase in r.records.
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
		orders, err := r.listOrders(ctx, event)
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

		// Give each order to the marked purchases that it belongs to: its payer's, and its owner's.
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

// restorePurchases writes the rows of the purchases in r.records, and then those of owners without a record. The
// records still count as ahead of these rows until restoreMoney has run, so a recovery that is interrupted in between
// finds them again.
func (r *Recovery) restorePurchases(ctx context.Context) error {
	for id, rec := range r.records {
		if err := r.repair.RestorePurchase(ctx, r.remainsOf(rec)); err != nil {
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

// findOwners restores the people to whom p has passed tickets on, and of whom the database knows nothing. A transfer
// first splits the order, and then writes the new owner's record. The cluster's backup may have fallen in between.
func (r *Recovery) findOwners(ctx context.Context, p *sale.Purchase) error {
	for _, part := range p.Parts() {
		family := r.ordersOf[p.ID].Family(part) // the order of part comes first
		for _, o := range family {
			if o.Buyer == family[0].Buyer || len(o.Places) == 0 { // it was not passed on, or has no tickets left
				continue
			}

			// Nothing is missing if the database has the owner's purchase, or if its copy has the order.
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

// restoreOwner handles the order o, whose owner has neither record nor address. It opens a case for staff, and restores
// the owner's purchase, so that its link works. If the box office has split the order through the API, the order's
// buyer is no purchase of the shop, and there is none to restore.
func (r *Recovery) restoreOwner(
	ctx context.Context, payer *sale.Purchase, o *client.Order, family []*client.Order,
) error {
	if err := r.repair.ReportLostOwner(payer); err != nil {
		return err
	}
	if !sale.IsPurchaseID(o.Buyer) {
		return nil
	}

	// Find the giver: the purchase from which the owner has got the tickets. Tickets can be passed on several times, so
	// it need not be the payer. It is the buyer of the order that lists tickets as removed to o.
	at := slices.IndexFunc(family, func(from *client.Order) bool {
		return slices.ContainsFunc(from.Removed, func(gone client.RemovedPlace) bool { return gone.Order == o.Order })
	})
	giver := family[at].Buyer
	if _, err := r.sale.Find(ctx, giver); errors.Is(err, sale.ErrNotFound) || giver == family[0].Buyer {
		giver = payer.ID // the core may know a line's buyer by another name
	} else if err != nil {
		return err
	}

	// Restore the owner like any other purchase, from those of the payer's orders that are the owner's. A minimal
	// record stands in for the missing one.
	own := maps.Clone(r.ordersOf[payer.ID])
	maps.DeleteFunc(own, func(_ sale.Part, other *client.Order) bool { return other.Buyer != o.Buyer })
	r.ordersOf[o.Buyer] = own
	r.records[o.Buyer] = &record.Record{Purchase: o.Buyer, Payer: giver, Language: payer.Language, Currency: o.Currency}
	return r.repair.RestorePurchase(ctx, r.remainsOf(r.records[o.Buyer]))
}

// restoreMoney books the money that the records have beyond the database. It goes through all purchases three times,
// since one purchase may have paid with a gift card that another has bought.
func (r *Recovery) restoreMoney(ctx context.Context) error {
	// First issue the gift cards that were bought since the backup.
	err := r.eachPurchase(ctx, func(ctx context.Context, p *sale.Purchase) error {
		return r.repair.IssueCards(ctx, p, r.records[p.ID], r.ordersOf[p.ID])
	})
	if err != nil {
		return err
	}

	// Then book payments, invoices and exchanges. The cards are read only now, so that the new ones are among them.
	// Before that, cards get back what they have paid towards the backup's carts, which may have been given up since.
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

	// End the cancelled cards last: the buyer of such a card still pays what was spent of it, which is known only now.
	return r.eachPurchase(ctx, func(_ context.Context, p *sale.Purchase) error {
		return r.repair.EndCancelledCards(p, r.ordersOf[p.ID])
	})
}
