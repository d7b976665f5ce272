package report

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/parterre/parterre/bench/report/plot"
)

// series is something that was measured over the time of a replay: a line or layer of an image, and a column of its
// table.
type series struct {
	class string // CSS class; "" = shown only in the table
	name  string
	text  func(float64) string
	// points returns no more than about most points. NaN is a gap.
	points func(most int) []plot.Point
}

// sampled returns a series of samples. of gives a sample's time and value.
func sampled[T any](class, name string, text func(float64) string, list []T, of func(*T) (at, value float64)) series {
	return series{class, name, text, func(most int) (points []plot.Point) {
		for _, sample := range every(list, most) {
			at, value := of(&sample)
			points = append(points, plot.Point{X: at, Y: value})
		}
		return points
	}}
}

// timeline is a figure over the time of a replay.
type timeline struct {
	id, title, says string
	unit            string // shown at the Y axis
	caption         string // the table's caption
	half            bool   // half width, beside another image
	layers          bool   // stacked, the first at the bottom; else lines, the first on top
	log             bool   // the Y axis has a log scale
	steps           bool   // each value covers an interval; the last value only ends the last interval
	most            float64
	series          []series
}

// timeline draws a figure; an empty one where nothing was measured over time.
func (r *Replay) timeline(t timeline) figure {
	f := figure{ID: t.id, Title: t.title, Says: t.says, Half: t.half, Data: t.table()}
	if len(f.Data.Rows) == 0 || len(f.Data.Rows) == 1 && !t.steps {
		return figure{}
	}
	desc := ""
	for _, s := range t.series {
		if s.class != "" {
			f.Legend = append(f.Legend, key{s.class, s.name})
			_, _, most := (&timeline{series: []series{s}}).draw(tableRows)
			desc += fmt.Sprintf("At most %s %s. ", s.text(most), s.name)
		}
	}
	f.Legend = r.legend(f.Legend)
	return f.drawn(func(size plot.Size) []byte {
		ch := r.chart(size, t.id, t.title, desc)
		drawn, least, most := t.draw(points(size))
		ch.YTitle = t.unit
		if t.log {
			ch.Y = plot.LogAround(max(1, least), most, Micros)
		} else {
			ch.Y = plot.FromZero(most, int(size.Height/50), round)
		}
		if t.layers {
			ch.Areas = drawn
		} else {
			ch.Lines = drawn
		}
		return ch.Draw(size)
	})
}

// draw makes lines or layers of the series, and finds the least and the highest value.
func (t *timeline) draw(points int) (drawn []plot.Series, least, most float64) {
	least = math.Inf(1)
	below := map[int]float64{}
	for _, s := range t.series {
		if s.class == "" {
			continue
		}
		line := plot.Series{Class: s.class, Step: t.steps, Points: s.points(points)}
		for i, p := range line.Points {
			if math.IsNaN(p.Y) {
				continue
			}
			if t.layers {
				p.Y += below[i]
				below[i] = p.Y
			}
			least, most = min(least, p.Y), max(most, p.Y)
		}
		drawn = append(drawn, line)
	}
	if !t.layers {
		slices.Reverse(drawn)
	}
	if t.most > 0 {
		most = t.most
	}
	return drawn, least, most
}

// tableRows is how many rows a table of a series over time has at most.
const tableRows = 31

// table returns a table with a column for each series.
func (t *timeline) table() *table {
	data := &table{Caption: t.caption, Columns: columns("Time")}
	for _, s := range t.series {
		data.Columns = append(data.Columns, column{s.name, true})
		points := slices.DeleteFunc(s.points(tableRows), func(p plot.Point) bool { return math.IsNaN(p.Y) })
		if t.steps {
			points = points[:max(0, len(points)-1)]
		}
		for i, p := range points {
			if i == len(data.Rows) {
				data.Rows = append(data.Rows, cells(at(p.X)))
			}
			data.Rows[i] = append(data.Rows[i], cell{Text: s.text(p.Y)})
		}
	}
	return data
}

// chart returns an empty chart over the time of the replay, with its phases and faults.
func (r *Replay) chart(size plot.Size, id, title, desc string) *plot.Chart {
	ch := &plot.Chart{
		ID: id, Title: title, Desc: desc,
		X: plot.Clock(r.Seconds, labels(size)), XTitle: plot.ClockUnit(r.Seconds) + " since the start",
	}
	for i, p := range r.Phases {
		band := plot.Band{From: p.From, To: p.To, Class: "part"}
		if i%2 == 1 {
			band.Class = "part shaded"
		}
		if size.Name == wide.Name {
			band.Label = p.Name
		}
		ch.Bands = append(ch.Bands, band)
	}
	if g := r.LongestGap; g != nil && g.Seconds > 0 {
		ch.Bands = append(ch.Bands, plot.Band{From: g.At, To: g.At + g.Seconds, Class: "gap"})
	}
	for i, f := range r.faults() {
		ch.Marks = append(ch.Marks, plot.Mark{At: f.At, Label: strconv.Itoa(i + 1)})
	}
	return ch
}

// legend adds the keys for the marks of a chart over time.
func (r *Replay) legend(keys []key) []key {
	if r.LongestGap != nil && r.LongestGap.Seconds > 0 {
		keys = append(keys, key{"gap", "longest time without a write"})
	}
	if len(r.Faults) > 0 {
		keys = append(keys, key{"mark", "fault, numbered as above"})
	}
	return keys
}
