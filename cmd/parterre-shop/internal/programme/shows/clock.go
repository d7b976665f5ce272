package shows

import (
	"context"
	"database/sql"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// AddByClock returns the moment at which the clocks of a time's zone show some time more, or less: 23:00 and six hours
// is 05:00 in every night. If clocks skip that time, it adds the time that passes.
func AddByClock(from time.Time, distance time.Duration) time.Time {
	passed := from.Add(distance)
	if shown := passed.Add(offsetOf(from) - offsetOf(passed)); offsetOf(shown) == offsetOf(passed) {
		return shown
	}
	return passed
}

// DistanceByClock returns how much more the clocks of the zone of from show at another moment.
func DistanceByClock(from, to time.Time) time.Duration {
	return to.Sub(from) + offsetOf(to.In(from.Location())) - offsetOf(from)
}

func offsetOf(at time.Time) time.Duration {
	_, seconds := at.Zone()
	return time.Duration(seconds) * time.Second
}

// ConvertLengths turns the lengths that 0.3.0 stored into lengths by the clock, so that events keep their ends. A
// show's length stays, since its dates share it. read returns the local beginnings of all events, by their keys.
func ConvertLengths(ctx context.Context, s *store.Store, read func() (map[string]time.Time, error)) error {
	type length struct {
		scope   string
		minutes time.Duration
	}
	all, err := store.All(s.Rows(ctx, `select scope, minutes from shows where is_elapsed = 1`),
		func(l *length) []any { return []any{&l.scope, &l.minutes} })
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return nil
	}
	beginnings, err := read()
	if err != nil {
		return err
	}
	return s.Tx(func(tx *sql.Tx) error {
		for _, l := range all {
			begins := beginnings[l.scope] // without one, it is in UTC, whose clocks never change
			if now := DistanceByClock(begins, begins.Add(l.minutes*time.Minute)) / time.Minute; now != l.minutes && now > 0 {
				_, err := tx.Exec(`update shows set minutes = $3 where scope = $1 and minutes = $2 and is_elapsed = 1`,
					l.scope, int64(l.minutes), int64(now))
				if err != nil {
					return err
				}
			}
		}
		_, err := tx.Exec(`update shows set is_elapsed = 0 where is_elapsed = 1`)
		return err
	})
}
