package sale

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// The orders of a cancelled event are cancelled by a job, a row of cancelled_events. It goes through them page by page,
// and stores how far it has come. It moves no money: [Sale.Follow] sees each changed order, and has its purchase
// settled, which refunds it.

const (
	// The job's steps.
	cancelOrders = "cancel_orders"
	giveUp       = "give_up" // checks once more that the event is not cancelled, and then fails

	// The core's states of a cancelled event and of a valid order.
	stateCancelled = "cancelled"
	stateConfirmed = "confirmed"

	ordersPerStep = 100

	// A job that finds its event not cancelled asks again after lookAgain, until cancelledWithin has passed since the
	// request. A later cancellation needs a request of its own.
	lookAgain       = 2 * time.Second
	cancelledWithin = time.Minute
)

// RefundEvent schedules the cancellation of all orders of an event. It happens only if the event itself is cancelled by
// that time. The money goes back as for any order that the box office cancels. Of several requests the earliest time
// counts, until KeepOrders. Each request begins with the first order again, since more may have been sold.
func RefundEvent(event string, at time.Time) func(*sql.Tx) error {
	// The column since is when the first request came, and stays unless that request was given up. The columns due and
	// created are those of the request that is due first. last_order and last_purchase say how far the job has come.
	return store.Statement(`insert into cancelled_events as c (event, step, due, created, since) values ($1, $2, $3, $4, $4)
		on conflict (event) do update set step = excluded.step, last_order = '', last_purchase = '',
		version = c.version + 1,
		since = case when c.since > 0 and c.step not in ($5, $6) then c.since else excluded.since end,
		due = case when c.due <= excluded.due then c.due else excluded.due end,
		created = case when c.due <= excluded.due then c.created else excluded.created end`,
		event, cancelOrders, at.UnixMilli(), jobs.Now(), giveUp, jobs.Failed)
}

// RefundAgain renews a request of RefundEvent that was given up, because the event was not cancelled when it was due.
// Call it after seeing the event cancelled. A request that is still waiting needs no help, since it reads the event
// again before it fails.
func RefundAgain(event string, at time.Time) func(*sql.Tx) error {
	return store.Statement(`update cancelled_events set step = $2, due = $3, created = $4, last_order = '', busy = 0,
		tries = 0, last_purchase = '', since = $4, version = version + 1 where event = $1 and step in ($5, $6)`,
		event, cancelOrders, at.UnixMilli(), jobs.Now(), giveUp, jobs.Failed)
}

// KeepOrders drops the requests of RefundEvent that were made up to the time until, so that the event's orders stay.
// until is a moment at which the event was not cancelled. If the event is cancelled again, the dropped request's
// earlier time no longer counts: the orders are cancelled at the time of the new request.
func KeepOrders(event string, until time.Time) func(*sql.Tx) error {
	return store.Statement(`update cancelled_events set step = $3, due = null, busy = 0, tries = 0, since = 0,
		version = version + 1 where event = $1 and created <= $2`, event, until.UnixMilli(), jobs.Done)
}

// CancelledEvents returns the queue of events whose orders are to be cancelled, for the caller to sweep.
func (s *Sale) CancelledEvents() *jobs.Queue {
	return &jobs.Queue{Store: s.Store, Table: "cancelled_events", Key: "event", Do: s.cancelOrders, Log: s.Log}
}

// cancelOrders is one step of the job. It first ends the add-ons, such as parking, that go with the event's tickets, a
// few purchases at a time. Then it cancels one page of orders in each step.
func (s *Sale) cancelOrders(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	var lastOrder, lastPurchase string
	var created int64 // when the cancellation was asked for, or asked for again
	err := s.Store.QueryRowContext(ctx, `select last_order, last_purchase, created from cancelled_events
		where event = $1`, t.ID).Scan(&lastOrder, &lastPurchase, &created)
	if err != nil {
		return jobs.Next{}, err
	}

	// The job is written before the event is cancelled, and staff may take a cancellation back. So each step asks the
	// core.
	event, err := s.Core.Event(ctx, t.ID, client.Strong())
	if client.CodeOf(err) == client.CodeUnknownEvent {
		return jobs.Next{Step: jobs.Done}, nil
	}
	if err != nil {
		return jobs.Next{}, err
	}
	if event.State != stateCancelled {
		return whileNotCancelled(t.Step, time.UnixMilli(created)), nil
	}
	if t.Step == giveUp { // it was cancelled at the last moment
		return jobs.Next{Step: cancelOrders}, nil
	}

	if lastOrder == "" { // no page of orders is noted as finished yet
		if lastPurchase, err = s.cancelAddOns(ctx, t.ID, lastPurchase); err != nil {
			return jobs.Next{}, err
		}
		if lastPurchase != "" { // more purchases may have add-ons, so the next step continues after this one
			keepLast := store.Statement(`update cancelled_events set last_purchase = $2 where event = $1`,
				t.ID, lastPurchase)
			return jobs.Next{Step: cancelOrders, Write: keepLast}, nil
		}
	}

	query := client.ListQuery{State: stateConfirmed, After: lastOrder, Limit: ordersPerStep}
	page, err := s.Core.Orders(ctx, t.ID, query)
	if err != nil {
		return jobs.Next{}, err
	}
	if page.Revision < event.Revision { // a node that does not know the last orders yet
		return jobs.Next{Wait: time.Second}, nil
	}
	return s.cancelPage(ctx, t.ID, page)
}

// whileNotCancelled returns what follows a step of the job that finds its event not cancelled.
func whileNotCancelled(step string, requestedAt time.Time) jobs.Next {
	switch {
	case step == giveUp:
		return jobs.Next{Step: jobs.Failed}
	case time.Since(requestedAt) > cancelledWithin:
		return jobs.Next{Step: giveUp}
	}
	return jobs.Next{Wait: lookAgain} // the event is about to be cancelled, or the cancellation was undone
}

// cancelPage cancels the orders of a page.
func (s *Sale) cancelPage(ctx context.Context, event string, page *client.OrderPage) (jobs.Next, error) {
	for i := range page.Orders {
		order := page.Orders[i].Order
		_, err := s.Core.CancelOrder(ctx, event, order)
		if IsRefusal(err) { // one order must not keep all others waiting
			s.Log.Warn("an order of a cancelled event could not be cancelled", "event", event, "order", order, "error", err)
		} else if err != nil {
			return jobs.Next{}, err
		}
	}

	if page.Next == "" {
		return s.endCancellation(ctx, event)
	}
	keepLast := store.Statement(`update cancelled_events set last_order = $2 where event = $1`, event, page.Next)
	return jobs.Next{Step: cancelOrders, Write: keepLast}, nil
}

// endCancellation ends the job once the shop's copy says that the event is cancelled. A purchase may be settled at any
// moment, and then calls isCalledOff. Until the copy has caught up, isCalledOff knows of the cancellation only because
// this job has not ended.
func (s *Sale) endCancellation(ctx context.Context, event string) (jobs.Next, error) {
	if err := s.Copier.Await(ctx, event); err != nil {
		return jobs.Next{}, fmt.Errorf("waiting for the copy of the cancelled event: %w", err)
	}

	return jobs.Next{Step: jobs.Done, Write: wakeReservationsOf(event)}, nil
}

// CancelledSince returns when the cancellation of an event's orders was first asked for, in milliseconds; 0 = never.
func (s *Sale) CancelledSince(ctx context.Context, event string) (since int64, _ error) {
	err := s.Store.QueryRowContext(ctx, `select case since when 0 then created else since end from cancelled_events
		where event = $1`, event).Scan(&since)
	return since, store.Optional(err)
}

// HasGuestsInside reports whether anybody is checked in at an event.
func (s *Sale) HasGuestsInside(ctx context.Context, event string) (has bool, _ error) {
	err := s.Store.QueryRowContext(ctx, `select exists (select 1 from admissions where event = $1 and left_at is null)`,
		event).Scan(&has)
	return has, err
}
