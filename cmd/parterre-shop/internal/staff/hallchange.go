package staff

import (
	"database/sql"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// hallChange moves some dates to another chart. Each date is paused, waits for its last cart and for a look at its
// new seats, is moved, and sells again. The change is stored, so that anybody who opens the page Hall can finish it.
type hallChange struct {
	Event string           `json:"event"` // at which it was begun
	Chart string           `json:"chart"`
	Block client.Selection `json:"block"` // places that the new chart still has
	Dates []*movingDate    `json:"dates"`
}

// movingDate is a date of a hallChange, with what it was before.
type movingDate struct {
	Event     string           `json:"event"`
	Name      string           `json:"name"`
	Version   uint32           `json:"version"`
	WasOnSale bool             `json:"was_on_sale"`
	Prices    map[string]int64 `json:"prices"` // in the new chart
	// Types are the old ticket types, if they have prices in categories that the new chart lacks.
	Types   []client.TicketType `json:"types"`
	IsOver  bool                `json:"is_over"`
	Refusal string              `json:"refusal"` // why it stays as it was
}

// isPrepared reports whether the settings change before the move.
func (d *movingDate) isPrepared() bool { return d.WasOnSale || d.Types != nil }

// hallChangeOf returns the change that an event is part of; nil = there is none.
func (v *Visit) hallChangeOf(event string) (*hallChange, error) {
	plans, err := v.store().Texts(v.R.Context(), `select plan from hall_changes`)
	for _, plan := range plans {
		c := &hallChange{}
		if err := json.Unmarshal([]byte(plan), c); err != nil {
			return nil, err
		}
		if c.Event == event || slices.ContainsFunc(c.Dates, func(d *movingDate) bool { return d.Event == event && !d.IsOver }) {
			return c, nil
		}
	}
	return nil, err
}

// planHallChange blocks seats where that is enough, and stores the change before any date is paused.
func (v *Visit) planHallChange(wish *hallWish, review *hallReview, prices map[string]int64) (*hallChange, error) {
	c := &hallChange{Event: v.About.Key(), Block: selectionOf(wish.to, wish.gone)}
	for _, f := range review.Dates {
		d := &movingDate{Event: f.Key(), Name: v.EventName(f.Event), Version: f.Version, Refusal: f.Refusal}
		c.Dates, d.IsOver = append(c.Dates, d), f.Refusal != "" || f.OnlyBlock
		switch {
		case f.Refusal != "":
		case f.OnlyBlock:
			gone := selectionOf(wish.from, wish.gone)
			if _, err := v.Core.Block(v.R.Context(), d.Event, gone); err != nil {
				d.Refusal = v.describe(err).text
			} else if err := v.saveLog(d.Event, append(logOf(f.Event), blocking(gone))); err != nil {
				return nil, err
			}
		default:
			if err := wish.storeChart(v, f.Event.Event.Chart); err != nil {
				return nil, err
			}
			d.remember(&f.Event.Event, wish.to.CategoryKeys(), prices)
		}
	}
	c.Chart = wish.chart
	return c, v.saveHallChange(`insert into hall_changes (event, plan) values ($1, $2)`, c)
}

// remember notes a date's state, and works out its prices in the categories of the new chart.
func (d *movingDate) remember(e *client.Event, categories []string, newPrices map[string]int64) {
	isGone := func(category string, _ int64) bool { return !slices.Contains(categories, category) }
	d.WasOnSale = e.State == "on_sale"
	if len(e.Prices) > 0 {
		d.Prices = maps.Clone(e.Prices)
		maps.DeleteFunc(d.Prices, isGone)
		maps.Copy(d.Prices, newPrices)
	}
	for i := range e.TicketTypes {
		for category := range e.TicketTypes[i].Prices {
			if isGone(category, 0) {
				d.Types = e.TicketTypes
			}
		}
	}
}

func (v *Visit) saveHallChange(query string, c *hallChange) error {
	plan, err := json.Marshal(c)
	if err != nil {
		return err
	}
	return v.store().Tx(func(tx *sql.Tx) error {
		_, err := tx.Exec(query, c.Event, string(plan))
		return err
	})
}

// stepHallChange goes on with the change that an event is part of, or gives it up.
func (v *Visit) stepHallChange(e *catalog.Event) error {
	c, err := v.hallChangeOf(e.Key())
	if err != nil {
		return err
	}
	if c == nil { // another page has finished it
		return v.Done(v.eventPath("/hall"), "")
	}
	isEnded := func(d *movingDate) bool { return d.Event == v.text("end") && !d.IsOver && v.isFor(d.Event) }
	if slices.ContainsFunc(c.Dates, isEnded) {
		if err := v.Notify.EndOffers(v.R.Context(), v.text("end")); err != nil {
			return err
		}
	}
	return v.goOnWith(c, v.text("do") == "stop")
}

// goOnWith takes each date as far as it gets now, and ends the change when no date waits.
func (v *Visit) goOnWith(c *hallChange, isStopped bool) error {
	var failed error
	for _, d := range c.Dates {
		var err error
		switch {
		case d.IsOver || !v.isFor(d.Event):
		case isStopped:
			err = v.release(c, d, v.T("The change was given up."))
		default:
			err = v.advance(c, d)
		}
		if failed == nil {
			failed = err
		}
	}
	if slices.ContainsFunc(c.Dates, func(d *movingDate) bool { return !d.IsOver }) {
		if err := v.saveHallChange(`update hall_changes set plan = $2 where event = $1`, c); err != nil || failed != nil {
			return errors.Join(failed, err)
		}
		return v.Done(v.eventPath("/hall"), "")
	}
	if _, err := v.store().ExecContext(v.R.Context(), `delete from hall_changes where event = $1`, c.Event); err != nil {
		return err
	}
	return v.Done(v.eventPath("/hall"), v.outcomeOf(c))
}

// outcomeOf returns in words what became of the dates.
func (v *Visit) outcomeOf(c *hallChange) string {
	var refusals []string
	for _, d := range c.Dates {
		if d.Refusal != "" {
			refusals = append(refusals, v.T("%s stays as it is: %s", d.Name, d.Refusal))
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

// advance pauses a date, and moves it if no cart is open and the user has seen its new seats.
func (v *Visit) advance(c *hallChange, d *movingDate) error {
	e, err := v.Core.Event(v.R.Context(), d.Event, client.Strong())
	switch {
	case err != nil:
		return v.refuseDate(c, d, err)
	case e.Chart == c.Chart: // an earlier step was cut short
		return v.release(c, d, "")
	case e.Version == d.Version && d.isPrepared():
		if _, err := v.Core.PatchEvent(v.R.Context(), d.Event, d.preparation()); err != nil {
			return v.refuseDate(c, d, err)
		}
	case e.Version != d.preparedVersion():
		return v.refuseDate(c, d, errChanged)
	}
	tried, err := v.tryMove(d.Event, c.request(d))
	if client.CodeOf(err) == client.CodeHoldsOpen {
		return nil
	}
	if err != nil {
		return v.refuseDate(c, d, err)
	}
	if len(tried) > 0 && v.text("listed:"+d.Event) != digestOf(tried) {
		return nil
	}
	return v.move(c, d, tried)
}

func (d *movingDate) preparedVersion() uint32 {
	if d.isPrepared() {
		return d.Version + 1
	}
	return d.Version
}

// preparation returns the settings with which a date can be moved.
func (d *movingDate) preparation() client.Settings {
	s := client.Settings{IfVersion: d.Version, TicketTypes: slices.Clone(d.Types)}
	if d.WasOnSale {
		s.State = "paused"
	}
	for i := range s.TicketTypes {
		t := &s.TicketTypes[i]
		t.Prices = maps.Clone(t.Prices)
		maps.DeleteFunc(t.Prices, func(category string, _ int64) bool { _, stays := d.Prices[category]; return !stays })
	}
	return s
}

func (c *hallChange) request(d *movingDate) client.MoveRequest {
	return client.MoveRequest{Chart: c.Chart, Prices: d.Prices, Rest: "best_available"}
}

// tryMove returns the seats that a move would replace.
func (v *Visit) tryMove(event string, request client.MoveRequest) ([]client.Reseated, error) {
	request.DryRun = true
	moved, err := v.Core.MoveEvent(v.R.Context(), event, request)
	if err != nil {
		return nil, err
	}
	return moved.Reseated, nil
}

// digestOf returns a hash that tells whether a list is the one that was seen before.
func digestOf(list any) string {
	text, _ := json.Marshal(list) // it never fails
	return shortHash(text)
}

// move moves a date, with the new seats that the form names. If they are refused, the date waits for others.
func (v *Visit) move(c *hallChange, d *movingDate, tried []client.Reseated) error {
	request := c.request(d)
	if len(tried) > 0 {
		var err error
		if request.Places, err = v.readNewSeats(c, d, tried); err != nil {
			return err
		}
		if tried, err = v.tryMove(d.Event, request); err != nil {
			return err
		}
		for _, r := range tried { // the cluster finds another seat for one that is taken
			if wanted := request.Places[r.From]; wanted != "" && wanted != r.To {
				return invalidAt(newSeatField(d.Event, r.From), "%s is taken. Choose a free seat.", wanted)
			}
		}
	}
	_, err := v.Core.MoveEvent(v.R.Context(), d.Event, request)
	switch {
	case client.CodeOf(err) == client.CodeHoldsOpen: // the box office sells during a pause
		return nil
	case err != nil:
		return v.refuseDate(c, d, err)
	}
	return v.release(c, d, "")
}

// refuseDate leaves a date as it was, unless the error may pass.
func (v *Visit) refuseDate(c *hallChange, d *movingDate, why error) error {
	if next, is := nextMoveOf(why); is {
		from := v.When(next.Add(time.Minute - time.Second).UnixMilli()) // rounded up to a minute
		return v.release(c, d, v.T("Its hall was changed eight times in a day. The next change is possible from %s.", from))
	}
	described := v.describe(why)
	if described.status >= http.StatusInternalServerError || described.status == http.StatusTooManyRequests {
		return why
	}
	return v.release(c, d, described.text)
}

// nextMoveOf returns the time that ends the refusal of too many moves.
func nextMoveOf(err error) (_ time.Time, is bool) {
	p, is := errors.AsType[*client.Problem](err)
	if !is || p.Code != client.CodeInUse {
		return time.Time{}, false
	}
	next, err := time.Parse(time.RFC3339+".", p.Detail[strings.LastIndexByte(p.Detail, ' ')+1:])
	return next, err == nil
}

// release ends a date's part in the change, and resumes its sale. The refusal counts unless the date has moved.
func (v *Visit) release(c *hallChange, d *movingDate, refusal string) error {
	e, err := v.Core.Event(v.R.Context(), d.Event, client.Strong())
	if client.CodeOf(err) == client.CodeUnknownEvent {
		d.IsOver, d.Refusal = true, refusal
		return nil
	}
	if err != nil {
		return err
	}
	var back client.Settings
	if e.Chart == c.Chart {
		if refusal, err = "", v.settleIn(c, d); err != nil {
			return err
		}
	} else if d.Types != nil && digestOf(e.TicketTypes) == digestOf(d.preparation().TicketTypes) {
		back.TicketTypes = d.Types
	}
	if d.WasOnSale && e.State == "paused" {
		back.State = "on_sale"
	}
	if back.State != "" || back.TicketTypes != nil {
		if _, err := v.Core.PatchEvent(v.R.Context(), d.Event, back); err != nil {
			return err
		}
	}
	d.IsOver, d.Refusal = true, refusal
	return nil
}

// settleIn blocks what cannot be used in the new hall, and gives its new places to the waiting list.
func (v *Visit) settleIn(c *hallChange, d *movingDate) error {
	e, err := v.Catalog.Event(v.R.Context(), d.Event, client.Strong())
	if err != nil {
		return err
	}
	changes, err := v.logWithin(e)
	if err == nil && len(c.Block.Seats)+len(c.Block.Tables) > 0 {
		changes = append(changes, blocking(c.Block))
		err = v.repeat(blocking(c.Block), d.Event, nil, nil) // unlike Block, this takes a place that was sold meanwhile
	}
	if err == nil {
		err = v.saveLog(d.Event, changes)
	}
	if err != nil {
		return err
	}
	return v.Notify.KeepAgain(v.R.Context(), d.Event)
}
