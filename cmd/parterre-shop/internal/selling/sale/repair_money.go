package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
)

// This file restores the money of purchases in a recovery. Package recovery first restores their rows
// (repair_purchase.go). It then takes these steps, each for all purchases before the next:
//
//  1. IssueCards stores the gift cards that were bought, and replaces or blocks them as the records say.
//  2. RefundCardsInCarts gives the cards back what they have paid towards the backup's unfinished carts.
//  3. RestoreMoney books the payments outside the provider, the invoices, and the exchange.
//  4. EndCancelledCards ends the cards whose tickets are cancelled. It comes after the payments, since the buyer of
//     such a card still pays what was spent of it.
//  5. AdoptPayments asks the provider for the online payments that the backup lacks.
//
// The steps 1, 2 and 4 are in repair_giftcards.go. A record is the summary of a purchase that its orders carry.

// RestoreMoney writes the payments, the invoices and the exchange of a record, if there is one. ordersOf has the
// orders of purchases, and cards has the IDs of gift cards by their tickets.
func (r *Repair) RestoreMoney(
	ctx context.Context, p *Purchase, rec *record.Record, ordersOf map[string]OrderSet, cards map[string]string,
) error {
	s := r.sale
	if rec == nil {
		return nil
	}

	wanted := s.sumsByCardID(rec.Sums, cards)

	// These two calls only prepare their writes, which run below.
	invoices, err := r.restoreInvoices(ctx, p, rec)
	if err != nil {
		return err
	}
	exchange, err := r.restoreExchange(ctx, p, rec.Exchange, ordersOf)
	if err != nil {
		return err
	}

	// The row gets the record's serial in the same transaction. Only then does it count as restored: see
	// writeRecordValues.
	payments := func(tx *sql.Tx) error { return p.bookUpTo(tx, wanted) }
	return s.Store.Tx(store.InOrder(payments, invoices, exchange, p.set(`recorded = $2`, rec.Serial)))
}

// sumsByCardID returns the sums of a record, with an ID for each gift card. A record names a bought card by its ticket,
// since the card's ID changes with its code. cards has the IDs that the database knows, by their tickets.
func (s *Sale) sumsByCardID(recorded []record.Sum, cards map[string]string) (sums []record.Sum) {
	for _, sum := range recorded {
		if sum.Ticket != "" {
			firstID := codes.IDOfTicket(s.Store.Keys, sum.Ticket, "" /* seed */) // the ID that the card was issued with
			sum.Card = cmp.Or(cards[sum.Ticket], firstID)
		}
		sums = append(sums, sum)
	}
	return sums
}

// bookUpTo books the difference between a purchase's payments and those that it should have. For example, the record
// has 30 in cash and 20 from a gift card, and the database has the 30 in cash and 5 from that card. Then 15 from the
// card is booked. Repeating the call books nothing.
func (p *Purchase) bookUpTo(tx *sql.Tx, wanted []record.Sum) error {
	booked, err := paymentsOf(tx, p.ID)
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
	differences := booked.sums()
	for i := range differences {
		differences[i].Amount *= -1
	}
	for _, sum := range addUp(append(differences, wanted...)) {
		if err := p.bookMissing(tx, sum); err != nil {
			return err
		}
	}
	return nil
}

// bookMissing books one sum that the purchase's payments lack.
func (p *Purchase) bookMissing(tx *sql.Tx, sum record.Sum) error {
	m := Payment{
		Purchase: p.ID, Means: sum.Means, GiftCard: sum.Card, Source: sum.Source, Amount: sum.Amount,
		Currency:  p.Currency,
		isBlocked: sum.Means == Gift && sum.IsOut, // for a gift card, IsOut marks a refund to a blocked card
	}

	switch {
	case m.Source == "": // it is no credit from an exchange
		_, err := book(tx, &m)
		return err
	case m.Amount > 0: // credit that the old purchase has yet to give
		if err := moveCredit(tx, m, m.Source, p.ID); err != nil {
			return err
		}
		return SettleAgain(tx, m.Source)
	default: // credit that has to go back
		return p.returnCredit(tx, -m.Amount)
	}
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
// other payments to [Sale.compareWithRow].
func (r *Repair) adopt(ctx context.Context, provider string, money *pay.Payment) (differed bool, _ error) {
	s := r.sale
	p, err := s.Find(ctx, money.Purchase)
	if errors.Is(err, ErrNotFound) { // compareWithRow brings a missing purchase back
		return s.compareWithRow(ctx, provider, money)
	}
	if err != nil {
		return false, err
	}

	isPaidSince := money.State != pay.Open && p.Payment != money.ID && BeforeConfirm.Has(p.Step)
	if !isPaidSince {
		return s.compareWithRow(ctx, provider, money)
	}

	// If the core knows none of the payment's holds, it may be a payment of another shop, and a person has to check it.
	isKnown, err := s.isAnyHoldKnown(ctx, money)
	if err != nil {
		return false, err
	}
	if !isKnown {
		return false, s.reportUnknownPayment(money)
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
