package sale

import (
	"cmp"
	"database/sql"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// This file deals with the shares of a purchase that gift cards have paid. It adds them up, books them back to the
// cards, and turns them into the text that the provider keeps with a payment.

// GiftShares returns what each gift card has paid of a purchase and not got back.
func (all Payments) GiftShares() (shares Payments) {
	seen := map[string]bool{}
	for i := range all {
		card := all[i].GiftCard
		if all[i].Means != Gift || seen[card] {
			continue
		}
		seen[card] = true

		if left := all.sum(func(m *Payment) bool { return m.Means == Gift && m.GiftCard == card }); left > 0 {
			shares = append(shares, Payment{
				Purchase: all[i].Purchase, Means: Gift, Amount: left, Currency: all[i].Currency, GiftCard: card,
				cardState: all[i].cardState, cardFirstID: all[i].cardFirstID,
			})
		}
	}
	return shares
}

// returnToGiftCards books money back to the gift cards that paid for a purchase: an amount, or all that they paid if
// that is less.
func returnToGiftCards(tx *sql.Tx, purchase string, amount int64) error {
	return returnToCardsIn(tx, purchase, amount, cardValid)
}

// returnToCardsIn works like returnToGiftCards. The cards that are in the given state, such as cardValid, get their
// money first, and the other cards get what is left.
func returnToCardsIn(tx *sql.Tx, purchase string, amount int64, state string) error {
	if amount <= 0 {
		return nil
	}

	all, err := paymentsOf(tx, purchase)
	if err != nil {
		return err
	}
	shares := all.GiftShares()
	slices.SortStableFunc(shares, func(a, b Payment) int {
		return cmp.Compare(store.Bit(a.cardState != state), store.Bit(b.cardState != state))
	})

	for _, share := range shares {
		share.Amount = -min(share.Amount, amount)
		share.isBlocked = share.cardState == codes.Fraud
		if share.Amount == 0 {
			break
		}
		if _, err := book(tx, &share); err != nil {
			return err
		}
		amount += share.Amount // share.Amount is below 0, so less is left to give back
	}
	return nil
}

// writeGiftShares returns the gift cards' shares as one text: "card amount card amount …". A card that is replaced
// gets a new ID. The text names each card by its first ID, since a backup may lack the later ones.
func (p *Purchase) writeGiftShares() string {
	var words []string
	for _, share := range p.Payments.GiftShares() {
		words = append(words, cmp.Or(share.cardFirstID, share.GiftCard), strconv.FormatInt(share.Amount, 10))
	}
	return strings.Join(words, " ")
}

// readGiftShares parses what writeGiftShares wrote.
func readGiftShares(text, purchase, currency string) (shares Payments) {
	for pair := range slices.Chunk(strings.Fields(text), 2) {
		cardID := pair[0]
		amount, err := strconv.ParseInt(pair[len(pair)-1], 10, 64) // the last pair of a damaged text has one word
		if err != nil {
			continue // staff can edit the text at the provider
		}

		if amount > 0 {
			shares = append(shares, Payment{
				Purchase: purchase, Means: Gift, Amount: amount, Currency: currency, GiftCard: cardID,
			})
		}
	}
	return shares
}
