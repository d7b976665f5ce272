package notices

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// OpenBefore is how long before an event its waiting list ends, and the kept places are open to everybody.
const OpenBefore = 2 * time.Hour

const (
	// listPause is how often a list is looked at while people wait, in case a change is not reported.
	listPause = 10 * time.Second
	// allKept stands in place of the time since which an event is sold out, once the allotment has all places.
	allKept = -1
	// mostlyKept stands there while some special places are on sale.
	mostlyKept = -2
)

// list is the state of an event's waiting list.
type list struct {
	keeps     bool // the event has a list, or will have one when it is sold out
	soldOutAt int64
	kept      string // what keptFor returned when the allotment got the places; "" = the list has not begun
	hasPlain  bool   // plain places are on sale, so the event's page has no form for the list
}

// listEnds returns when an event's waiting list ends, or the zero time if the event has no date.
func listEnds(e *catalog.Event) time.Time {
	if e.StartsAt == nil {
		return time.Time{}
	}
	return e.StartsAt.Add(-OpenBefore)
}

func isListOver(e *catalog.Event) bool { return e.StartsAt != nil && !time.Now().Before(listEnds(e)) }

// HasList reports whether a waiting list keeps the places of an event once it is sold out.
func HasList(e *catalog.Event) bool {
	return e.Keep > 0 && !e.IsCancelled() && !e.HasClosed() && !isListOver(e) &&
		(len(e.TicketTypes) == 0 || len(e.Types(false)) > 0)
}

// mayReopen reports whether an event's sale has ended while there is still time for a list.
func mayReopen(e *catalog.Event) bool { return e.HasClosed() && !e.IsCancelled() && !isListOver(e) }

// keptFor returns a text that changes when the allotment has to be made again.
func keptFor(e *catalog.Event) string {
	return fmt.Sprint(e.Event.Chart, " ", listEnds(e).Unix())
}

// CartTime returns how long a cart of an event can last. The list begins that long after the event was sold out.
func CartTime(e *catalog.Event) time.Duration {
	return time.Duration(e.HoldTTLSeconds*(1+e.HoldExtensions)) * time.Second
}

// runList begins, serves and ends an event's waiting list. A key or a cluster that cannot do this must not keep other
// notices from being sent.
func (l *look) runList(ctx context.Context) error {
	if l.event.HasBallot { // it may have been saved since the stage was read
		l.stage = max(l.stage, ballotKeeps)
	}
	l.list.keeps = HasList(l.event)
	if !l.list.keeps && l.list.kept == "" && l.list.soldOutAt == 0 && l.stage == noBallot {
		return nil
	}

	err := l.advanceList(ctx)
	l.announceOffers() // also after an error, since some offers may have been made
	if code := client.CodeOf(err); code == client.CodeNotAllowed || code == client.CodeUpgradePending {
		l.Log.Error("the waiting list cannot keep places: the shop needs feature level 5, and the key of "+catalog.MakeKey,
			"event", l.event.Key(), "error", err)
		l.until(l.now.Add(time.Minute))
		return nil
	}
	return err
}

// advanceList tidies a waiting list, and then does what its event and its ballot's stage call for.
func (l *look) advanceList(ctx context.Context) error {
	if err := l.tidyLine(ctx); err != nil {
		return err
	}

	switch {
	case l.stage != noBallot && !l.event.HasBallot: // it was removed
		l.setStage(noBallot)
		l.list = list{}
		l.next = l.minPause()
		return l.openAllotment(ctx, l.event, catalog.Waiting)
	case l.stage == ballotKeeps && mayReopen(l.event):
		kept := keptFor(l.event)
		if l.list.kept == kept { // the places are kept only once, so that staff can open them
			return nil
		}
		isKept, err := l.keepUntilReopening(ctx, l.event)
		if err != nil {
			return err
		}
		if isKept {
			l.list.kept = kept
		}
		return nil
	case !l.list.keeps:
		return l.endList(ctx)
	}

	keep := l.keepPlaces
	if l.stage != noBallot {
		keep = l.keepForBallot
	}
	if err := keep(ctx); err != nil {
		return err
	}
	if l.list.kept == "" {
		return nil
	}

	err := l.serveLine(ctx)
	return errors.Join(err, l.openUnwanted(ctx))
}

// keepPlaces puts all open places into the allotment once the event has been sold out for a cart's time, and again
// after a change of its chart or date. If no cart has places, the first person in line does not wait for that time.
func (l *look) keepPlaces(ctx context.Context) error {
	if l.event.StartsAt != nil {
		l.until(listEnds(l.event))
	}
	open, special, err := l.readOpen(ctx, l.event)
	if err != nil {
		return err
	}
	l.list.hasPlain = open.Total.Free > 0 && special == nil
	switch {
	case l.list.hasPlain || open.Total.Sold == 0:
		l.list.soldOutAt = 0
	case l.list.soldOutAt == 0, l.list.soldOutAt == mostlyKept && special == nil:
		l.list.soldOutAt = l.now.UnixMilli()
	case l.list.soldOutAt == allKept && special != nil:
		l.list.soldOutAt = mostlyKept
	}
	isDue := l.list.kept != "" && l.list.kept != keptFor(l.event)
	if begins := time.UnixMilli(l.list.soldOutAt).Add(CartTime(l.event)); l.list.soldOutAt > 0 {
		isDue = isDue || !l.now.Before(begins)
		if !isDue && open.Total.Held == 0 {
			if isDue, err = l.IsAwaited(ctx, l.event.Key()); err != nil {
				return err
			}
		}
		if !isDue {
			l.until(begins)
		}
	}
	if !isDue {
		return nil
	}
	if err := l.allot(ctx, l.event, special); err != nil {
		return err
	}
	l.list = (list{keeps: true, soldOutAt: allKept, kept: keptFor(l.event)})
	if special != nil {
		l.list.soldOutAt = mostlyKept
	}
	return nil
}

// readOpen counts an event's open places. special has the free ones if all of them are special seats or whole tables,
// and is otherwise nil. For most people the event is then sold out.
func (n *Notify) readOpen(
	ctx context.Context, e *catalog.Event,
) (open *client.Availability, special *client.AllottedPlaces, err error) {
	open, err = n.Post.Tickets.Sale.Core.Availability(ctx, e.Key(), client.Strong())
	if err != nil {
		return open, nil, err
	}
	if open.Total.Free == 0 || !e.MayAllBeSpecial(open.Total.Free) {
		return open, nil, nil
	}
	free, err := n.Post.Tickets.Catalog.Vacancies(ctx, e, client.Strong())
	if err != nil {
		return open, nil, err
	}
	if free.Traits().Has(catalog.Plain) || len(free.Seats)+len(free.Tables) == 0 {
		return open, nil, nil
	}
	return open, placesOf(free), nil
}

// allot puts all open places of an event but the special ones into the allotment of its waiting list, whoever has them.
// The core opens the allotment in time, even if no shop runs.
//
// Meanwhile the special places are in an allotment that is released. So they are on sale wherever the shop is killed.
func (n *Notify) allot(ctx context.Context, e *catalog.Event, special *client.AllottedPlaces) error {
	const spared = catalog.Waiting + "-spared"
	core := n.Post.Tickets.Sale.Core
	_, err := core.PutAllotment(ctx, e.Key(), spared, client.AllotmentRequest{
		Remove: &client.AllottedPlaces{Where: &client.Where{}}, // what an earlier attempt has left
		Add:    special, ReleasesAt: &client.Moment{Time: time.Unix(1, 0)},
	})
	if err != nil {
		return err
	}
	all := []*client.Where{{}}
	if len(e.Areas) > 0 {
		all = append(all, &client.Where{})
		for i := range e.Areas {
			all[1].Areas = append(all[1].Areas, e.Areas[i].Key)
		}
	}
	for _, where := range all {
		request := client.AllotmentRequest{
			Add: &client.AllottedPlaces{Where: where}, ReleasesAt: &client.Moment{Time: listEnds(e)},
		}
		if _, err := core.PutAllotment(ctx, e.Key(), catalog.Waiting, request); err != nil {
			return err
		}
	}
	return n.openAllotment(ctx, e, spared)
}

// openAllotment deletes an allotment, if it exists.
func (n *Notify) openAllotment(ctx context.Context, e *catalog.Event, name string) error {
	err := n.Post.Tickets.Sale.Core.DeleteAllotment(ctx, e.Key(), name)
	if client.CodeOf(err) == client.CodeUnknownAllotment {
		return nil
	}
	return err
}

// endList opens the kept places to everybody. Open offers go on, unless the event is cancelled. Then a ballot keeps its
// places, since the event may be sold again before the next look.
func (l *look) endList(ctx context.Context) error {
	if l.event.IsCancelled() {
		if err := l.EndOffers(ctx, l.event.Key()); err != nil {
			return err
		}
		if l.stage != noBallot {
			return nil
		}
	}
	if l.list.kept != "" {
		if err := l.openAllotment(ctx, l.event, catalog.Waiting); err != nil {
			return err
		}
	}
	l.list = (list{})
	if l.stage == ballotServed { // the entries come first again if the list begins again
		l.setStage(ballotKeeps)
	}
	return nil
}

// KeepAgain gives a waiting list that has begun all open places of its event. A move opens the sold places, so call it
// after the move and before the sale goes on. It does nothing for other events.
func (n *Notify) KeepAgain(ctx context.Context, event string) error {
	var hasBegun bool
	err := n.Post.Store.QueryRowContext(ctx, `select exists (select 1 from watched_events where event = $1
		and case ballot when $2 then exists (select 1 from ballot_dates where event = $1) else kept != '' end)`,
		event, ballotKeeps).Scan(&hasBegun)
	if err != nil {
		return err
	}
	if !hasBegun {
		return nil
	}
	e, err := n.Post.Tickets.Catalog.Event(ctx, event, client.Strong())
	if err == nil && mayReopen(e) {
		_, err = n.keepUntilReopening(ctx, e)
	}
	if err != nil {
		return err
	}
	if !HasList(e) {
		return nil
	}
	if e.HasBallot {
		return n.allot(ctx, e, nil)
	}
	_, special, err := n.readOpen(ctx, e)
	if err != nil {
		return err
	}
	return n.allot(ctx, e, special)
}

// LookAt schedules a look at an event, or at all dates of a show, after a change that the cluster does not report.
func (n *Notify) LookAt(scope string) error {
	return n.Post.Store.ExecTx(lookAgainAt+` where event in (select cast($1 as text)
		union select scope from shows where date_of = $1) and `+ifLater, scope, jobs.Now())
}
