package catalog

import (
	"cmp"
	"context"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// newEvent returns an event whose times are in its own time zone, where it has one. Package i18n formats them in that
// zone.
func (c *Catalog) newEvent(read *client.Event, show shows.Show) *Event {
	if zone, _ := shows.ParseZone(read.TimeZone); zone != nil { // else the shop's setting counts
		show.Zone = zone
	}
	e := &Event{Event: *read, Show: show, shopZone: c.Zone}
	for _, at := range []**time.Time{&e.StartsAt, &e.DoorsOpenAt, &e.SaleOpensAt, &e.SaleClosesAt} {
		if *at != nil && show.Zone != nil {
			*at = new((*at).In(show.Zone))
		}
	}
	return e
}

// InZone returns a time in milliseconds in the event's own time zone, where it has one.
func (e *Event) InZone(millis int64) time.Time {
	if e.Zone == nil {
		return time.UnixMilli(millis)
	}
	return time.UnixMilli(millis).In(e.Zone)
}

// EndsAt returns when the event ends; nil = that is not known. The end moves along with the beginning, by the
// local clock.
func (e *Event) EndsAt() *time.Time {
	if e.StartsAt == nil || e.Lasts == 0 {
		return nil
	}
	return new(shows.AddByClock(e.localStart(), e.Lasts).In(e.StartsAt.Location()))
}

func (e *Event) localStart() time.Time { return e.StartsAt.In(cmp.Or(e.Zone, e.shopZone, time.UTC)) }

// IsShifted reports whether a change of the shop's time zone shows a coming event's beginning at another time.
func (e *Event) IsShifted(from, to *time.Location) bool {
	if e.Zone != nil || e.StartsAt == nil || e.IsOver() || e.IsCancelled() {
		return false
	}
	return e.StartsAt.In(from).Format(time.DateTime) != e.StartsAt.In(to).Format(time.DateTime)
}

// ConvertLengths runs [shows.ConvertLengths] for the cluster's events.
func (c *Catalog) ConvertLengths(ctx context.Context) error {
	return shows.ConvertLengths(ctx, c.Store, func() (map[string]time.Time, error) {
		events, err := c.All(ctx, c.Core)
		if err != nil {
			return nil, err
		}

		beginnings := map[string]time.Time{}
		for _, e := range events {
			if e.StartsAt != nil {
				beginnings[e.Key()] = e.localStart()
			}
		}
		return beginnings, nil
	})
}

// HasEnded reports whether the event's end is known, and has come.
func (e *Event) HasEnded() bool { return hasCome(e.EndsAt()) }

// lateAdmission is how long an event without a known end waits for late comers.
const lateAdmission = 30 * time.Minute

// LastAdmission returns when a new ticket is of no more use: at the event's end, or without a known end soon after it
// has begun and its sale has closed. The event must have a date.
func (e *Event) LastAdmission() time.Time {
	if end := e.EndsAt(); end != nil {
		return *end
	}
	if e.SaleClosesAt != nil && e.SaleClosesAt.After(*e.StartsAt) {
		return e.SaleClosesAt.Add(lateAdmission)
	}
	return e.StartsAt.Add(lateAdmission)
}

// overrun is how long gates and news go on after the end of an event.
const overrun = 6 * time.Hour

// pastAfter returns how long after its beginning an event of some length is past, unless its sale goes on.
func pastAfter(lasts time.Duration) time.Duration { return max(24*time.Hour, lasts+overrun) }

// IsPast reports whether gates and news are done with an event: it began more than a day ago, and neither the event nor
// its sale goes on.
func (e *Event) IsPast() bool {
	switch {
	case e.StartsAt == nil || time.Since(*e.StartsAt) < pastAfter(e.Lasts):
		return false
	case e.Lasts == 0 && e.SaleClosesAt != nil:
		return time.Since(*e.SaleClosesAt) >= overrun
	}
	return true
}
