package desk

import (
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/hall"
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
	Blocked    string // what that allotment is called
	Money      string // a sample of how the pages write it
	Allotments []client.Allotment
}

// ReadMap reads the data of the template "map".
func ReadMap(v *Visit, e *catalog.Event) (*EventMap, error) {
	all, err := v.Core.Allotments(v.R.Context(), e.Key(), client.Strong())
	if err != nil {
		return nil, err
	}
	m := &EventMap{Event: e.Key(), Shown: OpenAllotment, Blocked: v.T("Blocked"), Money: v.MoneySample(e.Currency)}
	for _, a := range all.Allotments {
		if a.Allotment == hall.Blocked && a.Free+a.Held+a.Sold == 0 { // it always exists
			continue
		}
		if m.Allotments = append(m.Allotments, a); a.Allotment == v.R.FormValue("show") {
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
	case hall.Blocked:
		return v.T("Blocked")
	}
	return allotment
}

// EventName returns an event's title with its date, for lists in which a show has several.
func (v *Visit) EventName(e *catalog.Event) string {
	return strings.TrimSuffix(e.Title()+", "+v.Date(e.StartsAt), ", ")
}

// ReadDatesOf returns the dates of an event's show, the next one first.
func ReadDatesOf(v *Visit, e *catalog.Event) ([]*catalog.Event, error) {
	if e.DateOf == "" {
		return []*catalog.Event{e}, nil
	}
	all, err := v.AllEvents()
	return catalog.DatesOf(e, all), err
}
