package staff

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
	"github.com/parterre/parterre/httpapi/client"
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
	p.Drafts = len(draftsOf(p.Dates))
	if begins := v.begins(e); begins != nil {
		p.At = begins.Format("15:04")
	}
	names := strings.Fields(v.Words.T("weekdays"))
	for i := range names {
		number := (i + int(time.Monday)) % len(names)
		p.Weekdays = append(p.Weekdays, weekday{number, names[number]})
	}
	return v.Show("dates", "More dates", p)
}

// draftsOf returns the dates that can be put on sale.
func draftsOf(dates []*catalog.Event) []*catalog.Event {
	return slices.DeleteFunc(slices.Clone(dates), func(e *catalog.Event) bool {
		return e.State != "draft" || len(e.Prices) == 0 || e.IsOver()
	})
}

// newDate is a date that a form asks for.
type newDate struct {
	begins time.Time
	there  *catalog.Event // a date of the show, or an event of its name, at that time; nil = there is none
	clash  *catalog.Event // another event in the hall at that time; nil = there is none
	key    string         // once it is made
}

// isToMake reports whether a date is missing. A draft counts as missing if it lacks its allotments, or if its show is
// on sale: the form that made it may have been cut short.
func (d *newDate) isToMake(model *catalog.Event) bool {
	return d.there == nil ||
		d.there.State == "draft" && d.there.Key() != model.Key() && (model.State == "on_sale" || d.there.AllotmentLog == "")
}

// plan finds the events that exist at the times of new dates.
func plan(model *catalog.Event, days []time.Time, all []*catalog.Event) (dates []*newDate) {
	for _, day := range days {
		d := &newDate{begins: day}
		for _, e := range all {
			isSameHall := hallOf(e.Event.Chart) == hallOf(model.Event.Chart)
			switch {
			case e.StartsAt == nil:
			case sameTime(e.StartsAt, &day) && (e.ShowScope() == model.ShowScope() ||
				e.DateOf == "" && isSameHall && e.Title() == model.Title()):
				d.there = e
			case isSameHall && !e.IsCancelled() && !model.Kind.IsNoEvent() && overlaps(e, day, model.Lasts):
				d.clash = e
			}
		}
		dates = append(dates, d)
	}
	return dates
}

// versionInKey matches what putChart appends to the key of a hall that was changed.
var versionInKey = regexp.MustCompile(`(-[0-9a-f]{8})+$`)

// hallOf returns the key that all versions of a chart have in common.
func hallOf(chart string) string { return versionInKey.ReplaceAllString(chart, "") }

// overlaps reports whether an event goes on during some time after a beginning.
func overlaps(e *catalog.Event, begins time.Time, lasts time.Duration) bool {
	later := e.StartsAt.Sub(begins)
	return later < max(lasts, time.Minute) && -later < max(e.Lasts, time.Minute)
}

// makeDates copies an event to other days, once the user has seen them. A form that is sent again makes no date twice.
func (v *Visit) makeDates(model *catalog.Event) error {
	if model.StartsAt == nil {
		return invalid("Say first when this event begins, under “Name and times”.")
	}
	days, err := v.readDays(*v.begins(model))
	if err != nil {
		return err
	}
	all, err := v.events()
	if err != nil {
		return err
	}
	dates := plan(model, days, all)
	if !v.isSure() {
		return v.askAboutDates(model, dates)
	}
	showKey := dateInKey.ReplaceAllString(model.Key(), "")
	if model.DateOf, err = setting.MakeShow(v.store(), model.Key(), showKey); err != nil {
		return err
	}
	allotments, err := v.allotmentsToCopy(model)
	if err != nil {
		return err
	}
	errs := each(v.Log, dates, func(d *newDate) error { return v.makeDate(model, allotments, d) })
	var made, remarks []string
	for i, d := range dates {
		switch {
		case errs[i] != nil:
			remarks = slices.Insert(remarks, 0, v.T("%s is not ready: %s", v.Date(&d.begins), v.describe(errs[i]).text))
		case d.key == "":
			remarks = append(remarks, v.T("%s is there already.", v.Date(&d.begins)))
		default:
			made = append(made, d.key)
		}
	}
	note := "New dates, as drafts: %s.%s"
	if model.State == "on_sale" && cmp.Or(errs...) == nil {
		if note = "New dates on sale: %s.%s"; len(made) > 0 {
			if err := cmp.Or(each(v.Log, made, v.putOnSale)...); err != nil {
				return err
			}
		}
	}
	return v.Done(v.eventPath("/dates"), note, len(made), v.some(remarks))
}

// dateInKey matches the day and the time at the end of an event's key.
var dateInKey = regexp.MustCompile(`-\d{4}-\d\d-\d\d(-\d{4})?$`)

func (v *Visit) askAboutDates(model *catalog.Event, dates []*newDate) error {
	effects := []string{v.T("The new dates are drafts until you put them on sale.")}
	if model.State == "on_sale" {
		effects[0] = v.T("The new dates go on sale as soon as the last one is made.")
	}
	count := 0
	for _, d := range dates {
		line := v.Date(&d.begins)
		switch {
		case !d.isToMake(model):
			line = v.T("%s is there already.", line)
			count--
		case d.there != nil && model.State == "on_sale":
			line = v.T("%s is a draft, and goes on sale.", line)
		case d.clash != nil:
			line = v.T("%s: the hall has “%s” at that time.", line, d.clash.Title())
		}
		effects, count = append(effects, line), count+1
	}
	return v.ask(v.T("Make these dates?"), v.T("Make %s", v.Count(count, "date")), effects...)
}

// makeDate makes a draft. An event of the same name that is there already becomes a date of the show.
func (v *Visit) makeDate(model *catalog.Event, allotments []client.Allotment, d *newDate) (err error) {
	switch {
	case d.there == nil:
		settings := v.settingsLike(model, &d.begins)
		if d.key, err = v.putAs(setting.ShowKey(model.DateOf), &settings); err != nil {
			return err
		}
	case d.isToMake(model):
		if d.key = d.there.Key(); d.there.AllotmentLog != "" && d.there.DateOf != "" { // it was made whole
			return v.checkAllotments(allotments, d.key)
		}
	case v.isFor(d.there.Key()):
		if d.there.DateOf == "" {
			if err := model.Save(v.store(), d.there.Key(), setting.DateOfColumn); err != nil {
				return err
			}
		}
		return v.Notify.LookAt(d.there.Key()) // it has the show's waiting list, since now or since a failed attempt
	default:
		return nil
	}
	if d.there == nil || d.there.DateOf == "" {
		if err := setting.CopyDate(v.store(), model.Key(), d.key); err != nil {
			return err
		}
	}
	return v.copyAllotments(model, allotments, d.key, &d.begins)
}

// settingsLike returns the settings of a draft that is like a model; begins is nil for one without a date.
func (v *Visit) settingsLike(model *catalog.Event, begins *time.Time) (s client.Settings) {
	if begins != nil {
		s = v.timesLike(model, begins)
	}
	s.DoorsOpenAt, s.SaleOpensAt = unlessZero(s.DoorsOpenAt), unlessZero(s.SaleOpensAt)
	s.SaleClosesAt, s.StartsAt, s.State = unlessZero(s.SaleClosesAt), begins, "draft"
	s.Chart, s.Name, s.Currency, s.Prices = model.Event.Chart, new(model.Title()), model.Currency, model.Prices
	s.TicketTypes, s.Fees, s.Orphans = typesOf(model, false), model.Fees, model.Orphans
	s.HoldTTLSeconds, s.HoldExtensions = &model.HoldTTLSeconds, &model.HoldExtensions
	s.MaxPlacesPerHold, s.MaxPlacesPerBuyer = &model.MaxPlacesPerHold, &model.MaxPlacesPerBuyer
	if model.Zone != nil {
		s.TimeZone = new(model.ZoneName())
	}
	if model.BuyerRequired != (model.MaxPlacesPerBuyer > 0) {
		s.BuyerRequired = &model.BuyerRequired
	}
	return s
}

func (v *Visit) putOnSale(event string) error {
	_, err := v.Core.PatchEvent(v.R.Context(), event, client.Settings{State: "on_sale"})
	return err
}

// sellDrafts puts all drafts of a show on sale.
func (v *Visit) sellDrafts(e *catalog.Event) error {
	all, err := v.events()
	if err != nil {
		return err
	}
	drafts := draftsOf(datesOf(e, all))
	errs := each(v.Log, drafts, func(date *catalog.Event) error { return v.putOnSale(date.Key()) })
	if err := cmp.Or(errs...); err != nil {
		return err
	}
	return v.Done(v.eventPath("/dates"), "New dates on sale: %s.%s", len(drafts), "")
}

// copyShow makes a draft of another show, with all that an event has but its titles and its note.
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
	allotments, err := v.allotmentsToCopy(model)
	if err != nil {
		return err
	}
	settings, key := v.settingsLike(model, begins), keyOf(name)
	if group, _, inGroup := strings.Cut(model.Key(), ":"); inGroup {
		key = group + ":" + key
	}
	settings.Name = &name
	if key, err = v.putAs(v.newKey(key), &settings); err != nil {
		return err
	}
	made, err := setting.ReadShow(v.R.Context(), v.store(), key)
	if err != nil {
		return err
	}
	if key == model.Key() || made.DateOf != "" {
		return invalidAt("name", "There is another event of this name at this time. Choose another name.")
	}
	if err := v.copyTexts(model, key); err != nil {
		return err
	}
	remark := ""
	if err := v.copyAllotments(model, allotments, key, begins); err != nil {
		remark = " " + v.describe(err).text
	}
	return v.Done("/staff/events/"+key+"/page", "This is the copy. It is a draft until you put it on sale.%s", remark)
}

func (v *Visit) copyTexts(model *catalog.Event, to string) error {
	if err := setting.CopyShow(v.store(), model.ShowScope(), to); err != nil {
		return err
	}
	about := model.Show
	_, about.Texts = model.Texts.Split()
	for lang := range about.Texts {
		about.Texts.Set(lang, setting.Title, "")
	}
	return about.Save(v.store(), to,
		setting.TextsColumn, setting.KindColumn, setting.ZoneColumn, setting.LastsColumn, setting.PlaceColumn)
}
