package sale

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
)

// This file blocks and replaces gift cards. A card ends when staff block it, or when the ticket that bought it is
// cancelled ("returned").
//
// An ended card may have paid for tickets that are refunded later. Where that money goes depends on why the card has
// ended. After fraud nobody gets it; for a returned card staff pay it out; and for a card that was blocked without a
// reason it is "undecided". So each change of a card makes the purchases that wait for it settle again.

// The states of a gift card that has paid, besides codes.Fraud and codes.Returned. A card that a restored database
// lacks counts as returned.
const (
	cardValid     = "valid"
	cardUndecided = "" // it was blocked without a reason
)

// cardColumns is SQL for two columns about the gift card of a row of payments, whose column till has the card's ID: the
// card's state, and the ID that it had before any new code. Both are "" for other means of payment.
//
// A card is valid while its column until is 0, and else its state is why it has ended. A card that was blocked without
// a reason stays undecided if its ticket is cancelled later (codes.ReturnedWhileBlocked).
const cardColumns = `case means when 'gift' then coalesce((select case when until = 0 then '` + cardValid + `'
		when ended_why = '` + codes.ReturnedWhileBlocked + `' then '` + cardUndecided + `'
		else ended_why end from codes where code = payments.till), '` + codes.Returned + `') else '' end,
	case means when 'gift' then coalesce((select first_code from codes where code = payments.till), '') else '' end`

// byCards returns what the gift cards in a state have paid, and not got back.
func (all Payments) byCards(state string) int64 {
	return all.sum(func(m *Payment) bool { return m.Means == Gift && m.cardState == state })
}

// ToBlockedCards returns what has gone back to gift cards since they were blocked for fraud. Nobody has got it.
func (p *Purchase) ToBlockedCards() int64 {
	return -p.Payments.sum(func(m *Payment) bool { return m.Amount < 0 && m.isBlocked })
}

// Undecided returns the part of [Purchase.ToGiveBack] that is not promised, since it was paid with a gift card that is
// blocked without a reason.
func (p *Purchase) Undecided() int64 {
	// Staff first give back what they took by hand. Of the rest, as much is undecided as such cards have paid.
	f := p.funds(0) // the provider's share does not matter here
	// f.outside was paid without the provider. p.unclaimed was to be given back, but staff closed its case unpaid.
	f.outside -= p.unclaimed
	rest := p.ToGiveBack() - max(0, f.byHand())
	return max(0, min(rest, f.undecided))
}

// EndedCardsOf returns the gift cards whose shares of a purchase staff would have to pay out.
func (s *Sale) EndedCardsOf(ctx context.Context, p *Purchase) (ended []*codes.Code, _ error) {
	for _, share := range p.Payments.GiftShares() {
		card, err := codes.Find(ctx, s.Store, share.GiftCard)
		if err != nil {
			return nil, err
		}
		if card != nil && card.HasEnded() && card.EndedWhy != codes.Fraud {
			ended = append(ended, card)
		}
	}
	return ended, nil
}

// BlockCard blocks a gift card for [codes.Fraud], or without a reason. Repeating it changes nothing.
func (s *Sale) BlockCard(ctx context.Context, card *codes.Code, why string, by Author) error {
	if card.IsBlocked() && (why == "" || why == card.EndedWhy) {
		return nil
	}

	what := codes.Blocked
	if why == codes.Fraud {
		what = codes.BlockedForFraud
	}
	return s.changeCard(ctx, card, by, what, func(tx *sql.Tx) error { return codes.Block(tx, card.ID, why) })
}

// ReplaceLostCard gives a gift card a new code, and mails that to its buyer. A card that was blocked without a reason
// becomes valid again. It returns [codes.ErrChanged] for a card that has ended for a reason.
func (s *Sale) ReplaceLostCard(ctx context.Context, card *codes.Code, by Author) (successor *codes.Code, _ error) {
	// Releases up to 0.4.0 did not note that a card was returned, so it looks blocked, and would become valid again.
	// s.sold is called for its side effect: it notes the return when it finds the cancelled ticket.
	if card.HasEnded() && card.Purchase != "" {
		p, err := s.Find(ctx, card.Purchase)
		if err != nil {
			return nil, err
		}
		if _, err := s.sold(ctx, p); err != nil {
			return nil, err
		}
	}

	err := s.changeCard(ctx, card, by, codes.Replaced, func(tx *sql.Tx) (err error) {
		if err := codes.Unblock(tx, card.ID); err != nil {
			return err
		}
		successor, err = s.replaceCard(tx, *card, "") // no edition, since the card was lost
		if err != nil {
			return err
		}

		if card.Purchase == "" { // it has no buyer
			return nil
		}
		mailID := fmt.Sprint(card.Purchase, ".card.", card.Ticket, ".", successor.Losses)
		return AddMail(tx, mailID, card.Purchase, MailNewCard)
	})
	return successor, err
}

// changeCard changes a gift card, records who did it, and schedules purchases for settling: those whose refunds wait
// for it, and the purchase that has bought it, whose record in the cluster must show the change.
func (s *Sale) changeCard(
	ctx context.Context, card *codes.Code, by Author, what codes.ActionKind, write func(*sql.Tx) error,
) error {
	change := func(tx *sql.Tx) error {
		// The purchases are locked before the card, in the same order as at a checkout.
		waiting, err := lockPaidBy(tx, card.ID)
		if err != nil {
			return err
		}
		for _, id := range waiting {
			// settleAgain takes an order's payer and its owner. Here one purchase is named as both.
			if err := settleAgain(context.Background(), tx, id, id); err != nil {
				return err
			}
		}

		if err := write(tx); err != nil {
			return err
		}
		return by.record(tx, card, what)
	}
	if card.Purchase == "" {
		return s.Store.Tx(change)
	}

	// A card that was bought also gets a line in the history of the purchase that bought it.
	text := (&codes.Action{What: what, Name: card.Name}).Text()
	a := &orderhistory.Action{Who: by.Key, What: text.Key, Values: text.Values}
	return s.change(ctx, card.Purchase, func(tx *sql.Tx) error {
		if err := settleAgain(context.Background(), tx, card.Purchase, card.Purchase); err != nil {
			return err
		}
		if err := s.History().Add(tx, card.Purchase, a); err != nil {
			return err
		}
		return change(tx)
	})
}

// lockPaidBy locks the purchases that a gift card has paid for, by an update that changes nothing. It returns those
// that have money to give back, or are being worked on. The statement returns "" for the others.
func lockPaidBy(tx *sql.Tx, card string) (waiting []string, err error) {
	waiting, err = store.All(store.RowsIn(context.Background(), tx, `update purchases set stale = stale
		where purchase in (select purchase from payments where till = $1 and till != '')
		returning case when outstanding < 0 or busy = 1 then purchase else '' end`, card),
		func(id *string) []any { return []any{id} })
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(waiting, func(id string) bool { return id == "" }), nil
}

// replaceCard returns a gift card with another code, as [codes.Code.Replace] makes it. Its payments follow it, so that
// their refunds go to the new code. edition is the purchase's new edition after its address was corrected, or "" if the
// card was lost.
func (s *Sale) replaceCard(tx *sql.Tx, card codes.Code, edition string) (*codes.Code, error) {
	old := card.ID
	if _, err := lockPaidBy(tx, old); err != nil {
		return nil, err
	}
	if err := card.Replace(tx, s.Store.Keys, edition); err != nil {
		return nil, err
	}

	_, err := tx.Exec(`update payments set till = $2 where till = $1 and till != '' and means = 'gift'`, old, card.ID)
	return &card, err
}

// whyCardStays returns why a gift card that was bought cannot be returned, or nil.
func whyCardStays(card *codes.Code, isByStaff bool) error {
	switch {
	case card.Spent() > 0:
		return ErrCardUsed
	case card.IsBlocked() && !isByStaff:
		return ErrCardBlocked
	}
	return nil
}
