package sale

import (
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// This file creates the row of a new purchase, when a buyer sends the form with their choice of places.

// Start stores a new purchase, and holds its places. p.ID comes from the buyer's form, so sending that form again does
// nothing. If p has no Lines, its only line is made of its Event, Hold and Request.Choice. Start sets p.IsNew if it has
// begun the purchase, and did not find it under way.
func (s *Sale) Start(ctx context.Context, p *Purchase) error {
	return s.change(ctx, p.ID, func(tx *sql.Tx) error {
		p.IsNew = false // the transaction may run more than once

		isNew, err := insert(tx, p, Hold)
		if err != nil {
			return err
		}
		if !isNew {
			if isNew, err = p.startAgain(tx); err != nil {
				return err
			}
		}
		if !isNew { // the form was sent twice
			return nil
		}

		p.IsNew = true
		return p.inheritCode(tx) // an exchange takes over the promo code of the purchase that it replaces
	})
}

// startAgain reuses the row of a failed purchase, for a buyer who goes back and chooses again. isNameFree says which
// rows may be reused. The column round is part of the idempotency keys, and rises so that no key of the failed attempt
// is used again.
func (p *Purchase) startAgain(tx *sql.Tx) (restarted bool, err error) {
	return store.Changed(tx.Exec(`update purchases set step = $2, due = $3, created = $3, tries = 0, round = round + 1,
		version = version + 1, event = $4, request = $5, hold = $6, lines = $7, refused = '', joined = '', billing = '',
		season = '', dates = '', places = '', extras = '', reason = '', currency = '', pay_until = 0,
		worth = 0, credit = 0, cancelling = '',
		language = $10, origin = $11, code = $8, code_limit = -1, discount = 0, borrowed = '', lender = '', gift_card = $9
		where purchase = $1 and `+isNameFree,
		p.ID, Hold, jobs.Now(), p.Event, asJSON{&p.Request}, p.Hold, asJSON{p.Lines}, p.Code, p.GiftCard, p.Language,
		p.Origin))
}

// insert writes a purchase's row in its first step, unless the ID has a row already.
func insert(tx *sql.Tx, p *Purchase, step string) (isNew bool, err error) {
	if len(p.Lines) == 0 {
		p.Lines = []*Line{{ID: FirstLine, Event: p.Event, Hold: p.Hold, Choice: p.Request.Choice}}
	}
	if step == Hold {
		for i, l := range p.Lines {
			p.Lines[i] = l.begin() // in the form in which the step Hold expects a new line
		}
	}
	p.arrange()

	return store.Insert(tx, `insert into purchases
		(purchase, step, due, created, event, language, request, hold, lines, payer, origin, code, gift_card)
		values ($1, $2, $3, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)`,
		p.ID, step, jobs.Now(), p.Event, p.Language, asJSON{&p.Request}, p.Hold, asJSON{p.Lines}, p.Payer, p.Origin,
		p.Code, p.GiftCard)
}
