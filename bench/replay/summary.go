package replay

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/parterre/parterre/bench/report"
)

// Summary returns the main results in at most eight lines. Print has all of them.
func (r *Result) Summary() (lines []string) {
	say := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	p, n := &r.Pressure, report.Grouped
	say("requests: %s in %s at speed %s; %s in the busiest second", n(p.Requests), report.Seconds(r.Seconds), r.Speed,
		n(r.Busiest))
	from := "from when they were due"
	if r.Speed == Max {
		from = "in a closed loop"
	}
	say("latency: all holds %s; all requests %s (%s)", r.HoldLatency(), percentiles(r.Waited()), from)
	say("errors that shoppers saw: %s; requests that their pages sent again unnoticed: %s", r.Errors, n(p.Retried))
	if refusals := r.measure.refusals; len(refusals) > 0 {
		var most []string
		for _, f := range refusals[:min(3, len(refusals))] {
			most = append(most, n(f.Total)+" "+f.Code)
		}
		say("most frequent refusals: %s", strings.Join(most, ", "))
	}
	if f := r.FirstMinute(); r.Speed != Max && f.Accepted > 0 {
		say("first minute: %s of %s accepted requests took over %s; the slowest took %s", n(f.Slow), n(f.Accepted), tooLong,
			round(f.Slowest))
	}
	if len(r.Faults) > 0 {
		say("faults: %d, the first at second %.0f: %s; longest time without a write: %s", len(r.Faults), r.Faults[0].At,
			r.Faults[0].What, report.Seconds(r.LongestGap()))
	}
	if m := r.Room(); m != nil {
		say("waiting room: %s joined, %s were let in, %s bought, %s were told that all is sold", n(m.Joined), n(m.Entered),
			n(m.Ordered), n(m.TurnedAway))
	}
	if r.Speed != Max && 100*p.LateActions > p.Requests {
		say("the load generator sent %.0f %% of the requests over %s late, which is part of the latency",
			100*float64(p.LateActions)/float64(p.Requests), lateFrom)
	}
	return lines
}

// HoldLatency returns the latency of holds in words.
func (r *Result) HoldLatency() string {
	holds := merged(&r.measure.operations[opHold].intended)
	holds.Merge(merged(&r.measure.operations[opBest].intended))
	return percentiles(holds)
}

// LongestGap returns the longest time without an acknowledged write while one was due, in seconds.
func (r *Result) LongestGap() float64 { return r.measure.gap.Seconds }

func percentiles(h *hdrhistogram.Histogram) string {
	if h == nil || h.TotalCount() == 0 {
		return "none"
	}
	at := func(q float64) time.Duration { return round(time.Duration(h.ValueAtQuantile(q)) * time.Microsecond) }
	return fmt.Sprintf("p50 %s, p99 %s, slowest %s", at(50), at(99), at(100))
}

// Errors counts, by reason, the actions that ended in an error for their shopper: without an answer after all retries,
// or with a refusal that the sale does not explain. Shoppers without an invitation count only if they get places.
type Errors map[string]int64

// Total returns the number of errors.
func (e Errors) Total() (n int64) {
	for _, count := range e {
		n += count
	}
	return n
}

// String returns the total, and the count of each reason.
func (e Errors) String() string {
	var reasons []string
	for _, reason := range slices.SortedFunc(maps.Keys(e), func(a, b string) int {
		return cmp.Or(cmp.Compare(e[b], e[a]), cmp.Compare(a, b))
	}) {
		reasons = append(reasons, report.Grouped(e[reason])+" × "+reason)
	}
	if len(reasons) == 0 {
		return "0"
	}
	return report.Grouped(e.Total()) + " (" + strings.Join(reasons, ", ") + ")"
}
