package report

import "slices"

// Aim is a target of the benchmark and its measurement. Whether it is met is computed, not stored.
type Aim struct {
	Work     string   `json:"work"`               // "HTTP, one request per step, 64 connections"
	Figure   string   `json:"figure"`             // what is measured: "tickets/s ÷ PostgreSQL's", "hold p99"
	AtMost   bool     `json:"at_most"`            // the aim is an upper bound; false = a lower bound
	Want     float64  `json:"want"`               // the bound, in Unit
	Unit     string   `json:"unit"`               // "tickets/s", "×", "ms", "requests"
	Measured *Spread  `json:"measured"`           // null: not measured; its median decides
	Limit    string   `json:"limit,omitempty"`    // the bottleneck, if the aim is not met
	Evidence []string `json:"evidence,omitempty"` // evidence for Limit: a profile's file, or a command
	// Hidden keeps the aim out of pages and terminals, unless Merge finds it in another run that does not hide it.
	Hidden bool `json:"hidden,omitempty"`
}

// shownAims returns the aims that are not hidden.
func (r *Run) shownAims() []Aim {
	return slices.DeleteFunc(slices.Clone(r.Aims), func(a Aim) bool { return a.Hidden })
}

// AtLeast returns an aim with a lower bound.
func AtLeast(work, figure string, want float64, unit string, measured *Spread) Aim {
	return Aim{Work: work, Figure: figure, Want: want, Unit: unit, Measured: measured}
}

// AtMost returns an aim with an upper bound.
func AtMost(work, figure string, want float64, unit string, measured *Spread) Aim {
	return Aim{Work: work, Figure: figure, AtMost: true, Want: want, Unit: unit, Measured: measured}
}

// Met reports whether the measured median is within the bound.
func (a *Aim) Met() bool {
	switch {
	case a.Measured == nil || a.Measured.Rounds == 0:
		return false
	case a.AtMost:
		return a.Measured.Median <= a.Want
	}
	return a.Measured.Median >= a.Want
}
