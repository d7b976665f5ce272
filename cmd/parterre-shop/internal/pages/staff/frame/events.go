package frame

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/planner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/httpapi/client"
)

// ReadEvent reads the event that the path names, as it is now. The page leads to all that can be done with it.
func ReadEvent(v *Visit) (*catalog.Event, error) {
	e, err := v.Core.Event(v.R.Context(), v.R.PathValue("event"), client.Strong())
	if err != nil {
		return nil, err
	}
	return v.TieTo(v.Catalog.Describe(v.R.Context(), e))
}

// AllEvents returns all events that the user may see, in the order of their keys.
func (v *Visit) AllEvents() ([]*catalog.Event, error) { return v.Catalog.All(v.R.Context()) }

// ComingEvents works like AllEvents, but leaves out the past events unless they are asked for.
func (v *Visit) ComingEvents(withPast bool) ([]*catalog.Event, error) {
	if withPast {
		return v.AllEvents()
	}
	return v.Catalog.NotPast(v.R.Context())
}

// EventPath returns the path of a page about the request's event.
func (v *Visit) EventPath(page string) string {
	return "/staff/events/" + v.R.PathValue("event") + page
}

// stateNames are the states of an event in words.
var stateNames = map[string]string{
	"draft": "Draft", "on_sale": "On sale", "paused": "Paused", "closed": "Sale ended", "cancelled": "Cancelled",
}

// State returns an event's state in words.
func (v *Visit) State(state string) string { return v.T(stateNames[state]) }

// OpenAllotment stands for all places that are in no allotment.
const OpenAllotment = "open"

// EventMap is an event's map. It shows as free what can be bought from one allotment.
type EventMap struct {
	Event      string
	Shown      string
	Names      map[string]string // of the allotments
	Money      string            // a sample of how the pages write it
	TypeNames  string
	Allotments []client.Allotment
}

// ReadMap reads the data of the template "map".
func ReadMap(v *Visit, e *catalog.Event) (*EventMap, error) {
	all, err := v.Core.Allotments(v.R.Context(), e.Key(), client.Strong())
	if err != nil {
		return nil, err
	}
	m := &EventMap{Event: e.Key(), Shown: OpenAllotment, Names: map[string]string{}, Money: v.MoneySample(e.Currency)}
	var types []string
	for i := range e.TicketTypes {
		types = append(types, e.TicketTypes[i].Key)
	}
	m.TypeNames = v.TypeNames(types)
	for _, a := range all.Allotments {
		if (a.Allotment == planner.Blocked || catalog.IsMark(a.Allotment)) && a.Free+a.Held+a.Sold == 0 { // staff made neither
			continue
		}
		m.Allotments = append(m.Allotments, a)
		m.Names[a.Allotment] = v.AllotmentName(a.Allotment)
		if a.Allotment == v.R.FormValue("show") {
			m.Shown = a.Allotment
		}
	}
	return m, nil
}

// AllotmentName returns an allotment's name for people.
func (v *Visit) AllotmentName(allotment string) string {
	switch allotment {
	case "":
		return v.T("Not known")
	case OpenAllotment:
		return v.T("Everybody")
	case catalog.Waiting:
		return v.T("Waiting list")
	case planner.Blocked:
		return v.T("Blocked")
	}
	if from, isKept := strings.CutPrefix(allotment, season.Renewals); isKept {
		all, _ := v.Settings.ReadSubscriptions(v.R.Context()) // without them the name has their IDs
		return v.T("Renewal: %s", season.KeptFrom(from, all))
	}
	return allotment
}

// EventName returns an event's title with its date, for lists in which a show has several.
func (v *Visit) EventName(e *catalog.Event) string {
	return strings.TrimSuffix(e.Title()+", "+v.Date(e.StartsAt), ", ")
}

// ReadDatesOf returns the dates of an event's show, the next one first. Only a date that is long past comes with the
// other such dates.
func ReadDatesOf(v *Visit, e *catalog.Event) ([]*catalog.Event, error) {
	if e.DateOf == "" {
		return []*catalog.Event{e}, nil
	}

	all, err := v.RecentEvents()
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(all, func(other *catalog.Event) bool { return other.Key() == e.Key() }) {
		if all, err = v.AllEvents(); err != nil {
			return nil, err
		}
	}
	return catalog.DatesOf(e, all), nil
}

// HallNames are the names in an event's chart, for the fields in which staff type them.
type HallNames struct {
	Places, Rows *chart.Names
	First        string // the label of the first place
	unprintable  string // the characters of labels that no font has
}

// ReadDrawing reads the chart of an event that the user has read.
func ReadDrawing(ctx context.Context, v *Visit, e *catalog.Event) (*chart.Document, error) {
	return catalog.ReadDrawing(ctx, v.Cluster, e.Event.Chart)
}

// ReadHallNames reads the names, once for each chart.
func ReadHallNames(v *Visit, e *catalog.Event) (*HallNames, error) {
	name := e.Event.Chart + " " + e.Layout
	return v.halls.Read(v.R.Context(), name, catalog.ForEver, func(ctx context.Context) (*HallNames, error) {
		d, err := ReadDrawing(ctx, v, e)
		if err != nil {
			return nil, err
		}
		labels := d.Labels()
		return &HallNames{
			chart.NewNames(labels), chart.NewNames(d.RowLabels()), cmp.Or(labels...),
			string(v.Tickets.Fonts.Missing(labels...)),
		}, nil
	})
}

// WarnOfCharacters puts a warning on the page that names the characters which will be missing on paper.
func WarnOfCharacters(v *Visit, texts ...string) {
	missing := v.Tickets.Fonts.Missing(texts...)
	if len(missing) == 0 {
		return
	}
	const maxShown = 12
	shown := strings.Join(strings.Split(string(missing[:min(len(missing), maxShown)]), ""), " ")
	if len(missing) > maxShown {
		shown += " …"
	}
	v.Warning = v.T("Printed tickets and receipts cannot show these characters: %s. Write others, or "+
		"have a font with them installed on the shop’s server.", shown)
}

// WarnOfEvent calls WarnOfCharacters with all that an event's tickets and receipts say.
func WarnOfEvent(v *Visit, e *catalog.Event) error {
	names, err := ReadHallNames(v, e)
	if err != nil {
		return err
	}
	layout, err := v.Settings.LayoutOf(v.R.Context(), e.Key())
	if err != nil {
		return err
	}
	texts := []string{e.Title(), names.unprintable, layout.Terms, layout.Sponsor, v.Seller()}
	for _, part := range slices.Concat(e.Categories, e.Areas) {
		texts = append(texts, cmp.Or(part.Name, part.Key))
	}
	for i := range e.TicketTypes {
		texts = append(texts, v.Type(e.TicketTypes[i].Key))
	}
	WarnOfCharacters(v, texts...)
	return nil
}
