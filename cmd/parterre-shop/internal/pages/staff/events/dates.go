package events

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/planner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/pastedlist"
)

// datesPage lists the dates of a show, and makes more.
type datesPage struct {
	*catalog.Event
	Dates    []*catalog.Event
	Drafts   int
	At       string         // the time of day at which the event begins
	Weekdays []catalog.Part // from Monday on, with the numbers of package time as keys
}

func showDates(v *frame.Visit, e *catalog.Event) error {
	all, err := v.AllEvents()
	if err != nil {
		return err
	}
	p := &datesPage{Event: e, Dates: catalog.DatesOf(e, all)}
	p.Drafts = len(planner.Drafts(p.Dates))
	if begins := v.Planner.Begins(e); begins != nil {
		p.At = begins.Format("15:04")
	}
	names := strings.Fields(v.Words.T("weekdays"))
	for i := range names {
		number := (i + int(time.Monday)) % len(names)
		p.Weekdays = append(p.Weekdays, catalog.Part{Key: strconv.Itoa(number), Name: names[number]})
	}
	return v.Show("dates", "Performances", p)
}

// makeDates copies an event to other days, once the user has seen them. A form that is sent again makes no date twice.
func makeDates(v *frame.Visit, model *catalog.Event) error {
	if model.StartsAt == nil {
		return frame.Invalid("Say first when this event begins, under “Times”.")
	}
	days, err := readDays(v, *v.Planner.Begins(model))
	if err != nil {
		return err
	}
	all, err := v.AllEvents()
	if err != nil {
		return err
	}
	hasBallot, err := v.Planner.ShowHasBallot(v.R.Context(), model)
	if err != nil {
		return err
	}
	if hasBallot { // the copies of a draft stay drafts, so that nobody buys before they are in the ballot
		model = new(*model)
		model.State = "draft"
	}

	dates := planner.Plan(model, days.Values, all)
	if !v.IsSure() {
		return askAboutDates(v, model, hasBallot, dates, days.LeftOut)
	}
	isOnSale, err := v.Planner.MakeDates(v.R.Context(), model, dates)
	if err != nil {
		return err
	}
	var made, remarks []string
	for _, d := range dates {
		switch {
		case d.Err != nil:
			remarks = slices.Insert(remarks, 0, v.T("%s is not ready: %s", v.Date(&d.Begins), v.Describe(d.Err).Text))
		case d.Key == "":
			remarks = append(remarks, v.T("%s is there already.", v.Date(&d.Begins)))
		default:
			made = append(made, d.Key)
		}
	}
	note := "New performances, as drafts: %s.%s"
	if isOnSale {
		note = "New performances on sale: %s.%s"
	}
	return v.Done(v.EventPath("/dates"), note, len(made), fitSentences(v, remarks))
}

func askAboutDates(
	v *frame.Visit, model *catalog.Event, hasBallot bool, dates []*planner.NewDate, leftOut []string,
) error {
	effects := []string{v.T("The new performances are drafts until you put them on sale.")}
	if model.State == "on_sale" {
		effects[0] = v.T("The new performances go on sale as soon as the last one is made.")
	}
	if hasBallot {
		effects = append(effects, v.T("To add performances to the ballot, press “Save the ballot” again before entries close."))
	}

	count := 0
	for _, d := range dates {
		line := v.Date(&d.Begins)
		switch {
		case !d.IsToMake(model):
			line = v.T("%s is there already.", line)
			count--
		case d.There != nil && model.State == "on_sale":
			line = v.T("%s is a draft, and goes on sale.", line)
		case d.Clash != nil:
			line = v.T("%s: the venue has “%s” at that time.", line, d.Clash.Title())
		}
		effects, count = append(effects, line), count+1
	}
	effects = append(effects, v.LeftOut(leftOut)...)
	return v.Ask(v.T("Make these performances?"), v.T("Make %s", v.Count(count, "performance")), effects...)
}

// sellDrafts puts all drafts of a show on sale.
func sellDrafts(v *frame.Visit, e *catalog.Event) error {
	all, err := v.AllEvents()
	if err != nil {
		return err
	}
	dates := catalog.DatesOf(e, all)
	drafts := planner.Drafts(dates)
	dates = slices.DeleteFunc(dates, func(d *catalog.Event) bool { return !slices.Contains(drafts, d.Key()) })
	isAsked, err := v.AskAboutBallot(dates...)
	if err != nil {
		return err
	}
	if isAsked {
		return nil
	}

	if err := v.Planner.PutOnSale(v.R.Context(), drafts); err != nil {
		return err
	}
	return v.Done(v.EventPath("/dates"), "New performances on sale: %s.%s", len(drafts), "")
}

// copyShow makes a draft of another show.
func copyShow(v *frame.Visit, model *catalog.Event) error {
	name := v.Field("name")
	if name == "" {
		return frame.InvalidAt("name", "The event needs a name.")
	}
	begins, err := readBeginning(v)
	if err != nil {
		return err
	}
	if begins == nil && model.StartsAt != nil {
		return frame.InvalidAt("starts_at", "Say when the copy begins.")
	}

	// Partial result: the copy exists even if its allotments could not be copied. The error is then a remark.
	key, err := v.Planner.CopyShow(v.R.Context(), model, name, keyOf(name), begins)
	if key == "" {
		return err
	}

	remark := ""
	if err != nil {
		remark = " " + v.Describe(err).Text
	}
	return v.Done("/staff/events/"+key+"/page", "This is the copy. It is a draft until you put it on sale.%s", remark)
}

// maxDates is how many dates one form can make.
const maxDates = 200

var errTooManyDates = frame.Invalid("These are more than %s performances. Make them in several steps.", maxDates)

// readDays reads the beginnings that a form names, in order and each once. A day without a time takes that of first.
func readDays(v *frame.Visit, first time.Time) (*pastedlist.List[time.Time], error) {
	listed, err := pastedlist.Dates(v.R.FormValue("days"), first, maxDates)
	if err == nil && !v.IsSure() {
		err = listed.Doubt
	}
	if wrong, is := errors.AsType[*pastedlist.Error](err); is {
		return nil, frame.InvalidAt("days", "“%s” %s.", wrong.Text, wrong.Err)
	} else if err != nil {
		return nil, errTooManyDates
	}
	weekly, err := weeklyDays(v, first)
	if err != nil {
		return nil, err
	}
	all := slices.SortedFunc(slices.Values(append(listed.Values, weekly...)), time.Time.Compare)
	all = slices.CompactFunc(all, time.Time.Equal)
	switch {
	case len(all) == 0:
		return nil, frame.InvalidAt("days", "Name some days, or tick a day of the week and say until when.")
	case len(all) > maxDates:
		return nil, errTooManyDates
	}
	listed.Values = all
	return listed, nil
}

// onDay returns a time of day, as 19:30, on a day and in its zone.
func onDay(day time.Time, clock string) (typed.Moment, error) {
	return typed.Time(day.Format(time.DateOnly)+" "+clock, day.Location())
}

// weeklyDays reads "every Friday until". The days begin on the day of first, or today if that is past.
func weeklyDays(v *frame.Visit, first time.Time) (days []time.Time, err error) {
	weekdays, text := v.R.PostForm["weekday"], v.Field("until")
	switch {
	case len(weekdays) == 0 && text == "":
		return nil, nil
	case len(weekdays) == 0:
		return nil, frame.InvalidAt("until", "Tick a day of the week, too.")
	}
	until, err := typed.Time(text, first.Location())
	if err != nil {
		return nil, frame.InvalidAt("until", "“Until” must be a day, such as 2027-03-26.")
	}
	from := first
	if from.Before(time.Now()) {
		from = time.Now().In(first.Location())
	}
	noon := func(t time.Time) time.Time {
		return time.Date(t.Year(), t.Month(), t.Day(), 12, 0, 0, 0, first.Location())
	}
	for day := noon(from); !day.After(noon(until.Time)); day = day.AddDate(0, 0, 1) {
		if !slices.Contains(weekdays, strconv.Itoa(int(day.Weekday()))) {
			continue
		}
		switch at, err := onDay(day, v.Field("at")); {
		case err != nil || at.IsDay:
			return nil, frame.InvalidAt("at", "“At” must be a time that exists on %s, such as 19:30.", day.Format(time.DateOnly))
		case len(days) == maxDates:
			return nil, errTooManyDates
		case at.After(time.Now()) && !at.Equal(first):
			days = append(days, at.Time)
		}
	}
	if len(days) == 0 {
		return nil, frame.InvalidAt("until", "There is no such day between this performance and “Until”.")
	}
	return days, nil
}
