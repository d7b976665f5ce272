// Package importer reads the file of a hall, whichever program drew it and however it was saved. The command line, the
// chart editor and the staff's pages all read files with it.
//
// Data flow: bytes → Text (UTF-8, ordinary spaces) → the reader of its Format → a valid chart.Document without twins,
// and notes on the parts of the file that the chart lacks.
package importer

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/chart/pretix"
	"github.com/parterre/parterre/actors/chart/seatsio"
	"github.com/parterre/parterre/actors/chart/svg"
	"github.com/parterre/parterre/actors/typed"
)

// MaxBytes bounds a file of any format.
const MaxBytes = max(pretix.MaxBytes, seatsio.MaxBytes)

// Format says which program has written a file.
type Format string

// The formats, by their names on the command line.
const (
	Chart   Format = "chart"
	Pretix  Format = "pretix"
	SeatsIO Format = "seatsio"
)

// ErrNoStage means that a file does not show where the stage is. Read needs a focal point for it.
var ErrNoStage = pretix.ErrNoStage

// Text returns the JSON of a file as UTF-8, with ordinary spaces.
func Text(file []byte) []byte { return []byte(typed.PlainSpaces(string(typed.Decode(file)))) }

// present is a field whose value does not matter.
type present struct{}

func (*present) UnmarshalJSON([]byte) error { return nil }

// FormatOf detects a text's format by its fields. A text of no other format counts as a chart.
func FormatOf(text []byte) Format {
	var has struct{ Zones, SubChart, SubChartFloors *present }
	_ = json.Unmarshal(text, &has) // the chart's reader reports any error
	switch {
	case has.SubChart != nil || has.SubChartFloors != nil:
		return SeatsIO
	case has.Zones != nil:
		return Pretix
	}
	return Chart
}

// Read converts a file into a chart. If format is empty, it is detected from the file's fields. focal replaces the
// focal point unless it is nil. The notes list the parts of the file that the chart lacks. Errors: *chart.Malformed,
// *chart.Invalid, chart.ErrTooLarge, ErrNoStage.
func Read(file []byte, format Format, focal *chart.Point) (d *chart.Document, notes []string, err error) {
	text := Text(file)
	if err := chart.CheckJSON(text); err != nil {
		return nil, nil, err
	}
	if format == "" {
		format = FormatOf(text)
	}
	switch format {
	case Pretix:
		d, notes, err = readPretix(text, focal)
	case SeatsIO:
		if d, notes, err = seatsio.Read(text, focal); err == nil && d.FocalPoint == nil {
			notes = append(notes, "the drawing has no focal point: the rows that it lists first count as the best")
		}
	default:
		if d, err = chart.Parse(text); err == nil && focal != nil {
			d.FocalPoint = focal
		}
	}
	if err != nil {
		return nil, nil, err
	}
	if twins := d.Twins(); len(twins) > 0 {
		return nil, nil, &chart.Invalid{Problems: twins}
	}
	if covered := Covered(d); covered != "" {
		notes = append(notes, covered)
	}
	return d, notes, nil
}

func readPretix(text []byte, focal *chart.Point) (*chart.Document, []string, error) {
	d, notes, err := pretix.Read(text, pretix.Options{Focal: focal})
	if err != nil {
		return nil, nil, err
	}

	texts := make([]string, len(notes))
	for i, n := range notes {
		texts[i] = n.String()
	}
	return d, texts, nil
}

// RefuseOthers returns an error that says how to import a text, if another program has drawn it.
func RefuseOthers(text []byte) error {
	if format := FormatOf(text); format != Chart {
		return errors.New("it is another program's drawing: convert it with 'parterre chart import --from " +
			string(format) + "'")
	}
	return nil
}

// Covered describes the seats that cannot be chosen in a drawing because other seats cover them. It returns "" if there
// are no such seats.
func Covered(d *chart.Document) string {
	n, first := svg.Covered(d)
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("%d seats lie on other seats in the drawing, starting with %s: do sections or floors overlap?",
		n, first)
}
