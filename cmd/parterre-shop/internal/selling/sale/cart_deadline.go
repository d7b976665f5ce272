package sale

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// Each line of a cart has its own hold, with its own expiry (Line.Until), but the buyer sees one deadline (PayUntil).
// This file extends the holds to keep them together. A line is for a performance, or is an "extra" such as parking. An
// event allows a hold only a few extensions, but an overriding extension, which needs the role box_office, does not
// count against those. Times are in Unix milliseconds.

// maxHoldTime is the longest extension that the core allows.
const maxHoldTime = 24 * time.Hour

// maxCartAge is how long after a cart's beginning a new line may still keep the other lines held. Otherwise a buyer
// could hold places for ever, by adding lines.
const maxCartAge = 30*time.Minute - 2*time.Second // an extension is in whole seconds, and takes a moment

// alignDeadlines sets the expiry of each line from its holds, and gives the cart the earliest one as its deadline.
// Before that, it extends the older lines to the expiry of a new performance, and a new extra to the cart's deadline. A
// reservation keeps its own deadline.
func (s *Sale) alignDeadlines(ctx context.Context, p *Purchase, held holds) error {
	var newLines []*Line
	for _, l := range p.Lines {
		if l.Until == 0 { // the line gets its first expiry now
			newLines = append(newLines, l)
		}
		l.Until = earliestExpiry(held[l])
	}

	if p.IsReserved() {
		return s.extendReserved(ctx, p)
	}

	olderLinesUntil := p.expiryForOlderLines(newLines)
	for _, l := range p.Lines {
		var err error
		switch {
		case !slices.Contains(newLines, l):
			err = s.extendLineTo(ctx, l, olderLinesUntil)
		case l.IsExtra:
			err = s.extendLineTo(ctx, l, p.PayUntil)
		}
		if err != nil {
			return err
		}
	}

	p.PayUntil = p.deadline()
	return nil
}

func earliestExpiry(held []client.Hold) int64 {
	earliest := int64(math.MaxInt64)
	for i := range held {
		earliest = min(earliest, held[i].ExpiresAt.UnixMilli())
	}
	return earliest
}

// expiryForOlderLines returns the time to which new lines extend the cart's older lines: the latest expiry of a new
// performance, but within maxCartAge. It returns 0 if they extend nothing.
func (p *Purchase) expiryForOlderLines(newLines []*Line) (until int64) {
	if p.PayUntil <= 0 { // the cart is filled for the first time
		return 0
	}

	limit := p.Created + maxCartAge.Milliseconds()
	for _, l := range newLines {
		if !l.IsExtra {
			until = max(until, min(l.Until, limit))
		}
	}
	return until
}

// extendLineTo extends a line to a time, without using up the extension that its checkout needs. It leaves a line alone
// that would gain less than a second, or whose event has a waiting room: no buyer keeps places for longer than the room
// allows.
func (s *Sale) extendLineTo(ctx context.Context, l *Line, until int64) error {
	if until-l.Until < time.Second.Milliseconds() {
		return nil
	}
	hasRoom, err := s.hasWaitingRoom(ctx, l)
	if err != nil {
		return err
	}
	if hasRoom {
		return nil
	}

	seconds := int(math.Ceil(time.Until(time.UnixMilli(until)).Seconds()))
	err = l.extend(ctx, s.Core, seconds, overridingExtension, noExtensionKey)
	if client.CodeOf(err) == client.CodeNotAllowed { // the shop's key lacks the role box_office
		return nil
	}
	return err
}

// hasWaitingRoom reports whether one of a line's events has a waiting room.
func (s *Sale) hasWaitingRoom(ctx context.Context, l *Line) (bool, error) {
	if l.Pass != "" {
		return true, nil
	}

	// A browser can leave the pass out, so the core is asked.
	for _, event := range l.Events() {
		_, err := s.Core.Room(ctx, event)
		if IsRefusal(err) { // the event has no room
			continue
		}
		if err != nil {
			return false, err
		}
		return true, nil
	}
	return false, nil
}

// deadline returns when the earliest hold ends. Extras do not count in an offer from the waiting list, or in a cart
// that staff have filled: an extra whose hold has ended is taken again with the payment.
func (p *Purchase) deadline() int64 {
	countsExtras := !p.IsOffer() && !p.Request.ByStaff
	until := p.Lines[0].Until
	for _, l := range p.Lines {
		if !l.IsExtra || countsExtras {
			until = min(until, l.Until)
		}
	}
	return until
}

// extendForPaying gives the buyer the event's full hold time again, to pay, where the events allow it. events has the
// first event of each line that is no extra.
func (s *Sale) extendForPaying(ctx context.Context, p *Purchase, events map[*Line]*client.Event) error {
	for _, l := range p.Lines {
		event := events[l]
		if l.IsExtra {
			event = events[p.Lines[0]] // an extra gets the hold time of the first line's event
		} else {
			// The cart's deadline may be later than the line has noted, as when staff have kept the places for longer.
			l.Until = max(l.Until, p.PayUntil)
		}

		if time.Until(time.UnixMilli(l.Until)) > time.Duration(event.HoldTTLSeconds)*time.Second {
			continue // the line has more than the full hold time left
		}
		// With its idempotency key, a repeated step uses up no further extension.
		keyPrefix := fmt.Sprintf("%s/extend/", p.ID)
		if err := l.extend(ctx, s.Core, event.HoldTTLSeconds, countedExtension, keyPrefix); err != nil {
			return err
		}
	}

	p.PayUntil = max(p.PayUntil, p.deadline())
	return nil
}

// KeepFor keeps a purchase's places for a time from now, and notes that in PayUntil. A key without the role box_office
// needs one of the extensions that the event allows.
func (s *Sale) KeepFor(ctx context.Context, p *Purchase, duration time.Duration) error {
	if p.IsReserved() {
		return ErrReserved
	}

	seconds := int(math.Ceil(min(duration, maxHoldTime).Seconds()))
	for _, l := range p.Lines {
		err := l.extend(ctx, s.Core, seconds, overridingExtension, noExtensionKey)
		if client.CodeOf(err) == client.CodeNotAllowed {
			err = l.extend(ctx, s.Core, seconds, countedExtension, noExtensionKey)
		}
		if err != nil {
			return err
		}
	}

	p.PayUntil = max(p.PayUntil, p.deadline())
	return nil
}

// The values of extend's argument isOverriding.
const (
	overridingExtension = true
	countedExtension    = false
)

// noExtensionKey is the keyPrefix of an extension that needs no idempotency key.
const noExtensionKey = ""

// extend keeps the places of a line for a time from now, and notes that in Until. Unless it is overriding, it uses up
// one of the extensions that the event allows. keyPrefix begins the idempotency keys.
func (l *Line) extend(
	ctx context.Context, core *client.Client, seconds int, isOverriding bool, keyPrefix string,
) error {
	const unknownExpiry = 0       // it stays the minimum, whatever the other holds answer
	until := int64(math.MaxInt64) // the earliest expiry

	// A unit is a hold, or the holds of a subscription that the core extends with one call.
	for _, unit := range l.holdUnits() {
		options := l.showPass()
		if keyPrefix != noExtensionKey { // the key names the hold, since a line that is chosen again has its old ID
			options = append(options, client.WithKey(keyPrefix+unit.parts[0].Hold))
		}

		expiry, err := unit.extend(ctx, core, seconds, isOverriding, options...)
		switch {
		case IsRefusal(err) || lacksPass(err): // it may have had all its extensions, or have expired
			until = unknownExpiry
		case err != nil:
			return err
		case expiry == nil: // the answer names no expiry
			until = unknownExpiry
		default:
			until = min(until, expiry.UnixMilli())
		}
	}

	// A repeated key gets its first answer, which may be stale. So with keys the deadline only moves later.
	isUpToDate := keyPrefix == noExtensionKey && until > unknownExpiry
	if isUpToDate || until > l.Until {
		l.Until = until
	}
	return nil
}
