package sale

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/httpapi/client"
)

// orderSet has orders of the cluster.
type orderSet map[Part]*client.Order

// family returns an order and the orders that were split off from it, or nothing if the set lacks it.
func (all orderSet) family(first Part) (family []*client.Order) {
	if o := all[first]; o != nil {
		family = append(family, o)
	}
	for i := 0; i < len(family); i++ {
		for _, gone := range family[i].Removed {
			if next := all[Part{first.Event, gone.Order}]; next != nil && !slices.Contains(family, next) {
				family = append(family, next)
			}
		}
	}
	return family
}

// roots returns the orders that were not split off from another order of the set.
func (all orderSet) roots() orderSet {
	roots := maps.Clone(all)
	for _, o := range all {
		for i := range o.Removed {
			delete(roots, Part{o.Event, o.Removed[i].Order})
		}
	}
	return roots
}

// list reads all orders of an event.
func (r *Recovery) list(ctx context.Context, event string) (orderSet, error) {
	all := orderSet{}
	if r.events[event] == nil {
		return all, nil
	}
	for o, err := range r.sale.Core.AllOrders(ctx, event, client.ListQuery{Limit: 1000}, client.Strong()) {
		if err != nil {
			return nil, err
		}
		all[Part{event, o.Order}] = o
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
			r.hasRecords = r.hasRecords || recordText(o.Metadata) != ""
		}
		if err := r.noteRecords(ctx, all); err != nil {
			return err
		}
	}
	r.Purchases = len(r.records)
	return nil
}

func (r *Recovery) noteRecords(ctx context.Context, all []client.Metadata) error {
	last, err := r.sale.invoiceAhead(ctx, all)
	if err != nil {
		return err
	}
	if last != nil && last.Number > r.lastInvoice.Number {
		r.lastInvoice = *last
	}
	ahead, err := r.sale.recordsAhead(ctx, all)
	for id, found := range ahead {
		if found.isNewer(r.records[id]) {
			r.records[id] = found
		}
	}
	return err
}

// findOrders reads the lists once more, so that only the orders that are needed stay in memory.
func (r *Recovery) findOrders(ctx context.Context) error {
	for id, found := range r.records {
		if r.ordersOf[id] = (orderSet{}); found.Exchange != nil {
			r.ordersOf[found.Exchange.Instead] = orderSet{}
		}
	}
	for event := range r.events {
		orders, err := r.list(ctx, event)
		if err != nil {
			return err
		}
		roots := orders.roots()
		for part, o := range orders {
			isUnclaimed := roots[part] == nil && recordText(o.Metadata) == "" // see findOwners
			if r.ordersOf[o.Reference] == nil && (r.kinds.isGiftCard(event) || isUnclaimed) {
				r.ordersOf[o.Reference] = orderSet{}
			}
		}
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

// restorePurchases writes the rows of purchases. They stay behind their records until their money is restored, too.
func (r *Recovery) restorePurchases(ctx context.Context) error {
	for id, kept := range r.records {
		if err := r.restorePurchase(ctx, kept); err != nil {
			return fmt.Errorf("purchase %s: %w", id, err)
		}
	}
	return r.eachPurchase(ctx, r.findOwners)
}

// eachPurchase calls a function for each purchase of the shop whose orders were kept.
func (r *Recovery) eachPurchase(ctx context.Context, do func(context.Context, *Purchase) error) error {
	for _, id := range slices.Sorted(maps.Keys(r.ordersOf)) {
		p, err := r.sale.Find(ctx, id)
		if errors.Is(err, ErrNotFound) { // another seller's
			continue
		}
		if err == nil {
			err = do(ctx, p)
		}
		if err != nil {
			return fmt.Errorf("purchase %s: %w", id, err)
		}
	}
	return nil
}

func (r *Recovery) restorePurchase(ctx context.Context, kept *record) error {
	s := r.sale
	p, err := s.Find(ctx, kept.Purchase)
	if store.Optional(err) != nil {
		return err
	}
	who, err := s.BuyerOf(p)
	if err != nil {
		return err
	}
	for event, kind := range kept.Kinds {
		if r.kinds[event] == "" {
			r.kinds[event] = shows.Kind(kind)
			if err := (shows.Show{Kind: r.kinds[event]}).Save(s.Store, event, shows.KindColumn); err != nil {
				return err
			}
		}
	}
	var writes []func(*sql.Tx) error
	if p.Step == Swap { // restoreExchange halts it again if need be
		writes = append(writes, releaseOld(p.Request.Instead, 0))
	}
	hasCheckedOutAgain := BeforeConfirm.Has(p.Step) && (p.Payment != kept.Payment && p.Step != Open || p.recorded < kept.Serial)
	if (p.Edition != kept.Edition || hasCheckedOutAgain) && who.Mail != "" { // a stranger may have that address
		writes = append(writes, r.tell(p, "address", whyAddress),
			func(tx *sql.Tx) error { return s.writePerson(tx, p.ID, Person{Name: who.Name}) })
	}
	p.Language, p.Payer, p.Payment, p.Amount = kept.Language, kept.Payer, kept.Payment, kept.Amount
	p.Request.ByStaff, p.Request.Entry, p.Billing, p.Currency = kept.ByStaff, kept.Entry, kept.Billing, kept.Currency
	if x := kept.Exchange; x != nil {
		p.Request.Instead, p.Request.InsteadEdition, p.Request.Exchanged = x.Instead, x.Edition, x.Key
		p.Worth, p.Credit, p.isSwapped = x.Worth, x.Credit, x.IsSwapped
	}
	switch {
	case p.SoldAt == 0:
		write, err := r.restoreSale(ctx, p, kept)
		if writes = append(writes, write); err != nil {
			return err
		}
	case p.Step != Halted:
		writes = append(writes, p.restart(Settle))
	}
	if kept.Doubted > 0 {
		writes = append(writes, p.doubt(kept.Doubted, whySeats))
	}
	if kept.IsSettledByHand && !p.isSettledByHand {
		c := p.newCase(CaseStuck, CaseRestored, p.Amount, "")
		writes = append(writes, c.open, func(tx *sql.Tx) error { _, err := c.settle(tx, "", nil); return err })
	}
	if p.recorded >= 0 {
		writes = append(writes, func(tx *sql.Tx) error {
			return s.History().Add(tx, p.ID, &orderhistory.Action{What: "Restored in a recovery"})
		})
	}
	if p.Billing != "" && len(kept.Invoices) == 0 && who.Mail == "" { // settling writes it without an address
		writes = append(writes, r.tell(p, "invoice", whyInvoice))
	}
	return s.Store.Tx(store.InOrder(append(writes, p.set(`recorded = -1, round = $2, language = $3, payment = $4,
		provider = $5, amount = $6, request = $7, billing = $8, edition = $9, old_codes = $10, worth = $11, credit = $12,
		swapped = $13, pay_until = $14, due_for = $15, cancelling = ''`,
		max(p.round, kept.Round), p.Language, p.Payment, kept.Provider,
		p.Amount, asJSON{&p.Request}, p.Billing, kept.Edition, kept.OldCodes, p.Worth, p.Credit, store.Bit(p.isSwapped),
		kept.PayUntil, kept.DueFor,
	))...))
}

// findOwners restores those to whom tickets of a purchase were passed on in the moment before their record.
func (r *Recovery) findOwners(ctx context.Context, p *Purchase) error {
	for _, part := range p.Parts() {
		family := r.ordersOf[p.ID].family(part)
		for _, o := range family {
			if o.Buyer == family[0].Buyer || len(o.Places) == 0 {
				continue
			}
			var isKnown bool
			err := r.sale.Store.QueryRowContext(ctx, `select exists (select 1 from purchases where purchase = $1)
				or exists (select 1 from orders where event = $2 and order_id = $3)`, o.Buyer, o.Event, o.Order).Scan(&isKnown)
			if err == nil && !isKnown {
				err = r.restoreOwner(ctx, p, o, family)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// restoreOwner opens a case about an order whose owner has neither record nor address. It also restores the owner's
// purchase, so that its link works, unless the box office has split the order in the API.
func (r *Recovery) restoreOwner(ctx context.Context, payer *Purchase, o *client.Order, family []*client.Order) error {
	if err := r.sale.Store.Tx(r.tell(payer, "owner", whyOwner)); err != nil || !randomID.MatchString(o.Buyer) {
		return err
	}
	giver := family[slices.IndexFunc(family, func(from *client.Order) bool {
		return slices.ContainsFunc(from.Removed, func(gone client.RemovedPlace) bool { return gone.Order == o.Order })
	})].Buyer
	if _, err := r.sale.Find(ctx, giver); errors.Is(err, ErrNotFound) || giver == family[0].Buyer {
		giver = payer.ID // the core may know a line's buyer by another name
	} else if err != nil {
		return err
	}
	own := maps.Clone(r.ordersOf[payer.ID])
	maps.DeleteFunc(own, func(_ Part, other *client.Order) bool { return other.Buyer != o.Buyer })
	r.ordersOf[o.Buyer] = own
	r.records[o.Buyer] = &record{Purchase: o.Buyer, Payer: giver, Language: payer.Language, Currency: o.Currency}
	return r.restorePurchase(ctx, r.records[o.Buyer])
}
