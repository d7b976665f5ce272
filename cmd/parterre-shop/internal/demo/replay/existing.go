package replay

import (
	"context"
	"maps"
	"net/http"
	"time"

	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/bench/venue"
)

// Original returns the event that was copied, to be sold where it is.
func (c *Copy) Original() (e *Event, err error) {
	e = &Event{
		Name: c.Event.Event, chart: c.Event.Chart, holdTTL: time.Duration(c.Event.HoldTTLSeconds) * time.Second,
		hasRoom: c.room != nil && c.room.Mode != "open",
	}
	e.Venue, err = venue.Read(c.chart)
	return e, err
}

// trialShopper is the number of the buyer in [Try]. Traces count their shoppers from the other end.
const trialShopper = 1<<64 - 1

// Try lets one buyer buy one place of the first event. A buyer who gets no ticket empties the cart.
func Try(ctx context.Context, o *Options) (*Result, error) {
	return withPlayer(ctx, o, func(p *player) error {
		p.waiting = ctx
		s, wish := p.newShopper(trialShopper), &trace.Record{Action: trace.Sale, Way: trace.WayBest, Quantity: 1}
		s.act(wish)
		if k := s.slots[0]; k.order != "" && k.State != trace.SlotOrdered {
			s.browserFor(wish).leave(k.order)
		}
		return nil
	})
}

// CouldNotPay reports whether somebody had a cart and wanted to pay, but got no tickets.
func (r *Result) CouldNotPay() bool { return r.outcomes[late] > 0 }

// AddTrial adds the purchase of [Try].
func (r *Result) AddTrial(trial *Result) {
	maps.Copy(r.bought, trial.bought)
	r.hasTrial = true
}

// fence lets browsers reach the shop and the simulated payment page, and no other server. So they cannot pay with a
// real provider, wherever the shop sends them.
type fence struct {
	http.RoundTripper
	shop, provider string // their hosts and ports
}

// RoundTrip sends a request, or answers it with 403 if it is for another server.
func (f *fence) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == f.shop || r.URL.Host == f.provider {
		return f.RoundTripper.RoundTrip(r)
	}
	if r.Body != nil {
		_ = r.Body.Close() // it is in memory
	}
	return &http.Response{StatusCode: http.StatusForbidden, Body: http.NoBody, Request: r}, nil
}
