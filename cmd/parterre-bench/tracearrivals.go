package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // small containers and Windows have no zones of their own

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/parterre-bench/internal/arrivals"
)

// arrivalsConfig holds the flags that take a trace's arrivals from a file.
type arrivalsConfig struct {
	arrivals.Options
	files, counts     textList
	replaced          []string // warnings about flags that were repeated
	match, zone, took string
}

// textList is a flag that may be repeated.
type textList []string

func (l *textList) String() string { return strings.Join(*l, " ") }
func (*textList) Type() string     { return "string" }

func (l *textList) Set(name string) error {
	*l = append(*l, name)
	return nil
}

// singleValue is a flag that notes when a repetition replaces its value.
type singleValue struct {
	pflag.Value
	name     string
	warnings *[]string
}

func (v singleValue) Set(text string) error {
	if before := v.String(); before != "" && before != text {
		*v.warnings = append(*v.warnings, fmt.Sprintf("warning: --%s takes one value, so %q is ignored", v.name, before))
	}
	return v.Value.Set(text)
}

func (a *arrivalsConfig) register(f *pflag.FlagSet) {
	f.Var(&a.files, "arrivals",
		"files that say when shoppers come: logs, counts, rates, orders or a load tool's results; - = standard input")
	f.StringVar(&a.From, "arrivals-from", "",
		"time in the --arrivals files at which the sale opens; default: their first time")
	f.StringVar(&a.match, "arrivals-match", "", "regular expression: only matching lines of the --arrivals files count")
	f.StringVar(&a.Column, "arrivals-column", "", "name or number of the column or field with the time")
	f.Var(&a.counts, "arrivals-count",
		"name or number of the column or field with the count, or none; repeat it to add up columns")
	f.StringVar(&a.Kind, "arrivals-kind", "",
		"meaning of the number in --arrivals-count: count, rate (in a second) or total (a running total)")
	f.StringVar(&a.took, "arrivals-took", "",
		"field and unit of a request's duration, such as duration:ms, if the time is its end; none = subtract nothing")
	f.StringVar(&a.Dates, "arrivals-dates", "", "day-first or month-first, for dates such as 01/02/2027")
	f.StringVar(&a.zone, "arrivals-zone", "", "zone of times without an offset, such as Europe/Zurich")
	for _, name := range []string{"from", "match", "column", "kind", "took", "dates", "zone"} {
		flag := f.Lookup("arrivals-" + name)
		flag.Value = singleValue{flag.Value, flag.Name, &a.replaced}
	}
}

// finish checks the flags, and derives the options from them.
func (a *arrivalsConfig) finish(f *pflag.FlagSet) (err error) {
	if !f.Changed("arrivals") {
		for _, name := range []string{"from", "match", "column", "count", "kind", "took", "dates", "zone"} {
			if f.Changed("arrivals-" + name) {
				return fmt.Errorf("--arrivals-%s needs --arrivals FILE", name)
			}
		}
		return nil
	}
	for _, name := range []string{"arrivals-at-open", "peak", "half-life", "tail"} {
		if f.Changed(name) {
			return fmt.Errorf("--arrivals cannot be combined with --%s: the file says when shoppers come", name)
		}
	}
	if slices.Contains(a.files, "") {
		return errors.New("--arrivals: name the file to read")
	}
	if len(a.counts) > 1 && (slices.Contains(a.counts, arrivals.NoCount) || slices.Contains(a.counts, "")) {
		return errors.New("--arrivals-count is repeated, so each must name a column")
	}
	if len(a.counts) > 0 {
		a.Count, a.MoreCounts = a.counts[0], a.counts[1:]
	}
	if !slices.Contains([]string{"", arrivals.Counts, arrivals.Rates, arrivals.Totals}, a.Kind) {
		return fmt.Errorf("--arrivals-kind: %q is none of %s, %s, %s", a.Kind, arrivals.Counts, arrivals.Rates, arrivals.Totals)
	}
	if a.Took, err = arrivals.ParseTook(a.took); err != nil {
		return fmt.Errorf("--arrivals-took: %w", err)
	}
	if a.Dates != "" && a.Dates != arrivals.DayFirst && a.Dates != arrivals.MonthFirst {
		return fmt.Errorf("--arrivals-dates: %q is neither %s nor %s", a.Dates, arrivals.DayFirst, arrivals.MonthFirst)
	}
	if a.match != "" {
		if a.Match, err = regexp.Compile(a.match); err != nil {
			return fmt.Errorf("--arrivals-match: %w", err)
		}
	}
	if a.zone != "" {
		if a.Zone, err = time.LoadLocation(a.zone); err != nil {
			return fmt.Errorf("--arrivals-zone: %q is not a zone such as Europe/Zurich or UTC", a.zone)
		}
	}
	return nil
}

// readArrivals puts the curve of --arrivals into the parameters, and tells the user what was read.
func (c *traceConfig) readArrivals(ctx context.Context, f *pflag.FlagSet, report io.Writer) error {
	a, p := &c.arrivals, &c.parameters
	if err := a.finish(f); err != nil {
		return err
	}
	if len(a.files) == 0 {
		return nil
	}
	if err := a.checkFiles(c.out); err != nil {
		return err
	}
	if f.Changed("duration") {
		a.Duration = time.Duration(p.DurationSeconds * float64(time.Second))
		if a.Duration < time.Second {
			return errors.New("--duration: a curve needs several seconds")
		}
	}
	for _, warning := range a.replaced {
		fmt.Fprintln(report, warning)
	}
	all := arrivals.Reader{Options: a.Options}
	for _, name := range a.files {
		if err := readInput(ctx, name, all.Add); err != nil {
			return fmt.Errorf("--arrivals %w", err)
		}
	}
	curve, lines, err := all.Curve()
	if err != nil {
		return err
	}
	fmt.Fprintf(report, "%s\n\n%s\n", strings.Join(lines, "\n"), arrivals.Draw(curve))
	if !f.Changed("users") && !f.Changed("users-per-ticket") {
		fmt.Fprintln(report, "--arrivals gives only the shape: --users or --users-per-ticket says how many come")
	}
	p.Curve, p.DurationSeconds = curve, max(p.DurationSeconds, curve.Seconds)
	if !f.Changed("admit") {
		c.admit = 0 // a waiting room would flatten the curve
	}
	return p.Validate()
}

func (a *arrivalsConfig) checkFiles(out string) error {
	seen := map[string]bool{}
	for _, name := range a.files {
		switch {
		case isSameFile(name, out):
			return errors.New("--out would overwrite the file of --arrivals: name another file")
		case seen[filepath.Clean(name)]:
			return fmt.Errorf("--arrivals names %s twice, which would double its arrivals", name)
		}
		seen[filepath.Clean(name)] = true
	}
	return nil
}
