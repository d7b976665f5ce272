package staff

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/hall"
	"github.com/parterre/parterre/httpapi/client"
)

// planner returns the planner that works in the user's name.
func (v *Visit) planner() *hall.Planner { return v.Planner.As(v.Core, v.Me) }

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

func (v *Visit) showHallChange(c *hall.Change) (err error) {
	p := &hallProgress{}
	for _, d := range c.Dates {
		if !v.isFor(d.Event) {
			continue
		}
		date := &waitingDate{Event: d.Event, Name: v.dateName(d), Refusal: v.refusalText(&d.Refusal), IsOver: d.IsOver}
		if p.Dates = append(p.Dates, date); d.IsOver {
			continue
		}
		if date.Progress, err = v.planner().Progress(v.R.Context(), c, d); err != nil {
			return err
		}
		if len(date.Reseated) > 0 {
			if p.HasSeats, err = true, v.nameNewSeats(c.Chart, date); err != nil {
				return err
			}
		}
	}
	return v.Show("hall-change", "The hall is being changed", p)
}

func (v *Visit) dateName(d *hall.Date) string {
	return strings.TrimSuffix(d.Name+", "+v.Date(d.Begins), ", ")
}

// nameNewSeats names a date's sold seats as its hall does, and their new seats as the new chart does.
func (v *Visit) nameNewSeats(chart string, date *waitingDate) error {
	from, err := v.Catalog.Event(v.R.Context(), date.Event, client.Strong())
	if err != nil {
		return err
	}
	to, err := v.namedHall(chart)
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
func (v *Visit) namedHall(name string) (*catalog.Event, error) {
	return v.Catalog.WithChart(v.R.Context(), &catalog.Event{Event: client.Event{Chart: name}})
}

// stepHallChange goes on with the change that an event is part of, or gives it up.
func (v *Visit) stepHallChange(e *catalog.Event) error {
	c, err := v.Planner.ChangeOf(v.R.Context(), e.Key())
	if err != nil {
		return err
	}
	if c == nil { // another page has finished it
		return v.Done(v.eventPath("/hall"), "")
	}
	decision := &hall.Decision{
		GiveUp: v.text("do") == "stop", EndOffers: v.text("end"),
		Seen: map[string]string{}, Seats: map[hall.Seat]string{},
	}
	for _, d := range c.Dates {
		decision.Seen[d.Event] = v.text("listed:" + d.Event)
	}
	for field := range v.R.PostForm {
		if seat, isSeat := strings.CutPrefix(field, newSeatPrefix); isSeat {
			event, label, _ := strings.Cut(seat, " ")
			decision.Seats[hall.Seat{Event: event, Label: label}] = v.text(field)
		}
	}
	return v.goOnWith(c, decision)
}

// goOnWith takes a step of a change, and says what became of the dates if it was the last.
func (v *Visit) goOnWith(c *hall.Change, decision *hall.Decision) error {
	hasEnded, err := v.planner().Step(v.R.Context(), c, decision)
	switch {
	case err != nil:
		return err
	case !hasEnded:
		return v.Done(v.eventPath("/hall"), "")
	}
	return v.Done(v.eventPath("/hall"), v.outcomeOf(c))
}

// outcomeOf returns in words what became of the dates.
func (v *Visit) outcomeOf(c *hall.Change) string {
	var refusals []string
	for _, d := range c.Dates {
		if d.Reason != "" {
			refusals = append(refusals, v.T("%s stays as it is: %s", v.dateName(d), v.refusalText(&d.Refusal)))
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
	return strings.TrimSpace(done + v.some(refusals))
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
func (v *Visit) refusalText(r *hall.Refusal) string {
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
		return v.describe(errChanged).text
	}
	if r.Problem != nil {
		return v.describe(r.Problem).text
	}
	if text, isKnown := refusalTexts[r.Reason]; isKnown {
		return v.T(text)
	}
	return r.Reason // the sentence of an earlier version
}

// explainHall returns an error of package hall as a form's refusal, and other errors as they are.
func (v *Visit) explainHall(err error) error {
	if e, is := errors.AsType[*hall.SeatError](err); is && e.IsTaken {
		return invalidAt(newSeatField(e.Old.Event, e.Old.Label), "%s is taken. Choose a free seat.", e.Chosen)
	} else if is {
		return invalidAt(newSeatField(e.Old.Event, e.Old.Label), "The hall has no seat “%s”.", e.Chosen)
	}
	if e, is := errors.AsType[*hall.AllotmentError](err); is {
		return invalid("The places of %s could not be copied. Keep them again, for all later dates.", e.Allotment)
	}
	if e, is := errors.AsType[*hall.ForeignEventError](err); is {
		return invalid("The key %s is not for the event %s.", v.Me.Key, e.Event)
	}
	if e, is := errors.AsType[*hall.ForeignChartError](err); is {
		forbidden := &refusal{http.StatusForbidden, "The key %s is not for the hall %s."}
		return &formError{refusal: forbidden, values: []any{v.Me.Key, e.Chart}}
	}
	switch {
	case errors.Is(err, hall.ErrOtherHall):
		return invalid(refusalTexts[hall.OtherHall])
	case errors.Is(err, hall.ErrOtherCurrency):
		return invalid(refusalTexts[hall.OtherCurrency])
	case errors.Is(err, hall.ErrEventExists):
		return invalidAt("name", "There is another event of this name at this time. Choose another name.")
	}
	return err
}
