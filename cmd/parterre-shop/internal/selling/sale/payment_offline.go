package sale

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// This file keeps the table payments, which has all money that does not go through the provider: cash, card terminals,
// bank transfers, gift cards, and credit. Credit is money that moves between two purchases, as when old tickets pay for
// new ones in an exchange. The old purchase lends it, and the new one borrows it. Each row has a means, which says how
// the money moved.

// The means by which money moves outside the provider.
const (
	Cash     = "cash"
	Terminal = "terminal" // for cards, at a till
	Bank     = "bank"
	Gift     = "gift"
	Credit   = "credit"  // moves from a purchase whose tickets were cancelled to its successor, or back
	Closing  = "closing" // the difference between what a drawer has and what it should have
	Opening  = "opening" // it was paid in the system from which the order was imported
	OldTill  = "till"    // cash or card: earlier versions did not ask
)

// Payment is a row of payments: money that did not go through the provider.
type Payment struct {
	ID, Purchase string
	At           int64
	Means        string
	Amount       int64 // below 0 = given back
	Rounding     int64 // of cash; book sets it
	Currency     string
	Till         string // the drawer; "" = no till took part
	GiftCard     string // the card's ID, if Means is Gift
	Who          string
	Corrects     string // the ID of a payment that was booked with the wrong means, which this row corrects
	Source       string // of an exchange's credit: the purchase whose money it is
	Closing      string // the ID of the till's closing that has counted this row; "" = none yet
	sealedNote   []byte // such as the payer's name from a bank's file
	isBlocked    bool   // it went back to a gift card that was blocked for fraud by then
	cardState    string // of its gift card, as it was when the row was read
	cardFirstID  string // "" = that card was never replaced
}

// tillColumn returns what the column till stores. For the means Gift, that column has the ID of the gift card.
func (m *Payment) tillColumn() string {
	if m.Means == Gift {
		return m.GiftCard
	}
	return m.Till
}

// Payments are rows of payments, the oldest first.
type Payments []Payment

// sum adds up the amounts of the payments for which counts reports true.
func (all Payments) sum(counts func(*Payment) bool) (sum int64) {
	for i := range all {
		if counts(&all[i]) {
			sum += all[i].Amount
		}
	}
	return sum
}

// Sum returns what was paid, less what was given back.
func (all Payments) Sum() int64 { return all.sum(func(*Payment) bool { return true }) }

// By returns what was paid by one means, less what was given back by it.
func (all Payments) By(means string) int64 {
	return all.sum(func(m *Payment) bool { return m.Means == means })
}

// ToPay returns what a cart costs beyond its payments and its credit. The provider or the till is asked for that.
func (p *Purchase) ToPay() int64 { return p.leftOf(p.Amount) }

// leftOf returns what remains of a total after the purchase's payments and its credit.
func (p *Purchase) leftOf(total int64) int64 { return total - p.Payments.Sum() - p.Credit }

// Taken returns all that was paid for a purchase, by any means.
func (p *Purchase) Taken() int64 {
	// Corrections do not count, and neither does the purchase's own money when it comes back from an exchange.
	return p.Captured + p.Payments.sum(func(m *Payment) bool { return m.Amount > 0 && m.Corrects == "" && !m.isLent() })
}

// ByHand returns what staff have given back: at a till, or by a bank transfer.
func (p *Purchase) ByHand() int64 {
	return -p.Payments.sum(func(m *Payment) bool {
		isRefund := m.Amount < 0 && m.Corrects == "" && m.Source == "" // no correction, and no credit of an exchange
		return isRefund && m.Means != Gift && m.Means != Opening
	})
}

// ToGiftCard returns what has gone back to gift cards, unless they were blocked for fraud by then.
func (p *Purchase) ToGiftCard() int64 {
	return -p.Payments.sum(func(m *Payment) bool { return m.Amount < 0 && m.Means == Gift }) - p.ToBlockedCards()
}

// GivenBack returns all that has gone back to the buyer, by any means, or has moved to another purchase or to a
// blocked gift card.
func (p *Purchase) GivenBack() int64 {
	return p.Refunded + p.ByHand() + p.ToGiftCard() + p.ToBlockedCards() + p.ToExchanges() + p.ToEarlier()
}

// ToGiveBack returns what staff have yet to give back.
func (p *Purchase) ToGiveBack() int64 { return max(0, -p.Outstanding) }

// readPayments returns the payments that meet the SQL condition which.
func readPayments(ctx context.Context, db store.Querier, which string, args ...any) (all Payments, err error) {
	const columns = `select payment, purchase, at, means, amount, currency, till, who, corrects, closing, about,
		rounding, source, blocked = 1, ` + cardColumns + ` from payments where `
	all, err = store.All(store.RowsIn(ctx, db, columns+which, args...), func(m *Payment) []any {
		return []any{
			&m.ID, &m.Purchase, &m.At, &m.Means, &m.Amount, &m.Currency, &m.Till, &m.Who, &m.Corrects, &m.Closing,
			&m.sealedNote,
			&m.Rounding, &m.Source, &m.isBlocked, &m.cardState, &m.cardFirstID,
		}
	})
	if err != nil {
		return nil, err
	}

	for i := range all {
		if m := &all[i]; m.Means == Gift { // see tillColumn
			m.GiftCard = m.Till
			m.Till = ""
		}
	}
	return all, nil
}

// paymentsOf returns the payments of a purchase. It takes no context, since it runs in transactions that a cancelled
// request must not interrupt: see [store.Store.Tx].
func paymentsOf(db store.Querier, purchase string) (Payments, error) {
	return readPayments(context.Background(), db, `purchase = $1 order by at, payment`, purchase)
}

// book writes a payment, and reports whether it is new. Every row of payments is written here. The caller has changed
// the purchase's row in the same transaction, so that no worker goes on with an older list. A payment without an ID is
// named after its purchase and its position there.
func book(tx *sql.Tx, m *Payment) (isNew bool, err error) {
	at := cmp.Or(m.At, jobs.Now())
	id := m.ID
	if id == "" {
		var before int
		if err := tx.QueryRow(`select count(*) from payments where purchase = $1`, m.Purchase).Scan(&before); err != nil {
			return false, err
		}
		id = fmt.Sprintf("%s/%03d", m.Purchase, before)
	}

	// The caller may know the card by an ID that has been replaced since, as from the metadata of a payment.
	if m.Means == Gift {
		if m.GiftCard, err = codes.PresentID(tx, m.GiftCard); err != nil {
			return false, err
		}
	}
	if err := m.round(tx); err != nil {
		return false, err
	}

	// The column booked is the payment's time, or the end of the closed books if that is later.
	isNew, err = store.Insert(tx, `insert into payments
		(payment, purchase, at, means, amount, currency, till, who, corrects, closing, about, rounding, source, blocked, booked)
		values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14,
			(select case when closed_until > $3 then closed_until else $3 end from shop))`,
		id, m.Purchase, at, m.Means, m.Amount, m.Currency, m.tillColumn(), m.Who, m.Corrects, m.Closing,
		m.sealedNote, m.Rounding, m.Source, store.Bit(m.isBlocked))
	if err != nil {
		return false, err
	}
	if !isNew || m.Means != Gift { // a payment that is booked again must not change a balance again
		return isNew, nil
	}

	// Charge changes the card's balance. If the card has ended meanwhile, the money may belong to the person who bought
	// the card. Charge then returns that person's purchase, which must be settled again.
	cardsPurchase, err := codes.Charge(tx, m.GiftCard, m.Amount)
	if err != nil {
		return true, err
	}
	if cardsPurchase == "" {
		return true, nil
	}
	return true, settleAgain(context.Background(), tx, cardsPurchase, cardsPurchase)
}

// giveUp gives back all that a failed purchase has taken from the shop's own tables: the uses of its promo code, the
// money of gift cards, and credit. It runs in every transaction that writes the step Failed, which can happen more than
// once for a purchase.
func (p *Purchase) giveUp(tx *sql.Tx) error {
	// A failed exchange is forgotten. Old tickets that it has already cancelled then count as ordinary returns.
	if p.Request.Instead != "" {
		if _, err := tx.Exec(`delete from exchanges where purchase = $1`, p.ID); err != nil {
			return err
		}
	}

	if err := p.keepUses(tx, 0); err != nil { // gives all uses back
		return err
	}

	// If staff have settled the purchase by hand, they may have paid this money out already. So it stays where it is,
	// and settling opens a case for it.
	if p.isHandledByStaff && p.HasProvider() {
		return nil
	}
	if err := returnToGiftCards(tx, p.ID, p.Payments.By(Gift)); err != nil {
		return err
	}
	return p.returnCredit(tx, p.Payments.borrowed())
}
