package staff

import (
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/hall"
)

// datesPage lists the dates of a show, and makes more.
type datesPage struct {
	*catalog.Event
	Dates    []*catalog.Event
	Drafts   int
	At       string // the time of day at which the event begins
	Weekdays []weekday
}

type weekday struct {
	Number int
	Name   string
}

func (v *Visit) showDates(e *catalog.Event) error {
	all, err := v.events()
	if err != nil {
		return err
	}
	p := &datesPage{Event: e, Dates: datesOf(e, all)}
	p.Drafts = len(hall.Drafts(p.Dates))
	if begins := v.Planner.Begins(e); begins != nil {
		p.At = begins.Format("15:04")
	}
	names := strings.Fields(v.Words.T("weekdays"))
	for i := range names {
		number := (i + int(time.Monday)) % len(names)
		p.Weekdays = append(p.Weekdays, weekday{number, names[number]})
	}
	return v.Show("dates", "More dates", p)
}

// makeDates copies an event to other days, once the user has seen them. A form that is sent again makes no date twice.
func (v *Visit) makeDates(model *catalog.Event) error {
	if model.StartsAt == nil {
		return invalid("Say first when this event begins, under “Name and times”.")
	}
	days, err := v.readDays(*v.Planner.Begins(model))
	if err != nil {
		return err
	}
	all, err := v.events()
	if err != nil {
		return err
	}
	dates := hall.Plan(model, days, all)
	if !v.isSure() {
		return v.askAboutDates(model, dates)
	}
	isOnSale, err := v.planner().MakeDates(v.R.Context(), model, dates)
	if err != nil {
		return err
	}
	var made, remarks []string
	for _, d := range dates {
		switch {
		case d.Err != nil:
			remarks = slices.Insert(remarks, 0, v.T("%s is not ready: %s", v.Date(&d.Begins), v.describe(d.Err).text))
		case d.Key == "":
			remarks = append(remarks, v.T("%s is there already.", v.Date(&d.Begins)))
		default:
			made = append(made, d.Key)
		}
	}
	note := "New dates, as drafts: %s.%s"
	if isOnSale {
		note = "New dates on sale: %s.%s"
	}
	return v.Done(v.eventPath("/dates"), note, len(made), v.some(remarks))
}

func (v *Visit) askAboutDates(model *catalog.Event, dates []*hall.NewDate) error {
	effects := []string{v.T("The new dates are drafts until you put them on sale.")}
	if model.State == "on_sale" {
		effects[0] = v.T("The new dates go on sale as soon as the last one is made.")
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
			line = v.T("%s: the hall has “%s” at that time.", line, d.Clash.Title())
		}
		effects, count = append(effects, line), count+1
	}
	return v.ask(v.T("Make these dates?"), v.T("Make %s", v.Count(count, "date")), effects...)
}

// sellDrafts puts all drafts of a show on sale.
func (v *Visit) sellDrafts(e *catalog.Event) error {
	all, err := v.events()
	if err != nil {
		return err
	}
	drafts := hall.Drafts(datesOf(e, all))
	if err := v.planner().PutOnSale(v.R.Context(), drafts); err != nil {
		return err
	}
	return v.Done(v.eventPath("/dates"), "New dates on sale: %s.%s", len(drafts), "")
}

// copyShow makes a draft of another show.
func (v *Visit) copyShow(model *catalog.Event) error {
	name := v.text("name")
	if name == "" {
		return invalidAt("name", "The event needs a name.")
	}
	begins, err := v.readBeginning()
	if err != nil {
		return err
	}
	if begins == nil && model.StartsAt != nil {
		return invalidAt("starts_at", "Say when the copy begins.")
	}
	key, err := v.planner().CopyShow(v.R.Context(), model, name, keyOf(name), begins)
	if key == "" {
		return err
	}
	remark := ""
	if err != nil {
		remark = " " + v.describe(err).text
	}
	return v.Done("/staff/events/"+key+"/page", "This is the copy. It is a draft until you put it on sale.%s", remark)
}
