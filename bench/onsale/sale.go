package onsale

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/bench/many"
	"github.com/parterre/parterre/bench/venue"
	"github.com/parterre/parterre/httpapi/client"
)

// Sale is one event sold out by a crowd.
type Sale struct {
	Client *client.Client
	Event  string
	Arena  *venue.Venue
	Buyers int
	Seed   uint64
	// AtHalf is called when the number of sold places passes half of them, once, if set.
	AtHalf func()
	// Lasts slows the buyers down, so that the sale takes about this long; 0 = they never pause.
	Lasts time.Duration

	maps    []*mapWatch
	buyers  []*buyer
	arrived atomic.Int64
	half    sync.Once
	sold    atomic.Int64
}

// longest bounds the duration of a sale.
const longest = time.Hour

// Setup puts the arena's chart and makes the event, on sale.
func (s *Sale) Setup(ctx context.Context) error {
	chart := fmt.Sprintf("arena-%d", s.Arena.Places())
	if _, err := s.Client.PutChart(ctx, chart, s.Arena.Document); err != nil {
		return fmt.Errorf("chart: %w", err)
	}
	name := "On-sale of " + s.Event
	settings := client.Settings{Chart: chart, Name: &name, Currency: "CHF", Prices: s.Arena.Prices(), State: "on_sale"}
	if _, err := s.Client.PutEvent(ctx, s.Event, settings); err != nil {
		return fmt.Errorf("event: %w", err)
	}
	return nil
}

// Run lets the crowd in until everything is sold or ctx ends, and returns what the clients saw.
func (s *Sale) Run(ctx context.Context) (*Outcome, error) {
	besides, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	defer watching.Wait()
	defer cancel()
	var hosts []string
	for i, endpoint := range s.Client.Endpoints() {
		w := &mapWatch{client: s.Client.From(i), event: s.Event, arena: s.Arena}
		// The event was made a moment ago at another node: a strong read waits until this one shows it.
		if err := w.look(ctx, client.Strong()); err != nil {
			return nil, fmt.Errorf("seat map: %w", err)
		}
		watching.Go(func() { w.run(besides) })
		s.maps, hosts = append(s.maps, w), append(hosts, strings.TrimPrefix(endpoint, "http://"))
	}
	for i := range s.Buyers {
		s.buyers = append(s.buyers, newBuyer(s.maps[i%len(s.maps)], i, s.Seed))
	}
	run := history.New()
	run.AddEvent(s.Event, run.AddChart(history.ChartOf(s.Arena)))
	result, err := many.Run(ctx, many.Work{
		Endpoints: hosts, Connections: s.Buyers, Duration: longest, History: run,
		Next:    func(o *many.Order) bool { return s.next(ctx, o) },
		Decided: func(o *many.Order, step many.Step, status int, _ []byte) { s.decided(ctx, o, step, status) },
	})
	if err == nil && ctx.Err() != nil {
		err = fmt.Errorf("not sold out in time: %w", ctx.Err())
	}
	if err != nil {
		return nil, err
	}
	gap, began, err := run.LongestGap()
	return &Outcome{Result: result, Run: run, LongestGap: gap, GapAt: began}, err
}

// next fills in the next wish of an order's buyer. o.Number identifies the buyer; 0 means that the order has no buyer
// yet.
func (s *Sale) next(ctx context.Context, o *many.Order) bool {
	if o.Number == 0 {
		o.Number = s.arrived.Add(1)
	}
	o.Event = s.Event
	s.linger(ctx, o, choosingShare)
	return s.buyers[o.Number-1].wants(ctx, o)
}

// decided counts sold places, and refreshes the map of a refused buyer, as a browser does before the next click.
func (s *Sale) decided(ctx context.Context, o *many.Order, step many.Step, status int) {
	switch {
	case step == many.Hold && status == 409:
		_ = s.buyers[o.Number-1].maps.refresh(ctx) // the next refresh makes up for a failure
	case step == many.Hold && status < 300:
		s.linger(ctx, o, 1-choosingShare)
	case step == many.Confirm && status < 300:
		if s.sold.Add(int64(o.Quantity))*2 >= int64(s.Arena.Places()) && s.AtHalf != nil {
			s.half.Do(func() { go s.AtHalf() })
		}
	}
}

// choosingShare is the part of a slow purchase that passes before the hold.
const choosingShare = 0.2

// linger lets an order's buyer wait for a share of the time that one purchase may take.
func (s *Sale) linger(ctx context.Context, o *many.Order, share float64) {
	if s.Lasts == 0 {
		return
	}
	const meanParty = (smallestParty + maxParty) / 2
	purchases := max(1, float64(s.Arena.Places())/float64(meanParty*s.Buyers))
	scatter := 0.5 + s.buyers[o.Number-1].random.Float64()
	select {
	case <-ctx.Done():
	case <-time.After(time.Duration(float64(s.Lasts) / purchases * share * scatter)):
	}
}

// Sold returns the number of places whose orders were acknowledged so far.
func (s *Sale) Sold() int { return int(s.sold.Load()) }
