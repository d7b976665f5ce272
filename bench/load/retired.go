package load

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/bench/many"
)

// Work describes the load. See many.Work.
type Work struct {
	Endpoints         []string
	Connections       int
	Duration, Timeout time.Duration
	// Next returns the next party's event, and appends the JSON body of its hold to body. ok is false when everything
	// is sold. It is called concurrently.
	Next func(body []byte) (event string, hold []byte, ok bool)
	Pace func() time.Time
	// Ordered is called concurrently after each confirmed order, if set.
	Ordered func(at time.Time)
	History *history.Run
}

// Result holds a run's measurements. See many.Result.
type Result struct {
	Orders, Refused, Retried int64
	Elapsed                  time.Duration
	Hold, Confirm            *hdrhistogram.Histogram
}

// OrdersPerSecond returns the run's throughput.
func (r *Result) OrdersPerSecond() float64 { return float64(r.Orders) / r.Elapsed.Seconds() }

// Run drives the work until its duration has passed, ctx ends or everything is sold.
func Run(ctx context.Context, w Work) (*Result, error) {
	failed := make(chan error, 1)
	// Partial result: once the load has begun, its counts come with the errors of its workers.
	r, err := many.Run(ctx, many.Work{
		Endpoints: w.Endpoints, Connections: w.Connections, Duration: w.Duration, Timeout: w.Timeout, Pace: w.Pace,
		History: w.History,
		Next: func(o *many.Order) (ok bool) {
			if o.Event, o.Body, ok = w.Next(o.Body[:0]); !ok {
				return false
			}

			err := w.recordable(o)
			if err != nil {
				select {
				case failed <- err:
				default: // the first error is enough
				}
			}
			return err == nil
		},
		Decided: func(_ *many.Order, step many.Step, status int, _ []byte) {
			if w.Ordered != nil && step == many.Confirm && status < 300 {
				w.Ordered(time.Now())
			}
		},
	})
	if r == nil {
		return nil, err
	}

	close(failed)
	return &Result{r.Orders, r.Refused, r.Retried, r.Elapsed, r.Hold, r.Confirm}, errors.Join(err, <-failed)
}

// recordable returns an error if the history cannot take an order.
func (w *Work) recordable(o *many.Order) error {
	if w.History == nil {
		return nil
	}
	event, ok := w.History.EventNumber(o.Event)
	if !ok {
		return fmt.Errorf("load: the history has no event %s", o.Event)
	}
	return new(history.Op).AskedWith(w.History.ChartOf(event), o.Body)
}
