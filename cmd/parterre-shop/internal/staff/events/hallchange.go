package events

import (
	"errors"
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

const newSeatPrefix = "seat:"

func newSeatField(event, from string) string { return newSeatPrefix + event + " " + from }

func showHallChange(v *desk.Visit, c *hall.Change) (err error) {
	p := &hallProgress{}
	for _, d := range c.Dates {
		if !v.IsFor(d.Event) {
			continue
		}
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
	return v.Show("hall-change", "The hall is being changed", p)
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
	if err != nil {
		return err
	}
	for _, r := range date.Reseated {
		date.Seats = append(date.Seats, newSeat{
			newSeatField(date.Event, r.From), from.PlaceName(v.Words, r.From, false).String(), r.To,
			to.PlaceName(v.Words, r.To, false).String(),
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
		Seen: map[string]string{}, Seats: map[hall.Seat]string{},
	}
	for _, d := range c.Dates {
		decision.Seen[d.Event] = v.Field("listed:" + d.Event)
	}
	for field := range v.R.PostForm {
		if seat, isSeat := strings.CutPrefix(field, newSeatPrefix); isSeat {
			event, label, _ := strings.Cut(seat, " ")
			decision.Seats[hall.Seat{Event: event, Label: label}] = v.Field(field)
		}
	}
	return goOnWith(v, c, decision)
}

// goOnWith takes a step of a change, and says what became of the dates if it was the last.
func goOnWith(v *desk.Visit, c *hall.Change, decision *hall.Decision) error {
	hasEnded, err := v.Planner.Step(v.R.Context(), c, decision)
	if e, is := errors.AsType[*hall.SeatError](err); is && e.IsTaken {
		return desk.InvalidAt(newSeatField(e.Old.Event, e.Old.Label), "%s is taken. Choose a free seat.", e.Chosen)
	} else if is {
		return desk.InvalidAt(newSeatField(e.Old.Event, e.Old.Label), "The hall has no seat “%s”.", e.Chosen)
	}
	switch {
	case err != nil:
		return err
	case !hasEnded:
		return v.Done(v.EventPath("/hall"), "")
	}
	return v.Done(v.EventPath("/hall"), outcomeOf(v, c))
}

// outcomeOf returns in words what became of the dates.
func outcomeOf(v *desk.Visit, c *hall.Change) string {
	var refusals []string
	for _, d := range c.Dates {
		if d.Reason != "" {
			refusals = append(refusals, v.T("%s stays as it is: %s", dateName(v, d), refusalText(v, &d.Refusal)))
		}
	}
	done := v.T("The hall is changed.")
	switch {
	case len(c.Dates) > 1:
		done = v.T("Dates whose hall is changed: %s of %s.", len(c.Dates)-len(refusals), len(c.Dates))
	case len(refusals) > 0:
		done = ""
	case c.Chart == "":
		done = v.T("The seats are blocked. The page Kept places opens them again.")
	}
	return strings.TrimSpace(done + fitSentences(v, refusals))
}

// refusalTexts explain the refusals that have no values.
var refusalTexts = map[string]string{
	hall.UnderWay:      "Another change of its hall is under way.",
	hall.OtherHall:     "It is in another hall.",
	hall.OtherCurrency: "It has another currency.",
	hall.GivenUp:       "The change was given up.",
	hall.Unavailable:   "This does not work at the moment. Try again.",
}

// refusalText returns in words why a date stays as it is; "" = nothing is refused.
func refusalText(v *desk.Visit, r *hall.Refusal) string {
	switch r.Reason {
	case hall.TableTaken:
		return v.T("%s is taken. Places at tables are not moved: give the buyer others in the order first.",
			v.About.PlaceName(v.Words, r.Place, false).Name)
	case hall.AreaTooSmall:
		return v.T("%s: %s are sold, and there would be only %s places.", v.About.AreaName(r.Place), r.Sold, r.Places)
	case hall.TooManyMoves:
		from := v.When(r.NextAt.Add(time.Minute - time.Second).UnixMilli()) // rounded up to a minute
		return v.T("Its hall was changed eight times in a day. The next change is possible from %s.", from)
	case hall.Changed:
		return v.Describe(desk.ErrChanged).Text
	}
	if r.Problem != nil {
		return v.Describe(r.Problem).Text
	}
	if text, isKnown := refusalTexts[r.Reason]; isKnown {
		return v.T(text)
	}
	return r.Reason // the sentence of an earlier version
}
