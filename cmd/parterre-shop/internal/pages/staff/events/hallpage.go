package events

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/planner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// hallPage offers what can be changed in a hall.
type hallPage struct {
	*catalog.Event
	Map      *frame.EventMap
	Counts   []client.AreaCounts
	Halls    []catalog.Part
	Chosen   string // the hall that the editor has just saved
	HasLater bool   // the show has later dates
}

func showHall(v *frame.Visit, e *catalog.Event) error {
	change, err := v.Planner.ChangeOf(v.R.Context(), e.Key())
	if err != nil {
		return err
	}
	if change != nil {
		return showHallChange(v, change)
	}
	p := &hallPage{Event: e, Chosen: v.Field("chart")}
	if p.Map, err = frame.ReadMap(v, e); err != nil {
		return err
	}
	places, err := v.Core.Availability(v.R.Context(), e.Key(), client.Strong())
	if err != nil {
		return err
	}
	if p.Halls, err = hallChoices(v); err != nil {
		return err
	}
	later, err := laterDates(v, e)
	if err != nil {
		return err
	}
	p.Counts, p.HasLater = places.Areas, len(later) > 0
	return v.Show("hall", "Seating plan", p)
}

// hallReview says what a change of the hall will do, before anything is done.
type hallReview struct {
	Fields     url.Values
	Name       string // of the new hall, if buyers know it by another name than the old one
	Dates      []*planner.Forecast
	Refusals   []string         // of the dates, in words
	Categories []chart.Category // that need a price
	Currency   string
	OnlyBlock  bool
	Gone       int

	HasLiveCategories, AcceptsCategoryLoss bool
	IsSameVenue                            bool
}

// categoryLossField is the box with which a user accepts that seats lose their live price categories.
const categoryLossField = "accept_loss"

// sameVenueField is the box with which a user says that a hall has only got another name.
const sameVenueField = "same_venue"

// beginHallChange shows what a form of the page Hall will do, and begins it when the user is sure.
func beginHallChange(v *frame.Visit, e *catalog.Event) error {
	if _, err := v.SeenVersion(); err != nil {
		return err
	}
	wish, err := readWish(v, e)
	if err != nil {
		return err
	}
	review, err := reviewHall(v, e, wish)
	if err != nil {
		return err
	}
	show := func() error { return v.Show("hall-review", "Effects of the change", review) }
	if !v.IsSure() {
		return show()
	}
	prices := map[string]int64{}
	for _, c := range review.Categories {
		if prices[c.Key], err = i18n.ReadAmount(v.Field("price:"+c.Key), e.Currency); err != nil {
			v.Again = show
			return frame.InvalidAt("price:"+c.Key, "The price of %s %s. Enter 0 for free tickets.", cmp.Or(c.Name, c.Key), err)
		}
	}
	wish.AcceptsCategoryLoss = review.AcceptsCategoryLoss
	change, err := v.Planner.Begin(v.R.Context(), wish.Wish, review.Dates, prices)
	if err != nil {
		return err
	}
	if err := expectRename(v, review, cmp.Or(wish.From.Name, e.Event.Chart)); err != nil {
		return err
	}
	return goOnWith(v, change, &planner.Decision{})
}

// expectRename keeps the mail about a new venue from the dates of a hall that only gets another name. Otherwise it
// withdraws what an abandoned change has noted.
func expectRename(v *frame.Visit, review *hallReview, from string) error {
	var to string
	if review.IsSameVenue {
		to = review.Name
	}

	for _, date := range review.Dates {
		if date.Refusal.Reason != "" {
			continue
		}
		if err := v.Notify.ExpectRename(date.Key(), from, to); err != nil {
			return err
		}
	}
	return nil
}

func reviewHall(v *frame.Visit, e *catalog.Event, wish *hallWish) (*hallReview, error) {
	r := &hallReview{Fields: v.AskedFields(), Currency: e.Currency, OnlyBlock: true, Gone: len(wish.Gone)}
	maps.DeleteFunc(r.Fields, func(name string, _ []string) bool { return strings.HasPrefix(name, "price:") })
	r.AcceptsCategoryLoss = r.Fields.Has(categoryLossField)
	r.Fields.Del(categoryLossField)
	r.IsSameVenue = r.Fields.Has(sameVenueField)
	r.Fields.Del(sameVenueField)
	if len(e.Prices) > 0 {
		r.Categories = wish.NewCategories()
	}
	if name := cmp.Or(wish.To.Name, wish.Chart); name != cmp.Or(wish.From.Name, e.Event.Chart) {
		r.Name = name
	}
	dates := []*catalog.Event{e}
	if isForLater(v) {
		later, err := laterDates(v, e)
		if err != nil {
			return nil, err
		}
		dates = append(dates, later...)
	}
	for _, date := range dates {
		f, err := v.Planner.Forecast(v.R.Context(), wish.Wish, e, date)
		if err != nil {
			return nil, err
		}
		if f.Refusal.Reason != "" && len(dates) == 1 {
			return nil, frame.InvalidAt(wish.field, "%s", refusalText(v, &f.Refusal))
		}
		r.Dates, r.Refusals = append(r.Dates, f), append(r.Refusals, refusalText(v, &f.Refusal))
		r.HasLiveCategories = r.HasLiveCategories || f.HasLiveCategories && !f.OnlyBlock
		r.OnlyBlock = r.OnlyBlock && (f.OnlyBlock || f.Refusal.Reason != "")
	}
	r.OnlyBlock = r.OnlyBlock && len(wish.Gone) > 0
	return r, nil
}

// hallWish is the hall that a form asks for.
type hallWish struct {
	*planner.Wish
	field string // of the form, for refusals
}

// readWish reads one of the forms of the page Hall.
func readWish(v *frame.Visit, e *catalog.Event) (w *hallWish, err error) {
	w = &hallWish{}
	var stored string
	if v.Field("do") == "chart" {
		stored, w.field = v.Field("chart"), "chart"
		if stored == "" || stored == e.Event.Chart {
			return nil, frame.InvalidAt("chart", "Choose another seating plan than the one that the event has.")
		}
	}
	w.Wish, err = v.Planner.NewWish(v.R.Context(), e, stored)
	if err != nil {
		return w, err
	}
	if stored != "" {
		return w, nil
	}
	if v.Field("do") == "areas" {
		return w, w.readAreas(v)
	}
	return w, w.readSeats(v, e)
}

func (w *hallWish) readAreas(v *frame.Visit) error {
	for i := range w.To.Areas {
		area := &w.To.Areas[i]
		field := "capacity:" + area.Key
		places, err := v.WholeField(field, "The number of places")
		if err != nil {
			return err
		}
		if places < 1 {
			return frame.InvalidAt(field, "An area needs at least one place.")
		}
		if int64(places) != area.Capacity {
			area.Capacity, w.field = int64(places), field
		}
	}
	if w.field == "" {
		return frame.Invalid("These are the numbers that the seating plan has now.")
	}
	return nil
}

func (w *hallWish) readSeats(v *frame.Visit, e *catalog.Event) error {
	names, err := frame.ReadHallNames(v, e)
	if err != nil {
		return err
	}
	w.field = "seats"
	gone := slices.Concat(names.Places.List(v.Field("seats")), names.Places.List(v.Field("tables")))
	err = w.Remove(gone, names.Rows.List(v.Field("rows")))
	if err == nil && len(w.Gone) == 0 {
		return frame.InvalidAt("seats", "Name the seats or rows that cannot be used.")
	}
	return err
}

// hallProgress shows what the dates of a change wait for.
type hallProgress struct {
	Dates    []*waitingDate
	HasSeats bool // new seats are listed, so the page waits for the user
	IsOthers bool // the user's key is not for the new chart, so the user can only give the change up
}

// waitingDate is a date of a change as it is now.
type waitingDate struct {
	planner.Progress
	Event, Name, Refusal string
	IsOver, StaysPaused  bool
	Seats                []newSeat
}

// newSeat is a sold seat, and the seat that its buyer would get.
type newSeat struct{ Field, From, To, ToName string }

func showHallChange(v *frame.Visit, c *planner.Change) (err error) {
	p := &hallProgress{}
	if c.Chart != "" {
		isReached, err := v.Planner.ReachesChart(v.R.Context(), c.Chart)
		if err != nil {
			return err
		}
		p.IsOthers = !isReached
	}

	for _, d := range ownDates(v, c) {
		date := &waitingDate{Event: d.Event, Name: dateName(v, d), Refusal: refusalText(v, &d.Refusal), IsOver: d.IsOver}
		date.StaysPaused = d.StaysPaused
		p.Dates = append(p.Dates, date)
		if d.IsOver || p.IsOthers {
			continue
		}
		if date.Progress, err = v.Planner.Progress(v.R.Context(), c, d); err != nil {
			return err
		}
		if len(date.Reseated) > 0 {
			p.HasSeats, err = true, nameNewSeats(v, c.Chart, date)
			if err != nil {
				return err
			}
		}
	}
	return v.Show("hall-change", "The seating plan is being changed", p)
}

// ownDates returns the dates of a change that the user's key is for.
func ownDates(v *frame.Visit, c *planner.Change) []*planner.Date {
	return slices.DeleteFunc(slices.Clone(c.Dates), func(d *planner.Date) bool { return !v.IsFor(d.Event) })
}

func dateName(v *frame.Visit, d *planner.Date) string {
	return strings.TrimSuffix(d.Name+", "+v.Date(d.Begins), ", ")
}

// nameNewSeats names a date's sold seats as its hall does, and their new seats as the new chart does.
func nameNewSeats(v *frame.Visit, chart string, date *waitingDate) error {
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
			planner.SeatField(date.Event, r.From), from.PlaceName(v.Words, r.From, false).String(), r.To,
			to.PlaceName(v.Words, r.To, false).String(),
		})
	}
	return nil
}

// namedHall returns the names of a chart.
func namedHall(v *frame.Visit, name string) (*catalog.Event, error) {
	return v.Catalog.WithChart(v.R.Context(), &catalog.Event{Event: client.Event{Chart: name}})
}

// stepHallChange goes on with the change that an event is part of, or gives it up.
func stepHallChange(v *frame.Visit, e *catalog.Event) error {
	// Every open page takes steps. With a stale copy of the change, one could resume a sale that must stay paused.
	unlock, err := v.TakeTurn()
	if err != nil {
		return err
	}
	defer unlock()

	c, err := v.Planner.ChangeOf(v.R.Context(), e.Key())
	if err != nil {
		return err
	}
	if c == nil { // another page has finished it
		return v.Done(v.EventPath("/hall"), "")
	}
	decision := &planner.Decision{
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
func goOnWith(v *frame.Visit, c *planner.Change, decision *planner.Decision) error {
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
func outcomeOf(v *frame.Visit, c *planner.Change) string {
	var refusals, warnings, paused []string
	dates := ownDates(v, c)
	for _, d := range dates {
		warnings = append(warnings, d.Warnings...)
		if d.StaysPaused {
			paused = append(paused, v.T("The sale of %s stays paused until you resume it.", dateName(v, d)))
		}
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
	return strings.TrimSpace(done + warningText(v, warnings) + fitSentences(v, slices.Concat(paused, refusals)))
}

// refusalText returns in words why a date stays as it is; "" = nothing is refused.
func refusalText(v *frame.Visit, r *planner.Refusal) string {
	var values []any
	switch r.Reason {
	case planner.ByCluster:
		return v.Describe(r.Problem).Text
	case planner.TableTaken:
		values = []any{v.About.PlaceName(v.Words, r.Place, false).Name}
	case planner.AreaTooSmall:
		values = []any{v.About.AreaName(r.Place), r.Sold, r.Places}
	case planner.TooManyMoves:
		values = []any{v.When(r.NextAt.Add(time.Minute - time.Second).UnixMilli())} // rounded up to a minute
	}
	return v.T(string(r.Reason), values...)
}
