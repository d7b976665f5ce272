package sale

import (
	"context"
	"crypto/rand"
	"slices"
	"strings"

	"github.com/parterre/parterre/httpapi/client"
)

// This file gives a line of a reservation its places back after the core has lost a hold, as when it has expired.
// keepLine (reservation_keep.go) calls it.
//
// A [Part] is one hold of a line. A subscription (a season) has one part for each event. If those events are in one
// group, the core ties the parts together as a group's hold, whose ID is in Line.Season.Hold.

// retakeLost replaces the lost holds among some parts of a line, and notes the new holds in those parts.
//
// If a group's hold has lost a part, the whole group is released, and each event gets a hold of its own. The new holds
// must override the rules of the sale, which a group's hold cannot do.
func (s *Sale) retakeLost(ctx context.Context, p *Purchase, l *Line, parts []Part) error {
	for i, part := range parts {
		_, err := s.Core.GetHold(ctx, part.Event, part.Hold)
		if err == nil {
			continue
		}
		if !IsRefusal(err) {
			return err
		}

		// Releasing a group also ends its holds at the earlier parts, so the loop begins again.
		if l.Season.Hold != "" {
			if err := s.releasePart(ctx, l, part); err != nil {
				return err
			}
			l.Season.Hold = ""
			l.Buyer = p.seasonBuyer()
			return s.retakeLost(ctx, p, l, parts)
		}

		if err := s.holdAgain(ctx, p, l, &parts[i]); err != nil {
			return err
		}
	}
	return nil
}

// releasePart releases one hold of a line. The holds of a group can only be released together.
func (s *Sale) releasePart(ctx context.Context, l *Line, part Part) (err error) {
	if l.Season.Hold != "" {
		group, _, _ := strings.Cut(l.Event, ":") // the key of an event in a group is "group:name"
		err = s.Core.ReleaseGroup(ctx, group, l.Season.Hold)
	} else {
		err = s.Core.Release(ctx, part.Event, part.Hold)
	}
	if IsRefusal(err) { // it has ended
		return nil
	}
	return err
}

// holdAgain holds the places of a line at the event of a part, at the prices that they had, and writes the ID of the
// new hold into the part.
func (s *Sale) holdAgain(ctx context.Context, p *Purchase, l *Line, part *Part) error {
	isFound, err := s.findHold(ctx, p, l, part)
	if err != nil {
		return err
	}
	if isFound {
		return nil
	}

	places := l.HeldPlaces()
	if l.IsSeason() {
		places = p.Bill.pricedAt(part.Event, places)
	}
	// repricing is used only to turn the places, with their prices, into a selection.
	request := client.HoldRequest{
		Buyer: l.BuyerIn(p), Selection: *repricing(places).Add, Allotments: l.Allotments, Override: true,
	}

	// A new idempotency key is needed, since the old one would return the lost hold again. If the shop crashes after
	// this call, findHold finds the new hold, so none is made twice.
	l.Key = rand.Text()
	h, err := s.holdInAnyAllotment(ctx, l, part.Event, request)
	if err != nil {
		return err
	}
	part.Hold = h.Hold
	return nil
}

// pricedAt returns the places of a season with their prices at one of its events. A line has only each place's sum for
// all events, such as 50 for two evenings at 20 and 30, so the single prices come from the bill. A place may be in
// another category at this event. If the bill lacks its category there, it gets the first price of its ticket type.
func (b Bill) pricedAt(event string, places []client.Place) (priced []client.Place) {
	for _, place := range places {
		hasType := func(l BillLine) bool { return l.Category != "" && l.Event == event && l.Type == place.Type }
		at := slices.IndexFunc(b, func(l BillLine) bool { return hasType(l) && l.Category == place.Category })
		if at < 0 {
			at = slices.IndexFunc(b, hasType)
		}
		if at >= 0 {
			place.Price = b[at].Price
		}
		priced = AddPlace(priced, place)
	}
	return priced
}

// findHold looks for a hold that has the places of a line, but is not among the purchase's parts, and notes it in a
// part. Such a hold was made just before a crash, or after the backup that the database comes from.
func (s *Sale) findHold(ctx context.Context, p *Purchase, l *Line, part *Part) (isFound bool, _ error) {
	buyer := l.BuyerIn(p)
	for h, err := range s.Core.AllHolds(ctx, part.Event, client.ListQuery{Buyer: buyer}, client.Strong()) {
		if err != nil {
			return false, err
		}
		if isHeld(h, buyer) && l.HasPlacesOf(h) && !slices.Contains(p.Parts(), Part{part.Event, h.Hold}) {
			part.Hold = h.Hold
			return true, nil
		}
	}
	return false, nil
}

// HasPlacesOf reports whether a hold has exactly the places of the line.
func (l *Line) HasPlacesOf(h *client.Hold) bool {
	return samePlaces(withoutFares(h.Places), withoutFares(l.HeldPlaces()))
}

// HeldPlaces returns the places that each hold of a line has: those in the cart, and those that were dropped from a
// subscription's cart but are still held.
func (l *Line) HeldPlaces() []client.Place { return merged(slices.Concat(l.Places, l.Season.Dropped)) }
