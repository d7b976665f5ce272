package nodes

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// event is the history of one event, by place.
type event struct {
	*reservations
	event    uint32
	chart    *history.Chart
	owned    []ownership // by number, then by possFrom
	first    []int       // index in owned at which each number begins, and a final entry for the end
	refusals []refusal
	open     []openRequest
}

// openRequest is a best-available request of unknown outcome. It may own some unknown seats from a given time on.
type openRequest struct {
	called int64
	wanted uint32
}

// sort sorts the ownerships by place.
func (e *event) sort() {
	slices.SortFunc(e.owned, func(a, b ownership) int {
		return cmp.Or(cmp.Compare(a.number, b.number), cmp.Compare(a.possFrom, b.possFrom))
	})
	at := 0
	for n := range e.chart.Numbers() + 1 {
		for at < len(e.owned) && int(e.owned[at].number) < n {
			at++
		}
		e.first = append(e.first, at)
	}
}

// of returns the ownerships of a place, or nothing if the chart has no such number.
func (e *event) of(number uint32) []ownership {
	if int(number) >= e.chart.Numbers() {
		return nil
	}
	return e.owned[e.first[number]:e.first[number+1]]
}

func (e *event) broken(rule rules.ID, format string, args ...any) {
	e.reservations.broken(e.event, rule, format, args...)
}

// brokenIfAlone notes a violation that somebody else's sales would explain.
func (e *event) brokenIfAlone(rule rules.ID, format string, args ...any) {
	name := e.run.Events[e.event].Name
	e.result.BrokenIfAlone(rule, name, rules.Finding{Event: name, Says: fmt.Sprintf(format, args...)})
}

// checkOwners looks for seats and tables that surely had two owners at one time. The search of package linear sees
// more, but may run out of time; this never does.
func (e *event) checkOwners() {
	for n := range e.chart.Slots() {
		e.checkOwnersOf(slices.Clone(e.of(uint32(n))))
	}
	e.result.Checked(rules.OneOwner, e.first[e.chart.Slots()])
	for _, o := range e.owned[e.first[e.chart.Numbers()]:] {
		e.broken(rules.OneOwner, "%s was given a place that the chart does not have", e.describe(o.by))
	}
}

func (e *event) checkOwnersOf(list []ownership) {
	slices.SortFunc(list, func(a, b ownership) int { return cmp.Compare(a.sureFrom, b.sureFrom) })
	var last *ownership
	for i := range list {
		o := &list[i]
		if o.sureFrom > o.sureTo || o.sureFrom == forever {
			continue
		}
		if last != nil && o.sureFrom < last.sureTo && o.by != last.by {
			e.broken(rules.OneOwner, "%s belonged to %s from %s until %s, and to %s from %s", e.chart.Label(o.number),
				e.describe(last.by),
				history.Moment(last.sureFrom), history.Moment(last.sureTo), e.describe(o.by), history.Moment(o.sureFrom))
		}
		if last == nil || o.sureTo > last.sureTo {
			last = o
		}
	}
}

// checkCapacity looks for areas that surely had more owners at one time than places.
func (e *event) checkCapacity() {
	for i, area := range e.chart.Areas {
		list := e.of(uint32(e.chart.Slots() + i))
		if len(list) == 0 {
			continue
		}
		e.result.Checked(rules.Capacity, 1)
		var s steps
		for _, o := range list {
			s.add(o.sureFrom, o.sureTo, int64(o.quantity))
		}
		s.build()
		if most := s.mostIn(0, forever); most > int64(area.Capacity) {
			e.broken(rules.Capacity, "%d places of %s had owners at the same time, but the capacity is %d",
				most, area.Key, area.Capacity)
		}
	}
}
