// Package pipeline keeps thousands of orders in flight on a few connections. Requests are written back to back and
// answered in order. This one loop drives every system that supports pipelining, with one goroutine per connection.
package pipeline

import (
	"bufio"
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/report"
)

// Mode is the mode in which pipelined systems are compared.
var Mode = peers.Mode{
	Name: "pipelined-4096", Title: "pipelined, 4,096 requests under way on 4 connections", Transport: report.Pipelined,
	MostPerSecond: 250_000, Clients: 4, Width: 1_024, Only: "chosen",
}

// ErrAgain means that an answer decides nothing, so the request must be retried.
var ErrAgain = errors.New("pipeline: ask again")

// Protocol is what a system speaks on one connection.
type Protocol interface {
	// Hold and Confirm append the request of a party's step.
	Hold(b []byte, p *peers.Party) []byte
	Confirm(b []byte, p *peers.Party) []byte
	// Held and Confirmed read the answer. Held sets the party's outcome.
	Held(r *bufio.Reader, p *peers.Party) error
	Confirmed(r *bufio.Reader, p *peers.Party) error
}

// Connection is a connection and its protocol.
type Connection struct {
	net.Conn
	Protocol
}

// Work is what the connections do.
type Work struct {
	UnderWay int // orders on each connection
	Duration time.Duration
	Next     func(*peers.Party) bool // false when all is sold; Next and Sold are called concurrently
	Sold     func(*peers.Party)
}

// patience bounds a run beyond its duration.
const patience = time.Minute

// Drive runs the work on the given number of connections for its duration, finishes pending orders and closes the
// connections.
func Drive(
	ctx context.Context, connections int, w Work, dial func(number int) (Connection, error),
) (*peers.Measured, error) {
	list, err := open(connections, dial)
	if err != nil {
		return nil, err
	}
	start := time.Now()
	ctx, cancel := context.WithDeadline(ctx, start.Add(w.Duration))
	defer cancel()
	workers, errs := make([]*worker, len(list)), make([]error, len(list))
	var all sync.WaitGroup
	for i, c := range list {
		workers[i] = &worker{
			Work: w, connection: c, measured: peers.NewMeasured(), queue: make(chan *order, w.UnderWay),
			full: make(chan []byte, w.UnderWay), empty: make(chan []byte, 1),
		}
		errs[i] = c.SetDeadline(start.Add(w.Duration + patience))
		all.Go(workers[i].write)
		all.Go(func() { errs[i] = errors.Join(errs[i], workers[i].run(ctx)) })
	}
	all.Wait()
	total := peers.NewMeasured()
	total.Elapsed = time.Since(start)
	for _, k := range workers {
		total.Add(k.measured)
	}
	return total, errors.Join(errs...)
}

// open opens all connections. After an error no connection stays open.
func open(connections int, dial func(number int) (Connection, error)) (list []Connection, err error) {
	for i := range connections {
		c, err := dial(i)
		if err != nil {
			for _, c := range list {
				err = errors.Join(err, c.Close())
			}
			return nil, err
		}
		list = append(list, c)
	}
	return list, nil
}

// order is a pending order. It is reused for the next party.
type order struct {
	party      peers.Party
	confirming bool
	asked      time.Time // its hold, and then its confirmation
	begun      time.Time
}

// worker is one connection's loop.
type worker struct {
	Work
	connection  Connection
	measured    *peers.Measured
	queue       chan *order // orders that wait for answers, in request order
	out         []byte      // requests that are not written yet
	full, empty chan []byte // buffers on their way to the writer, and back
}

// run sends requests, reads their answers and sends the next steps, until the work ends.
func (k *worker) run(ctx context.Context) error {
	defer func() { close(k.full); _ = k.connection.Close() }()
	const buffer = 256 << 10
	answers := bufio.NewReaderSize(k.connection, buffer)
	for range k.UnderWay {
		k.begin(ctx, &order{})
	}
	for len(k.queue) > 0 {
		k.send()
		for more := true; more; more = answers.Buffered() > 0 && len(k.queue) > 0 {
			if err := k.answered(ctx, answers, <-k.queue); err != nil {
				return err
			}
		}
	}
	return nil
}

// send hands the requests to the writer: if this goroutine wrote, and the server waited for it to read, both would
// wait for ever.
func (k *worker) send() {
	if len(k.out) == 0 {
		return
	}
	k.full <- k.out // never blocks: each buffer has a pending order
	select {
	case k.out = <-k.empty:
	default:
		k.out = nil
	}
}

func (k *worker) write() {
	for b := range k.full {
		if _, err := k.connection.Write(b); err != nil {
			_ = k.connection.Close() // the reader reports the error
		}
		select {
		case k.empty <- b[:0]:
		default:
		}
	}
}

// begin asks for the next party's hold, if there is one.
func (k *worker) begin(ctx context.Context, o *order) {
	o.party.Reset()
	if ctx.Err() != nil || !k.Next(&o.party) {
		return
	}
	o.begun, o.confirming = time.Now(), false
	k.ask(o, o.begun)
}

func (k *worker) ask(o *order, now time.Time) {
	o.asked = now
	if o.confirming {
		k.out = k.connection.Confirm(k.out, &o.party)
	} else {
		k.out = k.connection.Hold(k.out, &o.party)
	}
	k.queue <- o
}

// answered reads the answer to an order's step, and starts the next step.
func (k *worker) answered(ctx context.Context, r *bufio.Reader, o *order) error {
	read, latency := k.connection.Held, k.measured.Hold
	if o.confirming {
		read, latency = k.connection.Confirmed, k.measured.Confirm
	}
	err := read(r, &o.party)
	if errors.Is(err, ErrAgain) {
		k.measured.Retried++
		time.Sleep(time.Millisecond)
		k.ask(o, o.asked)
		return nil
	}
	if err != nil {
		return err
	}
	now := time.Now()
	peers.Record(latency, now.Sub(o.asked))
	switch {
	case o.confirming:
		peers.Record(k.measured.Order, now.Sub(o.begun))
		k.measured.Orders++
		k.measured.Tickets += int64(len(o.party.Seats))
		k.Sold(&o.party)
	case o.party.Outcome == peers.Held:
		o.confirming = true
		k.ask(o, now)
		return nil
	default:
		k.measured.Refused++
	}
	k.begin(ctx, o)
	return nil
}
