package compare

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/parterre/parterre/bench/peers"
)

// Load describes the clients' work in a measurement.
type Load struct {
	Picker   *Picker
	Ledger   *Ledger
	Duration time.Duration
	// Rate is the orders per second of an open loop; 0 is a closed loop.
	Rate float64
}

// Drive runs the load on all clients until its duration has passed, everything is sold or ctx ends. A client that has
// begun an order finishes it, so that every answer is known.
func Drive(ctx context.Context, clients []peers.Client, l Load) (*peers.Measured, error) {
	callers := make([]*caller, len(clients))
	for i, client := range clients { // before the clock starts, since their histograms are large
		callers[i] = &caller{client: client, load: l, measured: peers.NewMeasured()}
	}
	start := time.Now()
	schedule := newSchedule(start, l.Rate)
	errs := make([]error, len(clients))
	stop, cancel := context.WithDeadline(ctx, start.Add(l.Duration))
	defer cancel()
	var all sync.WaitGroup
	for i, c := range callers {
		c.schedule = schedule
		all.Go(func() {
			errs[i] = c.run(ctx, stop)
			if errs[i] != nil {
				cancel() // the others need not go on
			}
		})
	}
	all.Wait()
	total := peers.NewMeasured()
	total.Elapsed = time.Since(start)
	for _, c := range callers {
		total.Add(c.measured)
	}
	err := errors.Join(ctx.Err(), errors.Join(errs...))
	if err == nil && total.Orders == 0 {
		err = ErrNothingSold
	}
	return total, err
}

// caller is one client's loop.
type caller struct {
	client   peers.Client
	load     Load
	schedule *schedule
	party    peers.Party
	measured *peers.Measured
}

func (c *caller) run(ctx, stop context.Context) error {
	// Always do one order: on a busy machine the time may have passed before a client starts.
	for first := ctx.Err() == nil; first || stop.Err() == nil; first = false {
		intended, ok := c.schedule.next(stop)
		if !ok {
			return nil
		}
		more, err := c.order(ctx, intended)
		if err != nil {
			return err
		}
		if !more {
			return nil
		}
	}
	return nil
}

// order takes the next party through both steps. more is false if no party is left.
func (c *caller) order(ctx context.Context, intended time.Time) (more bool, err error) {
	p, m := &c.party, c.measured
	p.Reset()
	if !c.load.Picker.Next(p) {
		return false, nil
	}
	if err := c.client.Hold(ctx, p); err != nil {
		return false, fmt.Errorf("hold: %w", err)
	}
	holding := time.Now()
	peers.Record(m.Hold, holding.Sub(intended))
	if p.Outcome != peers.Held {
		m.Refused++
		m.Retried += int64(p.Retried)
		return true, nil
	}
	if err := c.client.Confirm(ctx, p); err != nil {
		return false, fmt.Errorf("confirm: %w", err)
	}
	end := time.Now()
	peers.Record(m.Confirm, end.Sub(holding))
	peers.Record(m.Order, end.Sub(intended))
	m.Orders++
	m.Tickets += int64(len(p.Seats))
	m.Retried += int64(p.Retried)
	c.load.Ledger.Sold(p)
	return true, nil
}
