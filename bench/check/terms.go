package check

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// sale is an event with terms, and all its operations.
type sale struct {
	history.Event
	chart  *history.Chart
	result *rules.Result
	ops    []*history.Op // by revision; a change comes before the other answers of its revision
	run    *history.Run
	slack  int64
	seats  allotted
	// lateness says how long after their holds' deadlines some successful payments came at least. It has only payments
	// that the rules of guardedLevel bind.
	lateness map[*history.Op]int64
}

// checkTerms applies the rules own, price and guard to the events that have terms. They need only the history.
func checkTerms(r *rules.Result, run *history.Run, clockSlack time.Duration) error {
	if !run.HasTerms() {
		r.Missing("an event with partners, named rooms and live prices", rules.Own, rules.Price, rules.Guard)
		return nil
	}
	owners, err := run.Owners()
	if err != nil {
		return err
	}
	ops := make([][]*history.Op, len(run.Events))
	err = run.Each(func(o *history.Op) bool {
		if run.Events[o.Event].Terms != nil {
			ops[o.Event] = append(ops[o.Event], o.Clone())
		}
		return true
	})
	for i, e := range run.Events {
		if e.Terms == nil {
			continue
		}
		s := &sale{
			Event: e, chart: run.Charts[e.Chart], result: r, ops: ops[i], run: run, slack: int64(clockSlack),
			seats: allottedIn(e.Terms), lateness: map[*history.Op]int64{},
		}
		slices.SortStableFunc(s.ops, func(a, b *history.Op) int { return cmp.Compare(rank(a), rank(b)) })
		s.checkOwn(owners)
		s.checkBuyers()
		s.checkPrices()
		s.checkGuards()
	}
	return err
}

func rank(o *history.Op) uint64 {
	if o.Outcome == history.Done && (takesPlaces(o) || o.Kind == history.KindSplit || o.Kind.Reprices()) {
		return 2 * o.Revision
	}
	return 2*o.Revision + 1
}

// takesPlaces reports whether an operation asks for free places. A late payment only gets its hold's places back.
func takesPlaces(o *history.Op) bool {
	isChange := o.Kind == history.KindChange || o.Kind == history.KindChangeOrder
	return isChange && len(o.Asked) > 0 || o.Kind.Begins() && o.Kind != history.KindSplit
}

// joining returns the free places that a successful operation has taken.
func joining(o *history.Op) []history.Place {
	switch {
	case !takesPlaces(o):
		return nil
	case o.Kind.Begins():
		return o.Given
	}
	return o.Asked
}

func (s *sale) broken(rule rules.ID, o *history.Op, format string, args ...any) {
	operation := fmt.Sprintf("%s: %s %s by %s, at revision %d: %s %s", history.Moment(o.Called), o.Kind, o.ID,
		s.accountName(o.Account), o.Revision, o.Outcome, o.Code)
	s.result.Broken(rule, rules.Finding{Event: s.Name, Says: fmt.Sprintf(format, args...), Around: []string{operation}})
}
