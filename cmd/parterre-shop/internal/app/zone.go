package app

import (
	"context"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
)

// maxShiftsLogged is how many events the warning about a new time zone names.
const maxShiftsLogged = 10

const shiftAdvice = "the time zone has changed, so coming performances are shown at another time of day. If their " +
	"earlier times are right, go back to the earlier --time-zone, and enter their own time zone on their page Times " +
	"before you change it again. If you have just gone back, ignore this"

// checkZone compares the shop's time zone with the one that it has last used. Only a change needs the cluster, and is
// checked in the background. A failure does not keep the shop from selling, and the next start tries again.
func (r *running) checkZone(ctx context.Context) {
	report := func(err error) {
		if err != nil && ctx.Err() == nil {
			r.Log.Warn("the shop could not check whether a new --time-zone shifts performances", "error", err)
		}
	}

	first := r.editions.Now()
	last, err := shopsettings.LastZone(ctx, r.db)
	if err != nil {
		report(err)
		return
	}

	switch now := first.choices.zone.String(); {
	case last == "":
		report(shopsettings.NoteZone(r.db, now))
	case last != now:
		r.startOnce(ctx, "checking the time zone", func(ctx context.Context) { report(r.warnOfShifts(ctx, first, last)) })
	}
}

// warnOfShifts logs the events that an edition shows at another time than the last zone did, and notes the new zone.
func (r *running) warnOfShifts(ctx context.Context, e *Edition, last string) error {
	before, err := time.LoadLocation(last)
	if err != nil {
		return err
	}
	events, err := e.Catalog.Coming(ctx)
	if err != nil {
		return err
	}

	var shifted []string
	for _, event := range events {
		if event.IsShifted(before, e.choices.zone) {
			shifted = append(shifted, event.Key())
		}
	}
	if len(shifted) > 0 {
		r.Log.Warn(shiftAdvice, "before", last, "now", e.choices.zone.String(), "performances", len(shifted),
			"first", shifted[:min(len(shifted), maxShiftsLogged)])
	}

	return shopsettings.NoteZone(r.db, e.choices.zone.String())
}
