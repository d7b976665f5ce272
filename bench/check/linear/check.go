package linear

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// Options bound the search.
type Options struct {
	// ClockSlack is by how much log time and the clock of the machine that drove the load may differ.
	ClockSlack time.Duration
	// PerEvent bounds the search for an order of one event's answers. A search that takes longer is undecided.
	PerEvent time.Duration
	// Blocked lists, by event, the places that the nodes show as blocked at the end. The history need not contain the
	// blocking.
	Blocked map[uint32][]history.Place
}

const (
	forever = history.Forever
	// maxOperations bounds the history: more would take more than about a gigabyte.
	maxOperations = 2_000_000
)

// Check looks for contradictions in a history whose workers have finished. An error means that the history cannot be
// read.
func Check(r *rules.Result, run *history.Run, o Options) error {
	if run.Len() > maxOperations {
		r.Undecided(rules.Linearizable, fmt.Sprintf("%d operations are too many, at most %d can be searched", run.Len(),
			maxOperations))
		return nil
	}
	events, err := byEvent(r, run, o)
	if err != nil {
		return err
	}
	turns := make(chan struct{}, runtime.GOMAXPROCS(0))
	var working sync.WaitGroup
	for _, e := range events {
		turns <- struct{}{}
		working.Go(func() {
			e.check()
			<-turns
		})
	}
	working.Wait()
	return nil
}

// event is one event and all that its clients saw of it.
type event struct {
	history.Event
	run    *history.Run
	chart  *history.Chart
	result *rules.Result
	o      Options
	ops    []*history.Op // in the order of their calls
	// changes are the operations that surely changed something, in the order of their revisions.
	changes []*history.Op
	blocked []history.Place // at the end; they may have been blocked at any time
	// foreign is set if an operation refers to a hold whose creation is not in the history.
	foreign bool
	// openSince is when the first best-available request of unknown outcome was called: it may own any seat.
	openSince int64
	gifts     map[uint64][]gift // by giver
}

// byEvent sorts the operations of a history by event. It drops operations that were turned away, since they had no
// effect. A partner's request for another's hold or order must have none either; the rule own judges its answer.
func byEvent(r *rules.Result, run *history.Run, o Options) ([]*event, error) {
	events, keyed := make([]*event, len(run.Events)), false
	owners, err := run.Owners()
	if err != nil {
		return nil, err
	}
	err = run.Each(func(op *history.Op) bool {
		keyed = keyed || op.Key != 0
		if op.Outcome == history.TurnedAway || op.Outcome == history.Unknown && op.Kind.IsRead() {
			return true
		}
		if op.Kind.IsEntry() || op.Outcome != history.Done && owners.IsForeign(op) {
			return true
		}
		e := events[op.Event]
		if e == nil {
			e = &event{
				Event: run.Events[op.Event], run: run, chart: run.ChartOf(op.Event), blocked: o.Blocked[op.Event], result: r, o: o,
			}
			events[op.Event] = e
		}
		e.ops = append(e.ops, withinAccount(op, owners))
		return true
	})
	if !keyed {
		r.Missing("idempotency keys in the history", rules.Retries)
	}
	return slices.DeleteFunc(events, func(e *event) bool { return e == nil }), err
}

// withinAccount returns a copy of an operation whose key and buyer differ from those of all other accounts.
func withinAccount(op *history.Op, owners history.Owners) *history.Op {
	o := op.Clone()
	if o.Key != 0 {
		o.Key ^= o.Account
	}
	if owner, _ := owners.Of(o); o.Buyer != 0 {
		o.Buyer ^= cmp.Or(o.Account, owner)
	}
	return o
}

// check applies all rules to one event.
func (e *event) check() {
	e.checkPayments()
	e.mergeRetries()
	e.checkRevisions()
	e.checkSessions()
	e.checkDeadlines()
	e.checkOrder()
}

// broken notes a violation with the operations that show it.
func (e *event) broken(rule rules.ID, ops []*history.Op, format string, args ...any) {
	e.result.Broken(rule, e.finding(ops, format, args...))
}

// finding describes a violation with the operations that show it.
func (e *event) finding(ops []*history.Op, format string, args ...any) rules.Finding {
	f := rules.Finding{Event: e.Name, Says: fmt.Sprintf(format, args...)}
	for _, o := range ops {
		f.Around = append(f.Around, e.line(o))
	}
	return f
}

func decided(o *history.Op) bool { return o.Outcome == history.Done || o.Outcome == history.Refused }

func sortByCall(ops []*history.Op) {
	slices.SortStableFunc(ops, func(a, b *history.Op) int { return cmp.Compare(a.Called, b.Called) })
}
