package planner

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// Blocked is the allotment of places for nobody.
const Blocked = "blocked"

// placesChange is a change of an allotment's places by a planner. The cluster does not say which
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
	return placesChange{Name: Blocked, Add: &client.AllottedPlaces{Selection: places}}
}

// logWithin returns an event's changes without the seats, tables and rows that its chart has lost.
func (p *Planner) logWithin(ctx context.Context, e *catalog.Event) ([]placesChange, error) {
	d, err := catalog.ReadDrawing(ctx, p.core, e.Event.Chart)
	if err != nil {
		return nil, err
	}
	known := setOf(slices.Concat(d.Labels(), d.RowLabels()))
	isGone := func(label string) bool { return !known[label] }
	return slices.DeleteFunc(logOf(e), func(t placesChange) bool {
		in := cmp.Or(t.Add, t.Remove, &client.AllottedPlaces{})
		in.Seats = slices.DeleteFunc(in.Seats, isGone)
		in.Tables = slices.DeleteFunc(in.Tables, func(table client.Table) bool { return isGone(table.Table) })
		if in.Where != nil && len(in.Where.Rows) > 0 {
			in.Where.Rows = slices.DeleteFunc(in.Where.Rows, isGone)
			if len(in.Where.Rows) == 0 {
				in.Where = nil // without its rows it would match more
			}
		}
		return len(in.Seats)+len(in.Tables)+len(in.Areas) == 0 && in.Where == nil
	}), nil
}

func (p *Planner) saveLog(event string, all []placesChange) error {
	text, err := json.Marshal(all[max(0, len(all)-maxLogged):])
	if err != nil {
		return err
	}
	return shows.Show{AllotmentLog: string(text)}.Save(p.Store, event, shows.AllotmentLogColumn)
}

// repeat makes the change at an event.
func (p *Planner) repeat(ctx context.Context, t placesChange, event string, opens, releases *client.Moment) error {
	request := &client.AllotmentRequest{OpensAt: opens, ReleasesAt: releases}
	if t.Remove != nil {
		request.Remove = new(*t.Remove) // PutAllotment changes it
	} else {
		request.Add = new(*cmp.Or(t.Add, &client.AllottedPlaces{}))
	}
	return p.PutAllotment(ctx, event, t.Name, request)
}

// KeepPlaces changes an allotment at an event, and logs the change.
func (p *Planner) KeepPlaces(ctx context.Context, e *catalog.Event, name string, r client.AllotmentRequest) error {
	change := placesChange{name, r.Add, r.Remove}
	if err := p.repeat(ctx, change, e.Key(), r.OpensAt, r.ReleasesAt); err != nil {
		return err
	}
	return cmp.Or(p.saveLog(e.Key(), append(logOf(e), change)), p.FreePresales(ctx, e.Key()))
}

// KeepLike does at another date what KeepPlaces has done at a model.
func (p *Planner) KeepLike(
	ctx context.Context, model, date *catalog.Event, name string, r client.AllotmentRequest,
) error {
	if date.Event.Chart != model.Event.Chart {
		return i18n.NewText(otherHall).At("")
	}
	if r.ReleasesAt != nil {
		r.ReleasesAt = p.releaseLike(model, &r.ReleasesAt.Time, p.Begins(date))
	}
	return p.KeepPlaces(ctx, date, name, r)
}

// OpenPlaces ends an allotment, and forgets its changes. mayLack accepts an event without that allotment.
func (p *Planner) OpenPlaces(ctx context.Context, e *catalog.Event, name string, mayLack bool) error {
	if catalog.IsMark(name) {
		return i18n.NewText("This allotment protects a ballot's draw, and cannot be removed.").At("")
	}
	if name == catalog.Waiting {
		if err := p.Notify.CheckOpening(ctx, e.Key()); err != nil {
			return err
		}
	}
	err := p.core.DeleteAllotment(ctx, e.Key(), name)
	if client.CodeOf(err) == client.CodeInUse {
		return i18n.NewText("This allotment has a waiting room of its own. Your operator must close that room first.").At("")
	}
	if err == nil && e.HasBallot && name != catalog.Waiting {
		err = p.Notify.KeepAgain(ctx, e.Key())
	}
	if err != nil && (!mayLack || client.CodeOf(err) != client.CodeUnknownAllotment) {
		return err
	}
	others := slices.DeleteFunc(logOf(e), func(t placesChange) bool { return t.Name == name })
	return cmp.Or(p.saveLog(e.Key(), others), p.FreePresales(ctx, e.Key()))
}

// releaseLike returns when an allotment is opened to everybody at another date. A time in the last week before the
// model keeps its distance, as house seats need it. An earlier time is the end of a presale, and stays.
func (p *Planner) releaseLike(model *catalog.Event, at, begins *time.Time) *client.Moment {
	const week = 7 * 24 * time.Hour
	switch {
	case at == nil:
		return nil
	case model.StartsAt != nil && model.StartsAt.Sub(*at) <= week && !SameTime(at, model.SaleOpensAt):
		at = MovedAlong(at, p.Begins(model), begins)
	}
	return &client.Moment{Time: *at}
}

// copyAllotments gives a draft the allotments of a model.
func (p *Planner) copyAllotments(
	ctx context.Context, model *catalog.Event, has []client.Allotment, draft string, begins *time.Time,
) error {
	changes := logOf(model)
	for _, a := range has { // an earlier attempt may have been cut short
		if a.Allotment == Blocked {
			continue
		}
		err := p.core.DeleteAllotment(ctx, draft, a.Allotment)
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
		if err := p.repeat(ctx, t, draft, opens, p.releaseLike(model, has[i].ReleasesAt, begins)); err != nil {
			return err
		}
	}
	if err := p.saveLog(draft, changes); err != nil {
		return err
	}
	return p.checkAllotments(ctx, has, draft)
}

// checkAllotments refuses a draft at which an allotment has fewer places, as when it was made through the API.
func (p *Planner) checkAllotments(ctx context.Context, wanted []client.Allotment, draft string) error {
	now, err := p.core.Allotments(ctx, draft, client.Strong())
	if err != nil {
		return err
	}
	places := func(a client.Allotment) int { return a.Free + a.Held + a.Sold }
	for _, a := range wanted {
		isKept := func(b client.Allotment) bool {
			return b.Allotment == a.Allotment && (b.Released || places(b) >= places(a))
		}
		if !a.Released && places(a) > 0 && !slices.ContainsFunc(now.Allotments, isKept) {
			const notCopied = "The seats of %s could not be copied. Allot them again, for all later performances."
			return i18n.NewText(notCopied, a.Allotment).At("")
		}
	}
	return nil
}

// allotmentsToCopy returns an event's allotments, without those that belong to its own buyers.
func (p *Planner) allotmentsToCopy(ctx context.Context, e *catalog.Event) ([]client.Allotment, error) {
	all, err := p.core.Allotments(ctx, e.Key(), client.Strong())
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all.Allotments, func(a client.Allotment) bool {
		return a.Allotment == "open" || a.Allotment == catalog.Waiting || strings.HasPrefix(a.Allotment, season.Renewals)
	}), nil
}

// PutAllotment makes or changes an allotment, step by step if there are more seats than one request may name.
func (p *Planner) PutAllotment(ctx context.Context, event, name string, r *client.AllotmentRequest) error {
	const maxSeatsPerCall = 20_000
	places := cmp.Or(r.Add, r.Remove)
	for left := places.Seats; ; left = left[maxSeatsPerCall:] {
		places.Seats = left[:min(len(left), maxSeatsPerCall)]
		if _, err := p.core.PutAllotment(ctx, event, name, *r); err != nil {
			return err
		}
		if len(left) <= maxSeatsPerCall {
			return nil
		}
		*places = client.AllottedPlaces{} // all but the other seats is done
	}
}
