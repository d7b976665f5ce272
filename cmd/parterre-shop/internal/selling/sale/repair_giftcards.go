package sale

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file restores gift cards in a recovery, from the orders in the cluster and the records of their purchases.
// repair_money.go says in which order that happens.
//
// A gift card is sold as a ticket, and its code is derived from that ticket's name. A card that is reported lost gets a
// new code. Its field Losses counts the new codes that it has got from the first loss on.

// cardOrders returns each order of gift cards that a purchase has paid for, with its family.
func (r *Repair) cardOrders(p *Purchase, orders OrderSet) (families [][]*client.Order) {
	for _, l := range p.Lines {
		if family := orders.Family(Part{l.Event, l.Hold}); family != nil && r.kinds.isGiftCard(l.Event) {
			families = append(families, family)
		}
	}
	return families
}

// IssueCards stores the gift cards that a purchase may have got since the backup, with their newest codes. rec is its
// record, or nil if that is not ahead of the database.
func (r *Repair) IssueCards(ctx context.Context, p *Purchase, rec *record.Record, orders OrderSet) error {
	// Without a newer record, only a purchase that the backup has in the middle of its sale can have got cards.
	isBeingSold := p.SoldAt == 0 && (p.Step == Confirm || AwaitingMoney.Has(p.Step))
	if rec == nil && !isBeingSold {
		return nil
	}

	if err := r.issueSoldCards(ctx, p, rec, orders); err != nil {
		return err
	}

	// A record notes replaced or blocked cards in three ways: by a new edition, one by one, or in a checksum.
	hasChangedCards := rec != nil && (rec.HasNewCards || len(rec.Cards) > 0 || rec.CardsLeftOut != nil)
	if !hasChangedCards {
		return nil
	}
	return r.restoreCards(ctx, p, rec)
}

// issueSoldCards issues a card for each ticket that was ever sold as one, unless the ticket has its card. Cancelled
// cards are issued, too, since they may have paid before they ended.
func (r *Repair) issueSoldCards(ctx context.Context, p *Purchase, rec *record.Record, orders OrderSet) error {
	stored, err := codes.BoughtBy(ctx, r.sale.Store, p.ID)
	if err != nil {
		return err
	}

	var cards []codes.Code
	var isResold bool
	for _, family := range r.cardOrders(p, orders) {
		isResold = isResold || family[0].Metadata[record.ResoldFor] != ""
		for _, place := range EverSold(family[0]) {
			cards = append(cards, codes.Code{Ticket: place.Ticket, Amount: place.Price, Currency: p.Currency})
		}
	}
	if len(cards) == 0 {
		return nil
	}

	// If an earlier recovery has sold the order again, the customer's code was made of the lost ticket's name, and
	// cannot be made again. Staff must hand out the new one.
	var reportNewCode func(*sql.Tx) error
	if isResold && len(stored) == 0 && rec != nil {
		reportNewCode = r.openCase(p, "card", whyCard)
	}
	issue := func(tx *sql.Tx) error { return r.sale.issueGiftCards(tx, p, &soldOrders{cards: cards}) }
	return r.sale.Store.Tx(store.InOrder(issue, reportNewCode))
}

// restoreCards replaces and blocks the gift cards of a purchase as its record says. A record has little room, so it may
// have only a checksum for some cards. If that checksum does not match the database, nothing tells which of those cards
// has changed. So they are all blocked, and each is moved past the newest code that any of them can have had.
func (r *Repair) restoreCards(ctx context.Context, p *Purchase, rec *record.Record) error {
	s := r.sale
	cards, err := codes.BoughtBy(ctx, s.Store, p.ID)
	if err != nil {
		return err
	}

	leftOut := rec.CardsLeftOut
	areUnknown := leftOut != nil && !leftOut.Matches(changedCards(cards))
	if areUnknown {
		if err := s.Store.Tx(r.openCase(p, "cards", whyCardsBlocked)); err != nil {
			return err
		}
	}

	// Find what each card should be. If wanted stays zero, the card has had no loss, and needs no block.
	for _, card := range cards {
		var wanted record.Card
		if at := slices.IndexFunc(rec.Cards, func(c record.Card) bool { return c.Ticket == card.Ticket }); at >= 0 {
			wanted = rec.Cards[at]
		} else if areUnknown && leftOut.Covers(card.Ticket) && card.EndedWhy == "" {
			wanted = record.Card{Losses: leftOut.MostLosses, IsBlocked: true}
		}
		if err := s.Store.Tx(func(tx *sql.Tx) error { return s.restoreCard(tx, card, wanted, rec) }); err != nil {
			return err
		}
	}
	return nil
}

// restoreCard gives a gift card the wanted code and block. After each replaceCard, card is the card with the new code.
func (s *Sale) restoreCard(tx *sql.Tx, card *codes.Code, wanted record.Card, rec *record.Record) (err error) {
	// A correction of the buyer's address has given the purchase's cards the codes of a new edition.
	if rec.HasNewCards && card.Losses == 0 && card.ID != codes.IDOfTicket(s.Store.Keys, card.Ticket, rec.Edition) {
		if card, err = s.replaceCard(tx, *card, rec.Edition); err != nil {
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
