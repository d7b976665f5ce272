package mailer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// debtOf names the fact that the shop owes a buyer a sum.
func debtOf(p *sale.Purchase) string { return fmt.Sprintf("%s.owes.%d.%d", p.ID, p.Owed, p.ByHand()) }

// claimDebt decides whether a report says what the shop still owes. A mail about that alone comes first.
func (p *Post) claimDebt(ctx context.Context, q *queued, r *report) error {
	if r.paid.Owed == 0 || r.template != sale.MailRefunded && r.money() == "" {
		return nil
	}

	err := p.Store.QueryRowContext(ctx, `select exists (select 1 from mails
		where purchase = $1 and template = $2 and due is not null)`, r.paid.ID, sale.MailOwed).Scan(&r.isDebtTold)
	if err != nil {
		return err
	}
	if r.isDebtTold {
		return nil
	}

	isFirst, err := sale.ClaimFact(p.Store, debtOf(r.paid), q.id, r.paid.ID, 0)
	if err != nil {
		return err
	}
	r.isDebtTold = !isFirst
	return nil
}

// moveOf names the fact that a buyer was told of an event's hall together with new seats.
func moveOf(purchase, event string) string {
	hash := sha256.Sum256([]byte(event))
	return fmt.Sprintf("%s.hall.%x", purchase, hash[:6])
}

func hallOf(e *catalog.Event) string { return cmp.Or(e.Hall, e.Event.Chart) }

// claimMove lets a report about changed seats tell of the event's new hall, if the buyer does not know of it yet.
func (p *Post) claimMove(ctx context.Context, q *queued, r *report) error {
	ended := r.news.Ended
	isOther := func(e sale.EndedTicket) bool { return e.Why != sale.WhyChanged || e.Event != ended[0].Event }
	if r.template != sale.MailChanged || len(ended) == 0 || slices.ContainsFunc(ended, isOther) {
		return nil
	}
	e, err := p.Tickets.Catalog.Event(ctx, ended[0].Event, client.Strong())
	if client.CodeOf(err) == client.CodeUnknownEvent {
		return nil
	}
	if err != nil {
		return err
	}
	var isNews bool
	err = p.Store.QueryRowContext(ctx, `select exists (select 1 from watched_events
			where event = $1 and hall not in ($2, '') and renamed_hall != $2)
		or exists (select 1 from notices where due is not null and event = $1 and purchase = $3 and template = 'hall')`,
		e.Key(), hallOf(e), q.purchase).Scan(&isNews)
	if err != nil {
		return err
	}
	if !isNews {
		return nil
	}
	if e.Layout != r.events[e.Key()].Layout {
		return errors.New("post: the event's new hall is not in the cache yet") // the mail is tried again
	}
	r.isMove, err = sale.ClaimFact(p.Store, moveOf(q.purchase, e.Key()), hallOf(e), q.purchase, math.MaxInt64)
	return err
}

// The answers of CheckMove.
var (
	ErrTooEarly = errors.New("post: a mail about the new seats may follow")
	ErrTold     = errors.New("post: the mail about the new seats has told of the new hall")
)

// CheckMove returns nil if a notice that was created at a time is to tell a buyer of an event's new hall. A move that
// changes seats is told by the mail with the new tickets. The shop knows of changed seats only once it has copied the
// move, which may be after it has seen the new hall.
func (p *Post) CheckMove(ctx context.Context, created int64, purchase string, e *catalog.Event) error {
	const patience, sameMove = time.Minute, time.Hour
	var mayFollow, isTold bool
	err := p.Store.QueryRowContext(ctx, `select exists (select 1 from purchases where purchase = $1 and step = $2)
		or exists (select 1 from mails where purchase = $1 and template = $3 and due is not null)
		or exists (select 1 from events where event = $7 and revision < $8),
		exists (select 1 from mails where mail = $4 and news = $5 and created > $6)`,
		purchase, sale.Settle, sale.MailChanged, moveOf(purchase, e.Key()), hallOf(e), created-sameMove.Milliseconds(),
		e.Key(), int64(e.Revision)).Scan(&mayFollow, &isTold)
	switch {
	case err != nil:
	case isTold:
		err = ErrTold
	case mayFollow && jobs.Now() < created+patience.Milliseconds():
		err = ErrTooEarly
	}
	return err
}
