package journal

import (
	"context"
	"database/sql"
	"iter"
	"sort"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

const secondsOfDay = 24 * 60 * 60

// Calendar tells the days of the books, counted from the first day of 1970. Open days are those of the shop's time
// zone. Closed days begin and end as they did at their closing, so another zone moves no row out of a closed period.
type Calendar struct {
	zone   *time.Location
	closed []clocks // the oldest first
}

// clocks is a span of closed time in which the clocks were not changed.
type clocks struct {
	until   int64
	ahead   int64 // of UTC, in seconds
	nextDay int64 // on which until lies
}

// ReadCalendar returns the calendar of a shop that is in a time zone now.
func ReadCalendar(ctx context.Context, db store.Querier, zone *time.Location) (*Calendar, error) {
	closed, err := store.All(store.RowsIn(ctx, db, `select until, ahead, next_day from closed_clocks order by until`),
		func(c *clocks) []any { return []any{&c.until, &c.ahead, &c.nextDay} })
	return &Calendar{zone, closed}, err
}

// dayOf returns the day that a time has in its own zone.
func dayOf(at time.Time) int64 {
	_, ahead := at.Zone()
	return (at.Unix() + int64(ahead)) / secondsOfDay
}

// Day returns the day on which a time in milliseconds counts.
func (c *Calendar) Day(at int64) int64 {
	day := dayOf(time.UnixMilli(at).In(c.zone))
	i := sort.Search(len(c.closed), func(i int) bool { return c.closed[i].until > at })
	if i < len(c.closed) {
		day = dayOf(time.UnixMilli(at).UTC().Add(time.Duration(c.closed[i].ahead) * time.Second))
	}
	if i > 0 { // in a zone further west, the last closed day was not over yet
		day = max(day, c.closed[i-1].nextDay)
	}
	return day
}

// Bound takes the moment at which a day begins in the shop's zone, and returns when that day begins in the books. It
// returns other moments as they are.
func (c *Calendar) Bound(at time.Time) time.Time {
	at = at.In(c.zone)
	day := dayOf(at)
	if dayOf(at.Add(-time.Millisecond)) == day {
		return at
	}
	earliest := time.Unix((day-1)*secondsOfDay, 0).In(c.zone)
	after := func(seconds int) time.Time { return earliest.Add(time.Duration(seconds) * time.Second) }
	return after(sort.Search(2*secondsOfDay, func(seconds int) bool { return c.Day(after(seconds).UnixMilli()) >= day }))
}

// eventStart is SQL for the beginning of an event in UTC; "" = it has no date.
const eventStart = `coalesce(substr(cast(starts_at as text), 1, 19), '')`

// EventDay returns the day of a [Line]'s event, if it has one.
func (c *Calendar) EventDay(l *Line) (day int64, hasDay bool) {
	if start, err := time.Parse(time.DateTime, l.eventDate); err == nil {
		return dayOf(start.In(c.zone)), true
	}

	kept, err := time.Parse(time.DateOnly, l.eventDate)
	if err != nil {
		return 0, false
	}
	return dayOf(kept), true
}

// date writes a day as 2027-03-01.
func date(day int64) string { return time.Unix(day*secondsOfDay, 0).UTC().Format(time.DateOnly) }

// Keep reads what the files of the open period before a time have beside the journal: the clocks, and the days of the
// events that were sold. It returns the function that stores them in the transaction which closes that period.
func (c *Calendar) Keep(ctx context.Context, db store.Querier, until time.Time) (keep func(*sql.Tx) error, _ error) {
	var from int64
	if len(c.closed) > 0 {
		from = c.closed[len(c.closed)-1].until
	}
	rows := store.RowsIn(ctx, db, `select event,
			coalesce((select `+eventStart+` from events e where e.event = sold.event), '')
		from (select distinct event from postings where `+InPeriod+` and kind = 'sale') as sold`, from, until.UnixMilli())
	sold, err := store.All(rows, func(l *Line) []any { return []any{&l.Event, &l.eventDate} })
	return func(tx *sql.Tx) error {
		for end, ahead := range Offsets(time.UnixMilli(from).In(c.zone), until) {
			_, err := store.Insert(tx, `insert into closed_clocks (until, ahead, next_day) values ($1, $2, $3)`,
				end.UnixMilli(), ahead, c.Day(end.UnixMilli()))
			if err != nil {
				return err
			}
		}
		for i := range sold {
			kept := ""
			if day, hasDay := c.EventDay(&sold[i]); hasDay {
				kept = date(day)
			}
			_, err := store.Insert(tx, `insert into closed_events (event, until, day) values ($1, $2, $3)`,
				sold[i].Event, until.UnixMilli(), kept)
			if err != nil {
				return err
			}
		}
		return nil
	}, err
}

// Offsets cuts a period where the clocks of its beginning's zone may change. It yields the end of each piece, and by
// how many seconds the clocks are ahead of UTC in it.
func Offsets(from, until time.Time) iter.Seq2[time.Time, int] {
	return func(yield func(time.Time, int) bool) {
		for at := from; at.Before(until); {
			_, ahead := at.Zone()
			_, end := at.ZoneBounds()
			if !end.IsZero() && !end.After(at) { // where Go works the clocks out by a rule, it ends a leap year a day early
				end = end.Add(secondsOfDay * time.Second)
			}
			if end.IsZero() || end.After(until) {
				end = until
			}
			at = end
			if !yield(end, ahead) {
				return
			}
		}
	}
}

// EndOf returns the first moment after a date in a zone.
func EndOf(date time.Time, zone *time.Location) time.Time {
	year, month, day := date.Date()
	end := time.Date(year, month, day+1, 0, 0, 0, 0, zone)
	if end.Day() == day { // the clocks skip midnight
		_, end = end.ZoneBounds()
	}
	return end
}
