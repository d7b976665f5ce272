package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"time"
	_ "time/tzdata" // small containers and Windows have no zones of their own

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/parterre-bench/internal/arrivals"
)

// arrivalsConfig holds the flags that take a trace's arrivals from a file.
type arrivalsConfig struct {
	arrivals.Options
	file, match, zone string
}

func (a *arrivalsConfig) register(f *pflag.FlagSet) {
	f.StringVar(&a.file, "arrivals", "",
		"file that says when shoppers come: an access log, a CSV file of counts or orders, JMeter's JTL or k6's JSON")
	f.StringVar(&a.From, "arrivals-from", "", "time in that file at which the sale opens; default: its first time")
	f.StringVar(&a.match, "arrivals-match", "", "regular expression: only the lines of that file that match count")
	f.StringVar(&a.Column, "arrivals-column", "", "heading or number of the CSV column with the time")
	f.StringVar(&a.Count, "arrivals-count", "", "heading or number of the CSV column with the count, or none")
	f.StringVar(&a.Dates, "arrivals-dates", "", "day-first or month-first, for dates such as 01/02/2027")
	f.StringVar(&a.zone, "arrivals-zone", "", "zone of times without an offset, such as Europe/Zurich")
}

// finish checks the flags, and derives the options from them.
func (a *arrivalsConfig) finish(f *pflag.FlagSet) (err error) {
	if !f.Changed("arrivals") {
		for _, name := range []string{"from", "match", "column", "count", "dates", "zone"} {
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
	if a.file == "" {
		return errors.New("--arrivals: name the file to read")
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
	if err := a.finish(f); err != nil || a.file == "" {
		return err
	}
	if isSameFile(a.file, c.out) {
		return errors.New("--out would overwrite the file of --arrivals: name another file")
	}
	if f.Changed("duration") {
		a.Duration = time.Duration(p.DurationSeconds * float64(time.Second))
		if a.Duration < time.Second {
			return errors.New("--duration: a curve needs several seconds")
		}
	}
	file, err := os.Open(a.file)
	if err != nil {
		return fmt.Errorf("--arrivals: %w", err)
	}
	defer file.Close()
	defer context.AfterFunc(ctx, func() { _ = file.Close() })() // ends the reading
	curve, lines, err := arrivals.Read(file, a.Options)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("--arrivals %s: %w", a.file, err)
	}
	for _, line := range lines {
		fmt.Fprintf(report, "%s: %s\n", a.file, line)
	}
	if !f.Changed("users") && !f.Changed("users-per-ticket") {
		fmt.Fprintf(report, "%s gives only the shape: --users or --users-per-ticket says how many come\n", a.file)
	}
	p.Curve, p.DurationSeconds = curve, max(p.DurationSeconds, curve.Seconds)
	if !f.Changed("admit") {
		c.admit = 0 // a waiting room would flatten the curve
	}
	return p.Validate()
}

func isSameFile(a, b string) bool {
	first, errA := os.Stat(a)
	second, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(first, second)
}
