package season

import (
	"context"
	"fmt"
	"strings"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/client"
)

// freePlaces returns the number of places that a sale may take in a match, by seat, table and area.
func (r *run) freePlaces(ctx context.Context, match string) (map[string]int64, error) {
	seats, err := r.api.SeatMap(ctx, match, client.Strong(), client.TakingFrom(r.Allotments...))
	if client.CodeOf(err) == client.CodeUnknownAllotment {
		return nil, fmt.Errorf("--allotment %s: %w", strings.Join(r.Allotments, ","), err)
	}
	if err != nil {
		return nil, err
	}

	if r.seating == nil {
		if r.seating, err = readSeating(ctx, r.api, r.season.Chart); err != nil {
			return nil, err
		}
	}
	if len(seats.States) != r.seating.Seats() {
		return nil, refusal("it has just moved to another chart")
	}

	free := map[string]int64{}
	for slot, state := range []byte(seats.States) {
		if state == 'f' {
			free[r.seating.Label(uint32(slot))] = 1
		}
	}
	for _, table := range seats.Tables {
		if table.State == "free" {
			free[table.Table] = 1
		}
	}
	for _, area := range seats.Areas {
		free[area.Area] = area.Free
	}
	return free, nil
}

// readOffers finds out whether the match has offers, and in a dry run also where they are.
func (s *sender) readOffers(ctx context.Context) error {
	places, err := s.api.Availability(ctx, s.match.Event, client.Strong())
	if err != nil {
		return err
	}

	s.hasOffers = places.Offered > 0
	if s.hasOffers && s.DryRun {
		s.spare, err = s.sparePlaces(ctx)
	}
	return err
}

// sparePlaces returns an entry for each seat, table and area that has an offered ticket: how many of its free
// places can surely be sold without a resale. An offered place looks free, but its sale ends that ticket.
func (s *sender) sparePlaces(ctx context.Context) (map[string]int64, error) {
	// No answer tells in which allotment an offer is, so all of an area's offers count.
	spare := map[string]int64{}
	for order, err := range s.api.AllOrders(ctx, s.match.Event, client.ListQuery{Offered: true, Limit: ordersPerPage}) {
		if err != nil {
			return nil, err
		}
		for i := range order.Places {
			if place := &order.Places[i]; !place.OfferedAt.IsZero() {
				spare[label(place)]--
			}
		}
	}
	for place := range spare {
		spare[place] = max(0, spare[place]+s.free[place])
	}
	return spare, nil
}

// readSeating returns a chart in the form that numbers its seats as a seat map does.
func readSeating(ctx context.Context, api *client.Client, name string) (*seatmap.Plan, error) {
	drawing, err := api.Chart(ctx, name)
	if err != nil {
		return nil, err
	}

	seating, err := compile(drawing)
	if err != nil {
		return nil, refusal(fmt.Sprintf("this program cannot read the chart %s: %v", name, err))
	}
	return seating, nil
}

func compile(drawing client.Drawing) (*seatmap.Plan, error) {
	document, err := chart.Parse(drawing)
	if err != nil {
		return nil, err
	}
	spec, err := document.Compile()
	if err != nil {
		return nil, err
	}
	return seatmap.NewPlan(spec)
}
