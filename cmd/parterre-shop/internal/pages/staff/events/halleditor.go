package events

import (
	"cmp"
	"errors"
	"net/url"
	"strings"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/planner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/httpapi/seatmap/editor"
)

// hallChoices returns the charts with their names. If two charts have the same name, their keys are appended.
func hallChoices(v *frame.Visit) (halls []catalog.Part, err error) {
	const maxCharts = 1000
	charts, err := v.Core.Charts(v.R.Context(), client.Page{Limit: maxCharts})
	if err != nil {
		return nil, err
	}
	uses := map[string]int{}
	for _, c := range charts.Charts {
		if !v.Catalog.Charts.Has(c.Chart) {
			continue
		}
		named, err := namedHall(v, c.Chart)
		if err != nil {
			return nil, err
		}
		name := cmp.Or(named.Hall, c.Chart)
		halls, uses[name] = append(halls, catalog.Part{Key: c.Chart, Name: name}), uses[name]+1
	}
	for i := range halls {
		if h := &halls[i]; uses[h.Name] > 1 && h.Name != h.Key {
			h.Name += " (" + h.Key + ")"
		}
	}
	return halls, nil
}

func listHalls(v *frame.Visit, halls []catalog.Part) error {
	return v.Show("halls", "Seating plans", halls)
}

// editHall serves the editor for a stored hall, or for a new one. Saving leads to the form for a new event.
func editHall(v *frame.Visit) error {
	return serveEditor(v, v.R.PathValue("chart"), "/staff/halls", "/staff/new-event")
}

// editEventsHall serves the editor for an event's hall. Saving leads back to the page Hall, which moves the event.
func editEventsHall(v *frame.Visit, e *catalog.Event) error {
	return serveEditor(v, e.Event.Chart, v.EventPath("/hall"), v.EventPath("/hall"))
}

// serveEditor answers a request of the editor's page. from is the chart that it begins with; "" = an empty hall.
func serveEditor(v *frame.Visit, from, back, next string) error {
	page := &editor.Embedded{
		Back: back,
		Load: func() ([]byte, error) {
			if from == "" {
				return []byte("{}"), nil
			}
			d, err := catalog.ReadDrawing(v.R.Context(), v.Core, from)
			if err != nil {
				return nil, err
			}
			d.Name = cmp.Or(d.Name, from) // keep the name: if it changes, buyers are told that the hall has changed
			return d.Canonical(), nil
		},
		Save: func(text []byte) (string, error) {
			name, err := saveDrawing(v, from, text)
			if err != nil {
				return "", errors.New(v.Describe(err).Text)
			}
			return next + "?chart=" + url.QueryEscape(name), nil
		},
		Translate: func(source string) string {
			source = strings.Replace(source, `lang="en"`, `lang="`+v.Lang+`"`, 1)
			return frame.TranslatePage(v.Lang, "editor", source)
		},
	}
	page.Serve(v.W, v.R, v.R.PathValue("file"))
	return nil
}

// saveDrawing stores a drawing as a new chart, and returns its name.
func saveDrawing(v *frame.Visit, from string, text []byte) (string, error) {
	d, err := chart.Parse(text)
	switch {
	case err != nil:
		return "", frame.Invalid("The drawing cannot be used: %s", problemsOf(err))
	case chart.Tidy(d.Name) == "":
		return "", frame.Invalid("The seating plan needs a name.")
	}
	return v.Planner.PutChart(v.R.Context(), cmp.Or(planner.ChartName(from), keyOf(d.Name)), d)
}
