package events

import (
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/chart/importer"
	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// maxUpload bounds a form with a drawing.
const maxUpload = 32 << 20

// chooseHall returns the chart that a form for an event chooses: its drawing, a few rows, or a stored chart.
func chooseHall(v *desk.Visit, event string, drawing *chart.Document) (name string, err error) {
	if drawing == nil {
		if drawing, err = readRows(v); err != nil {
			return "", err
		}
	}
	if drawing == nil {
		if name = v.R.FormValue("chart"); name == "" {
			return "", desk.InvalidAt("chart", "The event needs a seating plan: choose one, or say how many rows it has.")
		}
		return name, v.CheckChart(name)
	}
	if called := chart.Tidy(v.Field("hall")); called != "" {
		drawing.Name = called
	}
	if drawing.Name != "" {
		event = drawing.Name
	}
	return v.Planner.PutChart(v.R.Context(), keyOf(event), drawing)
}

// upload is the drawing that came with a form.
type upload struct {
	drawing    *chart.Document // nil = there is none
	notes      []string        // on what of the file is not in it
	needsStage bool            // the user has to say where the stage is
}

// readDrawing reads the file of a form as `parterre chart import` does.
func readDrawing(v *desk.Visit) (u upload, err error) {
	if v.R.FormValue(keptField) != "" {
		u.drawing, err = keptDrawing(v)
		u.notes, u.needsStage = v.R.PostForm[notesField], err == nil && u.drawing.FocalPoint == nil
		return u, err
	}
	file, err := v.FileField("drawing")
	if err != nil || len(file) == 0 {
		return u, err
	}
	const most = 500_000 // the largest hall has fewer seats, rows and points; the reader of a chart counts for itself
	if text := importer.Text(file); form.Items(text) > most && importer.FormatOf(text) != importer.Chart {
		return u, desk.InvalidAt("drawing", "The drawing has more than %s seats, rows and points.", most)
	}
	u.drawing, u.notes, err = importer.Read(file, "", nil)
	if u.needsStage = errors.Is(err, importer.ErrNoStage); u.needsStage {
		if u.drawing, u.notes, err = importer.Read(file, "", &chart.Point{}); err == nil {
			u.drawing.FocalPoint = nil
		}
	}
	if err != nil {
		return u, desk.InvalidAt("drawing", "The drawing cannot be used: %s", problemsOf(err))
	}
	return u, nil
}

// problemsOf returns what is wrong with a drawing.
func problemsOf(err error) string {
	var wrong *chart.Invalid
	if !errors.As(err, &wrong) {
		return strings.TrimPrefix(err.Error(), "chart: ") + "."
	}
	var all []string
	for _, p := range wrong.Problems {
		all = append(all, p.String())
	}
	return inShort(all)
}

// lost returns a sentence with the notes; "" = there are none.
func (u *upload) lost() string {
	if len(u.notes) == 0 {
		return ""
	}
	return " About the drawing: " + inShort(u.notes)
}

// inShort returns as many remarks in one text as the cookie of [desk.Visit.Done] can carry.
func inShort(remarks []string) string {
	const most = 3000
	for shown := min(len(remarks), chart.MaxProblems); ; shown-- {
		text := strings.Join(remarks[:shown], "; ")
		if shown < len(remarks) {
			text += fmt.Sprintf(" (and %d more, which “parterre chart import” lists)", len(remarks)-shown)
		}
		if len(url.QueryEscape(text)) <= most {
			return strings.Replace(text+".", "?.", "?", 1)
		}
	}
}

// readRows makes a hall of rows that are all alike, and of standing places before them; nil = none were asked for.
func readRows(v *desk.Visit) (*chart.Document, error) {
	numbers := map[string]int64{}
	for field, most := range map[string]int64{"rows": 500, "seats": 500, "standing": 1_000_000} {
		text := v.Field(field)
		if text == "" {
			continue
		}
		n, err := typed.Whole(text)
		if err != nil || n > most {
			return nil, desk.InvalidAt(field, "The number of %s must be 0 to %s.", words.Label(field), most)
		}
		numbers[field] = n
	}
	if numbers["rows"]*numbers["seats"]+numbers["standing"] == 0 {
		return nil, nil
	}
	return simpleHall(v, numbers["rows"], numbers["seats"], numbers["standing"]), nil
}

func simpleHall(v *desk.Visit, rows, seats, standing int64) *chart.Document {
	const seated, floor = "seats", "standing"
	d := &chart.Document{}
	depth := 0.0
	if standing > 0 {
		const width, height = 20, 8
		d.Categories = append(d.Categories, chart.Category{Key: floor, Name: v.T("Standing")})
		d.Areas = []chart.Area{{
			Key: "Floor", Category: floor, Capacity: standing, X: -width / 2, Y: 0, Width: width, Height: height,
		}}
		depth = height + 1
	}
	if rows*seats > 0 {
		d.Categories = append(d.Categories, chart.Category{Key: seated, Name: v.T("Seats")})
		d.Sections = []chart.Section{{Category: seated}}
	}
	for i := int64(0); i < rows && seats > 0; i++ {
		run := &chart.Run{Count: seats, First: 1, X: -float64(seats-1) / 2, Y: depth + 1.2*float64(i), DX: 1}
		d.Sections[0].Rows = append(d.Sections[0].Rows, chart.Row{Key: strconv.FormatInt(i+1, 10), Seats: chart.Seats{Run: run}})
	}
	d.FocalPoint = &chart.Point{Y: -3}
	return d
}
