package compare

import (
	"slices"

	"github.com/parterre/parterre/bench/report"
)

// Select chooses the cells of one peer. A peer is one of the compared systems. A [Cell] is one way to load it, which is
// measured once in every round.
type Select struct {
	// Peer is the peer's Facts.Name.
	Peer string
	// Modes names ways to send the requests, such as over pipelined connections; empty = all.
	Modes []string
	// Work is how buyers get their seats, such as [Best] for the best available ones.
	Work Work
	// Clients is the number of clients; 0 = any.
	Clients int
	// Case names a further measurement, such as one at 300 orders a second; "" = cells without a [Case].
	Case string
}

// matches reports whether a cell is selected. The caller checks the peer.
func (s *Select) matches(c *Cell) bool {
	namesMode := slices.Contains(s.Modes, c.Mode.Name)
	if len(s.Modes) > 0 && !namesMode {
		return false
	}
	if c.Work != s.Work {
		return false
	}
	if s.Clients != 0 && c.Clients != s.Clients {
		return false
	}

	// The deprecated Options.Special makes cases whose Name is a copy of their mode's Title. Programs that still use it
	// leave s.Case empty and name only the mode, so that must select such a case, too.
	isCaseOfNamedMode := s.Case == "" && namesMode && c.Case.Name == c.Mode.Title
	return c.Case.Name == s.Case || isCaseOfNamedMode
}

// Target is an aim of the benchmark, and says how to measure it. An aim is a bound for one figure of our system, such
// as the p99 of holds, or for the ratio of that figure to a peer's.
type Target struct {
	report.Aim
	// Ours selects the cells that have our figure.
	Ours Select
	// Theirs selects the cells that have the divisor for our figure. With an empty Peer there is no division.
	Theirs Select
	// Value takes the figure from a measurement.
	Value report.Figure
}

// Measure returns a target's aim with the measured figure. It takes the selected cells with the best medians, and
// divides ours by theirs round by round. If one of these cells was not measured, the aim is returned as it is.
func (r *Result) Measure(t *Target) report.Aim {
	aim := t.Aim
	ours := r.best(t, &t.Ours)
	if ours == nil {
		return aim
	}

	if t.Theirs.Peer == "" {
		aim.Measured = ours.Spread(t.Value)
		return aim
	}

	if theirs := r.best(t, &t.Theirs); theirs != nil {
		aim.Measured = report.Ratio(ours, theirs, t.Value)
	}
	return aim
}

// best returns the measurements of the selected cell whose median over the rounds is best. It returns nil if no
// selected cell was measured.
func (r *Result) best(t *Target, s *Select) (best *report.Entry) {
	bestMedian := 0.0
	for _, system := range r.systems {
		if system.facts.Name != s.Peer {
			continue
		}

		for _, c := range system.cells {
			entry := c.entry()
			spread := entry.Spread(t.Value) // nil if no round has measured the cell
			if spread == nil || !s.matches(&c.Cell) {
				continue
			}
			if best == nil || t.isBetter(spread.Median, bestMedian) {
				best = &entry
				bestMedian = spread.Median
			}
		}
	}
	return best
}

// isBetter reports whether the figure a is better than b. If the aim is an upper bound, as for a latency, lower is
// better.
func (t *Target) isBetter(a, b float64) bool {
	if t.AtMost {
		return a < b
	}
	return a > b
}
