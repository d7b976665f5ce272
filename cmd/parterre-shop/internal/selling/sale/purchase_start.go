package sale

import (
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Start begins a purchase and holds its places. Its id comes with the buyer's form, so that sending it again does
// nothing. Without Lines, its Event, Hold and Request.Choice make its only line. It sets IsNew.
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
		return p.inheritCode(tx)
	})
}

// startAgain restarts a failed purchase for a buyer who goes back and chooses again. It raises the round, so that no
// idempotency key of the failed attempt is used again.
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
			p.Lines[i] = l.begin()
		}
	}
	p.arrange()

	return store.Insert(tx, `insert into purchases
		(purchase, step, due, created, event, language, request, hold, lines, payer, origin, code, gift_card)
		values ($1, $2, $3, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)`,
		p.ID, step, jobs.Now(), p.Event, p.Language, asJSON{&p.Request}, p.Hold, asJSON{p.Lines}, p.Payer, p.Origin,
		p.Code, p.GiftCard)
}
