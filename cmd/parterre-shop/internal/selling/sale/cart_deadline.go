package sale

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// Each line of a cart has its own hold, with its own expiry (Line.Until), but the buyer sees one deadline (PayUntil).
// This file extends the holds to keep them together. A "date" is a line for a performance, and an "extra" is a line
// such as parking. An event allows a hold only a few extensions, but an overriding extension, which needs the role
// box_office, does not count against those.

// maxHoldTime is the longest extension that the core allows.
const maxHoldTime = 24 * time.Hour

// maxCartAge is how long after a cart's beginning a new line may still keep the other lines held. Otherwise a buyer
// could hold places for ever, by adding lines.
const maxCartAge = 30*time.Minute - 2*time.Second // an extension is in whole seconds, and takes a moment

// shareDeadline gives a cart the deadline of its earliest hold. A new date first extends the other lines to its own
// deadline, and a new extra is extended to the cart's. A reservation keeps its own deadline. held has the holds of each
// line, as the core has them now.
func (s *Sale) shareDeadline(ctx context.Context, p *Purchase, held holds) error {
	var wanted int64 // the latest expiry of a new date, to which the older lines are extended; 0 = there is none
	isNew := map[*Line]bool{}
	for _, l := range p.Lines {
		isNew[l] = l.Until == 0 // a line gets its first expiry here
		l.Until = math.MaxInt64
		for i := range held[l] {
			l.Until = min(l.Until, held[l][i].ExpiresAt.UnixMilli())
		}
		if isNew[l] && !l.IsExtra && p.PayUntil > 0 { // PayUntil is 0 while the cart is filled for the first time
			wanted = max(wanted, min(l.Until, p.Created+maxCartAge.Milliseconds()))
		}
	}

	if p.IsReserved() {
		return s.extendReserved(ctx, p)
	}

	for _, l := range p.Lines {
		until := wanted
		if isNew[l] && l.IsExtra {
			until = p.PayUntil
		} else if isNew[l] {
			continue
		}
		if err := s.keepUntil(ctx, l, until); err != nil {
			return err
		}
	}

	p.PayUntil = p.deadline()
	return nil
}

// keepUntil extends a line to a time in Unix milliseconds, without using up the extension that its checkout needs. A
// line whose event has a waiting room is left alone, so that no buyer keeps places for longer than the room allows. A
// line with a pass has such an event. For any other line the core is asked, since a browser can leave the pass out.
func (s *Sale) keepUntil(ctx context.Context, l *Line, until int64) error {
	if until-l.Until < time.Second.Milliseconds() || l.Pass != "" {
		return nil
	}

	for _, event := range l.Events() {
		_, err := s.Core.Room(ctx, event)
		if err == nil { // the event has a room
			return nil
		}
		if !IsRefusal(err) { // a refusal says that the event has no room
			return err
		}
	}

	seconds := int(math.Ceil(time.Until(time.UnixMilli(until)).Seconds()))
	err := l.extend(ctx, s.Core, seconds, overridingExtension, "") // "": no idempotency key
	if client.CodeOf(err) == client.CodeNotAllowed {               // the shop's key lacks the role box_office
		return nil
	}
	return err
}

// deadline returns when the earliest hold ends. Extras do not count in an offer from the waiting list, or in a cart
// that staff have filled: an extra whose hold has ended is taken again with the payment.
func (p *Purchase) deadline() int64 {
	until := p.Lines[0].Until
	for _, l := range p.Lines {
		if !l.IsExtra || (!p.IsOffer() && !p.Request.ByStaff) {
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
		err := l.extend(ctx, s.Core, seconds, overridingExtension, "") // "": no idempotency key
		if client.CodeOf(err) == client.CodeNotAllowed {
			err = l.extend(ctx, s.Core, seconds, countedExtension, "")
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

// extend keeps the places of a line for a time from now, and notes that in Until. Unless it is overriding, it uses up
// one of the extensions that the event allows. keyPrefix begins the idempotency keys; "" = the call needs none.
func (l *Line) extend(
	ctx context.Context, core *client.Client, seconds int, isOverriding bool, keyPrefix string,
) error {
	until := int64(math.MaxInt64) // the end of the earliest hold; 0 = one hold was not extended

	// A unit is a hold, or the holds of a subscription that the core extends with one call.
	for _, r := range l.holdUnits() {
		options := l.showPass()
		if keyPrefix != "" { // the key names the hold, since a line that is chosen again has its old ID
			options = append(options, client.WithKey(keyPrefix+r.parts[0].Hold))
		}

		ends, err := r.extend(ctx, core, seconds, isOverriding, options...)
		switch {
		case IsRefusal(err) || lacksPass(err): // it may have had all its extensions, or have expired
			until = 0
		case err != nil:
			return err
		case ends == nil: // the answer names no expiry
			until = 0
		default:
			until = min(until, ends.UnixMilli())
		}
	}

	// A repeated key gets its first answer, which may be stale. So with keys the deadline only moves later.
	if until > l.Until || (until > 0 && keyPrefix == "") {
		l.Until = until
	}
	return nil
}
