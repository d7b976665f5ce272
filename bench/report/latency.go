package report

import (
	"fmt"
	"math"

	"github.com/parterre/parterre/bench/report/plot"
)

// latencyBlocks returns the tables of percentiles, the images over time and the curves.
func (r *Replay) latencyBlocks(id string) []block {
	if len(r.Latency)+len(r.Curves) == 0 {
		return nil
	}
	blocks := []block{{Heading: "Latency"}}
	if t := r.latencyTable(false); t != nil {
		blocks = append(blocks, block{Table: t})
	}
	if t := r.latencyTable(true); t != nil && len(r.Phases) > 0 {
		blocks = append(blocks, block{Table: t})
	}
	var overTime, curves []figure
	for i := range r.Latency {
		overTime = append(overTime, r.latencyFigure(&r.Latency[i], fmt.Sprintf("%s-latency-%d", id, i+1)))
	}
	for i, operation := range r.operations() {
		curves = append(curves, r.curveFigure(operation, fmt.Sprintf("%s-curve-%d", id, i+1)))
	}
	blocks = append(blocks, explained("Latency over time", overTime,
		"From the intended start; each point is the worst of its interval. A line stops where there were "+
			"no requests.")...)
	return append(blocks, explained("Latency by percentile", curves,
		"The share of requests answered within each time. 90, 99 and 99.9 % are evenly spaced, so the right half of "+
			"each chart shows the slowest few. Times count from the intended start. Dashed lines, and replays at "+
			"maximum speed, show the service time, which counts from sending.")...)
}

// operationLabel returns an operation's name for readers. A budget's "hold" includes best available, and the operation
// does not. Files keep the short name, so that runs of all versions can be compared.
func operationLabel(operation string) string {
	if operation == "hold" {
		return "hold chosen seats"
	}
	return operation
}

// explained returns figures below a heading and a text, or nothing if there are no figures.
func explained(heading string, list []figure, says string) []block {
	shown := figures("", list...)
	if len(shown) == 0 {
		return nil
	}
	return append([]block{{Heading: heading, Para: &para{Text: says}}}, shown...)
}

// latencyTable returns a table with a row for each operation and kind of latency, for the whole replay or for each
// part.
func (r *Replay) latencyTable(parts bool) *table {
	caption := "Latency by operation over the whole replay, from the intended start and from the sending"
	if parts {
		caption = "Latency by operation in each part of the replay"
	}
	t := &table{Caption: caption, Folded: parts, Columns: columns(
		"Operation", "Counted from", ">Requests", ">p50", ">p90", ">p99", ">p99.9", ">Slowest")}
	for _, operation := range r.operations() {
		for i := range r.Curves {
			c := &r.Curves[i]
			if c.Operation != operation || c.Count == 0 || (c.Phase != "") != parts {
				continue
			}
			name := operationLabel(operation)
			if c.Phase != "" {
				name += ", " + c.Phase
			}
			row := cells(name, c.From, Grouped(c.Count))
			for _, v := range []int64{c.P50, c.P90, c.P99, c.P999, c.Max} {
				row = append(row, cell{Text: Micros(float64(v))})
			}
			t.Rows = append(t.Rows, row)
		}
	}
	if len(t.Rows) == 0 {
		return nil
	}
	return t
}

// latencyFigure returns one operation's percentiles over time.
func (r *Replay) latencyFigure(l *Latency, id string) figure {
	line := func(class, name string, text func(float64) string, of func(*LatencyPoint) int64) series {
		return series{class, name, text, func(most int) []plot.Point { return withGaps(worst(l, most), of) }}
	}
	return r.timeline(timeline{
		id: id, title: capital(l.Operation) + ", latency over time", unit: "time to the answer, log scale",
		caption: l.Operation + ": latency over time, the worst of each interval", half: true, log: true,
		series: []series{
			line("", "requests", grouped, func(p *LatencyPoint) int64 { return p.Count }),
			line("q1", "p50", Micros, func(p *LatencyPoint) int64 { return p.P50 }),
			line("q2", "p90", Micros, func(p *LatencyPoint) int64 { return p.P90 }),
			line("q3", "p99", Micros, func(p *LatencyPoint) int64 { return p.P99 }),
			line("q4", "p99.9", Micros, func(p *LatencyPoint) int64 { return p.P999 }),
			line("q5", "slowest", Micros, func(p *LatencyPoint) int64 { return p.Max }),
		},
	})
}

// withGaps returns the points of a figure, with a missing point wherever intervals had no answer.
func withGaps(list []LatencyPoint, of func(*LatencyPoint) int64) []plot.Point {
	var points []plot.Point
	step := math.Inf(1)
	for i := 1; i < len(list); i++ {
		step = min(step, list[i].At-list[i-1].At)
	}
	for i := range list {
		if i > 0 && list[i].At-list[i-1].At > 1.5*step {
			points = append(points, plot.Point{X: list[i-1].At + step, Y: math.NaN()})
		}
		points = append(points, plot.Point{X: list[i].At, Y: float64(of(&list[i]))})
	}
	return points
}

// curveFigure returns one operation's HDR curves: a line for each phase, and a dashed line for the overall service
// time.
func (r *Replay) curveFigure(operation, id string) figure {
	curves, main := r.curvesOf(operation)
	if len(curves) == 0 {
		return figure{}
	}
	f := figure{
		ID: id, Title: capital(operation) + ", latency by percentile", Half: true,
		Data: &table{
			Caption: operation + ": latency by percentile",
			Columns: columns("Curve", ">Percentile", ">Time", ">Requests up to here"),
		},
	}
	classes := make([]string, len(curves))
	least, most, requests, phases := math.Inf(1), 0.0, int64(0), 0
	for i, c := range curves {
		name := c.Phase
		if name == "" {
			name = "all of it"
		}
		switch {
		case c.From != main:
			classes[i], name = "c1 dash", name+", "+c.From
		case c.Phase == "":
			classes[i] = "c1"
		default:
			phases++
			classes[i] = paletteClass(phases)
		}
		f.Legend = append(f.Legend, key{classes[i], name})
		least = min(least, float64(max(1, c.Points[0].Micros)))
		most, requests = max(most, float64(c.Max)), max(requests, c.Count)
		for _, p := range every(c.Points, curveRows) {
			row := cells(name, percentileText(p.Percentile), Micros(float64(p.Micros)), Grouped(p.Count))
			f.Data.Rows = append(f.Data.Rows, row)
		}
	}
	desc := fmt.Sprintf("%s requests, the slowest %s.", Grouped(requests), Micros(most))
	return f.drawn(func(size plot.Size) []byte {
		ch := &plot.Chart{
			ID: id, Title: f.Title, Desc: desc, X: plot.NinesOf(requests), XTitle: "share of the requests",
			Y: plot.LogAround(least, most, Micros), YTitle: "time to the answer, log scale",
		}
		for i, c := range curves {
			line := plot.Series{Class: classes[i]}
			for _, p := range c.Points {
				line.Points = append(line.Points, plot.Point{X: p.Percentile, Y: float64(p.Micros)})
			}
			ch.Lines = append(ch.Lines, line)
		}
		return ch.Draw(size)
	})
}

// curvesOf returns the curves to draw for an operation: those from the intended start, and the overall service time. A
// replay at maximum speed has no intended start, so it gets the service-time curves.
func (r *Replay) curvesOf(operation string) (curves []*Curve, main string) {
	main = FromSent
	for i := range r.Curves {
		if c := &r.Curves[i]; c.Operation == operation && c.Count > 0 && c.From == FromIntended {
			main = FromIntended
		}
	}
	for i := range r.Curves {
		if c := &r.Curves[i]; c.Operation == operation && c.Count > 0 && (c.From == main || c.Phase == "") {
			curves = append(curves, c)
		}
	}
	return curves, main
}

// curveRows is how many points of a curve its table has.
const curveRows = 14
