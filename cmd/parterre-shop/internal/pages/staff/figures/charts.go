package figures

import (
	"html/template"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/bench/report/plot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

// Each chart is drawn for a phone and for a desktop: letters are as large as they say.
var chartSizes = []plot.Size{
	{Name: "narrow", Width: 340, Height: 220, Letter: 12}, {Name: "wide", Width: 700, Height: 260, Letter: 13},
}

// figure is a chart with its title.
type figure struct {
	Title string
	Image template.HTML
}

func draw(title string, chart interface{ Draw(plot.Size) []byte }) figure {
	var text []byte
	for _, size := range chartSizes {
		text = append(text, chart.Draw(size)...)
	}
	return figure{title, template.HTML(text)} // package plot escapes what is no markup
}

// whole writes a number of an axis, where days before an event are below 0. Fractions of places get no line.
func whole(v float64) string {
	if v != math.Trunc(v) {
		return ""
	}
	return strconv.FormatFloat(math.Abs(v), 'f', -1, 64)
}

// drawReport draws the column that a report is about, for each currency.
func drawReport(v *frame.Visit, t *reports.Table) (all []figure) {
	const maxColumns = 800 // columns that can be told apart on a wide screen
	if t.Drawn == 0 {
		return nil
	}
	rows := map[string][]reports.Row{}
	for _, row := range t.Rows {
		rows[row.Currency] = append(rows[row.Currency], row)
	}
	for _, currency := range slices.Sorted(maps.Keys(rows)) {
		columns := columnsOf(v, t, rows[currency])
		if len(columns) < 2 || len(columns) > maxColumns || repeatNames(columns) {
			continue
		}
		chart := &plot.Columns{
			ID: "report" + currency, Title: v.Translate(t.Columns[t.Drawn]), XTitle: v.Translate(t.Columns[0]),
			YTitle: currency, Label: whole, Class: "now",
			Desc: v.T("The table has the same numbers."), Columns: columns,
		}
		if currency != "" {
			chart.Label = func(minor float64) string { return v.Amount(int64(minor), currency) }
		}
		all = append(all, draw(chart.Title, chart))
	}
	return all
}

// repeatNames reports whether two columns have the same name, as the categories of several dates do.
func repeatNames(columns []plot.Column) bool {
	seen := map[string]bool{}
	return slices.ContainsFunc(columns, func(c plot.Column) bool {
		isRepeated := seen[c.Name]
		seen[c.Name] = c.Name != ""
		return isRepeated
	})
}

// columnsOf returns a column for each row, and empty ones for days without a row.
func columnsOf(v *frame.Visit, t *reports.Table, rows []reports.Row) (columns []plot.Column) {
	for i, row := range rows {
		if day, isDay := row.Cells[0].(reports.Day); isDay && i > 0 {
			left := day - rows[i-1].Cells[0].(reports.Day) - 1
			columns = append(columns, make([]plot.Column, left)...)
		}
		value, _ := reports.Number(row.Cells[t.Drawn])
		columns = append(columns, plot.Column{
			Name: shortName(cellText(v, row, row.Cells[0])), Value: float64(max(0, value)),
			Text: row.Text(row.Cells[t.Drawn]),
		})
	}
	return columns
}

// shortName returns as much of a row's name as fits below a column: a category without its event, or an event without
// its date.
func shortName(name string) string {
	if at := strings.LastIndex(name, ": "); at >= 0 {
		name = name[at+len(": "):]
	}
	name, _, _ = strings.Cut(name, ", ")
	return name
}

// course is how the sale of an event went.
type course struct {
	Class         string // of its line
	Sold          []reports.Sold
	Begins, Until time.Time
}

// points returns the places sold, by the days before the event.
func (c *course) points() (points []plot.Point) {
	days := func(at time.Time) float64 { return min(0, at.Sub(c.Begins).Hours()/24) }
	places := 0.0
	for _, part := range c.Sold {
		places += float64(part.Places)
		points = append(points, plot.Point{X: days(part.At), Y: places})
	}
	return append(points, plot.Point{X: days(c.Until), Y: places})
}

// drawCourses draws several sales in one chart, each up to the beginning of its event; nil = a sale has only just
// begun.
func drawCourses(v *frame.Visit, courses []*course) []figure {
	chart := &plot.Chart{
		ID: "course", Title: v.T("Tickets sold"), XTitle: v.T("days before the event"), YTitle: v.T("tickets sold"),
		Desc: v.T("The tables have the numbers of this moment."),
	}
	first, last, most := 0.0, math.Inf(-1), 1.0
	for _, c := range courses {
		line := plot.Series{Class: c.Class, Points: c.points(), Step: true}
		for _, p := range line.Points {
			first, last, most = min(first, p.X), max(last, p.X), max(most, p.Y)
		}
		chart.Lines = append(chart.Lines, line)
	}
	if last-first < 1 {
		return nil
	}
	days := plot.FromZero(last-first, 6, nil)
	chart.X = plot.Linear{From: first, To: last, Step: math.Ceil(days.Step), Label: whole}
	chart.Y = plot.FromZero(most, 5, whole)
	return []figure{draw(v.T("The sale so far"), chart)}
}

// drawLastDay draws what was sold in each of the last 24 hours.
func drawLastDay(v *frame.Visit, all []reports.Sold, now time.Time, currency string) figure {
	const shown = 24
	last := now.In(v.Tickets.Zone)
	last = last.Add(-time.Duration(last.Minute()) * time.Minute).Truncate(time.Minute)
	hours := make([]reports.Sum, shown)
	for _, part := range all {
		if ago := int(max(0, last.Add(time.Hour).Sub(part.At)-1) / time.Hour); ago < shown {
			hours[shown-1-ago] = hours[shown-1-ago].Plus(part.Sum)
		}
	}
	chart := &plot.Columns{
		ID: "day", Title: v.T("Tickets sold in each hour"), XTitle: v.T("hour"), YTitle: v.T("tickets sold"),
		Label: whole, Class: "now",
		Desc: v.T("Each column is an hour, less what was returned in it."),
	}
	for i, sold := range hours {
		chart.Columns = append(chart.Columns, plot.Column{
			Name:  last.Add(time.Duration(i+1-shown) * time.Hour).Format("15"),
			Value: max(0, float64(sold.Places)), Text: v.Count(sold.Places, "ticket") + ", " + v.Money(sold.Money, currency),
		})
	}
	return draw(v.T("The last 24 hours"), chart)
}
