package judge

import (
	"cmp"
	"errors"
	"fmt"
	"html"
	"io"
	"os"
	"strings"
	"time"

	"github.com/parterre/parterre/bench/check/linear"
	"github.com/parterre/parterre/bench/check/nodes"
	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// Errors of a verdict.
var (
	ErrBroken    = rules.ErrBroken
	ErrUndecided = rules.ErrUndecided
)

// Options say how a run is checked.
type Options struct {
	ClockSlack, PerEvent time.Duration // see check.Options
	Workers              int           // is ignored: GOMAXPROCS events are searched at a time, with the same result
	Save                 string        // directory that gets a page for each violation of Linear; "" = none
	Logs                 []string      // files with what the nodes logged, as text
}

// Rule is one promise and its result. See rules.Rule.
type Rule struct {
	Name, Says, Unit    string
	Checked, Violations int64
	Details             []Finding
	Skipped             int64
	Undecided           []string
}

// Finding is one violation. See rules.Finding.
type Finding struct {
	Event   string   `json:"event"`
	Says    string   `json:"says"`
	Around  []string `json:"around"`
	Picture string   `json:"picture,omitempty"` // its page in Options.Save, which lists the operations
}

// Verdict holds the findings of a check. See rules.Result.
type Verdict struct {
	Operations, Unknown       int64
	Events, Searches, Largest int

	Linear, Revisions, Retries, Sessions, Deadlines, Elections *Rule

	result *rules.Result
	order  []*Rule
}

// Judge checks a history and the nodes' logs. An error means that they could not be checked. The load must have ended.
func Judge(run *history.Run, o Options) (*Verdict, error) {
	r, events, blocked := rules.New(), map[uint32]bool{}, map[uint32][]history.Place{}
	err := run.Each(func(op *history.Op) bool {
		r.Operations++
		events[op.Event] = true
		if op.Outcome == history.Unknown && !op.Kind.IsRead() {
			r.Unknown++
		}
		if op.Kind == history.KindBlock && (op.Outcome == history.Done || op.Outcome == history.Unknown) {
			blocked[op.Event] = append(blocked[op.Event], op.Asked...)
		}
		return true
	})
	err = errors.Join(err, nodes.CheckElections(r, o.Logs), linear.Check(r, run, linear.Options{
		ClockSlack: cmp.Or(max(0, o.ClockSlack), 10*time.Millisecond), PerEvent: cmp.Or(max(0, o.PerEvent), time.Minute),
		Blocked: blocked,
	}))
	if err != nil {
		return nil, err
	}
	v := &Verdict{
		Operations: r.Operations, Unknown: r.Unknown, Events: len(events), Searches: r.Searches, Largest: r.Largest,
		result: r,
	}
	v.Linear, v.Revisions, v.Retries = v.add(rules.Linearizable), v.add(rules.Revisions), v.add(rules.Retries)
	v.Sessions, v.Deadlines, v.Elections = v.add(rules.Sessions), v.add(rules.Deadlines), v.add(rules.Elections)
	for i := 0; i < len(v.Linear.Details) && o.Save != ""; i++ {
		v.Linear.Details[i].save(o.Save)
	}
	return v, nil
}

// add appends a rule of the result to Rules, and returns it.
func (v *Verdict) add(id rules.ID) *Rule {
	from := v.result.Rule(id)
	r := &Rule{
		Name: from.Name, Says: from.Says, Unit: from.Unit, Checked: from.Checked, Violations: from.Violations,
		Skipped: from.Skipped, Undecided: from.Undecided,
	}
	for _, f := range from.Details {
		r.Details = append(r.Details, Finding{Event: f.Event, Says: f.Says, Around: f.Around})
	}
	v.order = append(v.order, r)
	return r
}

// save writes the finding to a new page in dir. Picture stays empty if that fails, since the verdict matters more.
func (f *Finding) save(dir string) {
	_ = os.MkdirAll(dir, 0o755) // CreateTemp fails, too
	page, err := os.CreateTemp(dir, "judge-*.html")
	if err != nil {
		return
	}
	text := html.EscapeString(f.Event + ": " + f.Says + "\n\n" + strings.Join(f.Around, "\n"))
	_, err = fmt.Fprintf(page, "<!doctype html><meta charset=utf-8><title>A violation</title><pre>%s</pre>\n", text)
	if errors.Join(err, page.Close()) == nil {
		f.Picture = page.Name()
	}
}

// Rules returns all rules in order.
func (v *Verdict) Rules() []*Rule { return v.order }

// Violations returns how often promises were broken.
func (v *Verdict) Violations() (n int64) {
	for _, r := range v.order {
		n += r.Violations
	}
	return n
}

// Err returns ErrBroken if a promise was broken, ErrUndecided if that is not known, and otherwise nil.
func (v *Verdict) Err() error { return cmp.Or(v.result, rules.New()).Err() }

// Print writes a line for each rule, then the violations.
func (v *Verdict) Print(w io.Writer) { cmp.Or(v.result, rules.New()).Print(w) }

// Report is a verdict as plain data.
type Report struct {
	Operations int64        `json:"operations"`
	Unknown    int64        `json:"unknown"`
	Events     int          `json:"events"`
	Searches   int          `json:"searches"`
	Largest    int          `json:"largest"`
	Held       bool         `json:"held"`
	Rules      []RuleReport `json:"rules"`
}

// RuleReport is a rule of a Report.
type RuleReport struct {
	Name       string    `json:"name"`
	Says       string    `json:"says"`
	Checked    int64     `json:"checked"`
	Skipped    int64     `json:"skipped"`
	Violations int64     `json:"violations"`
	Details    []Finding `json:"details,omitempty"`
	Undecided  []string  `json:"undecided,omitempty"`
}

// Report returns the verdict as plain data.
func (v *Verdict) Report() Report {
	report := Report{v.Operations, v.Unknown, v.Events, v.Searches, v.Largest, v.Err() == nil, nil}
	for _, r := range v.order {
		report.Rules = append(report.Rules,
			RuleReport{r.Name, r.Says, r.Checked, r.Skipped, r.Violations, r.Details, r.Undecided})
	}
	return report
}
