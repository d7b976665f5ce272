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

	// Staff pay out the shares of returned and of undecided cards, since nobody could spend the money on such a card.
	cards := f.shareAmongCards(min(left-s.refund-s.byHand, f.gifts))
	s.byHand += cards.returned + cards.undecided
	s.undecided = cards.undecided
	s.toGiftCard = cards.valid
	s.blocked = cards.blocked
	return s
}

// cardShares is an amount that is divided by the states of the gift cards which have paid it.
type cardShares struct{ returned, undecided, valid, blocked int64 }

// shareAmongCards divides an amount that goes back among the gift cards that have paid. Returned cards come first, then
// undecided and then valid ones, each up to what they have paid. Cards that are blocked for fraud get the rest.
//
// Say a returned card has paid 10.00, and a valid one 20.00. An amount of 15.00 is then 10.00 for the returned card and
// 5.00 for the valid one. If staff have paid out 4.00 of the cards' money before, it is 6.00 and 9.00.
func (f funds) shareAmongCards(amount int64) (shares cardShares) {
	// Staff may have paid out more than the provider and the tills have taken. That excess was the cards' money.
	refund := cardRefund{left: amount, paidOut: max(0, -f.provider-f.byHand())}

	shares.returned = refund.takeFor(f.returned)
	shares.undecided = refund.takeFor(f.undecided)
	shares.valid = refund.takeFor(f.gifts - f.returned - f.undecided - f.blocked)
	shares.blocked = refund.left
	return shares
}

// cardRefund is a refund while it is divided among groups of gift cards, one group after the other.
type cardRefund struct {
	left    int64 // the part of the refund that no group has got yet
	paidOut int64 // the part of staff's earlier payouts that no group has accounted for yet
}

// takeFor returns the part of the refund for the next group of cards, which has paid a sum. Earlier payouts count
// against that sum first.
func (r *cardRefund) takeFor(paid int64) int64 {
	refundable := max(0, paid-r.paidOut)
	r.paidOut = max(0, r.paidOut-paid)

	taken := min(r.left, refundable)
	r.left -= taken
	return taken
}
