package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/httpapi/client"
)

// This file works out when an invoice is due, when its buyer is reminded, and when the shop stops waiting for the bank
// transfer. The due day depends on when the event begins, and moves if the event does. A parameter named start is that
// time, or nil if the event has no date.

// The terms of an invoice, in days.
const (
	daysToPay       = 14
	daysBeforeEvent = 3 // an invoice is due at least this long before its event
	daysToRemind    = 3 // the reminder comes this long before the due day
	daysMore        = 7 // staff who give more time add at least this, unless the event is nearer
	// workingDaysOfGrace is how long after the due day places are cancelled, since banks and their files are slow.
	workingDaysOfGrace = 3
	// workingDaysToArrive is how long it takes until a transfer is on the account, and staff have read the bank's file.
	workingDaysToArrive = 2
)

// local returns a time in the zone in which the days of invoices end.
func (s *Sale) local(milliseconds int64) time.Time {
	return time.UnixMilli(milliseconds).In(cmp.Or(s.Zone, time.UTC))
}

// lastSecond returns the last second of a time's day.
func lastSecond(at time.Time) time.Time {
	year, month, day := at.Date()
	return time.Date(year, month, day+1, 0, 0, -1, 0, at.Location()) // one second before the next midnight
}

// beforeEvent returns a day, or the day some days before an event if that is earlier.
func beforeEvent(day time.Time, start *time.Time, days int) time.Time {
	if start != nil {
		if latest := start.In(day.Location()).AddDate(0, 0, -days); latest.Before(day) {
			return latest
		}
	}
	return day
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// dueDay returns the last second of the day on which an invoice is due.
func dueDay(now time.Time, start *time.Time) time.Time {
	day := beforeEvent(now.AddDate(0, 0, daysToPay), start, daysBeforeEvent)
	return lastSecond(later(now, day))
}

// dueDayAfterMove returns when an invoice is due after its event has moved. due is its due day so far.
//
// If the event is put off, the buyer gets back the time to pay that its old date had cut off. If the event comes
// earlier, the due day may come earlier, too, but by no more days than the event has moved. So extra time that staff
// have given is kept. The day never moves into the past.
func dueDayAfterMove(now, writtenAt, due time.Time, oldStart, newStart *time.Time) time.Time {
	isPutOff := newStart == nil || (oldStart != nil && newStart.After(*oldStart))
	if isPutOff {
		if uncut := dueDay(writtenAt, newStart); uncut.After(due) {
			return later(uncut, lastSecond(now))
		}
		return due
	}

	// If staff have let the due day come closer to the event than usual, it may stay that close.
	days := daysBeforeEvent
	if oldStart != nil {
		const day = 24 * time.Hour
		endOfEventDay := lastSecond(oldStart.In(due.Location()))
		daysFromDueToEvent := int(endOfEventDay.Sub(due).Round(day) / day) // rounded, as the clocks may change between
		days = min(days, daysFromDueToEvent)
	}
	if earlier := lastSecond(later(now, beforeEvent(due, newStart, days))); earlier.Before(due) {
		return earlier
	}
	return due
}

// extendedDueDay returns when an invoice is due after staff have given more time: in two weeks, or a week later than it
// was, whichever is later. isWithheld says that the buyer gets the tickets' codes only after paying. Such an invoice is
// due no later than the day before the event, unless the event has begun.
func extendedDueDay(now, due time.Time, start *time.Time, isWithheld bool) time.Time {
	longer := later(now.AddDate(0, 0, daysToPay), due.AddDate(0, 0, daysMore))
	if isWithheld && start != nil && start.After(now) {
		longer = beforeEvent(longer, start, 1)
	}
	return lastSecond(longer)
}

// remindAt returns when a buyer is reminded: in the morning.
func remindAt(due time.Time) time.Time {
	const hour = 9
	year, month, day := due.Date()
	return time.Date(year, month, day-daysToRemind, hour, 0, 0, 0, due.Location())
}

// lapsesAt returns when the wait for a bank transfer ends.
func lapsesAt(due time.Time) time.Time { return afterWorkingDays(due, workingDaysOfGrace) }

// daysOfTransfer returns the days, as 2027-03-26, on which a bank may book the timely payment of an invoice. There is
// at least one.
func daysOfTransfer(written, due time.Time) (days []string) {
	last := later(written, afterWorkingDays(due, workingDaysToArrive)).Format(time.DateOnly)
	for day := written; day.Format(time.DateOnly) < last; day = afterWorkingDays(day, 1) {
		if isWorkingDay(day) {
			days = append(days, day.Format(time.DateOnly))
		}
	}
	return append(days, last)
}

func isWorkingDay(at time.Time) bool {
	return at.Weekday() != time.Saturday && at.Weekday() != time.Sunday
}

func afterWorkingDays(at time.Time, days int) time.Time {
	for days > 0 {
		at = at.AddDate(0, 0, 1)
		if isWorkingDay(at) {
			days--
		}
	}
	return at
}

// canArrive reports whether a transfer that is made now is known by the day of an event.
func canArrive(now time.Time, start *time.Time) bool {
	return start == nil || !afterWorkingDays(now, workingDaysToArrive).After(lastSecond(start.In(now.Location())))
}

// canTransferArrive reports whether there is time for a bank transfer before each date of a purchase, or before its end
// if it is under way, as an exhibition may be for months.
func (s *Sale) canTransferArrive(ctx context.Context, p *Purchase) (bool, error) {
	now := s.local(jobs.Now())
	for _, key := range p.Dates() {
		latest, err := s.earliest(ctx, key)
		if err != nil {
			return false, err
		}

		if latest != nil && latest.Before(now) { // it has begun, so its end counts
			show, err := shows.Tables{Store: s.Store}.ShowOf(ctx, key)
			if err != nil {
				return false, err
			}
			latest = new(shows.AddByClock(latest.In(cmp.Or(show.Zone, now.Location())), show.Lasts))
		}
		if !canArrive(now, latest) {
			return false, nil
		}
	}
	return true, nil
}

// earliestStart returns when the first date of a purchase begins; nil = there is no date, or the events are deleted. A
// date of which a sold purchase has nothing left does not count, unless that is true of all its dates.
func (s *Sale) earliestStart(ctx context.Context, p *Purchase) (*time.Time, error) {
	bill := p.Bill
	if p.justReadOrders != nil { // its stored bill is about to be replaced
		bill = p.justReadOrders.bill
	}

	dates := p.Dates()
	if slices.ContainsFunc(dates, bill.hasEvent) {
		dates = slices.DeleteFunc(dates, func(key string) bool { return !bill.hasEvent(key) })
	}
	return s.earliest(ctx, dates...)
}

// earliest returns when the first of some events begins, or nil.
func (s *Sale) earliest(ctx context.Context, keys ...string) (earliest *time.Time, _ error) {
	for _, key := range keys {
		event, err := s.Core.Event(ctx, key, client.Strong())
		switch {
		case IsRefusal(err): // the event is deleted
		case err != nil:
			return nil, err
		case event.StartsAt != nil && (earliest == nil || event.StartsAt.Before(*earliest)):
			earliest = event.StartsAt
		}
	}
	return earliest, nil
}

// startMillis returns an event's beginning as the column due_for stores it: in Unix milliseconds, or 0 without a date.
// That column (Purchase.dueFor) remembers the beginning from which an invoice's due day was worked out.
func startMillis(start *time.Time) int64 {
	if start == nil {
		return 0
	}
	return start.UnixMilli()
}

// presentDueDay returns when a purchase that waits for a transfer is due, now that its event begins at start.
func (s *Sale) presentDueDay(ctx context.Context, p *Purchase, start *time.Time) (payUntil int64, err error) {
	if startMillis(start) == p.dueFor {
		return p.PayUntil, nil
	}

	all, err := s.InvoicesOf(ctx, p)
	if err != nil {
		return p.PayUntil, err
	}
	if len(all) == 0 {
		return p.PayUntil, nil
	}

	var oldStart *time.Time
	if p.dueFor != 0 {
		oldStart = new(time.UnixMilli(p.dueFor))
	}
	payable := all.Payable(all.Last().Number) // the newest invoice that is no credit note
	writtenAt := s.local(payable.At)
	return dueDayAfterMove(s.local(jobs.Now()), writtenAt, s.local(p.PayUntil), oldStart, start).UnixMilli(), nil
}

// FollowEvent schedules the unpaid invoices of an event for settling, since its date has changed. The deadlines of
// reservations follow, too.
//
// The column busy is 1 while a worker has the row, and else 0. A busy row is only marked as stale, so that it is
// settled again afterwards. Any other row gets the step Settle, and a new version.
func FollowEvent(event string) func(*sql.Tx) error {
	invoices := store.Statement(`update purchases as p set stale = busy, version = version + 1 - busy,
		step = case busy when 0 then $2 else step end, due = case busy when 0 then $3 else due end
		where billing != '' and outstanding > 0 and pay_until > 0 and (busy = 1 or step = $4)
		and `+HasDate("$1"), event, Settle, jobs.Now(), Owed)
	return store.InOrder(invoices, wakeReservationsOf(event))
}

// ErrNoMoreTime says that an invoice cannot be due any later, since its tickets are needed for the event.
var ErrNoMoreTime = errors.New("sale: the event is too near for more time")

// WaitLonger makes an invoice due later, and returns when. It returns ErrNotOwed if p is out of date.
func (s *Sale) WaitLonger(ctx context.Context, p *Purchase, a *orderhistory.Action) (payUntil int64, err error) {
	start, err := s.earliestStart(ctx, p)
	if err != nil {
		return 0, err
	}

	now := jobs.Now()
	payUntil = extendedDueDay(s.local(now), s.local(p.PayUntil), start, p.HidesCodes()).UnixMilli()
	if payUntil <= max(now, p.PayUntil) {
		return 0, ErrNoMoreTime
	}

	err = s.changeUnpaid(ctx, p.ID, p.Outstanding, a, func(tx *sql.Tx) error {
		// The old day is compared, so that the time is not given twice for two requests that come at once.
		isCurrent, err := store.Changed(tx.Exec(`update purchases set pay_until = $2, due_for = $3
			where purchase = $1 and pay_until = $4`, p.ID, payUntil, startMillis(start), p.PayUntil))
		if err != nil {
			return err
		}
		if !isCurrent {
			return ErrNotOwed
		}
		return nil
	})
	return payUntil, err
}
