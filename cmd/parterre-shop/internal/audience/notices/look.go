package notices

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"strconv"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	// remindBefore is how long before an event its buyers are reminded. That mail brings bound tickets' codes.
	remindBefore = ticket.CodesBefore
	// An event is checked after each change that the cluster reports. The pauses catch changes that it did not report.
	maxPause = 6 * time.Hour
)

// minPause returns how soon an event may be looked at again.
func (n *Notify) minPause() time.Duration { return n.Post.Store.Pauses.Notices }

// known is what buyers know of their event.
type known struct {
	isCancelled bool
	startsAt    int64 // 0 = unknown
	hall        string
}

func knownOf(e *catalog.Event) known {
	// A chart of the same name is the same hall, with a broken seat say.
	k := known{isCancelled: e.IsCancelled(), hall: cmp.Or(e.Hall, e.Event.Chart)}
	if e.StartsAt != nil {
		k.startsAt = e.StartsAt.UnixMilli()
	}
	return k
}

// look is an event's current state, and the notices that follow from it.
type look struct {
	*Notify
	event     *catalog.Event
	now       time.Time
	is, known known
	isResold  bool // some buyers know that the event is cancelled, and later ones do not
	differsAt int64
	reminded  int64
	dates     dates
	list      list
	stage     int           // of its ballot
	reached   int64         // the highest rank that has had an offer
	next      time.Duration // until it has to be looked at again
	writes    []func(*sql.Tx) error
}

// look finds the notices that an event needs, and their recipients. It is safe to run at any time and to repeat.
func (n *Notify) look(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	l := &look{Notify: n, now: time.Now(), next: maxPause, isResold: t.Step == stepResold}
	var renamedHall string
	err := n.Post.Store.QueryRowContext(ctx, `select cancelled = 1, starts_at, hall, differs_at, reminded,
		public_start, previous_start, sold_out_at, kept, ballot, reached, renamed_hall
		from watched_events where event = $1`, t.ID).
		Scan(&l.known.isCancelled, &l.known.startsAt, &l.known.hall, &l.differsAt, &l.reminded,
			&l.dates.public, &l.dates.previous, &l.list.soldOutAt, &l.list.kept, &l.stage, &l.reached, &renamedHall)
	if err != nil {
		return jobs.Next{}, err
	}
	// A node's view may be older than the change that has brought us here.
	l.event, err = n.Post.Tickets.Catalog.Event(ctx, t.ID, client.Strong())
	switch {
	case client.CodeOf(err) == client.CodeUnknownEvent:
		return l.finish(ctx, t.ID, forgetDeleted(t.ID))
	case err != nil:
		return jobs.Next{}, err
	case l.event.IsPast():
		return l.finish(ctx, t.ID, forget(t.ID))
	}
	l.is = knownOf(l.event)
	if t.Step == stepLearn {
		l.known = l.is
	}
	if l.is.hall == renamedHall {
		l.known.hall = renamedHall
	}
	l.tellChanges()
	if l.differsAt == 0 && !l.event.IsDraft() {
		l.dates.note(l.is.startsAt)
	}
	l.remind()
	if err := errors.Join(l.runList(ctx), l.offerSeats(ctx), l.announceTurns(ctx)); err != nil {
		return jobs.Next{}, err
	}
	next := jobs.Next{Step: stepWatch, Wait: max(l.next, l.minPause()), Write: l.write}
	if l.isResold {
		next.Step = stepResold
	}
	return next, nil
}

// forget deletes the subscribers of an event that has ended.
func forget(event string) func(*sql.Tx) error {
	return store.InOrder(store.Statement(`delete from subscribers where event = $1`, event), lookOnceMore(event))
}

// forgetDeleted also deletes the event's row, so that a new event of that name inherits nothing.
func forgetDeleted(event string) func(*sql.Tx) error {
	const remove = `delete from watched_events where event = $1 and stale = 0`
	return store.InOrder(store.Statement(remove, event), forget(event))
}

// lookOnceMore schedules another look if the event changed during this look.
func lookOnceMore(event string) func(*sql.Tx) error {
	return store.Statement(`update watched_events set stale = 0, due = $2,
		step = case step when 'done' then 'watch' else step end where event = $1 and stale = 1`, event, jobs.Now())
}

// until schedules the next look for the given time at the latest.
func (l *look) until(at time.Time) { l.next = min(l.next, at.Sub(l.now)) }

// later adds a statement to the transaction that ends the look.
func (l *look) later(query string, args ...any) {
	l.writes = append(l.writes, store.Statement(query, args...))
}

// tellChanges notifies buyers of changes that they do not know, once the changes have lasted for a while.
func (l *look) tellChanges() {
	refunds := l.is.isCancelled && l.RefundAfter > 0
	switch {
	case l.is == l.known && !l.isResold:
		l.differsAt = 0
		if refunds {
			l.writes = append(l.writes, sale.RefundAgain(l.event.Key(), l.now.Add(l.RefundAfter)))
		}
		return
	case l.differsAt == 0:
		l.differsAt = l.now.UnixMilli()
	}
	since := time.UnixMilli(l.differsAt)
	if told := since.Add(l.Delay); l.now.Before(told) {
		l.until(told)
		return
	}
	for _, template := range l.news() {
		l.tellBuyers(template, since)
	}
	if l.known.isCancelled && !l.is.isCancelled || l.isResold && refunds {
		l.writes = append(l.writes, sale.KeepOrders(l.event.Key(), since))
	}
	if refunds { // since may be the time of another change, before the cancellation
		l.writes = append(l.writes, sale.RefundEvent(l.event.Key(), l.now.Add(l.RefundAfter)))
	}
	if l.is.startsAt != l.known.startsAt {
		l.writes = append(l.writes, sale.FollowEvent(l.event.Key()))
	}
	if l.is.startsAt != l.known.startsAt && l.isSoon() {
		l.reminded = l.is.startsAt // the news are a reminder
	}
	l.known, l.differsAt, l.isResold = l.is, 0, false
}

// The notices about an event. Their names are also parts of the texts' keys.
const (
	newsCancelled = "cancelled"
	newsResumed   = "resumed"
	newsEnded     = "ended" // is never stored: see checkCancellation
	newsPostponed = "postponed"
	newsDate      = "date"
	newsHall      = "hall"
	newsReminder  = "reminder"
)

// news returns the templates for the changes that buyers do not know yet.
func (l *look) news() (templates []string) {
	switch {
	case l.is.isCancelled && l.known.isCancelled && !l.isResold: // its date and hall do not matter
		return nil
	case l.is.isCancelled:
		return []string{newsCancelled}
	case l.known.isCancelled:
		templates = append(templates, newsResumed)
	}
	switch {
	case l.is.startsAt == l.known.startsAt:
	case l.is.startsAt == 0:
		templates = append(templates, newsPostponed)
	default:
		templates = append(templates, newsDate)
	}
	if l.is.hall != l.known.hall {
		templates = append(templates, newsHall)
	}
	return templates
}

// remind reminds buyers of an event that is near.
func (l *look) remind() {
	if l.event.StartsAt == nil || l.is.isCancelled || l.differsAt > 0 || l.reminded == l.is.startsAt {
		return
	}
	if !l.isSoon() {
		l.until(l.event.StartsAt.Add(-remindBefore))
		return
	}
	l.reminded = l.is.startsAt
	if l.now.Before(*l.event.StartsAt) {
		l.tellBuyers(newsReminder, l.now)
	}
}

func (l *look) isSoon() bool {
	return l.event.StartsAt != nil && !l.now.Before(l.event.StartsAt.Add(-remindBefore))
}

// tellBuyers writes notices for buyers, by mail and on the phones that they chose, also if their tickets were cancelled
// after since. Erased buyers get no notice, and those who took the event as an extra, such as a car park, no reminder.
func (l *look) tellBuyers(template string, since time.Time) {
	write := `insert into notices (notice, step, due, created, event, template, purchase, subscriber)
		with buyers as (
			select distinct p.purchase from orders o
			join tickets t on t.event = o.event and t.order_id = o.order_id
			join purchases p on p.purchase = o.buyer
			join people on people.purchase = p.purchase
			where o.event = $1 and (t.cancelled_at is null or t.cancelled_at >= $2)
			and (` + sale.HasDate("o.event") + ` or $3 = 0)
		), receivers as (
			select purchase as name, purchase, '' as subscriber from buyers
			union all
			select s.subscriber, s.purchase, s.subscriber from buyers
			cross join subscribers s where s.purchase = buyers.purchase and s.purchase != ''
		)
		select name || cast($4 as text), 'send', cast($5 as bigint), cast($5 as bigint), cast($1 as text),
			cast($6 as text), purchase, subscriber from receivers where true on conflict do nothing`
	l.later(write, l.event.Key(), since.UTC(), store.Bit(template == newsReminder && !l.event.IsBound),
		suffix(template, l.now), l.now.UnixMilli(), template)
}

// suffix returns the suffix that turns a recipient's name into a notice's name.
func suffix(template string, at time.Time) string {
	return "." + template + "." + strconv.FormatInt(at.UnixMilli(), 36)
}

// write writes the notices, and what people know from now on.
func (l *look) write(tx *sql.Tx) error {
	known := store.Statement(`update watched_events set cancelled = $2, starts_at = $3, hall = $4, differs_at = $5,
		reminded = $6, public_start = $7, previous_start = $8, keeps = $9, sold_out_at = $10, kept = $11, reached = $12,
		renamed_hall = case hall when $4 then renamed_hall else '' end
		where event = $1`, l.event.Key(), store.Bit(l.known.isCancelled), l.known.startsAt, l.known.hall, l.differsAt,
		l.reminded, l.dates.public, l.dates.previous, store.Bit(l.list.keeps), l.list.soldOutAt, l.list.kept, l.reached)
	return store.InOrder(known, store.InOrder(l.writes...), lookOnceMore(l.event.Key()))(tx)
}
