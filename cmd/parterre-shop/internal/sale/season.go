package sale

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// SeasonRequest asks for the same places at each event of a season: Seats, or whatever else the request names.
type SeasonRequest struct {
	Group  string              `json:"group"`
	Type   string              `json:"type"`   // by which the season is found
	Events []string            `json:"events"` // without the group, the first one first
	Seats  []client.SeatTicket `json:"seats,omitempty"`
}

// Season is what is held at all events of a season, in one step.
type Season struct {
	Hold    string              `json:"hold,omitempty"`    // of all of them
	Others  []Part              `json:"others,omitempty"`  // beside that in the purchase's own event
	Chosen  []client.SeatTicket `json:"chosen,omitempty"`  // for a buyer who wants the best seats: they are held next
	Tries   int                 `json:"tries,omitempty"`   // attempts in which another buyer was faster
	Dropped []client.Place      `json:"dropped,omitempty"` // from the cart: single places that are still held
}

// IsSeason reports whether all events were bought in one step.
func (p *Purchase) IsSeason() bool { return p.Season.Hold != "" }

// PassedOn returns the places of a season for which a ticket was passed on. Their other tickets cannot be returned,
// since the remainder would cost less than a ticket for one event.
func (s *Sale) PassedOn(ctx context.Context, p *Purchase) (places []string, err error) {
	if !p.IsSeason() {
		return nil, nil
	}
	gone := map[About]string{} // by the tickets' numbers
	for _, part := range p.chosenParts() {
		for scan := range s.Store.Rows(ctx, `select ticket, place, cancelled_why from tickets
			where event = $1 and order_id = $2`, part.Event, part.Hold) {
			var ticket, place, why string
			if err := scan(&ticket, &place, &why); err != nil {
				return nil, err
			}
			if about := (About{Event: part.Event, Ticket: numberOf(ticket)}); why == WhyPassedOn {
				gone[about] = place
			} else { // it may be the same ticket with a new code
				delete(gone, about)
			}
		}
	}
	return slices.Sorted(maps.Values(gone)), nil
}

// isLeftOver reports whether tickets of a season, or any if none are named, are for a place of which another ticket was
// passed on. The core knows it before PassedOn does.
func (s *Sale) isLeftOver(ctx context.Context, p *Purchase, tickets []string) (bool, error) {
	if !p.IsSeason() {
		return false, nil
	}
	var had, passedOn []string
	for _, part := range p.chosenParts() {
		o, err := s.Core.Order(ctx, part.Event, part.Hold, client.Strong())
		if refused(err) { // the event is long over, and was deleted
			continue
		}
		if err != nil {
			return false, err
		}
		for i := range o.Places {
			if at := &o.Places[i]; len(tickets) == 0 || slices.Contains(tickets, at.Ticket) {
				had = append(had, at.Seat+at.Table+at.Area)
			}
		}
		for i := range o.Removed {
			if at := &o.Removed[i]; at.Order != "" && !p.IsReissued(o.Event, at.Order) {
				passedOn = append(passedOn, at.Seat+at.Table+at.Area)
			}
		}
	}
	return slices.ContainsFunc(had, func(place string) bool { return slices.Contains(passedOn, place) }), nil
}

// mostTries bounds how often seats are chosen again because other buyers were faster.
const mostTries = 8

// chooseSeats chooses the best seats that are free at all events. They are written down before they are held. The more
// often others were faster, the more seats it considers, since all buyers want the same seats.
func (s *Sale) chooseSeats(ctx context.Context, p *Purchase) (work.Next, error) {
	r, best, quantity := p.Request.Season, p.Request.BestAvailable, 0
	for _, n := range best.Types {
		quantity += n
	}
	events := make([]string, len(r.Events))
	for i, name := range r.Events {
		events[i] = r.Group + ":" + name
	}
	seats, err := s.halls.Best(ctx, s.Core, events, season.Choice{
		Quantity: quantity, Category: strings.Join(best.Categories, ""), Among: 1 << p.Season.Tries,
	})
	if err != nil {
		return work.Next{}, err
	}
	if len(seats) == 0 {
		return work.Next{Step: work.Failed, Write: p.set(`reason = $2`, client.CodeNotEnoughSeats)}, nil
	}
	p.Season.Chosen = nil
	for _, ticketType := range slices.Sorted(maps.Keys(best.Types)) {
		for range best.Types[ticketType] {
			p.Season.Chosen = append(p.Season.Chosen, client.SeatTicket{Seat: seats[0], Type: ticketType})
			seats = seats[1:]
		}
	}
	return work.Next{Step: Hold, Write: p.set(`season = $2`, asJSON{&p.Season})}, nil
}

// chooseAgain returns the step that chooses other seats, after another buyer was faster.
func (p *Purchase) chooseAgain() work.Next {
	return work.Next{Step: Hold, Write: p.set(`season = $2`, asJSON{&Season{Tries: p.Season.Tries + 1}})}
}

// holdSeason holds the same places at all events, or at none. The purchase's own event comes first.
func (s *Sale) holdSeason(ctx context.Context, p *Purchase) (holds []client.Hold, err error) {
	if !p.IsSeason() {
		return s.newSeason(ctx, p)
	}
	for _, part := range p.reservations()[0].parts {
		h, err := s.Core.GetHold(ctx, part.Event, part.Hold)
		if err != nil {
			return nil, err
		}
		p.Season.leaveOutDropped(h)
		holds = append(holds, *h)
	}
	return holds, nil
}

func (s *Sale) newSeason(ctx context.Context, p *Purchase) ([]client.Hold, error) {
	r, part := p.Request.Season, client.GroupPart{Selection: p.Request.Selection, Allotments: p.Request.Allotments}
	part.Tickets = append(r.Seats, p.Season.Chosen...)
	request := client.GroupHoldRequest{Buyer: p.ID, Events: map[string]client.GroupPart{}}
	for _, name := range r.Events {
		request.Events[name] = part
	}
	key := fmt.Sprintf("%s/hold/%d/%d", p.ID, p.round, p.Season.Tries)
	held, err := s.Core.HoldGroup(ctx, r.Group, request, client.WithKey(key))
	if err != nil {
		return nil, err
	}
	p.Season.Hold, p.Season.Others = held.Hold, nil
	place := func(h *client.Hold) int { return slices.Index(r.Events, h.Event[len(r.Group)+1:]) }
	slices.SortFunc(held.Holds, func(a, b client.Hold) int { return place(&a) - place(&b) })
	for i := range held.Holds[1:] {
		h := &held.Holds[i+1]
		p.Season.Others = append(p.Season.Others, Part{h.Event, h.Hold})
	}
	return held.Holds, nil
}

// leaveOut forgets events of a season that were cancelled before anybody paid.
func (p *Purchase) leaveOut(never []Part) {
	if !p.IsSeason() || len(never) == 0 {
		return
	}
	left := slices.DeleteFunc(p.reservations()[0].parts, func(part Part) bool { return slices.Contains(never, part) })
	if len(left) > 0 {
		p.Event, p.Hold, p.Season.Others = left[0].Event, left[0].Hold, left[1:]
	}
}

// placesOf returns the places of holds. With several holds, a place's price is the sum of its prices in all of them.
func placesOf(holds []client.Hold) []client.Place {
	places := slices.Clone(holds[0].Places)
	for i := range holds[1:] {
		for k := range holds[i+1].Places {
			other := &holds[i+1].Places[k]
			same := func(p client.Place) bool {
				return p.Seat == other.Seat && p.Table == other.Table && p.Area == other.Area && p.Type == other.Type
			}
			if at := slices.IndexFunc(places, same); at >= 0 {
				places[at].Price += other.Price
			}
		}
	}
	return places
}
