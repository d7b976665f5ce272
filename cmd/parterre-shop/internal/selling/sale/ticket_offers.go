package sale

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// Another program can offer a ticket for resale. Its place then looks free, but any sale of that place cancels the
// ticket, and its seller is due a refund. This file keeps the shop from selling such a place where nobody buys it: in
// an import, and as a place that was dropped from a subscription (subscription_drop.go).

// ErrDropOffered says that a place stays in a subscription's cart, since dropping it could resell an offered ticket.
var ErrDropOffered = errors.New("sale: the place of an offered ticket cannot leave a subscription by itself")

// ordersPerPage is the longest page of orders that the core sends.
const ordersPerPage = 1000

// SparePlaces returns an entry for each seat, table and area of an event that has an offered ticket. It says how many
// more places can surely be sold there without a resale. It is negative if even the held places may be too many.
func (s *Sale) SparePlaces(ctx context.Context, event string) (map[string]int64, error) {
	return s.spareAmong(ctx, event, []string{everyPlace}, client.Strong())
}

// everyPlace stands for all labels of an event.
const everyPlace = ""

// spareAmong is like SparePlaces, but only for some labels.
func (s *Sale) spareAmong(
	ctx context.Context, event string, labels []string, options ...client.Option,
) (map[string]int64, error) {
	places, err := s.Core.Availability(ctx, event, options...)
	if err != nil {
		return nil, err
	}
	return s.spareIn(ctx, places, labels)
}

// spareIn is like spareAmong, for an availability that was already read.
func (s *Sale) spareIn(ctx context.Context, places *client.Availability, labels []string) (map[string]int64, error) {
	if places.Offered == 0 {
		return nil, nil
	}

	spare := map[string]int64{}
	for _, label := range slices.Compact(slices.Sorted(slices.Values(labels))) {
		query := client.ListQuery{Offered: true, Seat: label, Limit: ordersPerPage}
		for o, err := range s.Core.AllOrders(ctx, places.Event, query) {
			if err != nil {
				return nil, err
			}
			for _, place := range o.Places {
				if !place.OfferedAt.IsZero() && (label == everyPlace || label == placeLabel(place)) {
					spare[placeLabel(place)]--
				}
			}
		}
	}

	isOffered := func(a client.AreaCounts) bool { return spare[a.Area] < 0 }
	if !slices.ContainsFunc(places.Areas, isOffered) {
		return spare, nil
	}

	// A sale empties an area's open places, with their offers, before it turns to an allotment. No answer tells in which
	// allotment an offer is. So all offers count against the open places, and no allotment's places count.
	open, err := s.openStandingPlaces(ctx, places)
	if err != nil {
		return nil, err
	}
	for _, a := range places.Areas {
		if isOffered(a) {
			spare[a.Area] += open[a.Area]
		}
	}
	return spare, nil
}

// openStandingPlaces returns the free places of each area, without those of released allotments.
func (s *Sale) openStandingPlaces(ctx context.Context, places *client.Availability) (map[string]int64, error) {
	open := map[string]int64{}
	for _, a := range places.Areas {
		open[a.Area] = a.Free
	}

	all, err := s.Core.Allotments(ctx, places.Event, client.Strong())
	if err != nil {
		return nil, err
	}
	for _, allotment := range all.Allotments {
		if !allotment.Released {
			continue
		}
		released, err := s.Core.Availability(ctx, places.Event, client.Strong(), client.TakingFrom(allotment.Allotment))
		if err != nil {
			return nil, err
		}
		for _, a := range released.Areas {
			open[a.Area] -= a.Free
		}
	}
	return open, nil
}

func placeLabel(place client.Place) string { return cmp.Or(place.Seat, place.Table, place.Area) }

func placeLabels(places []client.Place) (labels []string) {
	for _, place := range places {
		labels = append(labels, placeLabel(place))
	}
	return labels
}

// refuseOffered returns an [ImportRefusal] if the sale of a new hold could resell a ticket.
func (s *Sale) refuseOffered(ctx context.Context, h *client.Hold) error {
	labels := placeLabels(h.Places)
	spare, err := s.spareAmong(ctx, h.Event, labels, client.MinRevision(h.Revision))
	if err != nil {
		return asRefusal(h.Event, err)
	}

	if at := slices.IndexFunc(labels, func(label string) bool { return spare[label] < 0 }); at >= 0 {
		return &ImportRefusal{Event: h.Event, Reason: ReasonOffered, Place: labels[at]}
	}
	return nil
}

// checkDroppable returns ErrDropOffered if one of some places has an offered ticket at an event of a subscription.
func (s *Sale) checkDroppable(ctx context.Context, l *Line, places []client.Place) error {
	if len(places) == 0 {
		return nil
	}

	for _, event := range l.Events() {
		spare, err := s.spareAmong(ctx, event, placeLabels(places), client.Strong())
		if isHopeless(err) { // the event was deleted, so it has no offers
			continue
		}
		if err != nil {
			return err
		}
		if len(spare) > 0 {
			return ErrDropOffered
		}
	}
	return nil
}

// findUnpaidResale returns why a line must not be confirmed, or nil. A confirmation takes the places of an expired hold
// again, and by then another buyer may have bought and offered a seat for which nobody pays here. In an area, even
// a hold that has not expired gets an offered place, if other buyers have bought all fresh places meanwhile.
func (s *Sale) findUnpaidResale(ctx context.Context, p *Purchase, l *Line) (*Refusal, error) {
	unpaid, reason := l.Season.Dropped, client.CodeSeatUnavailable
	if p.IsPaidBefore() {
		unpaid, reason = l.Places, ReasonOffered
	}
	labels := placeLabels(unpaid)
	if len(labels) == 0 || p.mayHaveTickets() {
		return nil, nil
	}

	for _, part := range l.Parts() {
		label, err := s.findResaleBy(ctx, p, part, labels)
		if err != nil {
			return nil, err
		}
		if label != "" {
			refusal := l.refusal(reason)
			refusal.Event = part.Event
			refusal.Place = label
			return &refusal, nil
		}
	}
	return nil, nil
}

// findResaleBy returns the first of some labels at which the confirmation of a hold could resell a ticket, or "".
func (s *Sale) findResaleBy(ctx context.Context, p *Purchase, part Part, labels []string) (string, error) {
	offered, err := s.withoutFreshPlaces(ctx, p, part.Event, labels)
	if isHopeless(err) { // the event has changed, and the confirmation says how
		return "", nil
	}
	if err != nil {
		return "", err
	}
	if len(offered) == 0 {
		return "", nil
	}

	h, err := s.Core.GetHold(ctx, part.Event, part.Hold)
	if IsRefusal(err) { // it has expired
		return offered[0], nil
	}
	if err != nil {
		return "", err
	}
	if h.State != "held" { // an earlier try has confirmed it
		return "", nil
	}

	for _, label := range placeLabels(h.Places) {
		if slices.Contains(offered, label) {
			return label, nil
		}
	}
	return "", nil
}

// withoutFreshPlaces returns the labels that have offers at an event, and too few other places for a purchase.
func (s *Sale) withoutFreshPlaces(ctx context.Context, p *Purchase, event string, labels []string) ([]string, error) {
	places, err := s.Core.Availability(ctx, event, client.Strong())
	if err != nil {
		return nil, err
	}
	spare, err := s.spareIn(ctx, places, labels)
	if err != nil {
		return nil, err
	}
	if len(spare) == 0 {
		return nil, nil
	}

	// A subscription, unlike an import, may hold from an allotment, which has offers of its own. No answer tells in which
	// allotment a hold or an offer is, so none of its places is surely fresh.
	if !p.IsPaidBefore() {
		return slices.DeleteFunc(slices.Clone(labels), func(label string) bool {
			_, hasOffer := spare[label]
			return !hasOffer
		}), nil
	}

	// An area's fresh places go to the holds that are confirmed first, so the held places of other buyers count, too.
	// The held places of allotments do not, and no answer tells in which areas they are.
	all, err := s.Core.Allotments(ctx, event, client.Strong())
	if err != nil {
		return nil, err
	}
	var heldInAllotments int64
	for _, allotment := range all.Allotments {
		heldInAllotments += int64(allotment.Held)
	}

	gained := map[string]int64{}
	for _, a := range places.Areas {
		gained[a.Area] = max(0, a.Held-heldInAllotments)
	}
	for _, l := range p.Lines {
		if slices.Contains(l.Events(), event) {
			for _, label := range placeLabels(singles(l.HeldPlaces())) {
				gained[label]--
			}
		}
	}

	return slices.DeleteFunc(slices.Clone(labels), func(label string) bool {
		left, hasOffer := spare[label]
		return !hasOffer || left+gained[label] >= 0
	}), nil
}
