package recovery

import (
	"context"
	"database/sql"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// This file reads what the shop's copy knows of events, and finds the events that a restored cluster lacks or has in an
// older state.

const stateCancelled = "cancelled"

// retirableAfter is how long after its end an event can be retired at the earliest, that is, removed from the cluster
// as routine. So it is no loss if the cluster lacks such an old event, even if a restored database still has it.
const retirableAfter = 30 * 24 * time.Hour

// copiedEvent is an event as the shop's copy knows it. If the copy has only its orders, then chart, state, currency and
// begins are empty.
type copiedEvent struct {
	key, chart, state, currency string
	begins                      sql.Null[salesdb.Time]
	lasts                       time.Duration
	hasTickets                  bool // that are valid
}

// isOverFor reports whether the event ended at least so long ago. An event without a date never ends.
func (e *copiedEvent) isOverFor(long time.Duration) bool {
	return e.begins.Valid && time.Since(e.begins.V.Time) >= e.lasts+long
}

// hasEnded reports whether the event is over.
func (e *copiedEvent) hasEnded() bool { return e.isOverFor(0) }

// hasOtherDate reports whether the event begins at another time in the cluster than in the copy.
func (e *copiedEvent) hasOtherDate(inCluster *client.Event) bool {
	return e.begins.Valid && beginningOf(inCluster) != e.begins.V.UnixMilli()
}

// differsFrom reports whether the event has another chart, cancellation or date in the cluster than in the copy.
func (e *copiedEvent) differsFrom(inCluster *client.Event) bool {
	if e.state == "" { // the copy has no settings to compare
		return false
	}
	isCancelledOnOneSide := (inCluster.State == stateCancelled) != (e.state == stateCancelled)
	return inCluster.Chart != e.chart || isCancelledOnOneSide || e.hasOtherDate(inCluster)
}

// isAtStake reports whether it would be a loss if the cluster lacked the event: it has valid tickets, and is too recent
// to have been retired.
func (e *copiedEvent) isAtStake() bool { return e.hasTickets && !e.isOverFor(retirableAfter) }

// copiedKeys returns the keys of the copy's events that are not deleted. Orders can be copied before their event, so it
// also takes the events of the orders. It runs at each start of a shop, so it does not scan them: the recursive query
// reads one entry of their index for each event.
func copiedKeys(ctx context.Context, s *sale.Sale) ([]string, error) {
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
func copiedEvents(ctx context.Context, s *sale.Sale) ([]*copiedEvent, error) {
	keys, err := copiedKeys(ctx, s)
	if err != nil {
		return nil, err
	}
	return readEvents(ctx, s, keys)
}

// readEvents reads some events of the copy.
func readEvents(ctx context.Context, s *sale.Sale, keys []string) ([]*copiedEvent, error) {
	var all []*copiedEvent
	for _, key := range keys {
		show, err := shows.Tables{Store: s.Store}.ShowOf(ctx, key)
		if err != nil {
			return nil, err
		}

		e := &copiedEvent{key: key, lasts: show.Lasts}
		err = s.Store.QueryRowContext(ctx, `select chart, state, currency, starts_at from events where event = $1`, key).
			Scan(&e.chart, &e.state, &e.currency, &e.begins)
		if store.Optional(err) != nil { // the event has no row if only its orders were copied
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
func countValid(ctx context.Context, s *sale.Sale, event string) (count int, err error) {
	err = s.Store.QueryRowContext(ctx, `select count(*) from tickets where event = $1 and cancelled_at is null`, event).
		Scan(&count)
	return count, err
}

// compareEvents finds the events of the copy that an older cluster lacks, or has in an older state. A missing event is
// a loss if it has valid tickets and cannot have been retired. If the cluster has no event of the shop at all, it may
// be the wrong cluster, and every missing event is a loss.
func (r *Recovery) compareEvents(ctx context.Context) error {
	if !r.IsClusterOlder {
		return nil
	}

	mayBeWrongCluster := !slices.ContainsFunc(r.copied, func(e *copiedEvent) bool { return r.events[e.key] != nil })
	for _, e := range r.copied {
		if !r.visible.Has(e.key) { // the shop's API key cannot see it; checkKey has found that it is not at stake
			continue
		}
		if inCluster := r.events[e.key]; inCluster != nil {
			if e.differsFrom(inCluster) {
				r.OlderEvents = append(r.OlderEvents, e.key)
			}
			continue
		}

		if err := checkMissing(ctx, r.sale, e.key); err != nil {
			return err
		}
		r.deleted = append(r.deleted, e.key)
		if !e.isOverFor(24 * time.Hour) { // it is still ahead, or has ended within a day
			r.LostEvents = append(r.LostEvents, e.key)
		}
		if mayBeWrongCluster || e.isAtStake() {
			tickets, err := countValid(ctx, r.sale, e.key)
			if err != nil {
				return err
			}
			r.Losses = append(r.Losses, Loss{Event: e.key, Tickets: tickets, Why: lossMissing})
		}
	}
	return nil
}
