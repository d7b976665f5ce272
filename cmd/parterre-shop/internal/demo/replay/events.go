package replay

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/url"
	"sync"
	"time"

	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/bench/venue"
	"github.com/parterre/parterre/httpapi/client"
)

// Event is an event of the trace, on sale in the shop.
type Event struct {
	Name  string
	chart string
	*venue.Venue
	holdTTL time.Duration
	hasRoom bool // visitors queue before they see its page

	mu     sync.Mutex
	seen   *venue.View // the newest seat map
	seenAt time.Time
}

// api returns the address under which the shop forwards the seat map's requests.
func (e *Event) api() string { return "/v1/events/" + url.PathEscape(e.Name) }

// Names returns the names of events.
func Names(events []*Event) (names []string) {
	for _, e := range events {
		names = append(names, e.Name)
	}
	return names
}

// Front lists the charts and events that are on sale. A trace and a Copy implement it.
type Front interface {
	Charts() []trace.Chart
	Events() []trace.Event
}

// Open puts the events of a trace on sale, or a copied one.
func Open(ctx context.Context, core *client.Client, front Front, speed float64) (events []*Event, err error) {
	charts := front.Charts()
	for _, traced := range front.Events() {
		chart := &charts[traced.Chart]
		e := &Event{Name: traced.Name, chart: chart.Name}
		if e.Venue, err = venue.Read(chart.Document); err != nil {
			return nil, err
		}
		settings, err := e.settings(&traced, speed)
		if err == nil {
			_, err = core.PutChart(ctx, chart.Name, chart.Document)
		}
		if err == nil {
			_, err = core.PutEvent(ctx, e.Name, *settings)
		}
		if err != nil {
			return nil, fmt.Errorf("event %s of the trace: %w", e.Name, err)
		}
		events = append(events, e)
	}
	return events, nil
}

// settings returns the trace's settings with other times: the sale is open now, and tickets can still be returned.
func (e *Event) settings(traced *trace.Event, speed float64) (*client.Settings, error) {
	s := &client.Settings{}
	if len(traced.Settings) > 0 {
		if err := json.Unmarshal(traced.Settings, s); err != nil {
			return nil, err
		}
	}
	begins, seconds := time.Now().AddDate(0, 1, 0), int(math.Ceil(float64(traced.HoldTTLSeconds)/speed))
	s.Chart, s.State, s.StartsAt, s.SaleOpensAt, s.SaleClosesAt, s.DoorsOpenAt = e.chart, "on_sale", &begins, nil, nil, nil
	e.holdTTL = 24 * time.Hour
	if seconds > 0 { // a trace that names no time has no hold expire
		s.HoldTTLSeconds, e.holdTTL = &seconds, time.Duration(seconds)*time.Second
	}
	if len(s.Prices) == 0 {
		s.Currency, s.Prices = "CHF", e.Prices()
	}
	return s, nil
}

// viewAge is how old a seat map on a screen may be: the shop's follows the hall.
const viewAge = 250 * time.Millisecond

// view returns the seat map as buyers see it; nil = it could not be read yet.
func (e *Event) view(ctx context.Context, core *client.Client) *venue.View {
	e.mu.Lock()
	defer e.mu.Unlock()
	if time.Since(e.seenAt) > viewAge {
		if m, err := core.SeatMap(ctx, e.Name); err == nil {
			e.seen, e.seenAt = venue.NewView(e.Venue, m.States), time.Now()
		}
	}
	return e.seen
}

// choose returns the places that a buyer picks on the map. The selection is empty if no places match.
func (e *Event) choose(r *trace.Record, view *venue.View) (s client.Selection) {
	if r.Way == trace.WayWanted {
		if view == nil {
			return s
		}
		if first, found := view.FreeRun(int(r.Row), int(r.Seat), int(r.Quantity)); found {
			s.Seats = e.Labels[first : first+int(r.Quantity)]
		}
		return s
	}
	for _, p := range r.Places {
		switch i := int(p.Index); {
		case p.Kind == trace.Seat && i < len(e.Labels):
			s.Seats = append(s.Seats, e.Labels[i])
		case p.Kind == trace.Area && i < len(e.Areas):
			s.Areas = append(s.Areas, client.AreaQuantity{Area: e.Areas[i].Key, Quantity: int(p.Quantity)})
		case p.Kind == trace.Table && i < len(e.Tables):
			s.Tables = append(s.Tables, client.Table{Table: e.Tables[i]})
		}
	}
	return s
}
