package sale

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/httpapi/client"
)

// This file works out the deadline of a reservation, which is a cart that staff keep for a customer. The deadline is
// never after the beginning of its first performance, and moves with that performance. The lead is the time from the
// deadline to that beginning. Times are in milliseconds, and a beginning of 0 means that no event has a date.

const (
	// usualLead is how long before its first performance a reservation usually ends.
	usualLead = 30 * time.Minute
	// followedLead is the longest lead with which a deadline moves when its performance does. An earlier deadline is
	// taken to be a day that was agreed with the customer, and stays.
	followedLead = 24 * time.Hour
	// A reservation of events without a date lasts for usualUndated, and at most for maxUndatedTime.
	usualUndated   = 7 * 24 * time.Hour
	maxUndatedTime = 366 * 24 * time.Hour
)

// Errors about the deadline of a reservation.
var (
	ErrDeadlinePassed = errors.New("sale: the deadline has passed")
	ErrDeadlineLate   = errors.New("sale: the deadline is after the beginning, or too far away")
	ErrBegun          = errors.New("sale: the performance has begun, or is cancelled")
	ErrEarlierDate    = errors.New("sale: an earlier performance would shorten the reservation")
)

// schedule is what the core says of a purchase's events now.
type schedule struct {
	begins       int64    // when the first performance begins that is not in off
	off          []string // the events that are deleted, or cancelled for good
	isCancelling bool     // an event is cancelled, and staff can still undo that
}

// readSchedule reads the events of a purchase. The beginnings of add-ons (IsExtra) and of events that only accompany
// others (IsBeside) do not count, since a car park may open hours before its performance.
func (s *Sale) readSchedule(ctx context.Context, p *Purchase) (dates schedule, _ error) {
	for _, l := range p.Lines {
		for _, key := range l.Events() {
			e, err := s.Core.Event(ctx, key, client.Strong())
			if client.CodeOf(err) == client.CodeUnknownEvent {
				dates.off = append(dates.off, key)
				continue
			}
			if err != nil {
				return dates, err
			}

			if e.State == stateCancelled {
				isFinal, err := s.isCancellationFinal(ctx, key)
				if err != nil {
					return dates, err
				}
				if isFinal {
					dates.off = append(dates.off, key)
					continue
				}
				dates.isCancelling = true
			}

			if e.StartsAt != nil && !l.IsExtra && !l.IsBeside {
				dates.addBeginning(startMillis(e.StartsAt))
			}
		}
	}
	return dates, nil
}

// addBeginning makes a performance the first of the schedule, unless it has an earlier one.
func (s *schedule) addBeginning(begins int64) {
	if s.begins == 0 || begins < s.begins {
		s.begins = begins
	}
}

// isCancellationFinal reports whether staff can no longer undo the cancellation of an event. They can until its orders
// are cancelled. A job in cancelled_events does that, and its column due is null once it has no more to do.
func (s *Sale) isCancellationFinal(ctx context.Context, event string) (isFinal bool, err error) {
	err = s.Store.QueryRowContext(ctx, `select not exists (select 1 from cancelled_events
		where event = $1 and due is not null)`, event).Scan(&isFinal)
	return isFinal, err
}

// DeadlineFor checks the deadline that staff want for a cart; 0 = the usual one. It returns the deadline, and when the
// first performance begins; 0 = none has a date. It also returns both if it refuses the deadline, so that a form can
// show it.
func (s *Sale) DeadlineFor(ctx context.Context, p *Purchase, wanted int64) (until, begins int64, _ error) {
	dates, err := s.readSchedule(ctx, p)
	if err != nil {
		return 0, 0, err
	}

	now := jobs.Now()
	until = cmp.Or(wanted, usualDeadline(dates.begins, now))
	switch {
	case dates.isCancelling || len(dates.off) > 0 || (dates.begins != 0 && dates.begins <= now):
		err = ErrBegun
	case until <= now:
		err = ErrDeadlinePassed
	case until > cmp.Or(dates.begins, now+maxUndatedTime.Milliseconds()):
		err = ErrDeadlineLate
	}
	return until, dates.begins, err
}

// usualDeadline returns the deadline that applies if staff name none: usualLead before the beginning. If that would
// leave less than a cart's usual time, the places are kept until the beginning itself.
func usualDeadline(begins, now int64) int64 {
	if begins == 0 {
		return now + usualUndated.Milliseconds()
	}
	if until := begins - usualLead.Milliseconds(); until > now+cartTime.Milliseconds() {
		return until
	}
	return begins
}

// fitDeadline fits the deadline of a reservation to the beginning that its first performance has now.
func (p *Purchase) fitDeadline(begins, now int64) {
	// A deadline shortly before the old beginning keeps its distance from the new beginning.
	// reservedFor is the beginning as it was when the deadline was set.
	if lead := p.reservedFor - p.ReservedUntil; p.reservedFor != 0 && lead <= followedLead.Milliseconds() {
		p.ReservedUntil = begins - lead
		if p.ReservedUntil <= now {
			p.ReservedUntil = usualDeadline(begins, now)
		}
	}

	// No deadline is after the beginning, not even an agreed day.
	if p.ReservedUntil > begins {
		p.ReservedUntil = usualDeadline(begins, now)
	}
	p.reservedFor = begins
}

// checkAddition returns an error if a till may not put the line l into a reservation in place of the lines old. The
// seats that were promised to the customer must stay, so only lines that the till has just chosen (they have AtCounter)
// may be replaced. And the new line must not begin so early that the deadline would have to be earlier.
func (s *Sale) checkAddition(ctx context.Context, p *Purchase, old []*Line, l *Line) error {
	if !p.IsReserved() {
		return nil
	}
	if slices.ContainsFunc(old, func(o *Line) bool { return o.AtCounter == "" }) {
		return ErrReserved
	}

	added, err := s.readSchedule(ctx, &Purchase{Lines: []*Line{l}})
	if err != nil {
		return err
	}
	// The addition must not begin before the reservation's first performance, or, if that has no date, before the
	// deadline.
	if added.begins != 0 && added.begins < cmp.Or(p.reservedFor, p.ReservedUntil) {
		return ErrEarlierDate
	}
	return nil
}
