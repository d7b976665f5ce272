package sale

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/httpapi/client"
)

// This file holds the places of a subscription. A subscription, which the code calls a season, is one line with the
// same places at several events, also called its dates. If the events are in one group, the core holds and sells them
// in one call. Otherwise the shop does that date by date. The key of an event in a group is "group:name".

// SeasonRequest asks for the same places at each event of a season. These are Seats, or the places that the rest of the
// line's choice asks for, such as the best available ones.
type SeasonRequest struct {
	ID     string              `json:"id,omitempty"` // the ID of a stored subscription, if this is one
	Group  string              `json:"group"`        // "" = the events are in no single group
	Type   string              `json:"type"`         // the ticket type by which the season is found
	Events []string            `json:"events"`       // the events' names without the group; the line's own comes first
	Seats  []client.SeatTicket `json:"seats,omitempty"`
}

// RequestFor returns the request for a season, without its places.
func RequestFor(of *season.Season) *SeasonRequest {
	r := &SeasonRequest{ID: of.ID, Group: of.Group, Type: of.Types[0]}
	for _, key := range of.Keys() {
		r.Events = append(r.Events, strings.TrimPrefix(key, of.Group+":"))
	}
	return r
}

// Path returns the path of the season's page.
func (r *SeasonRequest) Path() string { return season.Path(r.ID, r.Group, r.Type) }

// keys returns the keys of the events.
func (r *SeasonRequest) keys() (keys []string) {
	for _, name := range r.Events {
		keys = append(keys, strings.TrimPrefix(r.Group+":"+name, ":")) // without a group, the colon is cut off
	}
	return keys
}

// Season is what is held at all events of a season.
type Season struct {
	Hold    string              `json:"hold,omitempty"`    // the ID of the group's hold; "" = each event has its own
	Others  []Part              `json:"others,omitempty"`  // the holds in all events but the line's own
	Chosen  []client.SeatTicket `json:"chosen,omitempty"`  // the best seats, chosen and not held yet
	Tries   int                 `json:"tries,omitempty"`   // attempts in which another buyer was faster
	Dropped []client.Place      `json:"dropped,omitempty"` // single places removed from the cart, but still held
}

// IsSeason reports whether the line has the same places at several events, or is a subscription that was imported with
// one evening left.
func (l *Line) IsSeason() bool {
	return l.Season.Hold != "" || len(l.Season.Others) > 0 ||
		(l.Choice.Season != nil && len(l.Choice.Season.Events) == 1)
}

// IsSeason reports whether a season is all that was chosen.
func (p *Purchase) IsSeason() bool {
	chosen := p.Chosen()
	return len(chosen) == 1 && chosen[0].IsSeason()
}

// maxChoiceTries bounds how often seats are chosen again because other buyers were faster.
const maxChoiceTries = 8

// chooseSeats chooses the best seats that are free at all events, and stores them in l.Season.Chosen. They are written
// to the row before they are held. All buyers want the same best seats, so each time that another buyer was faster, it
// chooses among twice as many candidates.
func (s *Sale) chooseSeats(ctx context.Context, l *Line) error {
	best := l.BestAvailable
	quantity := 0
	for _, n := range best.Types {
		quantity += n
	}

	category := strings.Join(best.Categories, "") // the shop's forms name at most one category; "" = any
	seats, err := s.halls.Best(ctx, s.Core, l.Choice.Season.keys(), season.Choice{
		Quantity: quantity, Category: category, Among: 1 << l.Season.Tries,
	})
	if err != nil {
		return err
	}
	if len(seats) == 0 {
		return &client.Problem{Status: http.StatusConflict, Code: client.CodeNotEnoughSeats}
	}

	for _, ticketType := range slices.Sorted(maps.Keys(best.Types)) {
		for range best.Types[ticketType] {
			l.Season.Chosen = append(l.Season.Chosen, client.SeatTicket{Seat: seats[0], Type: ticketType})
			seats = seats[1:]
		}
	}
	return nil
}

// chooseAgain returns the step that chooses other seats, after another buyer was faster.
func (s *Sale) chooseAgain(ctx context.Context, p *Purchase, l *Line) (jobs.Next, error) {
	if _, err := l.giveBack(ctx, s.Core); err != nil { // the dates that were held before the refusal
		return jobs.Next{}, err
	}

	l.Hold = ""
	l.IsNew = true                               // until it is held again, the line has no hold to release
	l.Season = Season{Tries: l.Season.Tries + 1} // Tries is part of the idempotency keys, so the next hold is a new one
	return jobs.Next{Step: Hold, Write: p.writeLines}, nil
}

// holdDates holds a season that is in no group, date after date. After an error the line has the holds that were made,
// and must give them back. A repeated call gets the same holds from their keys.
func (s *Sale) holdDates(ctx context.Context, p *Purchase, l *Line, part client.GroupPart) (held []client.Hold, _ error) {
	l.Buyer = p.seasonBuyer()
	request := client.HoldRequest{Buyer: l.Buyer, Selection: part.Selection, Allotments: part.Allotments}
	for i, event := range l.Choice.Season.Events {
		h, err := s.Core.Hold(ctx, event, request, client.WithKey(fmt.Sprintf("%s/%d/%d", l.Key, l.Season.Tries, i)))
		if err != nil {
			return nil, err
		}
		held = append(held, *h)
		l.addHold(h)
	}
	return held, nil
}

// seasonBuyer returns the name under which a season is held date by date. The seat map in a browser gets no token for
// this name, so no browser can change a single date.
func (p *Purchase) seasonBuyer() string { return p.ID + "/season" }

// addHold gives a line the hold for its next date.
func (l *Line) addHold(h *client.Hold) {
	if l.Hold == "" {
		l.Hold = h.Hold
		l.IsNew = false
	} else {
		l.Season.Others = append(l.Season.Others, Part{Event: h.Event, Hold: h.Hold})
	}
}

// newSeason holds the same places at all events, or at none. The line's own event comes first.
func (s *Sale) newSeason(ctx context.Context, p *Purchase, l *Line) ([]client.Hold, error) {
	r := l.Choice.Season
	part := client.GroupPart{Selection: l.Selection, Allotments: l.Allotments}
	part.Tickets = append(r.Seats, l.Season.Chosen...) // the buyer's own seats, or those from chooseSeats
	if r.Group == "" {
		return s.holdDates(ctx, p, l, part)
	}

	request := client.GroupHoldRequest{Buyer: p.ID, Events: map[string]client.GroupPart{}}
	for _, name := range r.Events {
		request.Events[name] = part
	}
	key := fmt.Sprintf("%s/%d", l.Key, l.Season.Tries)
	held, err := s.Core.HoldGroup(ctx, r.Group, request, client.WithKey(key))
	if err != nil {
		return nil, err
	}

	// The holds are put in the order of the request's events, whose names lack the prefix "group:".
	position := func(h *client.Hold) int { return slices.Index(r.Events, h.Event[len(r.Group)+1:]) }
	slices.SortFunc(held.Holds, func(a, b client.Hold) int { return position(&a) - position(&b) })

	l.Season.Hold = held.Hold
	l.Season.Others = nil
	for _, h := range held.Holds[1:] {
		l.Season.Others = append(l.Season.Others, Part{Event: h.Event, Hold: h.Hold})
	}
	return held.Holds, nil
}

// isCalledOff reports whether a cancelled event keeps a line from being sold. first is the line's own event. If the
// line has a group's hold, the answer is no: the core then sells the other events, and leaves the cancelled one out.
func (s *Sale) isCalledOff(ctx context.Context, l *Line, first *client.Event) (bool, error) {
	if l.Season.Hold != "" {
		return false, nil
	}

	if first.State == stateCancelled {
		return true, nil
	}
	for _, part := range l.Season.Others {
		e, err := s.Core.Event(ctx, part.Event)
		if err != nil {
			return false, err
		}
		if e.State == stateCancelled {
			return true, nil
		}
	}
	return false, nil
}

// leaveOut removes some parts from their lines. These are holds that did not become orders, as at an event of a
// season that was cancelled before anybody paid. A line that would have no part left stays as it is.
func (p *Purchase) leaveOut(unsold []Part) {
	for _, l := range p.Lines {
		left := slices.DeleteFunc(l.Parts(), func(part Part) bool { return slices.Contains(unsold, part) })
		if len(left) > 0 {
			l.setParts(left)
		}
	}
	p.arrange()
}

// placesOf returns the places of holds. With several holds, a place's price is the sum of its prices in all of them.
func placesOf(holds []client.Hold) []client.Place {
	places := slices.Clone(holds[0].Places)
	for _, h := range holds[1:] {
		for _, other := range h.Places {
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
