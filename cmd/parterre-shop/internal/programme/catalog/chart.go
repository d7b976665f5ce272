package catalog

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"sync"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/httpapi/client"
)

// Chart holds the names of a chart's parts.
type Chart struct {
	Hall       string `json:"name"`
	Categories []Part
	Sections   []Part
	Areas      []Part
	Tables     []Part
	// HasWheelchair reports whether the hall has wheelchair places.
	HasWheelchair bool `json:"-"`

	spots     spots
	moves     moves
	compile   func() *seating
	languages map[string]*Chart // the same chart with translated names; nil = it has no translations
}

// Part is a category, a section or an area.
type Part struct {
	Key, Name    string
	Category     string // of an area
	Color        string // of a category
	Translations chart.Translations
}

// wheelchairMark finds a wheelchair place in a drawing, in which rows and tables list seats in several ways.
var wheelchairMark = regexp.MustCompile(`"accessible"\s*:\s*true`)

// readChart reads the names in a drawing, also in each of the shop's languages.
func readChart(drawing []byte) (*Chart, error) {
	c := &Chart{HasWheelchair: wheelchairMark.Match(drawing), spots: spotsOf(drawing, "")}
	c.compile = sync.OnceValue(func() *seating { return seatingOf(drawing) })
	if err := json.Unmarshal(drawing, c); err != nil {
		return c, err
	}
	if !bytes.Contains(drawing, []byte(`"translations"`)) {
		return c, nil
	}
	c.languages = map[string]*Chart{}
	for _, lang := range i18n.Languages {
		other := *c
		other.spots, c.languages[lang] = spotsOf(drawing, lang), &other
		for _, parts := range []*[]Part{&other.Categories, &other.Sections, &other.Areas} {
			*parts = slices.Clone(*parts)
			for i, p := range *parts {
				(*parts)[i].Name = cmp.Or(p.Translations[lang], p.Name)
			}
		}
	}
	return c, nil
}

// ReadDrawing reads a whole chart from the cluster. The caller may change it.
func ReadDrawing(ctx context.Context, core *client.Client, name string) (*chart.Document, error) {
	text, err := core.Chart(ctx, name)
	if err != nil {
		return nil, err
	}
	return chart.Parse(text)
}

// NamedIn returns the chart with the names that the seat map shows in a language.
func (c *Chart) NamedIn(lang string) *Chart { return cmp.Or(c.languages[lang], c) }

// CategoryName returns the display name of a category.
func (c *Chart) CategoryName(key string) string { return nameOf(c.Categories, key) }

// AreaName returns the display name of an area.
func (c *Chart) AreaName(key string) string { return nameOf(c.Areas, key) }

func nameOf(parts []Part, key string) string {
	for i := range parts {
		if parts[i].Key == key {
			return cmp.Or(parts[i].Name, key)
		}
	}
	return key
}
