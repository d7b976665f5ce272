package staff

import (
	"cmp"
	"errors"
	"net/url"
	"strings"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/hall"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/httpapi/seatmap/editor"
)

// hallChoices returns the charts with their names. If two charts have the same name, their keys are appended.
func (v *Visit) hallChoices() (halls []catalog.Part, err error) {
	const most = 1000
	charts, err := v.Core.Charts(v.R.Context(), client.Page{Limit: most})
	if err != nil {
		return nil, err
	}
	uses := map[string]int{}
	for _, c := range charts.Charts {
		if !v.Catalog.Charts.Has(c.Chart) {
			continue
		}
		named, err := v.namedHall(c.Chart)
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

func (v *Visit) listHalls() error {
	halls, err := v.hallChoices()
	if err != nil {
		return err
	}
	return v.Show("halls", "Halls", halls)
}

// editHall serves the editor for a stored hall, or for a new one. Saving leads to the form for a new event.
func (v *Visit) editHall() error {
	return v.serveEditor(v.R.PathValue("chart"), "/staff/halls", "/staff/new-event")
}

// editEventsHall serves the editor for an event's hall. Saving leads back to the page Hall, which moves the event.
func (v *Visit) editEventsHall() error {
	e, err := v.Core.Event(v.R.Context(), v.R.PathValue("event"))
	if err != nil {
		return err
	}
	return v.serveEditor(e.Chart, v.eventPath("/hall"), v.eventPath("/hall"))
}

// serveEditor answers a request of the editor's page. from is the chart that it begins with; "" = an empty hall.
func (v *Visit) serveEditor(from, back, next string) error {
	page := &editor.Embedded{
		Back: back,
		Load: func() ([]byte, error) {
			if from == "" {
				return []byte("{}"), nil
			}
			d, err := v.planner().Drawing(v.R.Context(), from)
			if err != nil {
				return nil, err
			}
			d.Name = cmp.Or(d.Name, from) // keep the name: if it changes, buyers are told that the hall has changed
			return d.Canonical(), nil
		},
		Save: func(text []byte) (string, error) {
			name, err := v.saveDrawing(from, text)
			if err != nil {
				return "", errors.New(v.describe(err).text)
			}
			return next + "?chart=" + url.QueryEscape(name), nil
		},
		Translate: func(source string) string {
			source = strings.Replace(source, `lang="en"`, `lang="`+v.Lang+`"`, 1)
			return translateSource(source, dictionaries[v.Lang]().of("editor"))
		},
	}
	page.Serve(v.W, v.R, v.R.PathValue("file"))
	return nil
}

// saveDrawing stores a drawing as a new chart, and returns its name.
func (v *Visit) saveDrawing(from string, text []byte) (string, error) {
	d, problems, err := chart.Read(text)
	switch {
	case err != nil:
		return "", invalid("The drawing cannot be used: %s", problemsOf(err))
	case len(problems) > 0:
		return "", invalid("The drawing cannot be used: %s", problemsOf(&chart.Invalid{Problems: problems}))
	case chart.Tidy(d.Name) == "":
		return "", invalid("The hall needs a name.")
	}
	return v.planner().PutChart(v.R.Context(), cmp.Or(hall.ChartName(from), keyOf(d.Name)), d)
}
