package replay

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"text/tabwriter"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
)

const allCalls = "all together"

// PrintCalls writes the load on the payment provider. Seconds are the trace's.
func (r *Result) PrintCalls(w io.Writer, calls []fakestripe.Call, speed float64) {
	counted := countCalls(calls, speed)
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\npayment provider\tcalls\tin the busiest second")
	for _, what := range slices.Sorted(maps.Keys(counted)) {
		fmt.Fprintf(table, "%s\t%d\t%d\n", what, counted[what].all, counted[what].busiest)
	}
	_ = table.Flush() // to a reader's terminal
	fmt.Fprintf(w, "Stripe allows %d calls of each kind in a second and %d together; with test keys %[1]d together.\n",
		fakestripe.RouteLimit, fakestripe.TotalLimit)
}

// TooManyCalls lists the payment provider's limits that were exceeded.
func TooManyCalls(calls []fakestripe.Call, speed float64) (problems []string) {
	counted := countCalls(calls, speed)
	for _, what := range slices.Sorted(maps.Keys(counted)) {
		limit := fakestripe.RouteLimit
		if what == allCalls {
			limit = fakestripe.TotalLimit
		}
		if most := counted[what].busiest; most > limit {
			problems = append(problems, fmt.Sprintf("payment provider, %s: %d in a second, where Stripe allows %d",
				what, most, limit))
		}
	}
	return problems
}

// callCount is how many calls there were, in all and in the busiest second.
type callCount struct{ all, busiest int }

// countCalls counts calls by their route, and all together.
func countCalls(calls []fakestripe.Call, speed float64) map[string]callCount {
	type when struct {
		what   string
		second int64
	}
	counted, perSecond := map[string]callCount{}, map[when]int{}
	for _, c := range calls {
		for _, what := range []string{c.Route, allCalls} {
			at := when{what, int64(c.At.Sub(calls[0].At).Seconds() * speed)}
			perSecond[at]++
			counted[what] = callCount{counted[what].all + 1, max(counted[what].busiest, perSecond[at])}
		}
	}
	return counted
}
