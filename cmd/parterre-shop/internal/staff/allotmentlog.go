package staff

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
	"github.com/parterre/parterre/httpapi/client"
)

// placesChange is a change of an allotment's places on the staff's page. The cluster does not say which
// sold places are in an allotment, so a new date gets its allotments by repeating these changes.
type placesChange struct {
	Name   string                 `json:"name"`
	Add    *client.AllottedPlaces `json:"add,omitempty"`
	Remove *client.AllottedPlaces `json:"remove,omitempty"`
}

// maxLogged is how many changes are remembered for an event. The oldest are forgotten.
const maxLogged = 200

func logOf(e *catalog.Event) (all []placesChange) {
	_ = json.Unmarshal([]byte(e.AllotmentLog), &all) // an empty text has none
	return all
}

func blocking(places client.Selection) placesChange {
	return placesChange{Name: blocked, Add: &client.AllottedPlaces{Selection: places}}
}

// logWithin returns an event's changes without the seats, tables and rows that its chart has lost.
func (v *Visit) logWithin(e *catalog.Event) ([]placesChange, error) {
	drawing, err := v.Core.Chart(v.R.Context(), e.Event.Chart)
	if err != nil {
		return nil, err
	}
	d, _, err := chart.Read(drawing)
	if d == nil {
		return nil, err
	}
	known := setOf(slices.Concat(d.Labels(), d.RowLabels()))
	isGone := func(label string) bool { return !known[label] }
	return slices.DeleteFunc(logOf(e), func(t placesChange) bool {
		p := cmp.Or(t.Add, t.Remove, &client.AllottedPlaces{})
		p.Seats = slices.DeleteFunc(p.Seats, isGone)
		p.Tables = slices.DeleteFunc(p.Tables, func(table client.Table) bool { return isGone(table.Table) })
		if p.Where != nil && len(p.Where.Rows) > 0 {
			if p.Where.Rows = slices.DeleteFunc(p.Where.Rows, isGone); len(p.Where.Rows) == 0 {
				p.Where = nil // without its rows it would match more
			}
		}
		return len(p.Seats)+len(p.Tables)+len(p.Areas) == 0 && p.Where == nil
	}), nil
}

func (v *Visit) saveLog(event string, all []placesChange) error {
	text, err := json.Marshal(all[max(0, len(all)-maxLogged):])
	if err != nil {
		return err
	}
	return setting.Show{AllotmentLog: string(text)}.Save(v.store(), event, setting.AllotmentLogColumn)
}

// repeat makes the change at an event.
func (v *Visit) repeat(t placesChange, event string, opens, releases *client.Moment) error {
	request := &client.AllotmentRequest{OpensAt: opens, ReleasesAt: releases}
	if t.Remove != nil {
		request.Remove = new(*t.Remove) // putAllotment changes it
	} else {
		request.Add = new(*cmp.Or(t.Add, &client.AllottedPlaces{}))
	}
	return v.putAllotment(event, t.Name, request)
}

// keepPlaces changes an allotment at an event, and at its later dates if the form asks for it. It returns what
// forLaterDates says.
func (v *Visit) keepPlaces(e *catalog.Event, name string, r *client.AllotmentRequest) (later string, err error) {
	change := placesChange{name, r.Add, r.Remove}
	keep := func(date *catalog.Event, releases *client.Moment) error {
		if err := v.repeat(change, date.Key(), r.OpensAt, releases); err != nil {
			return err
		}
		return v.saveLog(date.Key(), append(logOf(date), change))
	}
	if err := keep(e, r.ReleasesAt); err != nil {
		return "", err
	}
	return v.forLaterDates(e, func(model, date *catalog.Event) error {
		if date.Event.Chart != model.Event.Chart {
			return errOtherHall
		}
		if r.ReleasesAt == nil {
			return keep(date, nil)
		}
		return keep(date, v.releaseLike(model, &r.ReleasesAt.Time, v.begins(date)))
	})
}

// openPlaces ends an allotment as keepPlaces changes one.
func (v *Visit) openPlaces(e *catalog.Event, name string) (later string, err error) {
	open := func(_, date *catalog.Event) error {
		err := v.Core.DeleteAllotment(v.R.Context(), date.Key(), name)
		if err != nil && (date == e || client.CodeOf(err) != client.CodeUnknownAllotment) {
			return err
		}
		return v.saveLog(date.Key(), slices.DeleteFunc(logOf(date), func(t placesChange) bool { return t.Name == name }))
	}
	if err := open(e, e); err != nil {
		return "", err
	}
	return v.forLaterDates(e, open)
}

// releaseLike returns when an allotment is opened to everybody at another date. A time in the last week before the
// model keeps its distance, as house seats need it. An earlier time is the end of a presale, and stays.
func (v *Visit) releaseLike(model *catalog.Event, at, begins *time.Time) *client.Moment {
	const week = 7 * 24 * time.Hour
	switch {
	case at == nil:
		return nil
	case model.StartsAt != nil && model.StartsAt.Sub(*at) <= week && !sameTime(at, model.SaleOpensAt):
		at = movedAlong(at, v.begins(model), begins)
	}
	return &client.Moment{Time: *at}
}

// copyAllotments gives a draft the allotments of a model. It returns an error if one of them has fewer places there,
// as when it was made through the API.
func (v *Visit) copyAllotments(model *catalog.Event, has []client.Allotment, draft string, begins *time.Time) error {
	changes := logOf(model)
	for _, a := range has { // an earlier attempt may have been cut short
		if a.Allotment == blocked {
			continue
		}
		err := v.Core.DeleteAllotment(v.R.Context(), draft, a.Allotment)
		if err != nil && client.CodeOf(err) != client.CodeUnknownAllotment {
			return err
		}
	}
	for _, t := range changes {
		i := slices.IndexFunc(has, func(a client.Allotment) bool { return a.Allotment == t.Name })
		if i < 0 {
			continue
		}
		opens := &client.Moment{Time: *cmp.Or(has[i].OpensAt, &time.Time{})}
		if err := v.repeat(t, draft, opens, v.releaseLike(model, has[i].ReleasesAt, begins)); err != nil {
			return err
		}
	}
	if err := v.saveLog(draft, changes); err != nil {
		return err
	}
	return v.checkAllotments(has, draft)
}

func (v *Visit) checkAllotments(wanted []client.Allotment, draft string) error {
	now, err := v.Core.Allotments(v.R.Context(), draft, client.Strong())
	if err != nil {
		return err
	}
	places := func(a client.Allotment) int { return a.Free + a.Held + a.Sold }
	for _, a := range wanted {
		isKept := func(b client.Allotment) bool {
			return b.Allotment == a.Allotment && (b.Released || places(b) >= places(a))
		}
		if !a.Released && places(a) > 0 && !slices.ContainsFunc(now.Allotments, isKept) {
			return invalid("The places of %s could not be copied. Keep them again, for all later dates.", a.Allotment)
		}
	}
	return nil
}

// allotmentsToCopy returns an event's allotments, without those that belong to its own buyers.
func (v *Visit) allotmentsToCopy(e *catalog.Event) ([]client.Allotment, error) {
	all, err := v.Core.Allotments(v.R.Context(), e.Key(), client.Strong())
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all.Allotments, func(a client.Allotment) bool {
		return a.Allotment == "open" || a.Allotment == catalog.Waiting || strings.HasPrefix(a.Allotment, "renewal-")
	}), nil
}
