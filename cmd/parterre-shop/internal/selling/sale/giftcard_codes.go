package sale

import (
	"context"
	"database/sql"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// Whoever knows a gift card's code can spend it. So a member of staff sees a code only for a short time after making
// it: by selling the card, giving it away or replacing it. This file decides who has just made a code, and records who
// changes a card. A "key" here identifies a member of staff.

// MaxHandOver is how long the maker of a gift card's code can print it. That leaves time to refill the printer.
const MaxHandOver = 15 * time.Minute

// SecurityLog returns the write that adds an entry to the security log.
type SecurityLog func(lines ...*i18n.Text) func(*sql.Tx) error

// Author is the person who changes a gift card. The zero value stands for its buyer.
type Author struct {
	Key string
	Log SecurityLog // if it is nil, nothing is added to the security log
}

// record writes an action into a gift card's history and into the security log.
func (by Author) record(tx *sql.Tx, card *codes.Code, what codes.ActionKind) error {
	a := &codes.Action{Who: by.Key, What: what, Name: card.Name}
	if err := card.AddAction(tx, a); err != nil {
		return err
	}
	if by.Log == nil {
		return nil
	}

	balance := i18n.NewText("Balance: %s %s", card.Currency, i18n.Decimal(card.Balance, card.Currency))
	return by.Log(a.Text(), balance)(tx)
}

// HasMadeCode reports whether a member of staff has made a gift card's present code within [MaxHandOver]: by selling
// the card, giving it away or replacing it.
func (s *Sale) HasMadeCode(ctx context.Context, key string, card *codes.Code) (bool, error) {
	since := jobs.Now() - MaxHandOver.Milliseconds()
	if card.HasEnded() {
		return false, nil
	}

	if card.FirstID() != card.ID { // the card has got a new code, so only the person who replaced the old code counts
		history, err := codes.List{Store: s.Store}.History(ctx, card)
		if err != nil {
			return false, err
		}
		if len(history) == 0 {
			return false, nil
		}

		last := history[0] // the newest comes first
		return last.What == codes.Replaced && last.Who == key && last.At > since, nil
	}

	switch {
	case card.Created <= since || card.Import != "": // it is too old, or another system has made its code
		return false, nil
	case card.Purchase == "": // it was given away
		return card.Who == key, nil
	}

	// The card was sold, so its code was made by the person who did the checkout.
	p, err := s.Find(ctx, card.Purchase)
	if err != nil {
		return false, err
	}

	return s.HasCheckedOut(ctx, key, p)
}

// The lines that the till's checkout writes into a purchase's history. HasCheckedOut finds the stored lines by these
// texts, so the texts must not change.
const (
	ActionChosen    i18n.Label = "Chosen by staff"
	ActionExchanged i18n.Label = "Exchange"
)

// HasCheckedOut reports whether a cart was filled at the till, and a member of staff has made its last checkout.
func (s *Sale) HasCheckedOut(ctx context.Context, key string, p *Purchase) (bool, error) {
	if !p.Request.ByStaff {
		return false, nil
	}

	// A later exchange writes its line into the history of the old purchase, too. So lines after the sale do not count.
	last, err := s.Store.Texts(ctx, `select a.who from staff_actions a join purchases p using (purchase)
		where a.purchase = $1 and a.what in ($2, $3) and (p.sold_at = 0 or a.at <= p.sold_at) order by a.at desc limit 1`,
		p.ID, string(ActionChosen), string(ActionExchanged))
	if err != nil {
		return false, err
	}
	return slices.Contains(last, key), nil
}

// CardsOfOthers returns the valid gift cards of a purchase whose codes a member of staff has not just made.
func (s *Sale) CardsOfOthers(ctx context.Context, key, purchase string) (others []*codes.Code, _ error) {
	cards, err := codes.BoughtBy(ctx, s.Store, purchase)
	if err != nil {
		return nil, err
	}

	for _, card := range cards {
		isOwn, err := s.HasMadeCode(ctx, key, card)
		if err != nil {
			return nil, err
		}
		if !isOwn && !card.HasEnded() {
			others = append(others, card)
		}
	}

	return others, nil
}
