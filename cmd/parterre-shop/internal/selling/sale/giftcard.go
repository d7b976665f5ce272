package sale

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// A gift card is a row of the table codes with a balance. When it pays for a cart, its share is a [Payment] with the
// means Gift, and the same transaction takes that share off the balance. Online, the buyer names a card, and the
// checkout charges it. At a till, the card is charged at once.

// Errors about gift cards.
var (
	ErrCardEmpty   = errors.New("sale: the gift card has no money in this currency, or has ended")
	ErrCardUsed    = errors.New("sale: a gift card that was used cannot be returned")
	ErrCardBlocked = errors.New("sale: only staff can return a gift card that is blocked")
	// ErrCardKept says that a transfer of tickets cannot include a gift card. The card stays with its purchase, and its
	// buyer gives it away by handing over its code.
	ErrCardKept = errors.New("sale: a gift card is passed on by its code")
	// ErrCardForCard keeps a finder from moving a balance to a new card before the lost card is blocked.
	ErrCardForCard = errors.New("sale: a gift card cannot pay for a cart with a gift card")
)

// allThatCardsPaid is the amount that makes returnToGiftCards give everything back.
const allThatCardsPaid = math.MaxInt64

// UseGiftCard names the gift card that is to pay for a cart at its checkout. "" removes the card. If the buyer has come
// back from the payment page, the earlier card was charged already, and gets its money back.
func (s *Sale) UseGiftCard(purchase, cardID string) error {
	return s.Store.Tx(func(tx *sql.Tx) error {
		isChanged, err := store.Changed(tx.Exec(`update purchases set gift_card = $2, version = version + 1
			where purchase = $1 and step = $3 and busy = 0 and gift_card != $2`, purchase, cardID, Cart))
		if err != nil {
			return err
		}
		if !isChanged { // the cart has this card already, or is not waiting for its buyer
			return nil
		}

		return returnToGiftCards(tx, purchase, allThatCardsPaid)
	})
}

// GiftShare returns how much a gift card pays of an amount at a checkout. It leaves the provider either nothing, or at
// least the smallest amount that the provider takes.
func GiftShare(balance, toPay, minPayment int64) int64 {
	maxShare := toPay
	if balance < toPay { // the provider will be asked for the rest
		maxShare -= minPayment
	}
	return max(0, min(balance, maxShare))
}

// chargeGiftCard charges the gift card that a cart names, at its checkout. The caller has moved the cart out of the
// step Cart in this transaction, so a form that is sent twice charges the card once.
func chargeGiftCard(tx *sql.Tx, purchase, cardID string, minPayment int64) error {
	if cardID == "" {
		return nil
	}

	share := func(balance, toPay int64) int64 { return GiftShare(balance, toPay, minPayment) }
	const noStaff = "" // it is the buyer's own checkout
	err := payWith(tx, purchase, cardID, noStaff, share)
	if errors.Is(err, ErrCardEmpty) || errors.Is(err, ErrCardForCard) {
		return nil // the card pays nothing more, and the checkout goes on with what is left to pay
	}
	return err
}

// PayByGiftCard charges a gift card at a till, with as much of the cart as the card can pay. Staff take the rest. The
// money goes back to the card if the cart is never sold. Repeating the call changes nothing.
func (s *Sale) PayByGiftCard(purchase, typedCode, staff string) error {
	cardID := codes.IDOf(s.Store.Keys, typedCode)
	return s.Store.Tx(func(tx *sql.Tx) error {
		// The update locks the cart, unless a worker has it (busy). For a payment by gift card, the column till of the
		// table payments has the card's ID.
		var hasPaidBefore bool
		err := tx.QueryRow(`update purchases set version = version + 1 where purchase = $1 and step = $2 and busy = 0
			returning exists (select 1 from payments m where m.purchase = $1 and m.till = $3)`, purchase, Cart, cardID).
			Scan(&hasPaidBefore)
		if errors.Is(err, sql.ErrNoRows) {
			return ErrBusy
		}
		if err != nil {
			return err
		}

		err = payWith(tx, purchase, cardID, staff, func(balance, toPay int64) int64 { return min(balance, toPay) })
		if hasPaidBefore && errors.Is(err, ErrCardEmpty) { // this is a repeat, and the first call has emptied the card
			return nil
		}
		return err
	})
}

// payWith books a payment from a gift card to a cart whose row the caller has locked. share decides the amount, from
// the card's balance and from what the cart has left to pay. staff is "" at a buyer's own checkout.
func payWith(tx *sql.Tx, purchase, cardID, staff string, share func(balance, toPay int64) int64) error {
	var currency string
	var toPay int64
	var bill Bill
	err := tx.QueryRow(`select currency, `+leftToPay+`, bill from purchases where purchase = $1`, purchase).
		Scan(&currency, &toPay, asJSON{&bill})
	if err != nil {
		return err
	}

	buysCard, err := bill.hasGiftCard(tx)
	if err != nil {
		return err
	}
	if buysCard {
		return ErrCardForCard
	}

	// Available locks the card, so two carts cannot spend the same balance.
	balance, err := codes.Available(tx, cardID, currency)
	if err != nil {
		return err
	}
	if balance == 0 {
		return ErrCardEmpty
	}

	amount := share(balance, toPay)
	if amount <= 0 {
		return nil
	}
	_, err = book(tx, &Payment{
		Purchase: purchase, Means: Gift, Amount: amount, Currency: currency, GiftCard: cardID, Who: staff,
	})
	return err
}

// BuysGiftCard reports whether a cart has a gift card among its places or extras. No gift card pays for such a cart.
func (s *Sale) BuysGiftCard(p *Purchase) (bool, error) { return p.Bill.hasGiftCard(s.Store) }

// hasGiftCard reports whether a bill has a line of an event that sells gift cards.
func (b Bill) hasGiftCard(db store.Querier) (bool, error) {
	kinds, err := readEventKinds(context.Background(), db)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(b, func(l BillLine) bool { return kinds.isGiftCard(l.Event) }), nil
}

// refuseCardForCard gives gift cards their shares back if the cart now buys a gift card. That happens when a buyer
// comes back from the payment page, with a card already charged, and adds a new card to the cart.
func (p *Purchase) refuseCardForCard(tx *sql.Tx) error {
	if p.Payments.By(Gift) == 0 {
		return nil
	}

	buysCard, err := p.Bill.hasGiftCard(tx)
	if err != nil {
		return err
	}
	if !buysCard {
		return nil
	}
	return returnToGiftCards(tx, p.ID, allThatCardsPaid)
}

// PaidByCard returns the payments of a gift card, the oldest first.
func (s *Sale) PaidByCard(ctx context.Context, cardID string) (Payments, error) {
	// The column till has the card's ID. Its partial index is used only if the query says till != ''.
	return readPayments(ctx, s.Store, `till = $1 and till != '' and means = $2 order by at, payment`, cardID, Gift)
}
