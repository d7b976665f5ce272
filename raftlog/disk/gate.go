package disk

import (
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/internal/nofile"
	"github.com/parterre/parterre/internal/runqueue"
)

// op is the kind of an access, for the watchdog's messages and the metrics' labels.
type op int32

const (
	opAppend op = iota
	opTrim
	opStable
	opSnapshot
	opRead
	opCount
)

func (o op) String() string {
	return [...]string{"append", "trim", "stable", "snapshot", "read"}[o]
}

// gate guards every access to the files of a group. The first error or hung access shuts it permanently. A failed fsync
// may have dropped its dirty pages, so a retry could succeed without writing them:
// https://wiki.postgresql.org/wiki/Fsync_Errors.
type gate struct {
	logger     *slog.Logger
	onFatal    func(error)
	stallLimit time.Duration
	metrics    *metrics
	meter      *Meter

	begun  atomic.Int64 // counts the accesses
	fault  atomic.Pointer[error]
	closed atomic.Bool
	// handed is set once Raft's own goroutines do the writing (Stores.Handover).
	handed atomic.Bool
	slots  [maxAccesses]slot

	stop, done chan struct{}
}

// slot is one access under way. number: 0 = free, -1 = claimed and being filled.
type slot struct {
	number atomic.Int64
	op     atomic.Int32
}

func newGate(o Options, m *metrics) *gate {
	g := &gate{
		logger: o.Logger, onFatal: o.OnFatal, stallLimit: o.StallLimit, metrics: m, meter: o.Meter,
		stop: make(chan struct{}), done: make(chan struct{}),
	}
	guard.Process("nothing would notice a stalled disk").Go(g.watch)
	return g
}

// write runs one write. If this write or a concurrent access fails, every later write gets the same error.
func (g *gate) write(o op, bytes int, f func() error) error {
	if err := g.refusal(); err != nil {
		return err
	}
	err := g.access(o, bytes, f)
	if o == opSnapshot && nofile.Is(err) { // nothing relies on an unfinished snapshot, and its owner starts another
		return fmt.Errorf("disk: %s: %w", o, err)
	}
	if err != nil {
		return g.fail(fmt.Errorf("%w: %s: %w", ErrFault, o, err))
	}
	// If a stall was declared while this write hung, its late success is not reported.
	return g.refusal()
}

// access runs f while the watchdog monitors it.
func (g *gate) access(o op, bytes int, f func() error) error {
	at := g.occupy(o)
	if at == nil {
		return ErrTooManyAccesses
	}
	var write uint64
	if g.meter.measures(o) {
		write = g.meter.begin()
	}
	start := time.Now()
	err := f()
	at.number.Store(0)
	took := time.Since(start)
	g.metrics.observe(o, took, bytes)
	if write != 0 {
		g.meter.end(write, took, start.Add(took))
	}
	return err
}

func (g *gate) occupy(o op) *slot {
	for i := range g.slots {
		at := &g.slots[i]
		if at.number.CompareAndSwap(0, -1) {
			at.op.Store(int32(o))
			at.number.Store(g.begun.Add(1))
			return at
		}
	}
	return nil
}

// refusal returns the reason why a write may not start, or nil.
func (g *gate) refusal() error {
	if fault := g.fault.Load(); fault != nil {
		return *fault
	}
	if g.closed.Load() {
		return ErrClosed
	}
	return nil
}

// fail shuts the gate. It reports and keeps the first fault. After Close it only returns the error.
func (g *gate) fail(err error) error {
	if g.closed.Load() {
		return fmt.Errorf("%w: %w", ErrClosed, err)
	}
	if !g.fault.CompareAndSwap(nil, &err) {
		return *g.fault.Load()
	}
	g.logger.Error("disk fault: this node must stop", "error", err)
	g.onFatal(err)
	return err
}

// stallLooks is how many of the watchdog's intervals make up the stall limit.
const stallLooks = 10

// watch polls all running accesses, so that a write needs neither a timer nor a goroutine. It counts polls instead of
// reading a clock, so a pause of the process, however long, counts as one poll and not as a disk fault.
func (g *gate) watch() {
	defer close(g.done)
	interval := max(g.stallLimit/stallLooks, time.Millisecond)
	timer := time.NewTimer(interval)
	defer timer.Stop()
	var seen [maxAccesses]struct {
		number int64
		looks  int
	}
	for ; ; timer.Reset(interval) {
		select {
		case <-g.stop:
			return
		case <-timer.C:
		}

		if runqueue.IsLong() { // an access may only be waiting for a processor
			continue
		}

		for i := range g.slots {
			at, last := &g.slots[i], &seen[i]
			number, o := at.number.Load(), op(at.op.Load())
			last.looks++
			if number <= 0 || number != last.number {
				last.number, last.looks = number, 0
			}
			if last.looks >= stallLooks {
				_ = g.fail(fmt.Errorf("%w: %w: %s took longer than %s", ErrFault, ErrStalled, o, g.stallLimit))
				return // the fault is final: nothing is left to watch
			}
		}
	}
}

// busy reports whether an access is under way.
func (g *gate) busy() bool {
	for i := range g.slots {
		if g.slots[i].number.Load() != 0 {
			return true
		}
	}
	return false
}

func (g *gate) close() {
	if g.closed.CompareAndSwap(false, true) {
		close(g.stop)
	}
	<-g.done
}
