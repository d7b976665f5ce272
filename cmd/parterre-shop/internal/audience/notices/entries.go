package notices

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// Conditions on the subscriber s of an entry, and on its offer p.
const (
	entered  = ` from subscribers s where s.event = $1 and s.topic = 'ballot'`
	stateOf  = `(select state from entries e where e.entry = s.entry)`
	isMailed = `exists (select 1 from notices where notice = s.offer || '.offer' and step != 'send')`
	// isBlameless holds if the person had no chance to pay, and isRefused if anything else has ended an attempt to pay.
	isBlameless = `(p.hold = '' or p.reason in ('offer_ended', 'not_payable', 'not_on_sale', 'event_cancelled'))`
	isRefused   = `(p.reason not in ('', 'not_paid') and not ` + isBlameless + `)`
	// staysFirst also holds after the first refusal, and for an offer that has passed without its mail.
	staysFirst = `(p.sold_at = 0 and (` + isBlameless + `
		or ` + isRefused + ` and exists (select 1 from entries e where e.entry = s.entry and e.refusals = 0)
		or p.reason = 'not_paid' and p.payment = '' and not ` + isMailed + `))`

	// anEntryWaits has an order, so that PostgreSQL stops at the first row even without statistics.
	anEntryWaits = `(select 1` + entered + ` and s.offer = '' order by s.created limit 1) is not null`

	nextWish = `select ` + wishColumns + entered + ` and s.category = $2 and s.quantity > $3
		order by s.quantity limit 1`
	nextCategory = `select ` + wishColumns + entered + ` and s.category > $2 order by s.category, s.quantity limit 1`
	nextEntry    = `select s.subscriber, s.language, s.entry, s.rank` + entered + ` and s.category = $2
		and s.quantity = $3 and s.rank > $4 and s.rank <= $5 and ` + stateOf + ` = 'in' order by s.rank limit 1`
)

// enteredWishes returns the different wishes of a date's entries. It reads one row for each.
func (l *look) enteredWishes(ctx context.Context) (all []Wish, err error) {
	for w := (Wish{isRanked: true}); l.stage != noBallot; all = append(all, w) {
		err = l.Post.Store.QueryRowContext(ctx, nextWish, l.event.Key(), w.Category, w.Quantity).Scan(w.fields()...)
		if errors.Is(err, sql.ErrNoRows) {
			err = l.Post.Store.QueryRowContext(ctx, nextCategory, l.event.Key(), w.Category).Scan(w.fields()...)
		}
		if err != nil {
			break
		}
	}
	return all, store.Optional(err)
}

// offerByRank offers places to a ballot's entries, and reports whether all have had their turn. It follows the first
// entry of each wish, and drops a wish that does not fit. So the length of the line does not matter.
func (l *look) offerByRank(ctx context.Context, r *round) (isDone bool, err error) {
	var isComingBack bool // asked after the places were read, since some of them may be that entry's
	err = l.Post.Store.QueryRowContext(ctx, `select exists (select 1`+withOffer+` and s.entry != ''
		and p.step in `+sale.StepsWith(sale.Releasing)+` and `+staysFirst+`)`, l.event.Key()).Scan(&isComingBack)
	if err != nil {
		l.next = l.minPause()
		return false, err
	}
	if isComingBack {
		l.next = l.minPause()
		return false, nil
	}

	progress, err := l.Ballots.ProgressAt(ctx, l.event.Key())
	if err != nil {
		return false, err
	}
	wishes, err := l.enteredWishes(ctx)
	if err != nil {
		return false, err
	}

	firsts := make([]waiter, len(wishes))
	for i := range wishes {
		firsts[i].Wish = wishes[i]
	}
	for len(firsts) > 0 && r.free.Count() > 0 {
		slices.SortFunc(firsts, func(a, b waiter) int { return cmp.Compare(a.rank, b.rank) })
		w := &firsts[0]
		if w.rank > 0 {
			goesOn, err := l.serve(ctx, r, w)
			if err != nil {
				return false, err
			}
			if !goesOn {
				return false, nil
			}
		}

		row := l.Post.Store.QueryRowContext(ctx, nextEntry,
			l.event.Key(), w.Category, w.Quantity, w.rank, progress.Lined)
		err := row.Scan(&w.id, &w.language, &w.entry, &w.rank)
		wasLast := errors.Is(err, sql.ErrNoRows)
		if err != nil && !wasLast {
			return false, err
		}
		if wasLast || r.failures[w.Wish] >= maxTries {
			firsts = firsts[1:]
		}
	}

	if progress.IsLined {
		l.setStage(ballotServed)
	}
	return progress.IsLined, nil
}

// tidyEntries ends the offers of entries that have left or bought, and tells entries how their offers have ended. An
// entry that stays first does not wait until the provider has given its money back, since the whole line waits for it.
func (l *look) tidyEntries(ctx context.Context, event string) error {
	isOver := `(p.sold_at > 0 or p.step = 'failed'
		or p.step in ` + sale.StepsWith(sale.AwaitingMoney) + ` and ` + staysFirst + `)`
	type ended struct {
		id, entry, offer  string
		to                ballot.State
		isOver, isRefused bool
	}
	rows := l.Post.Store.Rows(ctx, `select s.subscriber, s.entry, s.offer, `+isOver+` or $2 = 1, `+isRefused+`,
		case when p.sold_at > 0 then 'bought' when $3 = 1 or `+staysFirst+` then 'in' else 'left' end`+withOffer+`
		and s.entry != '' and ($2 = 1 or `+isOver+` or `+stateOf+` in ('left', 'bought'))`,
		event, store.Bit(l.event == nil), store.Bit(l.event == nil || l.event.IsCancelled()))
	all, err := store.All(rows, func(e *ended) []any {
		return []any{&e.id, &e.entry, &e.offer, &e.isOver, &e.isRefused, &e.to}
	})
	if err != nil {
		return err
	}

	for some := range slices.Chunk(all, store.Portion) {
		var writes []func(*sql.Tx) error
		for _, e := range some {
			if !e.isOver {
				err = errors.Join(err, l.leaveOffer(ctx, e.offer))
				continue
			}
			writes = append(writes, ballot.EndOffer(e.entry, e.offer, e.to, e.isRefused),
				store.Statement(`update subscribers set offer = '' where subscriber = $1 and offer = $2`, e.id, e.offer),
				store.Statement(dropEntry, e.entry), sale.DeleteUnmadeOffer(e.offer))
		}
		err = errors.Join(err, l.Post.Store.Tx(store.InOrder(writes...)))
	}
	return err
}

// dropEntry takes the entry $1 off all lines if it has ended. The row with its open offer stays.
const dropEntry = `delete from subscribers as s where entry != '' and entry = $1 and offer = ''
	and ` + stateOf + ` in ('left', 'bought')`

// LeaveLines takes a withdrawn entry off its lines, and schedules the look that ends its offer.
func LeaveLines(tx *sql.Tx, entry string) error {
	return store.InOrder(store.Statement(dropEntry, entry), store.Statement(lookAgainAt+` where event in
		(select event from subscribers where entry != '' and entry = $1) and `+ifLater, entry, jobs.Now()))(tx)
}

// EndEntry takes an entry that has bought off its lines. The next look ends any other offer that it has.
func EndEntry(tx *sql.Tx, entry, purchase string) error {
	return store.InOrder(ballot.NoteSale(entry, purchase), store.Statement(dropEntry, entry))(tx)
}

// finish returns the last step for an event that is past or deleted. First it deletes a ballot's line, in portions.
func (l *look) finish(ctx context.Context, event string, forget func(*sql.Tx) error) (jobs.Next, error) {
	l.event = nil
	if l.stage != noBallot {
		// Without an event all offers are over, and their entries wait at their other dates.
		if err := l.tidyEntries(ctx, event); err != nil {
			return jobs.Next{}, err
		}

		hasMore, err := l.Post.Store.InPortions(ctx, offerTime, func(tx *sql.Tx) (bool, error) {
			return store.Changed(tx.Exec(`delete from subscribers
				where subscriber in (select s.subscriber`+entered+` order by s.created limit $2)`, event, store.Portion))
		})
		if err != nil {
			return jobs.Next{}, err
		}
		if hasMore {
			return jobs.Next{Wait: time.Millisecond}, nil
		}
	}

	return jobs.Next{Step: jobs.Done, Write: forget}, nil
}

// Entrant returns the only person who can buy the offer of a ballot, or nobody if the entry was erased.
func (n *Notify) Entrant(ctx context.Context, p *sale.Purchase) (sale.Person, error) {
	e, err := n.Ballots.ByID(ctx, p.Request.Entry)
	if err != nil {
		return sale.Person{}, err
	}
	if e == nil {
		return sale.Person{}, nil
	}
	return sale.Person{Name: e.Name, Mail: e.Address}, nil
}
