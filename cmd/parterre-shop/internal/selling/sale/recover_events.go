package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// retirableAfter is how long after its end an event can be retired at the earliest. A database from a backup may not
// know that it was.
const retirableAfter = 30 * 24 * time.Hour

// copiedEvent is an event as the shop's copy knows it. If the copy has only its orders, it has only key and tickets.
type copiedEvent struct {
	key, chart, state, currency string
	begins                      sql.Null[salesdb.Time]
	lasts                       time.Duration
	tickets                     int // that are valid
}

func (e *copiedEvent) isOverFor(long time.Duration) bool {
	return e.begins.Valid && time.Since(e.begins.V.Time) >= e.lasts+long
}

func (e *copiedEvent) hasOtherDate(now *client.Event) bool {
	return e.begins.Valid && startOf(now.StartsAt) != e.begins.V.UnixMilli()
}

// copiedEvents returns the events of the copy that are not deleted.
func (s *Sale) copiedEvents(ctx context.Context) ([]*copiedEvent, error) {
	var all []*copiedEvent
	for scan := range s.Store.Rows(ctx, `select k.event, coalesce(e.chart, ''), coalesce(e.state, ''),
		coalesce(e.currency, ''), e.starts_at,
		(select count(*) from tickets t where t.event = k.event and t.cancelled_at is null)
		from (select event from events union select event from orders) k left join events e on e.event = k.event
		where coalesce(e.state, '') != 'deleted' order by k.event`) {
		e := &copiedEvent{}
		if err := scan(&e.key, &e.chart, &e.state, &e.currency, &e.begins, &e.tickets); err != nil {
			return nil, err
		}
		all = append(all, e)
	}
	for _, e := range all {
		show, err := shows.Tables{Store: s.Store}.ShowOf(ctx, e.key)
		if err != nil {
			return nil, err
		}
		e.lasts = show.Lasts
	}
	return all, nil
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
// them and they cannot have been retired.
func (s *Sale) missingEvents(ctx context.Context) (missing []*copiedEvent, isClusterEmpty bool, _ error) {
	copied, err := s.copiedEvents(ctx)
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
	for _, e := range copied {
		if !isListed[e.key] && visible.Has(e.key) && e.tickets > 0 && !e.isOverFor(retirableAfter) {
			missing = append(missing, e)
		}
	}
	return missing, len(isListed) == 0, nil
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

// checkKey returns an error if the shop's key cannot see events with valid tickets, which would look lost.
func (r *Recovery) checkKey(ctx context.Context) error {
	name, visible, err := r.sale.ownKey(ctx)
	if err != nil {
		return err
	}
	r.visible = visible
	var hidden []string
	for _, e := range r.copied {
		if !r.visible.Has(e.key) && e.tickets > 0 && !e.isOverFor(retirableAfter) {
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
			if !hasAny || was.tickets > 0 && !was.isOverFor(retirableAfter) {
				r.Losses = append(r.Losses, Loss{was.key, was.tickets, lossMissing})
			}
		case was.state == "": // there are no settings to compare
		case e.Chart != was.chart, (e.State == stateCancelled) != (was.state == stateCancelled), was.hasOtherDate(e):
			r.OlderEvents = append(r.OlderEvents, was.key)
		}
	}
	return nil
}
