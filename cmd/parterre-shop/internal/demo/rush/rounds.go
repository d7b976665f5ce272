package rush

import (
	"fmt"
	"io"
	"math"
	"slices"
	"text/tabwriter"
)

// Run names a run within a round.
type Run string

// The runs of a round.
const (
	OtherBuild         Run = "the other build"
	ThisBuild          Run = "this build"
	WithoutDelays      Run = "as many buyers without delays"
	WithDelays         Run = "with delays"
	WithoutAttachments Run = "without attachments"
)

// Rounds are the reports of runs that took turns, on SQLite. There is at least one round, and all have the same runs.
type Rounds []map[Run]Report

func totalMillis(r Report) float64     { return *r.TotalMillis }
func buyersMillis(r Report) float64    { return r.ProcessorMillis[ownProgram] }
func thousandsAnHour(r Report) float64 { return r.TicketsPerHour / 1000 }
func mailSeconds(r Report) float64     { return r.MailSeconds }
func peakMebibytes(r Report) float64   { return float64(r.ShopPeakBytes) / (1 << 20) }

// compared are the rows of a comparison.
var compared = []struct {
	name        string
	figure      func(Report) float64
	of, against Run
}{
	{"processor time a purchase, ms", totalMillis, ThisBuild, OtherBuild},
	{"the same without attachments", totalMillis, WithoutAttachments, OtherBuild},
	{"thousand tickets an hour", thousandsAnHour, ThisBuild, OtherBuild},
	{"the same with delays", thousandsAnHour, WithDelays, WithoutDelays},
	{"the last mail with delays, s", mailSeconds, WithDelays, WithoutDelays},
	{"the shop's peak memory, MiB", peakMebibytes, ThisBuild, OtherBuild},
	{"the buyers' own processor time, ms", buyersMillis, ThisBuild, OtherBuild},
}

// Print writes the medians with least and most. Each ratio is taken within a round.
func (rounds Rounds) Print(w io.Writer) {
	fmt.Fprintf(w, "\n%s beside %s. Rounds: %d. Medians, with least and most:\n", rounds[0][ThisBuild].Build,
		rounds[0][OtherBuild].Build, len(rounds))
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\tmeasured\tagainst\t\tratio")
	for _, row := range compared {
		if _, hasRun := rounds[0][row.of]; !hasRun {
			continue
		}
		var ours, theirs, ratios []float64
		for _, round := range rounds {
			our, their := row.figure(round[row.of]), row.figure(round[row.against])
			ours, theirs, ratios = append(ours, our), append(theirs, their), append(ratios, our/their)
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", row.name, spread(ours, 1), row.against, spread(theirs, 1),
			spread(ratios, 2))
	}
	_ = table.Flush() // to a reader's terminal
}

// spread writes median, least and most. Of two values in the middle, the lower is the median.
func spread(values []float64, decimals int) string {
	values = slices.DeleteFunc(values, func(v float64) bool { return math.IsNaN(v) || math.IsInf(v, 0) })
	if len(values) == 0 {
		return "unknown"
	}
	slices.Sort(values)
	last := len(values) - 1
	return fmt.Sprintf("%.*f (%.*f–%.*f)", decimals, values[last/2], decimals, values[0], decimals, values[last])
}
