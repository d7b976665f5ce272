package codes

import (
	"cmp"
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
)

// posted are the columns that [Code.post] needs, and postedFields their places in a code.
const posted = `code, kind, purchase, ticket, currency, amount, balance, created, until, successor, first_code, imported`

func postedFields(c *Code) []any {
	return []any{
		&c.ID, &c.Kind, &c.Purchase, &c.Ticket, &c.Currency, &c.Amount, &c.Balance, &c.Created, &c.Until, &c.Successor,
		&c.firstID, &c.Import,
	}
}

// post brings the postings of a gift card up to date: its worth if it was given away or imported, and its balance if it
// is blocked. A card that was bought is sold by its purchase. A code that was replaced has no postings.
func (c *Code) post(tx *sql.Tx, at int64, isBlocked bool) error {
	if c.Kind != GiftCard || c.Successor != "" {
		return nil
	}
	given := journal.Row{Kind: journal.KindGiven, Debit: journal.GiftsGiven, Credit: journal.GiftCards, Currency: c.Currency}
	blocked := journal.Row{Kind: journal.KindBlocked, Debit: journal.GiftCards, Credit: journal.Unclaimed, Currency: c.Currency}
	if c.Purchase == "" {
		given.Amount = c.Amount
	}
	if c.Import != "" {
		given.Kind, given.Debit = journal.KindImported, journal.Opening
	}
	if isBlocked {
		blocked.Amount = c.Balance
	}
	return journal.Post(tx, journal.OfCard+cmp.Or(c.Ticket, c.FirstID()), at, given, blocked)
}

// isVoid is SQL that reports whether the ticket of the bought gift card c is cancelled. A ticket's name is its order, a
// hyphen and a number.
const isVoid = `exists (select 1 from orders o cross join tickets t
	where o.order_id = substr(c.ticket, 1, length(rtrim(c.ticket, '0123456789')) - 1) and o.reference = c.purchase
	and t.event = o.event and t.order_id = o.order_id and t.ticket = c.ticket and t.cancelled_at is not null
	and t.cancelled_why != 'split')`

// OpenBooks posts the gift cards among the next codes of an earlier version, on the days on which they were given away
// and blocked. It returns the last code; "" = none was left. The purchases must have been posted. It returns those
// among them that have to be settled again, as when money has come back to a card after its ticket was cancelled.
func OpenBooks(ctx context.Context, tx *sql.Tx, after string, limit int) (last string, unsettled []string, err error) {
	some, err := store.All(store.RowsIn(ctx, tx, `select `+posted+` from codes where code > $1 order by code limit $2`,
		after, limit), postedFields)
	if err != nil {
		return "", nil, err
	}

	for i := range some {
		c := &some[i]
		last = c.ID

		var hasNoTicket, differs bool
		switch {
		case c.Purchase == "":
			err = c.post(tx, c.Created, false)
		case c.Until > 0:
			err = tx.QueryRow(`select (select `+isVoid+` from codes c where code = $1),
				(select sum(case when `+isVoid+` then amount - balance else amount end) from codes c
					where purchase = $2 and purchase != '') !=
				(select coalesce(sum(amount), 0) from postings where subject = $2 and credit = $3)`,
				c.ID, c.Purchase, journal.GiftCards).Scan(&hasNoTicket, &differs)
		}
		if err != nil {
			return "", nil, err
		}

		if differs {
			unsettled = append(unsettled, c.Purchase)
		}
		if c.Until > 0 && !hasNoTicket {
			if err := c.post(tx, c.Until, true); err != nil {
				return "", nil, err
			}
		}
	}
	return last, unsettled, nil
}
