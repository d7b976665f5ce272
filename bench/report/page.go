package report

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// defaultTitle is used if a run has no title.
const defaultTitle = "Parterre: an on-sale, replayed and audited"

// compose makes the page of a run.
func compose(r *Run) *document {
	d := &document{Title: cmp.Or(r.Title, defaultTitle), Intro: append(intro(r), r.Notes...), Facts: facts(r)}
	ids := names{}
	if r.Headline != nil {
		d.Sections = append(d.Sections, headlineSection(r.Headline, r.Published))
	}
	d.Sections = append(d.Sections, conclusions(r, ids)...)
	for i := range r.Replays {
		d.Sections = append(d.Sections, replaySection(&r.Replays[i], ids.unique("replay", idForm)))
	}
	for i := range r.Audits {
		s := section{ID: ids.unique("audit", idForm), Title: "Audit", Blocks: auditBlocks(&r.Audits[i])}
		d.Sections = append(d.Sections, s)
	}
	titles := names{} // two traces may have files of one name
	for i := range d.Sections {
		d.Sections[i].Title = titles.unique(d.Sections[i].Title, "%s (%d)")
	}
	if len(r.Commands) > 0 {
		d.Sections = append(d.Sections, machineSection(r))
	}
	d.Sections = append(d.Sections, methodSection(r))
	return d
}

// conclusions returns the sections for aims and comparisons.
func conclusions(r *Run, ids names) (list []section) {
	if aims := r.shownAims(); len(aims) > 0 {
		list = append(list, aimsSection(aims))
	}
	for i := range r.Comparisons {
		list = append(list, comparisonSection(&r.Comparisons[i], ids.unique("peers", idForm)))
	}
	return list
}

// names counts how often each name was used.
type names map[string]int

const idForm = "%s-%d"

// unique returns name on its first use, and later name and a number in the given form.
func (n names) unique(name, form string) string {
	n[name]++
	if n[name] > 1 {
		return fmt.Sprintf(form, name, n[name])
	}
	return name
}

// intro returns a sentence or two on the runs and their machines.
func intro(r *Run) []string {
	if len(r.Commands) == 0 {
		return nil
	}
	c := r.Commands[len(r.Commands)-1]
	m, s := c.Machine, c.Settings
	text := ""
	if s.Nodes > 0 {
		text = "Parterre: " + count(s.Nodes, "node", "nodes") + inBrackets(s.Processes) + ". "
	}
	if m.LoadOnly {
		text += "The nodes' machines are unknown. The load came from"
	} else {
		text += "Measured on"
	}
	text += " a machine with " + count(m.Cores, "core", "cores")
	if m.MemoryBytes > 0 {
		text += " and " + gibibytes(m.MemoryBytes)
	}
	text += ", " + day(c.StartedAt) + "."
	if s.Durability != "" {
		text += " Durability, never switched off: " + sentence(s.Durability)
	}
	return []string{text}
}

func inBrackets(text string) string {
	if text == "" {
		return ""
	}
	return " (" + text + ")"
}

func day(t time.Time) string {
	if t.IsZero() {
		return "date unknown"
	}
	return t.UTC().Format("2 January 2006")
}

// sentence ends a text with a full stop.
func sentence(s string) string {
	s = strings.TrimSpace(s)
	if s == "" || strings.HasSuffix(s, ".") || strings.HasSuffix(s, "!") || strings.HasSuffix(s, "?") {
		return s
	}
	return s + "."
}

// facts returns the page's headline figures.
func facts(r *Run) []fact {
	var list []fact
	if aims := r.shownAims(); len(aims) > 0 {
		n, met, measured := len(aims), 0, 0
		for i := range aims {
			if aims[i].Measured != nil {
				measured++
			}
			if aims[i].Met() {
				met++
			}
		}
		f := fact{Name: "aims met", Value: fmt.Sprintf("%d of %d", met, n), Tone: good}
		if met < n {
			f.Tone = bad
		}
		if measured < n {
			f.Note = fmt.Sprintf("%d not measured", n-measured)
		}
		list = append(list, f)
	}
	list = append(list, auditFacts(r)...)
	for i := range r.Replays {
		if over := r.Replays[i].OverBudget; over != "" {
			list = append(list, fact{Name: "budgets", Value: "MISSED", Tone: bad, Note: over})
		}
	}
	for i := range r.Comparisons {
		c := &r.Comparisons[i]
		ahead, behind, neither := c.score()
		if ahead+behind+neither == 0 {
			continue
		}
		list = append(list, fact{
			Name:  "pairs in which Parterre is ahead",
			Value: fmt.Sprintf("%d of %d", ahead, ahead+behind+neither),
			Note:  fmt.Sprintf("a peer is ahead in %d, neither in %d", behind, neither),
		})
	}
	return append(list, replayFacts(r)...)
}

func auditFacts(r *Run) []fact {
	var audits []*Audit
	for i := range r.Replays {
		if r.Replays[i].Audit != nil {
			audits = append(audits, r.Replays[i].Audit)
		}
	}
	for i := range r.Audits {
		audits = append(audits, &r.Audits[i])
	}
	if len(audits) == 0 {
		return nil
	}
	passed, violations, checked := 0, int64(0), int64(0)
	for _, a := range audits {
		if a.Passed() {
			passed++
		}
		for _, rule := range a.Rules {
			violations += rule.Violations
			checked += rule.Checked
		}
	}
	f := fact{Name: "audit", Value: "passed", Tone: good, Note: Grouped(checked) + " cases, nothing found"}
	switch {
	case violations > 0:
		f.Value, f.Tone = "FAILED", bad
		f.Note = fmt.Sprintf("%s violations in %s cases", Grouped(violations), Grouped(checked))
	case passed < len(audits):
		f.Value, f.Tone = "not done", bad
		f.Note = fmt.Sprintf("in %d of %d audits nothing was checked", len(audits)-passed, len(audits))
	}
	return []fact{f}
}

// replayFacts returns the first replay's figures that matter to buyers.
func replayFacts(r *Run) []fact {
	if len(r.Replays) == 0 {
		return nil
	}
	p := &r.Replays[0]
	var list []fact
	if n := p.lastSold(); n > 0 {
		note := "of " + Grouped(p.places()) + ", in " + Seconds(p.Seconds)
		list = append(list, fact{Name: "places sold", Value: Grouped(n), Note: note})
	}
	if c := p.whole("hold"); c != nil {
		note := "from the " + c.From + "; slowest " + Micros(float64(c.Max))
		list = append(list, fact{Name: operationLabel("hold") + ", p99", Value: Micros(float64(c.P99)), Note: note})
	}
	return list
}

// places returns the event's number of places as a node reported it, or else from the trace.
func (r *Replay) places() int64 {
	if len(r.Stock) == 0 {
		return r.Trace.Places
	}
	s := r.Stock[len(r.Stock)-1]
	return s.Free + s.Held + s.Sold + s.Blocked
}

func (r *Replay) lastSold() int64 {
	if len(r.Stock) == 0 {
		return 0
	}
	return r.Stock[len(r.Stock)-1].Sold
}

// whole returns an operation's curve over the whole replay, from the intended start if there was one.
func (r *Replay) whole(operation string) *Curve {
	curves, main := r.curvesOf(operation)
	for _, c := range curves {
		if c.Phase == "" && c.From == main {
			return c
		}
	}
	return nil
}
