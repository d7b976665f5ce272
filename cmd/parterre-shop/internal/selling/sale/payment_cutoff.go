package sale

import (
	"context"
	"errors"
	"math"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/httpapi/client"
)

// This file works out the cutoff of a purchase: the moment at which admission to its earliest performance ends. After
// that, nobody can pay for it online. The core sells a hold whatever the date of its event, so the shop checks the
// cutoff itself: before it opens a payment, and again before it takes the money.

// ReasonEventOver says that a performance was over before the purchase was paid.
const ReasonEventOver = "event_over"

// ErrEventOver says that a cart gets no link for paying, since one of its performances is over or cancelled.
var ErrEventOver = errors.New("sale: the performance is over or cancelled")

// cutoff is the moment after which a purchase cannot be paid, because of one of its lines.
type cutoff struct {
	atMillis int64
	line     *Line
	reason   string
}

func (c cutoff) hasPassed() bool { return c.atMillis <= jobs.Now() }

// cutoffOf returns when the first performance of a purchase is over, as the events are now. Add-ons do not count,
// since a car park may open hours before its performance.
func (s *Sale) cutoffOf(ctx context.Context, p *Purchase) (cutoff, error) {
	var options []client.Option
	if p.Request.ByStaff { // buyers' carts use the cached event, so that a rush costs the cluster no strong reads
		options = append(options, client.Strong())
	}

	// No cutoff, unless a performance has a date.
	first := cutoff{atMillis: math.MaxInt64}
	for _, l := range p.Chosen() {
		for _, key := range l.Events() {
			event, err := s.Catalog.Event(ctx, key, options...)
			switch {
			case client.CodeOf(err) == client.CodeUnknownEvent: // the core refuses the sale
			case err != nil:
				return first, err
			case event.IsCancelled():
				// A purchase by staff ends at once: atMillis stays 0, which has always passed. But a subscription that
				// is held as a group (Season.Hold) goes on, since the core leaves the cancelled event out of it.
				if p.Request.ByStaff && l.Season.Hold == "" {
					return cutoff{line: l, reason: client.CodeEventCancelled}, nil
				}
			case event.StartsAt != nil && event.LastAdmission().UnixMilli() < first.atMillis:
				first = cutoff{atMillis: event.LastAdmission().UnixMilli(), line: l, reason: ReasonEventOver}
			}
		}
	}
	return first, nil
}

// mayBeSoldAlready reports whether a purchase whose row says "unpaid" may in truth be sold, because the row comes from
// an older backup. Its buyer may then have used the tickets, so the end of the performance is no reason for a refund.
func (s *Sale) mayBeSoldAlready(ctx context.Context, p *Purchase, money *pay.Payment) (bool, error) {
	if money.State != pay.Paid {
		return false, nil
	}
	if p.doubted > 0 { // a recovery has marked it as uncertain
		return true, nil
	}

	_, err := s.Core.Order(ctx, p.Lines[0].Event, p.Lines[0].Hold, client.Strong())
	if IsRefusal(err) { // the core has no such order
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, nil
}

// awaitLink handles a purchase for which staff have sent the buyer a link for paying, and which is not paid yet. It
// schedules the next read of the payment. If a performance was moved or cancelled, it shortens or ends the time to pay.
func (s *Sale) awaitLink(ctx context.Context, p *Purchase) (jobs.Next, error) {
	deadline, err := s.cutoffOf(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if deadline.hasPassed() {
		return p.undoFor(deadline.line, deadline.reason), nil
	}

	p.PayUntil = min(p.PayUntil, deadline.atMillis)
	next := s.lookAgain(p, Pay)
	next.Update = withStep(`pay_until = $8`, p.PayUntil) // $1 to $7 belong to the statement that writes the step
	return next, nil
}

// RefreshLink shortens or ends a purchase's link for paying if a performance was moved or cancelled, and returns the
// purchase as it is afterwards. A purchase without such a link is returned unchanged.
func (s *Sale) RefreshLink(ctx context.Context, p *Purchase) (*Purchase, error) {
	if p.Step != Pay || !p.Request.ByStaff {
		return p, nil
	}

	deadline, err := s.cutoffOf(ctx, p)
	if err != nil {
		return p, err
	}
	if deadline.atMillis >= p.PayUntil && !deadline.hasPassed() {
		return p, nil
	}

	// The step Pay shortens or ends the link: see awaitLink.
	if err := s.LookAtPayment(ctx, p.ID); err != nil {
		return nil, err
	}
	return s.Find(ctx, p.ID)
}

// isAnyOver reports whether the performance of any of some tickets was over at a moment.
func (s *Sale) isAnyOver(ctx context.Context, tickets []Ticket, atMillis int64) (bool, error) {
	isRead := map[string]bool{}
	for i := range tickets {
		key := tickets[i].Event
		if isRead[key] {
			continue
		}
		isRead[key] = true

		event, err := s.Catalog.Event(ctx, key, client.Strong())
		if err != nil {
			return false, err
		}
		if event.StartsAt != nil && event.LastAdmission().UnixMilli() <= atMillis {
			return true, nil
		}
	}
	return false, nil
}
