package chaos

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/bench/history"
)

// Counts are operations of one kind by how they ended.
type Counts struct{ Done, Refused, TurnedAway, Unknown, Attempts int64 }

// tally counts operations.
type tally struct {
	mu       sync.Mutex
	byKind   map[history.Kind]Counts
	decided  atomic.Int64 // operations decided so far
	repeated atomic.Int64 // decided calls that were made again
}

func newTally() *tally { return &tally{byKind: map[history.Kind]Counts{}} }

func (t *tally) note(o *history.Op) {
	t.mu.Lock()
	defer t.mu.Unlock()
	c := t.byKind[o.Kind]
	c.Attempts += int64(o.Attempts)
	switch o.Outcome {
	case history.Done:
		c.Done++
	case history.Refused:
		c.Refused++
	case history.TurnedAway:
		c.TurnedAway++
	default:
		c.Unknown++
	}
	t.byKind[o.Kind] = c
	isAnswered := o.Outcome == history.Done || o.Outcome == history.Refused
	if isAnswered && o.Kind != history.KindReadMap { // a node may answer that from its own view
		t.decided.Add(1)
	}
}

// noteSetUp counts a write that has prepared a show. No history has it, but it proves that the cluster decides.
func (t *tally) noteSetUp() { t.decided.Add(1) }

// gaps measures how long a cluster decided nothing.
type gaps struct {
	mu     sync.Mutex
	since  time.Time
	events map[uint32]*eventGap // nil = nothing is measured
	window Window
}

type eventGap struct {
	last    time.Time // time of the last decision
	longest time.Duration
}

// Window is the buyers' view of a period of time.
type Window struct {
	// Gap is the longest time without a decision for an event on sale.
	Gap time.Duration
	// Operations counts all operations, Failed those still undecided when their callers gave up, and Again those that
	// were retried.
	Operations, Failed, Again int64
	Elections                 int64 // elections won; should be 0 without a fault
}

// reset begins a window: every event that is sold counts from now on.
func (g *gaps) reset(now time.Time, events []*event) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.since, g.window, g.events = now, Window{}, map[uint32]*eventGap{}
	for _, e := range events {
		g.events[e.number] = &eventGap{last: now}
	}
}

func (g *gaps) note(o *history.Op, run *history.Run) {
	g.mu.Lock()
	defer g.mu.Unlock()
	called := run.Start().Add(time.Duration(o.Called))
	if g.events == nil || called.Before(g.since) || o.Kind.IsRead() {
		return
	}
	g.window.Operations++
	if o.Attempts > 1 {
		g.window.Again++
	}
	if o.Outcome != history.Done && o.Outcome != history.Refused {
		g.window.Failed++
		return
	}
	e, at := g.events[o.Event], run.Start().Add(time.Duration(o.Returned))
	if e != nil && at.After(e.last) {
		e.longest, e.last = max(e.longest, at.Sub(e.last)), at
	}
}

// end ends the window.
func (g *gaps) end(now time.Time) Window {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, e := range g.events {
		g.window.Gap = max(g.window.Gap, e.longest, now.Sub(e.last))
	}
	g.events = nil
	return g.window
}
