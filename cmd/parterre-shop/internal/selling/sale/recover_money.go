package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"math"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

// restoreMoney books what the records have beyond the database. Gift cards are issued before their payments are booked,
// and end only after that: the buyer of a cancelled card still pays what was spent of it.
func (r *Recovery) restoreMoney(ctx context.Context) error {
	if err := r.eachPurchase(ctx, r.issueCards); err != nil {
		return err
	}
	cards, err := codes.ByTicket(ctx, r.sale.Store)
	if err == nil && r.IsDatabaseOlder() {
		err = r.sale.Store.Tx(emptyCarts)
	}
	if err == nil {
		err = r.eachPurchase(ctx, func(ctx context.Context, p *Purchase) error { return r.restoreSums(ctx, p, cards) })
	}
	if err != nil {
		return err
	}
	return r.eachPurchase(ctx, func(_ context.Context, p *Purchase) (err error) {
		for _, family := range r.cardOrders(p) {
			err = errors.Join(err, r.sale.noteGiftCards(p, &sold{}, family))
		}
		return err
	})
}

// cardOrders returns each order of gift cards that a purchase has paid for, with its family.
func (r *Recovery) cardOrders(p *Purchase) (families [][]*client.Order) {
	for _, l := range p.Lines {
		if family := r.ordersOf[p.ID].family(Part{l.Event, l.Hold}); family != nil && r.kinds.isGiftCard(l.Event) {
			families = append(families, family)
		}
	}
	return families
}

// issueCards stores the gift cards that a purchase may have got since the backup, with their newest codes.
func (r *Recovery) issueCards(ctx context.Context, p *Purchase) error {
	s, kept := r.sale, r.records[p.ID]
	if kept == nil && (p.Step != Confirm && !AwaitingMoney.Has(p.Step) || p.SoldAt > 0) {
		return nil
	}
	cards, err := codes.BoughtBy(ctx, s.Store, p.ID)
	if err != nil {
		return err
	}
	var all sold
	var tell func(*sql.Tx) error
	for _, family := range r.cardOrders(p) {
		if len(cards) == 0 && kept != nil && family[0].Metadata[resoldFor] != "" { // its code was made of a lost ticket
			tell = r.tell(p, "card", whyCard)
		}
		for _, place := range everSold(family[0]) {
			all.cards = append(all.cards, codes.Code{Ticket: place.Ticket, Amount: place.Price, Currency: p.Currency})
		}
	}
	if len(all.cards) > 0 {
		err = s.Store.Tx(store.InOrder(func(tx *sql.Tx) error { return s.issueGiftCards(tx, p, &all) }, tell))
	}
	if err != nil || kept == nil || !kept.HasNewCards {
		return err
	}
	cards, err = codes.BoughtBy(ctx, s.Store, p.ID)
	for _, card := range cards {
		if err == nil && card.ID != codes.IDOfTicket(s.Store.Keys, card.Ticket, kept.Edition) {
			err = s.Store.Tx(func(tx *sql.Tx) error { return s.replaceCard(tx, card, kept.Edition) })
		}
	}
	return err
}

// everSold returns the places that an order has or had.
func everSold(o *client.Order) []client.Place {
	places := slices.Clone(o.Places)
	for i := range o.Removed {
		places = append(places, o.Removed[i].Place)
	}
	return places
}

// emptyCarts gives gift cards their shares in the carts of a backup back. That money may have been spent since.
func emptyCarts(tx *sql.Tx) error {
	carts, err := store.All(store.RowsIn(context.Background(), tx, `select purchase from purchases
		where due is not null and step != $1 and step in `+StepsWith(BeforeConfirm), Pay),
		func(id *string) []any { return []any{id} })
	for i := 0; i < len(carts) && err == nil; i++ {
		err = returnToGiftCards(tx, carts[i], math.MaxInt64)
	}
	return err
}

// restoreSums writes the payments, the invoices and the exchange of a record. cards has IDs by their tickets.
func (r *Recovery) restoreSums(ctx context.Context, p *Purchase, cards map[string]string) error {
	s, kept := r.sale, r.records[p.ID]
	if kept == nil {
		return nil
	}
	var wanted []recordedSum
	for _, sum := range kept.Sums {
		if sum.Ticket != "" {
			sum.Card = cmp.Or(cards[sum.Ticket], codes.IDOfTicket(s.Store.Keys, sum.Ticket, ""))
		}
		wanted = append(wanted, sum)
	}
	invoices, err := r.restoreInvoices(ctx, p, kept)
	if err != nil {
		return err
	}
	exchange, err := r.restoreExchange(ctx, p, kept.Exchange)
	if err != nil {
		return err
	}
	return s.Store.Tx(store.InOrder(func(tx *sql.Tx) error { return p.bookUpTo(tx, wanted) }, invoices, exchange,
		p.set(`recorded = $2`, kept.Serial)))
}

// bookUpTo books the difference between a purchase's payments and those that it should have.
func (p *Purchase) bookUpTo(tx *sql.Tx, wanted []recordedSum) error {
	has, err := paymentsOf(tx, p.ID)
	differences := has.sums()
	for i := range differences {
		differences[i].Amount *= -1
	}
	for _, sum := range addUp(append(differences, wanted...)) {
		m := Payment{
			Purchase: p.ID, Means: sum.Means, Till: sum.Card, Source: sum.Source, Amount: sum.Amount, Currency: p.Currency,
		}
		switch {
		case err != nil:
		case m.Source == "":
			_, err = book(tx, &m)
		case m.Amount > 0:
			err = errors.Join(moveCredit(tx, m, m.Source, p.ID), SettleAgain(tx, m.Source))
		default:
			err = p.returnCredit(tx, -m.Amount)
		}
	}
	return err
}

// restoreExchange returns the function that writes which old tickets an exchange has cancelled. An exchange that was
// stopped in the middle of that goes on in the step Swap. If it had cancelled none, it is judged again.
func (r *Recovery) restoreExchange(ctx context.Context, p *Purchase, x *recordedExchange) (func(*sql.Tx) error, error) {
	if x == nil {
		return nil, nil
	}
	old, err := r.sale.Find(ctx, x.Instead)
	if errors.Is(err, ErrNotFound) && !x.IsSwapped { // the cluster has lost it, too
		p.Request.Instead = ""
		return store.InOrder(p.restart(Undo), p.set(`request = $2, reason = $3, doubted = $4`,
			asJSON{&p.Request}, ReasonNotExchanged, r.began)), nil
	}
	if err != nil {
		return nil, store.Optional(err)
	}
	v, at := r.exchanged(p, old, x)
	isSwapping := at > 0 && x.IsSwapping && p.Step == Settle
	return func(tx *sql.Tx) error {
		var isKnown bool
		_, err := tx.Exec(`delete from exchanges where purchase = $1 and at = 0`, p.ID)
		if err == nil {
			err = tx.QueryRow(`select exists (select 1 from exchanges where purchase = $1)`, p.ID).Scan(&isKnown)
		}
		switch {
		case err != nil || isKnown:
		case isSwapping:
			err = store.InOrder(p.noteExchanged(v), p.restart(Swap), old.restart(Halted))(tx)
		case x.IsSwapped:
			err = store.InOrder(p.noteExchanged(v),
				store.Statement(`update exchanges set at = $2 where purchase = $1`, p.ID, cmp.Or(at, p.SoldAt)))(tx)
		}
		return err
	}, nil
}

// exchanged returns the tickets that an exchange has claimed, and when the last of them was cancelled; 0 = none was.
func (r *Recovery) exchanged(p, old *Purchase, x *recordedExchange) (v *Exchange, at int64) {
	v = exchangeAt(old, x.Key)
	isClaimed := func(place client.Place) bool {
		return len(v.numbers) == 0 || slices.Contains(v.numbers, numberOf(place.Ticket))
	}
	for _, part := range old.partsIf(func(l *Line) bool { return v.line != nil && l.GoesWith(v.line) }) {
		family := r.ordersOf[old.ID].family(part)
		for i, o := range family {
			if o.Buyer != family[0].Buyer || old.IsReissued(part.Event, part.Hold) {
				continue
			}
			family[i] = withBack(o, func(gone client.RemovedPlace) bool {
				isExchanged := gone.Why == WhyCancelled && gone.At.UnixMilli() >= p.Created && isClaimed(gone.Place)
				if isExchanged {
					at = max(at, gone.At.UnixMilli())
				}
				return isExchanged
			})
			v.end(family, i, isClaimed)
		}
	}
	return v, at
}
