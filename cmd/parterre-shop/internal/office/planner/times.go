package planner

import (
	"cmp"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// Begins returns an event's beginning in its own zone, or else in the shop's; nil = it has no date.
func (p *Planner) Begins(e *catalog.Event) *time.Time {
	if e.StartsAt == nil {
		return nil
	}
	return new(e.StartsAt.In(cmp.Or(e.Zone, p.Zone)))
}

// TimesLike returns the doors and the sale's times for another date of a show. The sale begins when the model's does,
// if that is early enough. The doors and the sale's end keep their distance from the beginning.
func (p *Planner) TimesLike(model *catalog.Event, begins *time.Time) client.Settings {
	along := func(at *time.Time) *time.Time { return cmp.Or(MovedAlong(at, p.Begins(model), begins), &time.Time{}) }
	to := client.Settings{
		DoorsOpenAt: along(model.DoorsOpenAt), SaleClosesAt: along(model.SaleClosesAt),
		SaleOpensAt: cmp.Or(model.SaleOpensAt, &time.Time{}),
	}
	if !to.SaleOpensAt.Before(*cmp.Or(unlessZero(to.SaleClosesAt), begins)) {
		to.SaleOpensAt = along(model.SaleOpensAt)
	}
	return to
}

func unlessZero(at *time.Time) *time.Time {
	if at == nil || at.IsZero() {
		return nil
	}
	return at
}

// SameTime compares times as forms have them: without seconds. Nil and the zero time mean unknown.
func SameTime(a, b *time.Time) bool {
	a, b = unlessZero(a), unlessZero(b)
	if a == nil || b == nil {
		return a == b
	}
	return a.Unix()/60 == b.Unix()/60
}

// MovedAlong returns a time that keeps its distance from an event's beginning by the local clock; nil = it stays as it
// is. Both beginnings are in their local zones.
func MovedAlong(at, began, begins *time.Time) *time.Time {
	switch {
	case at == nil || began == nil:
		return nil
	case begins.IsZero():
		return &time.Time{}
	}
	return new(shows.AddByClock(*begins, shows.DistanceByClock(*began, *at)))
}
