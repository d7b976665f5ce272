package chaos

//lint:file-ignore SA1019 this file serves the retired names

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/bench/audit"
)

// Deprecated: leave Options.Singles, Options.Batches and Options.Streams unset.
const (
	DefaultSingles = 18
	DefaultBatches = 3
	DefaultStreams = 3
)

// workers returns the workers that the options ask for, or else the usual workers.
func (o *Options) workers(usual workers) workers {
	if o.Singles+o.Batches+o.Streams > 0 {
		return workers{singles: o.Singles, batches: o.Batches, streams: o.Streams, patient: o.Patient}
	}
	usual.patient = usual.patient || o.Patient
	return usual
}

type verdict = audit.Verdict

// Judgement is the result of Options.Judge: its rules, and descriptions of what is broken or undecided.
//
// Deprecated: use Result.Checked.
type Judgement struct {
	Rules  []RuleCount
	Broken []string
}

// judge fills in Result.Audit, and calls Options.Judge.
func (r *runner) judge(ctx context.Context, slack time.Duration) error {
	r.result.Audit = audit.VerdictOf(r.result.Checked)
	if r.o.Judge == nil {
		return nil
	}
	j, err := r.o.Judge(ctx, r.load.run, slack)
	if err != nil {
		return fmt.Errorf("chaos: the judge: %w", err)
	}
	r.result.Judged = j.Rules
	for _, broken := range j.Broken {
		r.result.problem("%s", broken)
	}
	return nil
}

// Deprecated: use Impact.
type FeltRecord = Impact

func copies(impacts []*Impact) (list []Impact) {
	for _, f := range impacts {
		list = append(list, *f)
	}
	return list
}

// Felt holds the windows that Availability measured for one kind of fault.
//
// Deprecated: use Impact.
type Felt struct {
	Kind    Kind // "" = no fault
	Windows []Window
}

// Gap returns the median and the longest of the windows' gaps.
func (f *Felt) Gap() (median, longest time.Duration) {
	var gaps []time.Duration
	for _, w := range f.Windows {
		gaps = append(gaps, w.Gap)
	}
	slices.Sort(gaps)
	if len(gaps) == 0 {
		return 0, 0
	}
	return gaps[len(gaps)/2], gaps[len(gaps)-1]
}

// Shares returns the shares of the operations that failed and that were retried, and the number of operations.
func (f *Felt) Shares() (failed, again float64, operations int64) {
	var sum Impact
	for _, w := range f.Windows {
		sum.add(w)
	}
	all := float64(max(1, sum.Operations))
	return float64(sum.Failed) / all, float64(sum.Again) / all, sum.Operations
}
