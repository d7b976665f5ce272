package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// retirableAfter is how long after its end an event can be retired at the earliest. A database from a backup may not
// know that it was.
const retirableAfter = 30 * 24 * time.Hour

// copiedEvent is an event as the shop's copy knows it. If the copy has only its orders, it has no settings.
type copiedEvent struct {
	key, chart, state, currency string
	begins                      sql.Null[salesdb.Time]
	lasts                       time.Duration
	hasTickets                  bool // that are valid
}

func (e *copiedEvent) isOverFor(long time.Duration) bool {
	return e.begins.Valid && time.Since(e.begins.V.Time) >= e.lasts+long
}

func (e *copiedEvent) hasOtherDate(now *client.Event) bool {
	return e.begins.Valid && startOf(now.StartsAt) != e.begins.V.UnixMilli()
}

// isAtStake reports whether the event has valid tickets, and cannot have been retired.
func (e *copiedEvent) isAtStake() bool { return e.hasTickets && !e.isOverFor(retirableAfter) }

// copiedKeys returns the keys of the copy's events that are not deleted. Orders can come before their event, so it also
// skips through their index, from one event to the next.
func (s *Sale) copiedKeys(ctx context.Context) ([]string, error) {
	return s.Store.Texts(ctx, `with recursive with_orders (event) as (
			select min(event) from orders
			union all select (select min(event) from orders where event > with_orders.event)
			from with_orders where event is not null
		) select event from events where state != 'deleted'
		union select event from with_orders
		where event is not null and not exists (select 1 from events e where e.event = with_orders.event)
		order by event`)
}

// copiedEvents returns the events of the copy that are not deleted.
func (s *Sale) copiedEvents(ctx context.Context) ([]*copiedEvent, error) {
	keys, err := s.copiedKeys(ctx)
	if err != nil {
		return nil, err
	}
	return s.readEvents(ctx, keys)
}

// readEvents reads some events of the copy.
func (s *Sale) readEvents(ctx context.Context, keys []string) ([]*copiedEvent, error) {
	var all []*copiedEvent
	for _, key := range keys {
		show, err := shows.Tables{Store: s.Store}.ShowOf(ctx, key)
		if err != nil {
			return nil, err
		}
		e := &copiedEvent{key: key, lasts: show.Lasts}
		err = s.Store.QueryRowContext(ctx, `select chart, state, currency, starts_at from events where event = $1`, key).
			Scan(&e.chart, &e.state, &e.currency, &e.begins)
		if store.Optional(err) != nil {
			return nil, err
		}
		err = s.Store.QueryRowContext(ctx, `select exists (select 1 from tickets
			where event = $1 and cancelled_at is null)`, key).Scan(&e.hasTickets)
		if err != nil {
			return nil, err
		}
		all = append(all, e)
	}
	return all, nil
}

// countValid counts the valid tickets that the copy has for an event.
func (s *Sale) countValid(ctx context.Context, event string) (count int, err error) {
	err = s.Store.QueryRowContext(ctx, `select count(*) from tickets where event = $1 and cancelled_at is null`, event).
		Scan(&count)
	return count, err
}

// checkMissing returns an error unless the cluster confirms that it lacks an event which it has not listed.
func (s *Sale) checkMissing(ctx context.Context, event string) error {
	_, err := s.Core.Event(ctx, event, client.Strong())
	if client.CodeOf(err) == client.CodeUnknownEvent {
		return nil
	}
	return cmp.Or(err, errors.New("a node does not list all events yet: wait until all nodes are ready"))
}

// preview shows inspect all that is not copied yet. The feed's positions do not reveal every other cluster, so it also
// looks for missing events that the feed does not know as deleted. It returns salesdb.ErrOtherHistory if the cluster
// never had such an event, or is empty while the event is to come. Otherwise it returns their keys: the feed may have
// dropped their deletion.
func (s *Sale) preview(
	ctx context.Context, inspect func(context.Context, []client.Metadata) error,
) (unexplained []string, _ error) {
	copier := s.copier(inspect)
	if err := copier.Preview(ctx); err != nil {
		return nil, err
	}
	missing, isClusterEmpty, err := s.missingEvents(ctx)
	if err != nil || len(missing) == 0 {
		return nil, err
	}
	inFeed, isFeedComplete, err := copier.EventsInFeed(ctx)
	if err != nil {
		return nil, err
	}
	for _, e := range missing {
		if inFeed[e.key] { // this cluster had the event, so it has deleted it
			continue
		}
		if err := s.checkMissing(ctx, e.key); err != nil {
			return nil, err
		}
		if isFeedComplete || isClusterEmpty && !e.isOverFor(0) {
			return nil, salesdb.ErrOtherHistory
		}
		unexplained = append(unexplained, e.key)
	}
	return unexplained, nil
}

// missingEvents returns the events with valid tickets that the cluster does not list, although the shop's key may see
// them and they cannot have been retired. It runs at each start of a shop, so it reads nothing of the listed events.
func (s *Sale) missingEvents(ctx context.Context) (missing []*copiedEvent, isClusterEmpty bool, _ error) {
	keys, err := s.copiedKeys(ctx)
	if err != nil {
		return nil, false, err
	}
	isListed := map[string]bool{}
	for e, err := range s.Core.AllEvents(ctx) {
		if err != nil {
			return nil, false, err
		}
		isListed[e.Event] = true
	}
	_, visible, err := s.ownKey(ctx)
	if err != nil {
		return nil, false, err
	}
	keys = slices.DeleteFunc(keys, func(key string) bool { return isListed[key] || !visible.Has(key) })
	unlisted, err := s.readEvents(ctx, keys)
	missing = slices.DeleteFunc(unlisted, func(e *copiedEvent) bool { return !e.isAtStake() })
	return missing, len(isListed) == 0, err
}

// ownKey returns the name of the shop's key, and the events that it sees.
func (s *Sale) ownKey(ctx context.Context) (name string, visible scope.Names, _ error) {
	me, err := s.Core.Me(ctx)
	if client.CodeOf(err) == client.CodeKeyRequired { // the cluster needs no key
		return "", nil, nil
	}
	if err != nil {
		return "", nil, err
	}
	return me.Key, scope.Names(me.Events), nil
}

// explainUnknownKey returns the error for a node that does not know the shop's key. Such a node lists no events, so the
// error names all that are at stake.
func (s *Sale) explainUnknownKey(ctx context.Context) error {
	copied, err := s.copiedEvents(ctx)
	if err != nil {
		return err
	}
	var atStake strings.Builder
	for _, e := range copied {
		if !e.isAtStake() {
			continue
		}
		tickets, err := s.countValid(ctx, e.key)
		if err != nil {
			return err
		}
		fmt.Fprintf(&atStake, "The event %s may be missing in the cluster. Tickets at stake: %d\n", e.key, tickets)
	}
	return fmt.Errorf("the node does not know the shop's key (%s), so it may be empty or not restored. "+
		"Nothing was changed.\n%sCheck --endpoints, and that the cluster's restore has succeeded.\n"+
		"Make a new key only if this one was revoked, or is newer than the cluster's backup. "+
		"See docs/how-to/shop/recover.md", client.CodeKeyUnknown, &atStake)
}

// checkKey returns an error if the shop's key cannot see events with valid tickets, which would look lost.
func (r *Recovery) checkKey(ctx context.Context) error {
	name, visible, err := r.sale.ownKey(ctx)
	if err != nil {
		return err
	}
	r.visible = visible
	var hidden []string
	for _, e := range r.copied {
		if !r.visible.Has(e.key) && e.isAtStake() {
			hidden = append(hidden, e.key)
		}
	}
	for _, kept := range r.records {
		for _, l := range kept.Lines {
			if l != nil && !r.visible.Has(l.Event) && !slices.Contains(hidden, l.Event) {
				hidden = append(hidden, l.Event)
			}
		}
	}
	if len(hidden) > 0 {
		return fmt.Errorf("the key %s cannot see the events %q, which have tickets. Nothing was changed: "+
			"use a key that sees all events of this shop", name, hidden)
	}
	return nil
}

// compareEvents finds the events of the copy that an older cluster lacks, or has in an older state. A missing event is
// a loss if it has valid tickets and cannot have been retired, or if the cluster has no event of the shop at all.
func (r *Recovery) compareEvents(ctx context.Context) error {
	if !r.IsClusterOlder {
		return nil
	}
	hasAny := slices.ContainsFunc(r.copied, func(e *copiedEvent) bool { return r.events[e.key] != nil })
	for _, was := range r.copied {
		switch e := r.events[was.key]; {
		case !r.visible.Has(was.key): // checkKey has found nothing at stake
		case e == nil:
			if err := r.sale.checkMissing(ctx, was.key); err != nil {
				return err
			}
			r.deleted = append(r.deleted, was.key)
			if !was.isOverFor(24 * time.Hour) {
				r.LostEvents = append(r.LostEvents, was.key)
			}
			if !hasAny || was.isAtStake() {
				tickets, err := r.sale.countValid(ctx, was.key)
				if err != nil {
					return err
				}
				r.Losses = append(r.Losses, Loss{was.key, tickets, lossMissing})
			}
		case was.state == "": // there are no settings to compare
		case e.Chart != was.chart, (e.State == stateCancelled) != (was.state == stateCancelled), was.hasOtherDate(e):
			r.OlderEvents = append(r.OlderEvents, was.key)
		}
	}
	return nil
}
