package sale

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// This file adds up what was paid for a purchase (funds), and divides what exceeds its cost by the ways back (surplus).
// It only calculates.
//
// Money goes back through the provider first, then by hand, then to gift cards, and last as credit. Each way gives back
// at most what came that way, except that staff also pay out for some gift cards that have ended. Say a buyer has paid
// 50.00 online, 20.00 in cash and 30.00 by gift card, and keeps tickets for 10.00. Of the surplus of 90.00, the
// provider refunds 50.00, staff hand out 20.00, and the card gets 20.00.
//
// "By hand" is money that staff take or give, at a till or by bank transfer. Credit is money that moves between
// purchases when tickets are exchanged: the old purchase lends it, and the new one borrows it.

// funds are what the shop has of a purchase's money.
type funds struct {
	provider int64 // what the provider has kept
	outside  int64 // all other money: the sum of the purchase's Payments

	// These are parts of outside. Its rest is byHand.
	gifts    int64 // from gift cards
	borrowed int64 // from the old tickets of an exchange
	lent     int64 // to later exchanges, and so 0 or negative

	// These are the parts of gifts whose cards have ended since (giftcard_ended.go).
	returned  int64 // the ticket that bought the card was cancelled
	undecided int64 // staff have blocked the card without a reason
	blocked   int64 // staff have blocked the card for fraud
}

// funds returns a purchase's funds. provider is the sum that the provider has captured and not given back.
func (p *Purchase) funds(provider int64) funds {
	paid := p.Payments
	f := funds{
		provider: provider, outside: paid.Sum(), gifts: paid.By(Gift), borrowed: paid.borrowed(), lent: -p.ToExchanges(),
	}

	// Before the sale, each card gets its own share back, even if it has ended. So these three parts stay 0.
	if p.SoldAt > 0 {
		f.returned = paid.byCards(codes.Returned)
		f.undecided = paid.byCards(cardUndecided)
		f.blocked = paid.byCards(codes.Fraud)
	}
	return f
}

// byHand returns what staff have taken, less what they have paid out. It is below 0 if they have paid out money that
// came through the provider or from gift cards.
func (f funds) byHand() int64 { return f.outside - f.gifts - f.borrowed - f.lent }

// surplus is the money that goes back, divided by its ways.
type surplus struct {
	refund     int64 // through the provider
	byHand     int64 // by hand
	undecided  int64 // the part of byHand from gift cards that are blocked without a reason
	toGiftCard int64 // to valid gift cards
	blocked    int64 // to gift cards that are blocked for fraud, and so to nobody
	toCredit   int64 // to the purchase that has lent it
}

// surplusOver returns the surplus of the funds over a total cost, divided by the ways in which it goes back.
func (f funds) surplusOver(total int64) (s surplus) {
	byHand := f.byHand()
	left := max(0, f.provider+f.outside-total) // the surplus that has no way yet

	// Credit goes back last, so it gets only what all other ways together cannot take.
	otherWays := max(0, f.provider+byHand+f.gifts)
	s.toCredit = min(f.borrowed, max(0, left-otherWays))
	left -= s.toCredit

	// If staff have paid out more than they took, the provider gives back that much less.
	s.refund = max(0, min(left, f.provider+min(0, byHand)))
	s.byHand = min(left-s.refund, max(0, byHand))
	f.shareAmongCards(&s, min(left-s.refund-s.byHand, f.gifts))
	return s
}

// shareAmongCards adds amount, which gift cards have paid, to the surplus s. The shares of returned and of undecided
// cards come first. Staff pay these out, since nobody could spend the money on such a card. Valid cards follow, and
// cards that are blocked for fraud come last. If a returned card has paid 10.00 and a valid one 20.00, an amount of
// 25.00 is 10.00 from staff and 15.00 to the valid card.
func (f funds) shareAmongCards(s *surplus, amount int64) {
	// Staff may have paid out more than the provider and the tills have taken. That excess, paidOut, was the gift
	// cards' money, and has used up their shares in the same order. take returns how much of amount the rest of a share
	// covers, and lowers amount by that.
	paidOut := max(0, -f.provider-f.byHand())
	take := func(share int64) int64 {
		taken := min(amount, max(0, share-paidOut))
		amount -= taken
		paidOut = max(0, paidOut-share)
		return taken
	}

	s.byHand += take(f.returned)
	s.undecided = take(f.undecided)
	s.byHand += s.undecided
	s.toGiftCard = take(f.gifts - f.returned - f.undecided - f.blocked)
	s.blocked = amount
}
