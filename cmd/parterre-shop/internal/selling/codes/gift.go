package codes

import (
	"context"
	"database/sql"
	"errors"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
)

// Issue stores the gift card that a ticket stands for, unless the ticket has one. The ticket's name and the shop's key
// make its code, so that a card is the same again after a restore. It then starts with its payments taken off.
func Issue(tx *sql.Tx, keys *store.Keys, purchase, ticket string, worth int64, currency string) error {
	id := IDOfTicket(keys, ticket, "")
	var exists bool
	var spent int64
	err := tx.QueryRow(`select exists (select 1 from codes where purchase = $1 and purchase != '' and ticket = $2),
		(select cast(coalesce(sum(amount), 0) as bigint) from payments where till = $3 and till != '')`,
		purchase, ticket, id).Scan(&exists, &spent)
	if err != nil {
		return err
	}
	if exists {
		return nil
	}

	c := &Code{Kind: GiftCard, Purchase: purchase, Ticket: ticket, Amount: worth, Currency: currency}
	isNew, err := c.insert(tx, keys, textOf(keys, ticket, ""))
	if err != nil {
		return err
	}
	if isNew && spent != 0 {
		_, err = Charge(tx, id, spent)
	}
	return err
}

func textOf(keys *store.Keys, ticket, seed string) string {
	return generate(keys, strings.TrimSuffix("ticket "+ticket+" "+seed, " "), cardGroups)
}

// IDOfTicket returns the ID that a ticket's gift card gets from Issue, or with a seed from Replace.
func IDOfTicket(keys *store.Keys, ticket, seed string) string {
	return IDOf(keys, textOf(keys, ticket, seed))
}

// ByTicket returns the IDs of all gift cards that were bought, by their tickets.
func ByTicket(ctx context.Context, s *store.Store) (map[string]string, error) {
	ids := map[string]string{}
	for scan := range s.Rows(ctx, `select ticket, code from codes where kind = 'gift_card' and ticket != ''
		order by created`) {
		var ticket, id string
		if err := scan(&ticket, &id); err != nil {
			return nil, err
		}
		ids[ticket] = id
	}
	return ids, nil
}

// Rename moves a gift card to another ticket, with its postings, and returns its ID or sql.ErrNoRows.
func Rename(tx *sql.Tx, purchase, old, ticket string) (id string, err error) {
	c := &Code{}
	err = tx.QueryRow(`update codes set ticket = $3 where purchase = $1 and purchase != '' and ticket = $2
		returning `+posted, purchase, old, ticket).Scan(postedFields(c)...)
	if err != nil {
		return c.ID, err
	}
	if c.Until == 0 {
		return c.ID, nil
	}
	return c.ID, errors.Join(journal.Post(tx, journal.OfCard+old, jobs.Now()), c.post(tx, jobs.Now(), true))
}

// CardName returns the end of a gift card's code, by which staff and buyers recognise the card. It is at most half
// of an imported code.
func CardName(text string) string {
	letters := []rune(Plainest(text))
	return "…" + string(letters[len(letters)-min(groupLength, len(letters)/2):])
}

// BoughtBy returns the gift cards that a purchase has bought.
func BoughtBy(ctx context.Context, s *store.Store, purchase string) ([]*Code, error) {
	return read(ctx, s, `purchase = $1 and purchase != ''`, purchase)
}

// Void ends the gift card of a ticket, and returns how much of it was spent. The rest belongs to its purchase again,
// also if the card was blocked. A card that has ended without a reason counts as blocked only if that was before its
// ticket was cancelled, since releases up to 0.4.0 noted no reason for a return either.
func Void(tx *sql.Tx, purchase, ticket string, cancelledMillis int64) (spent int64, err error) {
	c, now := &Code{}, jobs.Now()
	err = tx.QueryRow(`update codes set until = case until when 0 then $3 else until end,
		ended_why = case when ended_why != '' then ended_why
			when until > 0 and until <= $6 and balance < amount then $5 else $4 end
		where purchase = $1 and purchase != '' and ticket = $2 returning `+posted,
		purchase, ticket, now, Returned, ReturnedWhileBlocked, cancelledMillis).Scan(postedFields(c)...)
	if err != nil {
		return 0, store.Optional(err) // it may have been cancelled before it was paid
	}
	return c.Spent(), c.post(tx, now, false)
}

// Spent returns how much of a gift card was spent.
func (c *Code) Spent() int64 { return c.Amount - c.Balance }

// Available locks a gift card, and returns how much it can pay now in a currency.
func Available(tx *sql.Tx, id, currency string) (balance int64, err error) {
	err = tx.QueryRow(`update codes set balance = balance where code = $1 and kind = 'gift_card' and currency = $2
		and balance > 0 and (until = 0 or until > $3) returning balance`, id, currency, jobs.Now()).Scan(&balance)
	return balance, store.Optional(err)
}

// Charge takes an amount off a gift card. A negative amount goes back to it. If the card has ended meanwhile, its
// balance counts as blocked, and Charge returns the purchase that bought it. That has to be settled again: if it has
// cancelled the card, the money is its buyer's.
func Charge(tx *sql.Tx, id string, amount int64) (unsettled string, err error) {
	c := &Code{}
	err = tx.QueryRow(`update codes set balance = balance - $2 where code = $1 returning `+posted, id, amount).
		Scan(postedFields(c)...)
	if err != nil {
		return "", store.Optional(err) // a restore may have lost it
	}
	if c.Until == 0 {
		return "", nil
	}
	return c.Purchase, c.post(tx, jobs.Now(), true)
}

// Cards sums up the valid gift cards of a currency. Cards whose codes wait for the payment of an invoice count only as
// Unpaid.
type Cards struct {
	Currency                      string
	Count, Worth, Balance, Unpaid int64
}

// SumCards returns the sums of the valid gift cards. Their balance is that of the journal.
func (l List) SumCards(ctx context.Context) (all []Cards, err error) {
	const query = `select currency, cast(sum(1 - waits) as bigint), cast(sum(amount * (1 - waits)) as bigint),
			cast(sum(balance * waits) as bigint)
		from (select currency, amount, balance,
				(select count(*) from purchases p where p.purchase = c.purchase and billing = 'withheld') as waits
			from codes c where kind = 'gift_card' and (until = 0 or until > $1)) as cards
		group by currency order by currency`
	all, err = store.All(l.Store.Rows(ctx, query, jobs.Now()), func(c *Cards) []any {
		return []any{&c.Currency, &c.Count, &c.Worth, &c.Unpaid}
	})
	if err != nil {
		return nil, err
	}
	owed := map[string]int64{}
	for line, err := range journal.Sum(ctx, l.Store, `(debit = 'gift_cards' or credit = 'gift_cards')`, nil,
		journal.ByDebit, journal.ByCredit) {
		if err != nil {
			return nil, err
		}
		owed[line.Currency] -= line.Into(journal.GiftCards)
	}
	for i := range all {
		all[i].Balance = owed[all[i].Currency] - all[i].Unpaid
	}
	return all, nil
}

// NewestCards returns the last gift cards that were made, with their present codes.
func (l List) NewestCards(ctx context.Context, limit int) ([]*Code, error) {
	return read(ctx, l.Store, `kind = 'gift_card' and ended_why != 'lost' order by created desc, code limit $1`, limit)
}
