package replay

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/parterre/parterre/actors/typed"
)

// Budgets say how long 99 of 100 requests of a step may take.
type Budgets map[string]time.Duration

// steps lists the operations of each step that can have a budget.
var steps = map[string][]operation{
	"seat-map": {opMap, opMapAgain}, "hold": {opHold, opBest}, "confirm": {opConfirm}, "release": {opRelease},
	"extend": {opExtend}, "change": {opChange}, "sale": {opSale}, "cancel": {opCancel},
	"read": {opReadHold, opReadOrder}, "waiting-room": {opJoin, opAsk, opEnter, opLeave}, "all": allOperations(),
}

func allOperations() (all []operation) {
	for op := range operations {
		all = append(all, op)
	}
	return all
}

// Steps returns the names of the steps that can have a budget, as a list for a reader.
func Steps() string { return strings.Join(slices.Sorted(maps.Keys(steps)), ", ") }

// ParseBudgets reads a time for each step.
func ParseBudgets(texts map[string]string) (Budgets, error) {
	budgets := Budgets{}
	for _, step := range slices.Sorted(maps.Keys(texts)) {
		name := typed.Trim(step)
		budget, err := typed.Duration(texts[step])
		if steps[name] == nil || err != nil || budget <= 0 {
			return nil, fmt.Errorf("%s=%s: want one of %s and a time, as 500ms", name, texts[step], Steps())
		}
		budgets[name] = budget
	}
	return budgets, nil
}

// Judge compares each step's p99 with its budget, and returns the comparisons in words. The error wraps ErrBudget and
// names the steps that missed their budgets. A step without requests misses its budget, since nothing was measured.
func (r *Result) Judge(budgets Budgets) (line string, err error) {
	var all, missed []string
	for _, step := range slices.Sorted(maps.Keys(budgets)) {
		p99, lack := r.p99(steps[step])
		name := step
		if step == "hold" { // an operation has this name, too
			name = "hold (chosen seats and best available)"
		}
		says := fmt.Sprintf("%s p99 %s of %s", name, round(p99), budgets[step])
		if lack != "" {
			says = name + " " + lack
		}
		all = append(all, says)
		if lack != "" || p99 > budgets[step] {
			missed = append(missed, says)
		}
	}
	if len(missed) > 0 {
		err = fmt.Errorf("%w: %s", ErrBudget, strings.Join(missed, ", "))
	}
	return "budgets: " + strings.Join(all, ", "), err
}

// p99 returns the 99th percentile of some operations' latency, or why there is none. An action that was given up counts
// as slower than all others.
func (r *Result) p99(ops []operation) (p99 time.Duration, lack string) {
	decided, givenUp := hdrhistogram.New(1, maxMicros, wholeDigits), int64(0)
	for _, op := range ops {
		decided.Merge(merged(&r.measure.operations[op].intended))
		givenUp += r.measure.operations[op].givenUp
	}
	all := decided.TotalCount() + givenUp
	rank := all - all/100
	switch {
	case all == 0:
		return 0, "had no requests"
	case rank > decided.TotalCount():
		return 0, fmt.Sprintf("had no decisive answer to %d of %d requests", givenUp, all)
	}
	return time.Duration(decided.ValueAtQuantile(100*float64(rank)/float64(decided.TotalCount()))) * time.Microsecond, ""
}
