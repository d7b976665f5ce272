package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file restores the money of purchases in a recovery. Package recovery first restores their rows
// (repair_purchase.go). It then takes these steps, each for all purchases before the next:
//
//  1. IssueCards stores the gift cards that were bought, and replaces or blocks them as the records say.
//  2. RefundCardsInCarts gives the cards back what they have paid towards the backup's unfinished carts.
//  3. RestoreMoney books the payments outside the provider (bookUpTo), the invoices, and the exchange
//     (restoreExchange).
//  4. EndCancelledCards ends the cards whose tickets are cancelled. It comes after the payments, since the buyer of
//     such a card still pays what was spent of it.
//  5. AdoptPayments asks the provider for the online payments that the backup lacks.
//
// kept is always the purchase's record as the cluster has kept it (repair_record.go). An OrderSet has orders of the
// cluster, by event and ID.
//
// A gift card is sold as a ticket, and its code is derived from that ticket's name. A card that is reported lost gets a
// new code. Its field Losses counts the new codes that it has got from the first loss on. An exchange is a purchase
// that cancels (swaps) tickets of an old purchase, and takes their money as credit (exchange_swap.go).

// cardOrders returns each order of gift cards that a purchase has paid for, with its family.
func (r *Repair) cardOrders(p *Purchase, orders OrderSet) (families [][]*client.Order) {
	for _, l := range p.Lines {
		if family := orders.Family(Part{l.Event, l.Hold}); family != nil && r.kinds.isGiftCard(l.Event) {
			families = append(families, family)
		}
	}
	return families
}

// IssueCards stores the gift cards that a purchase may have got since the backup, with their newest codes. kept is
// its record, or nil if that is not ahead of the database.
func (r *Repair) IssueCards(ctx context.Context, p *Purchase, kept *record.Record, orders OrderSet) error {
	s := r.sale

	// Without a newer record, only a purchase that the backup has in the middle of its sale can have got cards.
	isBeingSold := p.SoldAt == 0 && (p.Step == Confirm || AwaitingMoney.Has(p.Step))
	if kept == nil && !isBeingSold {
		return nil
	}

	// cards has those that the database knows already.
	cards, err := codes.BoughtBy(ctx, s.Store, p.ID)
	if err != nil {
		return err
	}

	// Issue a card for each ticket that was ever sold. A ticket that has its card gets no second one.
	var all soldOrders             // only its list of cards is used
	var report func(*sql.Tx) error // opens a case for staff; nil = none is needed
	for _, family := range r.cardOrders(p, orders) {
		// A card's code is made of its ticket's name. If an earlier recovery has sold the order again, the customer's
		// code was made of the lost ticket, and cannot be made again.
		isResold := family[0].Metadata[record.ResoldFor] != ""
		if len(cards) == 0 && kept != nil && isResold {
			report = r.openCase(p, "card", whyCard) // "card" becomes part of the case's ID
		}
		// Cancelled cards are issued, too, since they may have paid before they ended.
		for _, place := range EverSold(family[0]) {
			all.cards = append(all.cards, codes.Code{Ticket: place.Ticket, Amount: place.Price, Currency: p.Currency})
		}
	}
	if len(all.cards) > 0 {
		issue := func(tx *sql.Tx) error { return s.issueGiftCards(tx, p, &all) }
		if err := s.Store.Tx(store.InOrder(issue, report)); err != nil {
			return err
		}
	}

	// The record may also say that cards were replaced or blocked: by a new edition, one by one, or in a checksum.
	if kept == nil || (!kept.HasNewCards && len(kept.Cards) == 0 && kept.CardsLeftOut == nil) {
		return nil
	}
	return r.restoreCards(ctx, p, kept)
}

// restoreCards replaces and blocks the gift cards of a purchase as its record says. A record has little room, so it may
// have only a checksum for some cards. If that checksum does not match the database, nothing tells which of those cards
// has changed. So they are all blocked, and each is moved past the newest code that any of them can have had.
func (r *Repair) restoreCards(ctx context.Context, p *Purchase, kept *record.Record) error {
	s := r.sale
	cards, err := codes.BoughtBy(ctx, s.Store, p.ID)
	if err != nil {
		return err
	}

	leftOut := kept.CardsLeftOut
	areUnknown := leftOut != nil && !leftOut.Matches(changedCards(cards))
	if areUnknown {
		if err := s.Store.Tx(r.openCase(p, "cards", whyCardsBlocked)); err != nil {
			return err
		}
	}

	// Find what each card should be. If wanted stays zero, the card has had no loss, and needs no block.
	for _, card := range cards {
		var wanted record.Card
		if at := slices.IndexFunc(kept.Cards, func(c record.Card) bool { return c.Ticket == card.Ticket }); at >= 0 {
			wanted = kept.Cards[at]
		} else if areUnknown && leftOut.Covers(card.Ticket) && card.EndedWhy == "" {
			wanted = record.Card{Losses: leftOut.MostLosses, IsBlocked: true}
		}
		if err := s.Store.Tx(func(tx *sql.Tx) error { return s.restoreCard(tx, card, wanted, kept) }); err != nil {
			return err
		}
	}
	return nil
}

// restoreCard gives a gift card the wanted code and block. After each replaceCard, card is the card with the new code.
func (s *Sale) restoreCard(tx *sql.Tx, card *codes.Code, wanted record.Card, kept *record.Record) (err error) {
	// A correction of the buyer's address has given the purchase's cards the codes of a new edition.
	if kept.HasNewCards && card.Losses == 0 && card.ID != codes.IDOfTicket(s.Store.Keys, card.Ticket, kept.Edition) {
		if card, err = s.replaceCard(tx, *card, kept.Edition); err != nil {
			return err
		}
	}

	// The codes after a loss are numbered. So repeating each loss makes the same codes again, and ends the earlier
	// ones: a card with 1 loss in the database and 3 in the record is replaced twice. A block that has no reason is
	// lifted first.
	if card.Losses < wanted.Losses && card.EndedWhy == "" {
		if err := codes.Unblock(tx, card.ID); err != nil {
			return err
		}
	}
	for card.Losses < wanted.Losses {
		if card, err = s.replaceCard(tx, *card, ""); err != nil { // "" in place of an edition means a loss
			return err
		}
	}

	if !wanted.IsBlocked {
		return nil
	}
	return codes.Block(tx, card.ID, wanted.Why)
}

// EndCancelledCards ends the gift cards of a purchase whose tickets are cancelled.
func (r *Repair) EndCancelledCards(p *Purchase, orders OrderSet) (err error) {
	for _, family := range r.cardOrders(p, orders) {
		err = errors.Join(err, r.sale.noteGiftCards(p, &soldOrders{}, family)) // only the ending matters, not the sums
	}
	return err
}

// RefundCardsInCarts gives gift cards back what they have paid towards the unfinished carts of a backup. Those carts
// may have been given up since, and the money spent on something else.
func (r *Repair) RefundCardsInCarts() error { return r.sale.Store.Tx(refundCardsInCarts) }

func refundCardsInCarts(tx *sql.Tx) error {
	carts, err := store.All(store.RowsIn(context.Background(), tx, `select purchase from purchases
		where due is not null and step != $1 and step in `+StepsWith(BeforeConfirm), Pay),
		func(id *string) []any { return []any{id} })
	if err != nil {
		return err
	}

	for _, id := range carts {
		// No limit: each card gets its whole share back.
		if err := returnToGiftCards(tx, id, math.MaxInt64); err != nil {
			return err
		}
	}
	return nil
}

// RestoreMoney writes the payments, the invoices and the exchange of a record, if there is one. ordersOf has the
// orders of purchases, and cards has the IDs of gift cards by their tickets.
func (r *Repair) RestoreMoney(
	ctx context.Context, p *Purchase, kept *record.Record, ordersOf map[string]OrderSet, cards map[string]string,
) error {
	s := r.sale
	if kept == nil {
		return nil
	}

	// A record names a bought gift card by its ticket, since the card's ID changes with its code.
	var wanted []record.Sum
	for _, sum := range kept.Sums {
		if sum.Ticket != "" {
			firstID := codes.IDOfTicket(s.Store.Keys, sum.Ticket, "" /* seed */) // the ID that the card was issued with
			sum.Card = cmp.Or(cards[sum.Ticket], firstID)
		}
		wanted = append(wanted, sum)
	}

	// These two calls only prepare their writes, which run below.
	invoices, err := r.restoreInvoices(ctx, p, kept)
	if err != nil {
		return err
	}
	exchange, err := r.restoreExchange(ctx, p, kept.Exchange, ordersOf)
	if err != nil {
		return err
	}

	// The row gets the record's serial in the same transaction. Only then does it count as restored: see
	// RestorePurchase.
	payments := func(tx *sql.Tx) error { return p.bookUpTo(tx, wanted) }
	return s.Store.Tx(store.InOrder(payments, invoices, exchange, p.set(`recorded = $2`, kept.Serial)))
}

// bookUpTo books the difference between a purchase's payments and those that it should have. For example, the record
// has 30 in cash and 20 from a gift card, and the database has the 30 in cash and 5 from that card. Then 15 from the
// card is booked. Repeating the call books nothing.
func (p *Purchase) bookUpTo(tx *sql.Tx, wanted []record.Sum) error {
	has, err := paymentsOf(tx, p.ID)
	if err != nil {
		return err
	}

	// A gift card may have got a new code since it paid. The booked payments name that code, so the wanted sums must.
	for i := range wanted {
		if wanted[i].Card, err = codes.PresentID(tx, wanted[i].Card); err != nil {
			return err
		}
	}

	// What is booked is negated, and added to what is wanted. The sums that remain are the missing payments.
	differences := has.sums()
	for i := range differences {
		differences[i].Amount *= -1
	}
	for _, sum := range addUp(append(differences, wanted...)) {
		m := Payment{
			Purchase: p.ID, Means: sum.Means, GiftCard: sum.Card, Source: sum.Source, Amount: sum.Amount,
			Currency:  p.Currency,
			isBlocked: sum.Means == Gift && sum.IsOut, // for a gift card, IsOut marks a refund to a blocked card
		}
		switch {
		case m.Source == "": // it is no credit from an exchange
			if _, err := book(tx, &m); err != nil {
				return err
			}
		case m.Amount > 0: // credit that the old purchase has yet to give
			if err := moveCredit(tx, m, m.Source, p.ID); err != nil {
				return err
			}
			if err := SettleAgain(tx, m.Source); err != nil {
				return err
			}
		default: // credit that has to go back
			if err := p.returnCredit(tx, -m.Amount); err != nil {
				return err
			}
		}
	}
	return nil
}

// restoreExchange returns the function that restores the rows of the table exchanges, which list the old tickets of the
// exchange p. x is what the record says of the exchange; nil = p is none. The work depends on how far it had come:
//
//   - If it had cancelled the old tickets and moved their money (x.IsSwapped), the rows are written as final.
//   - If it was stopped after it had cancelled some or all of them, the rows are written, and the step Swap goes on.
//   - If it had cancelled none, no row is written, and it is judged again.
func (r *Repair) restoreExchange(
	ctx context.Context, p *Purchase, x *record.Exchange, ordersOf map[string]OrderSet,
) (func(*sql.Tx) error, error) {
	if x == nil {
		return nil, nil
	}

	// old owns the old tickets, and payer has paid for them. They differ after a transfer.
	old, err := r.sale.Find(ctx, x.Instead)
	if errors.Is(err, ErrNotFound) && !x.IsSwapped { // the cluster has lost it, too, so nothing is left to exchange
		p.Request.Instead = ""
		p.Request.PaidBy = ""
		return store.InOrder(p.restart(Undo), p.set(`request = $2, reason = $3, doubted = $4`,
			asJSON{&p.Request}, ReasonNotExchanged, r.Began)), nil
	}
	if err != nil {
		return nil, store.Optional(err) // a missing purchase is no error: there is then nothing to write
	}
	payer, err := r.sale.Find(ctx, p.CreditFrom())
	if err != nil {
		return nil, store.Optional(err)
	}

	// The record has only the key, a short text that names the old tickets. replay works the rest of the plan out again
	// from the cluster's orders.
	plan := &Plan{Request: ChangeRequest{Kind: ToExchange, Key: x.Key, BeganMillis: p.Created}}
	plan.old = old
	plan.payer = payer
	plan.events = &eventCache{eventKinds: r.kinds}
	plan.isReleased = isReleasedKey(x.Key) // the exchange is from release 0.4.0 or earlier
	lastCancelledAt := plan.replay(ordersOf[payer.ID])
	isSwapping := lastCancelledAt > 0 && x.IsSwapping && p.Step == Settle

	return func(tx *sql.Tx) error {
		// Rows without a time are from an unfinished swap of the backup, and are stale. Rows with a time are final.
		if _, err := tx.Exec(`delete from exchanges where purchase = $1 and at = 0`, p.ID); err != nil {
			return err
		}
		var isKnown bool
		err := tx.QueryRow(`select exists (select 1 from exchanges where purchase = $1)`, p.ID).Scan(&isKnown)
		if err != nil {
			return err
		}

		switch {
		case isKnown: // the database has the final rows already
			return nil
		case isSwapping: // the old purchases wait, or they would refund the tickets whose money is to be the credit
			return store.InOrder(p.noteExchanged(plan), p.restart(Swap), payer.restart(Halted), old.restart(Halted))(tx)
		case x.IsSwapped:
			swappedAt := cmp.Or(lastCancelledAt, p.SoldAt)
			return store.InOrder(p.noteExchanged(plan),
				store.Statement(`update exchanges set at = $2 where purchase = $1`, p.ID, swappedAt))(tx)
		}
		return nil
	}, nil
}

// replay works out which old tickets an exchange takes, from the plan's key and the payer's orders. It fills in
// pl.Tickets, and pl.endings, which says what each order loses. It returns when the last of those tickets was
// cancelled; 0 = none was.
func (pl *Plan) replay(orders OrderSet) (at int64) {
	// Collect the payer's orders. A family is an order with those that were split off from it.
	for _, l := range pl.payer.Lines {
		for _, part := range l.Parts() {
			pl.families = append(pl.families, orderFamily{line: l, event: part.Event, orders: orders.Family(part)})
		}
	}

	// Only the orders of the old purchase count. The payer may have other orders, if it has passed tickets on.
	owned := map[*client.Order]*Line{}
	for _, l := range pl.old.Lines {
		for _, part := range l.Parts() {
			for _, o := range orders.Family(part) {
				if o.Buyer == orders[part].Buyer || o.Buyer == pl.old.ID {
					owned[o] = l
				}
			}
		}
	}

	// Each order is put back as it was before the exchange: withBack returns a copy that has the exchanged tickets
	// again. Those are the tickets that the key names, and that were cancelled after the exchange began. The plan then
	// takes all tickets that the key names, whether they were cancelled yet or not.
	key := readKey(pl.old, pl.Request.Key)
	ended := map[string]int{} // 1 for each order whose tickets the exchange has cancelled
	for _, f := range pl.families {
		for i, o := range f.orders {
			isClaimed := func(ticket string) bool { return owned[o] != nil && key.names(owned[o], o.Event, ticket) }
			f.orders[i] = withBack(o, func(gone client.RemovedPlace) bool {
				isExchanged := gone.Why == WhyCancelled && gone.At.UnixMilli() >= pl.Request.BeganMillis &&
					isClaimed(gone.Ticket)
				if isExchanged {
					at = max(at, gone.At.UnixMilli())
					ended[o.Order] = 1
				}
				return isExchanged
			})
			for _, place := range f.orders[i].Places {
				if isClaimed(place.Ticket) {
					pl.Tickets = append(pl.Tickets, Ticket{Event: o.Event, Name: place.Ticket, Price: place.Price})
				}
			}
		}
	}

	// The step Swap cancels the orders one by one, and gives the exchange up only if the first is refused. So the
	// orders whose tickets are cancelled already are sorted to the front.
	keepsFee := !pl.isReleased
	pl.changeOrders(keepsFee) // it fills pl.endings; the costs that it returns are not needed
	slices.SortStableFunc(pl.endings, func(a, b ending) int { return ended[b.Hold] - ended[a.Hold] })
	return at
}

// AdoptPayments compares the provider's payments since the backup with the purchases, and continues paid carts.
func (r *Repair) AdoptPayments(ctx context.Context) error {
	for _, provider := range r.sale.Providers() {
		_, err := r.sale.comparePayments(ctx, provider, time.UnixMilli(r.since), r.adopt)
		if err != nil {
			return fmt.Errorf("reading the payments of %s: %w", provider.Name(), err)
		}
	}
	return nil
}

// adopt handles one payment of the provider, and reports whether it has scheduled the purchase for a step. If the
// backup has the purchase as a cart that does not know this payment, adopt continues it in the step Pay. It leaves all
// other payments to [Sale.compare].
func (r *Repair) adopt(ctx context.Context, provider string, money *pay.Payment) (differed bool, _ error) {
	s := r.sale
	p, err := s.Find(ctx, money.Purchase)
	if errors.Is(err, ErrNotFound) { // compare brings a missing purchase back
		return s.compare(ctx, provider, money)
	}
	if err != nil {
		return false, err
	}

	isPaidSince := money.State != pay.Open && p.Payment != money.ID && BeforeConfirm.Has(p.Step)
	if !isPaidSince {
		return s.compare(ctx, provider, money)
	}

	// If the core knows none of the payment's holds, it may be a payment of another shop, and a person has to check it.
	isKnown, err := s.isKnown(ctx, money)
	if err != nil {
		return false, err
	}
	if !isKnown {
		return false, s.unknown(money)
	}

	// The cart may have changed after the backup. So its lines and the shares of gift cards come from the payment.
	gifts := readGiftShares(money.Gifts, p.ID, money.Currency)
	p.Lines = linesOf(&money.About)
	p.Currency = money.Currency
	err = s.Store.Tx(store.InOrder(p.writeLines, p.restart(Pay),
		p.set(`payment = $2, provider = $3, amount = credit + $4, bill = ''`, money.ID, provider, money.Amount+gifts.Sum()),
		func(tx *sql.Tx) error { return p.bookUpTo(tx, gifts.sums()) }))
	return true, err
}
