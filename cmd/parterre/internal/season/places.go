package season

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/client"
)

// freePlaces returns the number of places that a sale may take in a match, by seat, table and area.
func (r *run) freePlaces(ctx context.Context, match string) (map[string]int64, error) {
	seats, err := r.api.SeatMap(ctx, match, client.Strong(), client.TakingFrom(r.Allotments...))
	if client.CodeOf(err) == client.CodeUnknownAllotment {
		return nil, fmt.Errorf("--allotment: %w", err)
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

// offeredPlaces describes the places of a match that have an offered ticket. Such a place looks free, but its sale ends
// that ticket.
type offeredPlaces struct {
	// spare has an entry for each such seat, table and area: how many places can surely be sold there without a resale.
	spare map[string]int64
	// stocked has, by area, the run's allotments with free places there. It is empty if the match has no offers.
	stocked map[string][]string
}

func (r *run) readOfferedPlaces(ctx context.Context, match string) (offeredPlaces, error) {
	// A sale empties one allotment's part of an area, with its offers, before it turns to the next allotment.
	firstFree := map[string]int64{}
	stocked := map[string][]string{}
	for _, allotment := range r.Allotments {
		places, err := r.api.Availability(ctx, match, client.Strong(), client.TakingFrom(allotment))
		if err != nil {
			return offeredPlaces{}, err
		}
		if places.Offered == 0 {
			return offeredPlaces{}, nil
		}
		for _, area := range places.Areas {
			firstFree[area.Area] = cmp.Or(firstFree[area.Area], area.Free)
			if area.Free > 0 {
				stocked[area.Area] = append(stocked[area.Area], allotment)
			}
		}
	}

	// No answer tells in which allotment an offer is, so all of an area's offers count.
	spare := map[string]int64{}
	for order, err := range r.api.AllOrders(ctx, match, client.ListQuery{Offered: true, Limit: ordersPerPage}) {
		if err != nil {
			return offeredPlaces{}, err
		}
		for i := range order.Places {
			if place := &order.Places[i]; !place.OfferedAt.IsZero() {
				spare[label(place)]--
			}
		}
	}
	for place := range spare {
		spare[place] = max(0, spare[place]+firstFree[place])
	}
	return offeredPlaces{spare: spare, stocked: stocked}, nil
}

// isAmbiguous reports whether a sale in an area could take an offer of one allotment, although a cancellation has just
// freed a place in another. No answer tells from which allotment an order is.
func (o *offeredPlaces) isAmbiguous(area string) bool {
	_, hasOffer := o.spare[area]
	return hasOffer && len(o.stocked[area]) > 1
}

// emptyFirst sorts allotments so that those without a free place in an area come first. If a cancellation frees a place
// in one of them, a sale takes that place, and not an offer of another allotment.
func (o *offeredPlaces) emptyFirst(allotments []string, area string) []string {
	isStocked := func(allotment string) bool { return slices.Contains(o.stocked[area], allotment) }
	return append(slices.DeleteFunc(slices.Clone(allotments), isStocked), o.stocked[area]...)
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
