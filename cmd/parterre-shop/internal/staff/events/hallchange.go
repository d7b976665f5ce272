package events

import (
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/hall"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/httpapi/client"
)

// hallProgress shows what the dates of a change wait for.
type hallProgress struct {
	Dates    []*waitingDate
	HasSeats bool // new seats are listed, so the page waits for the user
}

// waitingDate is a date of a change as it is now.
type waitingDate struct {
	hall.Progress
	Event, Name, Refusal string
	IsOver               bool
	Seats                []newSeat
}

// newSeat is a sold seat, and the seat that its buyer would get.
type newSeat struct{ Field, From, To, ToName string }

func showHallChange(v *desk.Visit, c *hall.Change) (err error) {
	p := &hallProgress{}
	for _, d := range ownDates(v, c) {
		date := &waitingDate{Event: d.Event, Name: dateName(v, d), Refusal: refusalText(v, &d.Refusal), IsOver: d.IsOver}
		if p.Dates = append(p.Dates, date); d.IsOver {
			continue
		}
		if date.Progress, err = v.Planner.Progress(v.R.Context(), c, d); err != nil {
			return err
		}
		if len(date.Reseated) > 0 {
			if p.HasSeats, err = true, nameNewSeats(v, c.Chart, date); err != nil {
				return err
			}
		}
	}
	return v.Show("hall-change", "The seating plan is being changed", p)
}

// ownDates returns the dates of a change that the user's key is for.
func ownDates(v *desk.Visit, c *hall.Change) []*hall.Date {
	return slices.DeleteFunc(slices.Clone(c.Dates), func(d *hall.Date) bool { return !v.IsFor(d.Event) })
}

func dateName(v *desk.Visit, d *hall.Date) string {
	return strings.TrimSuffix(d.Name+", "+v.Date(d.Begins), ", ")
}

// nameNewSeats names a date's sold seats as its hall does, and their new seats as the new chart does.
func nameNewSeats(v *desk.Visit, chart string, date *waitingDate) error {
	from, err := v.Catalog.Event(v.R.Context(), date.Event, client.Strong())
	if err != nil {
		return err
	}
	to, err := namedHall(v, chart)
	if err != nil && v.Catalog.Charts.Has(chart) {
		return err
	}
	for _, r := range date.Reseated {
		name := r.To // in a hall that the key is not for
		if to != nil {
			name = to.PlaceName(v.Words, r.To, false).String()
		}
		date.Seats = append(date.Seats, newSeat{
			hall.SeatField(date.Event, r.From), from.PlaceName(v.Words, r.From, false).String(), r.To, name,
		})
	}
	return nil
}

// namedHall returns the names of a chart.
func namedHall(v *desk.Visit, name string) (*catalog.Event, error) {
	return v.Catalog.WithChart(v.R.Context(), &catalog.Event{Event: client.Event{Chart: name}})
}

// stepHallChange goes on with the change that an event is part of, or gives it up.
func stepHallChange(v *desk.Visit, e *catalog.Event) error {
	c, err := v.Planner.ChangeOf(v.R.Context(), e.Key())
	if err != nil {
		return err
	}
	if c == nil { // another page has finished it
		return v.Done(v.EventPath("/hall"), "")
	}
	decision := &hall.Decision{
		GiveUp: v.Field("do") == "stop", EndOffers: v.Field("end"),
		Seen: map[string]string{}, Seats: map[string]string{},
	}
	for _, d := range c.Dates {
		decision.Seen[d.Event] = v.Field("listed:" + d.Event)
	}
	for field := range v.R.PostForm {
		decision.Seats[field] = v.Field(field)
	}
	return goOnWith(v, c, decision)
}

// goOnWith takes a step of a change, and says what became of the dates if it was the last.
func goOnWith(v *desk.Visit, c *hall.Change, decision *hall.Decision) error {
	hasEnded, err := v.Planner.Step(v.R.Context(), c, decision)
	switch {
	case err != nil:
		return err
	case !hasEnded:
		return v.Done(v.EventPath("/hall"), "")
	}
	return v.Done(v.EventPath("/hall"), outcomeOf(v, c))
}

// outcomeOf returns in words what became of the user's dates.
func outcomeOf(v *desk.Visit, c *hall.Change) string {
	var refusals []string
	dates := ownDates(v, c)
	for _, d := range dates {
		if d.Reason != "" {
			refusals = append(refusals, v.T("%s stays as it is: %s", dateName(v, d), refusalText(v, &d.Refusal)))
		}
	}
	done := v.T("The seating plan is changed.")
	switch {
	case len(dates) > 1:
		done = v.T("Performances whose seating plan is changed: %s of %s.", len(dates)-len(refusals), len(dates))
	case len(refusals) > 0:
		done = ""
	case c.Chart == "":
		done = v.T("The seats are blocked. The page Allotments opens them again.")
	}
	return strings.TrimSpace(done + fitSentences(v, refusals))
}

// refusalText returns in words why a date stays as it is; "" = nothing is refused.
func refusalText(v *desk.Visit, r *hall.Refusal) string {
	var values []any
	switch r.Reason {
	case hall.ByCluster:
		return v.Describe(r.Problem).Text
	case hall.TableTaken:
		values = []any{v.About.PlaceName(v.Words, r.Place, false).Name}
	case hall.AreaTooSmall:
		values = []any{v.About.AreaName(r.Place), r.Sold, r.Places}
	case hall.TooManyMoves:
		values = []any{v.When(r.NextAt.Add(time.Minute - time.Second).UnixMilli())} // rounded up to a minute
	}
	return v.T(string(r.Reason), values...)
}
