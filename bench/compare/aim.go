package compare

import (
	"slices"

	"github.com/parterre/parterre/bench/report"
)

// Select selects cells by peer (Facts.Name), modes (empty = all), number of clients (0 = any) and case (empty = plain
// cells).
type Select struct {
	Peer    string
	Modes   []string
	Work    Work
	Clients int
	Case    string
}

func (s *Select) has(c *Cell) bool {
	// A case of Options.Special is named after its mode, and selected by it.
	special := s.Case == "" && c.Case.Name == c.Mode.Title && slices.Contains(s.Modes, c.Mode.Name)
	named := c.Case.Name == s.Case || special
	return named && (len(s.Modes) == 0 || slices.Contains(s.Modes, c.Mode.Name)) && c.Work == s.Work &&
		(s.Clients == 0 || c.Clients == s.Clients)
}

// Target is an aim, and what is measured for it.
type Target struct {
	report.Aim
	Ours Select
	// Theirs is the divisor for our figure. With an empty Peer there is no division.
	Theirs Select
	Value  report.Figure
}

// Measure measures an aim. It takes the selected cells with the best medians, and divides ours by theirs round by
// round.
func (r *Result) Measure(t *Target) report.Aim {
	a := t.Aim
	ours := r.best(t, &t.Ours)
	switch {
	case ours == nil:
	case t.Theirs.Peer == "":
		a.Measured = ours.Spread(t.Value)
	default:
		if theirs := r.best(t, &t.Theirs); theirs != nil {
			a.Measured = report.Ratio(ours, theirs, t.Value)
		}
	}
	return a
}

// best returns the best selected cell, which is the lowest if the aim is an upper bound. It returns nil if no cell was
// measured.
func (r *Result) best(t *Target, s *Select) (best *report.Entry) {
	median := 0.0
	for _, system := range r.systems {
		if system.facts.Name != s.Peer {
			continue
		}
		for _, c := range system.cells {
			e := c.entry()
			seen := e.Spread(t.Value)
			if seen == nil || !s.has(&c.Cell) {
				continue
			}
			if best == nil || (seen.Median < median) == t.AtMost && seen.Median != median {
				best, median = &e, seen.Median
			}
		}
	}
	return best
}
