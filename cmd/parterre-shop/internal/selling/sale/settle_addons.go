package sale

import (
	"context"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// An add-on with a date ends with the order's last ticket of that evening. One without a date ends with the order's
// last ticket, except in an exchange. Gift cards, donations and what was handed out never follow.

// eventCache reads each event once.
type eventCache struct {
	eventKinds
	sale  *Sale
	known map[string]*catalog.Event
}

func (s *Sale) newEventCache(ctx context.Context) (*eventCache, error) {
	k, err := readEventKinds(ctx, s.Store)
	if err != nil {
		return nil, err
	}
	return &eventCache{k, s, map[string]*catalog.Event{}}, nil
}

// read returns an event. The options count only for its first reading. For a deleted event it returns an event that
// began long ago.
func (c *eventCache) read(ctx context.Context, key string, options ...client.Option) (*catalog.Event, error) {
	if e := c.known[key]; e != nil {
		return e, nil
	}

	e, err := c.sale.Catalog.Event(ctx, key, options...)
	if client.CodeOf(err) == client.CodeUnknownEvent {
		e = &catalog.Event{Event: client.Event{StartsAt: new(time.Unix(0, 0))}}
	} else if err != nil {
		return nil, err
	}

	c.known[key] = e
	return e, nil
}

// isAddOn reports whether a line accompanies tickets, and is neither a gift card nor a donation.
func (k eventKinds) isAddOn(l *Line) bool { return (l.IsExtra || l.IsBeside) && k[l.Event] == "" }

// isPerformance reports whether a line has tickets for performances.
func (k eventKinds) isPerformance(l *Line) bool { return !l.IsExtra && !l.IsBeside && k[l.Event] == "" }

// orderPerformances has the performances of an order: those whose tickets end, are exchanged, or stay.
type orderPerformances struct{ ending, exchanged, staying []string }

// follows reports whether an add-on ends with the tickets.
func (c *eventCache) follows(ctx context.Context, addOn *Line, o orderPerformances) (bool, error) {
	own, err := c.read(ctx, addOn.Event)
	if err != nil {
		return false, err
	}

	// An add-on without a date ends with the last ticket. Exchanged tickets do not take it along.
	if own.StartsAt == nil && addOn.With == "" {
		return len(o.ending) > 0 && len(o.staying) == 0, nil
	}

	// Any other add-on ends if a ticket of its evening ends or is exchanged, and no ticket of that evening stays.
	hasEnded := false
	for _, key := range slices.Concat(o.ending, o.exchanged, o.staying) {
		e, err := c.read(ctx, key)
		if err != nil {
			return false, err
		}

		isItsEvening := key == addOn.With || own.StartsAt != nil && e.StartsAt != nil && catalog.IsSameEvening(own, e)
		if isItsEvening {
			if slices.Contains(o.staying, key) {
				return false, nil
			}
			hasEnded = true
		}
	}
	return hasEnded, nil
}

// add adds valid tickets for performances, as a plan would leave them.
func (o *orderPerformances) add(pl *Plan, tickets []Ticket) {
	for _, t := range tickets {
		switch {
		case !pl.Has(t.Name):
			o.staying = append(o.staying, t.Event)
		case pl.Request.Kind == ToExchange:
			o.exchanged = append(o.exchanged, t.Event)
		default:
			o.ending = append(o.ending, t.Event)
		}
	}
}

// addFollowers adds the add-ons that follow the tickets of a refund or an exchange.
func (s *Sale) addFollowers(ctx context.Context, pl *Plan) error {
	return s.addFollowersOf(ctx, pl, pl)
}

// addFollowersOf adds to a plan the add-ons of its purchase that follow the tickets of a leading plan.
func (s *Sale) addFollowersOf(ctx context.Context, pl, leading *Plan) error {
	if !slices.ContainsFunc(pl.payer.Lines, pl.events.isAddOn) {
		return nil
	}

	var o orderPerformances
	o.add(leading, where(pl.valid, func(t Ticket) bool { return pl.events.isPerformance(pl.soldIn(t)) }))
	if err := s.addLaterTickets(ctx, leading, &o, pl.old); err != nil {
		return err
	}

	return s.follow(ctx, pl, o)
}

// follow notes the add-ons that end with the tickets for some performances, and adds those that the request does not
// keep.
func (s *Sale) follow(ctx context.Context, pl *Plan, o orderPerformances) error {
	for _, t := range pl.valid {
		l := pl.soldIn(t)
		if !pl.events.isAddOn(l) || t.IsUsed {
			continue
		}
		follows, err := pl.events.follows(ctx, l, o)
		if err != nil {
			return err
		}
		if follows {
			pl.Followers = append(pl.Followers, t)
		}
	}

	// IsUsed was read without waiting for the copy, so it may lack the newest scans.
	handedOut, err := s.scannedOf(ctx, pl, pl.Followers, everScanned)
	if err != nil {
		return err
	}
	pl.Followers = slices.DeleteFunc(pl.Followers, among(handedOut))

	if !pl.Request.OnlyTicked {
		isWanted := func(t Ticket) bool { return !slices.Contains(pl.Request.Keep, t.Name) }
		pl.include(namesOf(where(pl.Followers, isWanted)))
	}
	return nil
}
