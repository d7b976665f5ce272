package notices

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// A ballot is a waiting list that begins before the sale. After the draw each entry is a subscriber at each of its
// dates. These subscribers have the topic "ballot", so the queries of the ordinary line never read them.

// The stages of a date with a ballot, in the column watched_events.ballot.
const (
	noBallot     = iota
	ballotKeeps  // all open places are kept, until each rank has had its turn
	ballotServed // the list goes on as an ordinary one, with the entries first
)

// NoteBallot schedules a look at an event whose ballot has changed.
func NoteBallot(tx *sql.Tx, event string) error {
	return store.InOrder(store.Statement(`insert into watched_events (event, step, due, created, ballot)
		values ($1, 'learn', $2, $2, $3) on conflict (event) do update set ballot = $3 where watched_events.ballot = 0`,
		event, jobs.Now(), ballotKeeps), store.Statement(lookAgain, event, jobs.Now()))(tx)
}

// setStage stores a date's stage when the look ends, unless a ballot was saved or removed meanwhile.
func (l *look) setStage(stage int) {
	l.later(`update watched_events set ballot = $2 where event = $1
		and (select count(*) from ballot_dates where event = $1) = $3`, l.event.Key(), stage, min(stage, 1))
}

// keepForBallot keeps the places of a date with a ballot. The places of an allotment that is released go to the line.
func (l *look) keepForBallot(ctx context.Context) error {
	core, key := l.Post.Tickets.Sale.Core, l.event.Key()
	all, err := core.Allotments(ctx, key, client.Strong())
	if err != nil {
		return err
	}
	isOwn := func(a client.Allotment) bool { return a.Allotment == catalog.Waiting }
	isKept, isDue := slices.ContainsFunc(all.Allotments, isOwn), false
	for _, a := range all.Allotments { // the last look before a release takes the places
		if isKept && !isOwn(a) && a.ReleasesAt != nil && a.ReleasesAt.Before(l.now.Add(2*listPause)) {
			isDue, err = true, errors.Join(err, l.openAllotment(ctx, l.event, a.Allotment))
		}
	}
	if l.stage == ballotServed && !isDue {
		return l.keepPlaces(ctx)
	}
	open, failed := core.Availability(ctx, key, client.Strong())
	if failed == nil && (isDue || !isKept || open.Total.Free > 0 || l.list.kept != keptFor(l.event)) {
		failed = l.allot(ctx, l.event, nil)
	}
	l.list = list{keeps: true, soldOutAt: allKept, kept: keptFor(l.event)}
	return errors.Join(err, failed)
}

// keepUntilReopening keeps the places of a date whose sale has ended before its draw, and reports whether it did.
// Otherwise they would be on open sale once staff correct the sale's end.
func (n *Notify) keepUntilReopening(ctx context.Context, e *catalog.Event) (bool, error) {
	undrawn, err := n.Post.Store.Texts(ctx, `select b.ballot from ballot_dates d join ballots b on b.ballot = d.ballot
		where d.event = $1 and b.signature = ''`, e.Key())
	if err != nil {
		return false, err
	}
	if len(undrawn) == 0 {
		return false, nil
	}

	if err := n.allot(ctx, e, nil); err != nil {
		return false, err
	}
	return true, nil
}

// CheckOpening refuses to open the places of a waiting list while a ballot needs them.
func (n *Notify) CheckOpening(ctx context.Context, event string) error {
	kept, err := n.Post.Store.Texts(ctx, `select event from watched_events where event = $1 and ballot = $2`,
		event, ballotKeeps)
	if err != nil {
		return err
	}
	if len(kept) == 0 {
		return nil
	}

	e, err := n.Post.Tickets.Catalog.Event(ctx, event, client.Strong())
	if err != nil {
		return err
	}
	if e.HasClosed() {
		return nil
	}
	return i18n.NewText("The ballot keeps these seats until its first offers are out.").At("")
}

// AfterDraw puts a ballot's entries in line. Once the first offers are mailed, it tells the others their ranks.
func (n *Notify) AfterDraw(ctx context.Context, b *ballot.Ballot) (wait time.Duration, err error) {
	if len(b.Dates) == 0 {
		return maxPause, nil
	}

	p, err := n.Ballots.ProgressAt(ctx, b.Dates[0])
	if err != nil {
		return maxPause, err
	}
	if p.Told >= b.Count {
		return maxPause, nil
	}

	if !p.IsLined {
		err = n.Ballots.LineUp(ctx, b, n.join)
		for _, event := range b.Dates {
			err = errors.Join(err, n.LookAt(event))
		}
		return time.Millisecond, err
	}

	for i := 0; i < len(b.Dates) && p.Told == 0 && !p.IsLate; i++ {
		var isEarly bool
		err := n.Post.Store.QueryRowContext(ctx, `select `+anEntryWaits+`
			and exists (select 1 from watched_events where event = $1 and ballot = $2)
			or exists (select 1`+withOffer+` and p.step = 'cart' and not `+isMailed+`)`, b.Dates[i], ballotKeeps).Scan(&isEarly)
		if err != nil {
			return n.minPause(), err
		}
		if isEarly {
			return n.minPause(), nil
		}
	}
	return time.Millisecond, n.Ballots.TellRanks(ctx, b)
}

// join puts an entry in line at those of its dates that are not past. The times of joining have the order of the ranks.
func (n *Notify) join(tx *sql.Tx, e *ballot.Entry) error {
	to, err := json.Marshal(address{Mail: e.Address})
	for i := 0; i < len(e.Dates) && err == nil; i++ {
		id := rand.Text()
		_, err = tx.Exec(`insert into subscribers (subscriber, topic, event, language, created, address, address_hash,
			confirmed, quantity, category, accepts, rank, entry) select $1, 'ballot', event, $3, $4, $5, $6, 1, $7, $8, $9,
			$10, $11 from watched_events where event = $2 and step != 'done' and ballot != 0`,
			id, e.Dates[i], e.Language, joined(e), n.Post.Store.Seal(string(to), "address", id),
			n.Post.Store.HashMail(e.Address), e.Quantity, e.Category, catalog.Standing, e.Rank, e.ID)
	}
	return err
}

func joined(e *ballot.Entry) int64 { return e.Ballot.Draws.UnixMilli() + int64(e.Rank) }

// MaxAhead bounds how many entries StandingOf reads at a date.
const MaxAhead = 10_000

// Standing says where an entry is in line.
type Standing struct {
	// Ahead counts the earlier entries that want its category, at its best date. It is MaxAhead if so many of any
	// category are earlier, and -1 if the entry is not in line.
	Ahead   int64
	Reached int64 // the highest rank that has had an offer at its dates
}

// StandingOf returns where an entry is in line.
func (n *Notify) StandingOf(ctx context.Context, e *ballot.Entry) (Standing, error) {
	s := Standing{Ahead: -1}
	for _, event := range e.Dates {
		var ahead, reached int64
		err := n.Post.Store.QueryRowContext(ctx, `select reached, (select case when count(*) = $4 then count(*)
			else count(*) filter (where offer = '' and category = $3) end
			from (select s.offer, s.category`+entered+` and s.created < $2 order by s.created limit $4) first)
			from watched_events where event = $1 and exists (select 1 from subscribers where entry != '' and entry = $5)`,
			event, joined(e), e.Category, MaxAhead, e.ID).Scan(&reached, &ahead)
		if store.Optional(err) != nil {
			return s, err
		}
		s.Reached = max(s.Reached, reached)
		if err == nil && (s.Ahead < 0 || ahead < s.Ahead) {
			s.Ahead = ahead
		}
	}
	return s, nil
}
