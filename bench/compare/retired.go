package compare

import (
	"io"
	"slices"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/report"
)

// Deprecated: use peers.Measured.
type Measured = peers.Measured

// Figures for Target.Value. Latencies are in milliseconds.
//
// Deprecated: use report.TicketsPerSecond, report.HoldP99 and report.OrderP99.
var (
	Tickets  report.Figure = report.TicketsPerSecond
	HoldP99  report.Figure = func(m *report.Measure) float64 { return float64(m.HoldP99) / 1000 }
	OrderP99 report.Figure = func(m *report.Measure) float64 { return float64(m.OrderP99) / 1000 }
)

// Aim calls Measure.
//
// Deprecated: use Measure.
func (r *Result) Aim(t *Target) report.Aim { return r.Measure(t) }

// WriteTable writes the result and the aims for a terminal.
//
// Deprecated: use report.WriteText.
func (r *Result) WriteTable(w io.Writer, aims []report.Aim) error {
	return report.WriteText(w, &report.Run{Comparisons: []report.Comparison{*r.Document()}, Aims: aims})
}

// Special names measurements of our own systems besides the plain cells. A mode that a system lacks is not measured.
//
// Deprecated: use Case.
type Special struct {
	// Each mode of Through gets an open loop at half of the best throughput of the mode Peak.
	Peak    string
	Through []string
	// Spread is the mode that sells SpreadEvents events in turn.
	Spread       string
	SpreadEvents int
}

// specialCases returns the cases that Options.Special asks of a system with these modes.
func (o *Options) specialCases(s *System, modes []peers.Mode) (cases []Case) {
	if !s.Ours || s.Cases != nil || len(o.Clients) == 0 {
		return nil
	}
	for _, m := range modes {
		switch {
		case o.Special.Peak != "" && slices.Contains(o.Special.Through, m.Name):
			cases = append(cases, Case{Name: m.Title, Mode: m.Name, Clients: slices.Max(o.Clients), Rate: HalfOfPeak})
		case o.Special.Spread != "" && o.Special.Spread == m.Name:
			cases = append(cases,
				Case{Name: m.Title, Mode: m.Name, Clients: slices.Min(o.Clients), Events: o.Special.SpreadEvents})
		}
	}
	return cases
}
