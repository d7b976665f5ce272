package planner

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/httpapi/client"
)

// Change moves some dates to another chart. Each date is paused, waits for its last cart and for a look at its
// new seats, is moved, and sells again, unless the move may have opened places that were kept off sale.
type Change struct {
	Event string           `json:"event"` // at which it was begun
	Chart string           `json:"chart"`
	Block client.Selection `json:"block"` // places that the new chart still has
	Dates []*Date          `json:"dates"`
	// AcceptsCategoryLoss is [Wish.AcceptsCategoryLoss].
	AcceptsCategoryLoss bool `json:"accepts_category_loss,omitempty"`
}

// Date is a date of a Change, with what it was before.
type Date struct {
	Event     string           `json:"event"`
	Name      string           `json:"name"` // its title; earlier versions added its beginning
	Begins    *time.Time       `json:"begins,omitempty"`
	Version   uint32           `json:"version"`
	WasOnSale bool             `json:"was_on_sale"`
	Prices    map[string]int64 `json:"prices"` // in the new chart
	// Types are the old ticket types, if they have prices in categories that the new chart lacks.
	Types  []client.TicketType `json:"types"`
	IsOver bool                `json:"is_over"`
	// Warnings are the cluster's warnings about the move.
	Warnings []string `json:"warnings,omitempty"`
	// StaysPaused says that the sale was not resumed after the move, since kept places may have become open.
	StaysPaused bool `json:"stays_paused,omitempty"`
	Refusal
}

// isPrepared reports whether the settings change before the move.
func (d *Date) isPrepared() bool { return d.WasOnSale || d.Types != nil }

// ChangeOf returns the change that an event is part of; nil = there is none.
func (p *Planner) ChangeOf(ctx context.Context, event string) (*Change, error) {
	plans, err := p.Store.Texts(ctx, `select plan from hall_changes`)
	if err != nil {
		return nil, err
	}

	for _, plan := range plans {
		c := &Change{}
		if err := json.Unmarshal([]byte(plan), c); err != nil {
			return nil, err
		}
		waits := func(d *Date) bool { return d.Event == event && !d.IsOver }
		if c.Event == event || slices.ContainsFunc(c.Dates, waits) {
			return c, nil
		}
	}
	return nil, nil
}

// Begin blocks seats where that is enough, and stores the change before any date is paused. The first forecast is that
// of the event at which it is begun. prices are those of the new categories.
func (p *Planner) Begin(ctx context.Context, w *Wish, dates []*Forecast, prices map[string]int64) (*Change, error) {
	c := &Change{Event: dates[0].Key(), Chart: w.Chart, Block: selectionOf(w.To, w.Gone)}
	c.AcceptsCategoryLoss = w.AcceptsCategoryLoss
	for _, f := range dates {
		d := &Date{Event: f.Key(), Name: f.Title(), Begins: f.StartsAt, Version: f.Version, Refusal: f.Refusal}
		c.Dates, d.IsOver = append(c.Dates, d), d.Reason != "" || f.OnlyBlock
		var err error
		switch {
		case d.Reason != "":
		case f.OnlyBlock:
			gone := selectionOf(w.From, w.Gone)
			if _, failed := p.core.Block(ctx, d.Event, gone); failed != nil {
				p.Log.Warn("seats were not blocked", "event", d.Event, "error", failed)
				d.Refusal = refusalOf(failed)
			} else {
				err = p.saveLog(d.Event, append(logOf(f.Event), blocking(gone)))
			}
		default:
			if c.Chart == "" {
				c.Chart, err = p.PutChart(ctx, ChartName(f.Event.Event.Chart), w.To)
			}
			d.remember(&f.Event.Event, w.To.CategoryKeys(), prices)
		}
		if err != nil {
			return nil, err
		}
	}
	return c, p.save(`insert into hall_changes (event, plan) values ($1, $2)`, c)
}

// remember notes a date's state, and works out its prices in the categories of the new chart.
func (d *Date) remember(e *client.Event, categories []string, newPrices map[string]int64) {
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

const updateChange = `update hall_changes set plan = $2 where event = $1`

func (p *Planner) save(query string, c *Change) error {
	plan, err := json.Marshal(c)
	if err == nil {
		err = p.Store.ExecTx(query, c.Event, string(plan))
	}
	return err
}

// Decision is what a user has decided for a step.
type Decision struct {
	GiveUp bool
	// EndOffers is a date whose offers of the waiting list end now; "" = none.
	EndOffers string
	Seen      map[string]string // by date, the digest of the new seats that the user has seen
	Seats     map[string]string // that were typed, by [SeatField]
}

// Step takes each of the user's dates as far as it gets now. It reports whether the change has ended: no date waits.
func (p *Planner) Step(ctx context.Context, c *Change, decision *Decision) (hasEnded bool, failed error) {
	for _, d := range c.Dates {
		var err error
		switch {
		case d.IsOver || !p.events.Has(d.Event):
		case decision.GiveUp:
			err = p.release(ctx, c, d, Refusal{Reason: givenUp})
		default:
			err = p.advance(ctx, c, d, decision)
		}
		failed = cmp.Or(failed, err)
	}
	if slices.ContainsFunc(c.Dates, func(d *Date) bool { return !d.IsOver }) {
		return false, errors.Join(failed, p.save(updateChange, c))
	}
	return true, p.Store.ExecTx(`delete from hall_changes where event = $1`, c.Event)
}

// maxReseated is how many seats a move of the cluster can name.
const maxReseated = 20_000

// advance pauses a date, and moves it if no cart is open and the user has seen its new seats.
func (p *Planner) advance(ctx context.Context, c *Change, d *Date, decision *Decision) error {
	isReached, err := p.ReachesChart(ctx, c.Chart)
	if err != nil {
		return err
	}
	if !isReached { // the cluster's refusal of the move would end a colleague's change
		return notForChart(c.Chart)
	}

	if d.Event == decision.EndOffers {
		if err := p.Notify.EndOffers(ctx, d.Event); err != nil {
			return err
		}
	}
	reservations, err := p.Sale.ReservationIDs(ctx, d.Event, "", 1)
	if err != nil {
		return err
	}
	e, err := p.core.Event(ctx, d.Event, client.Strong())
	switch {
	case err != nil:
		return p.refuseDate(ctx, c, d, err)
	case e.Chart == c.Chart: // an earlier step was cut short
		return p.release(ctx, c, d, Refusal{})
	case len(reservations) > 0: // their holds would keep the sale paused until the performance
		return p.release(ctx, c, d, Refusal{Reason: reserved})
	case e.Version == d.Version && d.isPrepared():
		if _, err := p.core.PatchEvent(ctx, d.Event, d.preparation()); err != nil {
			return p.refuseDate(ctx, c, d, err)
		}
	case e.Version != d.preparedVersion():
		return p.release(ctx, c, d, Refusal{Reason: changed})
	}
	tried, _, err := p.tryMove(ctx, d.Event, c.request(d))
	if client.CodeOf(err) == client.CodeHoldsOpen {
		return nil
	}
	if err != nil {
		return p.refuseDate(ctx, c, d, err)
	}
	if len(tried) > maxReseated {
		return p.release(ctx, c, d, Refusal{Reason: tooManySeats})
	}
	if len(tried) > 0 && decision.Seen[d.Event] != digestOf(tried) {
		return nil
	}
	return p.move(ctx, c, d, tried, decision)
}

func (d *Date) preparedVersion() uint32 {
	if d.isPrepared() {
		return d.Version + 1
	}
	return d.Version
}

// preparation returns the settings with which a date can be moved.
func (d *Date) preparation() client.Settings {
	s := client.Settings{IfVersion: d.Version, TicketTypes: slices.Clone(d.Types)}
	if d.WasOnSale {
		s.State = "paused"
	}
	for i := range s.TicketTypes {
		t := &s.TicketTypes[i]
		t.Prices = maps.Clone(t.Prices)
		maps.DeleteFunc(t.Prices, func(category string, _ int64) bool { _, has := d.Prices[category]; return !has })
	}
	return s
}

func (c *Change) request(d *Date) client.MoveRequest {
	return client.MoveRequest{
		Chart: c.Chart, Prices: d.Prices, Rest: "best_available", AcceptCategoryLoss: c.AcceptsCategoryLoss,
	}
}

// sendMove sends a move or its dry run. It accepts that kept places may become open, since the date then stays paused
// for staff to check them. It says so only when the cluster asks, since older nodes refuse the field.
func (p *Planner) sendMove(ctx context.Context, event string, request client.MoveRequest) (*client.Moved, error) {
	moved, err := p.core.MoveEvent(ctx, event, request)
	refusal, isRefused := errors.AsType[*client.Problem](err)
	if !isRefused || len(refusal.Errors) == 0 || refusal.Errors[0].Field != "accept_allotment_loss" {
		return moved, err
	}

	request.AcceptAllotmentLoss = true
	return p.core.MoveEvent(ctx, event, request)
}

// tryMove returns the seats that a move would replace, and how many of them must get another seat: see
// [Planner.endedSeats]. Those come first, so that a long list still has their fields.
func (p *Planner) tryMove(
	ctx context.Context, event string, request client.MoveRequest,
) (all []client.Reseated, refused int, _ error) {
	request.DryRun = true
	moved, err := p.sendMove(ctx, event, request)
	if err != nil {
		return nil, 0, err
	}

	ended, err := p.endedSeats(ctx, event, moved.Reseated)
	if err != nil {
		return nil, 0, err
	}

	var others []client.Reseated
	for _, r := range moved.Reseated {
		if ended[r.From] {
			all = append(all, r)
		} else {
			others = append(others, r)
		}
	}

	return append(all, others...), len(all), nil
}

// endedSeats returns the present seats of the tickets whose new seats another ticket of the same order once had.
func (p *Planner) endedSeats(
	ctx context.Context, event string, reseated []client.Reseated,
) (map[string]bool, error) {
	ended := map[string]bool{}
	if len(reseated) == 0 {
		return ended, nil
	}

	newSeats := map[string]string{}
	for _, r := range reseated {
		newSeats[r.From] = r.To
	}

	const pageSize = 1000
	for o, err := range p.Cluster.AllOrders(ctx, event, client.ListQuery{Limit: pageSize}, client.Strong()) {
		if err != nil {
			return nil, err
		}

		for _, place := range o.Places {
			seat := newSeats[place.Seat]
			if seat == "" {
				continue
			}

			mayTake, err := p.Sale.MayTakeSeat(ctx, o, place.Ticket, seat)
			if err != nil {
				return nil, err
			}
			ended[place.Seat] = !mayTake
		}
	}

	return ended, nil
}

// digestOf returns a hash that tells whether a list is the one that was seen before.
func digestOf(list any) string {
	text, _ := json.Marshal(list) // it never fails
	return shortHash(text)
}

// move moves a date, with the new seats that were typed. If they are refused, the date waits for others.
func (p *Planner) move(ctx context.Context, c *Change, d *Date, tried []client.Reseated, chosen *Decision) error {
	request := c.request(d)
	if len(tried) > 0 {
		var err error
		if request.Places, err = p.newSeats(ctx, c, d, tried, chosen.Seats); err != nil {
			return err
		}
		tried, refused, err := p.tryMove(ctx, d.Event, request)
		if err != nil {
			return err
		}
		for _, r := range tried { // the cluster finds another seat for one that is taken
			if wanted := request.Places[r.From]; wanted != "" && wanted != r.To {
				return i18n.NewText("%s is taken. Choose a free seat.", wanted).At(SeatField(d.Event, r.From))
			}
		}
		if refused > 0 {
			return i18n.NewText("Another ticket of the same order once had %s, and its old code would be valid again. "+
				"Choose another seat.", tried[0].To).At(SeatField(d.Event, tried[0].From))
		}

		for _, r := range tried { // also those that the user's list leaves out
			request.Places[r.From] = r.To
		}
	}

	// The box office works during a pause. If the cluster then chose a seat that nobody has checked, that could make the
	// code of an ended ticket valid again.
	request.Rest = "refuse"

	// The warnings are stored first: another step may have to finish a move whose answer is lost.
	trial := request
	trial.DryRun = true
	moved, err := p.sendMove(ctx, d.Event, trial)
	if err == nil {
		d.Warnings = moved.Warnings
		if err := p.save(updateChange, c); err != nil {
			return err
		}

		// An offline phone may admit an old code. The notes take the shop's key, since planners may not change tickets.
		if err := p.Sale.NoteFormerNames(ctx, d.Event, moved.Reseated); err != nil {
			return err
		}
		moved, err = p.sendMove(ctx, d.Event, request)
	}

	switch {
	case client.CodeOf(err) == client.CodeHoldsOpen: // the box office sells during a pause
		return nil
	case client.CodeOf(err) == client.CodeNotEnoughSeats: // it has just done so: the next step finds other seats
		return nil
	case err != nil:
		return p.refuseDate(ctx, c, d, err)
	}
	d.Warnings = moved.Warnings
	return p.release(ctx, c, d, Refusal{})
}

// refuseDate leaves a date as it was, unless the error may pass.
func (p *Planner) refuseDate(ctx context.Context, c *Change, d *Date, why error) error {
	refusal := refusalOf(why)
	if refusal.Reason == unavailable {
		return why
	}
	return p.release(ctx, c, d, refusal)
}

// release ends a date's part in the change, and resumes its sale if that is safe. The refusal counts unless the date
// has moved.
func (p *Planner) release(ctx context.Context, c *Change, d *Date, refusal Refusal) error {
	e, err := p.core.Event(ctx, d.Event, client.Strong())
	if client.CodeOf(err) == client.CodeUnknownEvent {
		d.IsOver, d.Refusal, d.Warnings = true, refusal, nil
		return nil
	}
	if err != nil {
		return err
	}
	if e.Chart != c.Chart {
		d.Warnings = nil
	}

	var back client.Settings
	if e.Chart == c.Chart {
		refusal = Refusal{}
		if err := p.settleIn(ctx, c, d); err != nil {
			return err
		}
	} else if d.Types != nil && digestOf(e.TicketTypes) == digestOf(d.preparation().TicketTypes) {
		back.TicketTypes = d.Types
	}
	if d.WasOnSale && e.State == "paused" {
		d.StaysPaused = slices.Contains(d.Warnings, "allotments_lost")
		if !d.StaysPaused {
			back.State = "on_sale"
		}
	}
	if back.State != "" || back.TicketTypes != nil {
		if _, err := p.core.PatchEvent(ctx, d.Event, back); err != nil {
			return err
		}
	}
	d.IsOver, d.Refusal = true, refusal
	return nil
}

// settleIn blocks what cannot be used in the new hall, and gives its new places to the waiting list.
func (p *Planner) settleIn(ctx context.Context, c *Change, d *Date) error {
	e, err := p.Catalog.Event(ctx, d.Event, client.Strong())
	if err != nil {
		return err
	}
	changes, err := p.logWithin(ctx, e)
	if err == nil && len(c.Block.Seats)+len(c.Block.Tables) > 0 {
		changes = append(changes, blocking(c.Block))
		// Unlike Block, this takes a place that was sold meanwhile.
		err = p.repeat(ctx, blocking(c.Block), d.Event, nil, nil)
	}
	if err == nil {
		err = p.saveLog(d.Event, changes)
	}
	if err != nil {
		return err
	}
	return p.Notify.KeepAgain(ctx, d.Event)
}
