package i18n

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// At returns the same words for a page about an event in another time zone; nil = the shop's.
func (w *Words) At(zone *time.Location) *Words {
	there := *w
	there.away = zone
	return &there
}

// Zone returns the time zone in which these words format times.
func (w *Words) Zone() *time.Location {
	return cmp.Or(w.away, w.zone)
}

// Local returns a time as people read it. A time in the zone of a town stays there: package catalog gives the times of
// an event its zone.
func (w *Words) Local(t *time.Time) time.Time {
	if zone := t.Location(); zone != time.Local && strings.Contains(zone.String(), "/") {
		return *t
	}
	return t.In(w.Zone())
}

// Date writes a day and its time, with the town if its zone is not the shop's. An unknown time is empty.
func (w *Words) Date(t *time.Time) string { return w.Period(t, nil) }

// Period writes when something begins and ends. An unknown end is left out, and so is the day of an end in the same night.
func (w *Words) Period(begins, ends *time.Time) string {
	if begins == nil || begins.IsZero() {
		return ""
	}
	const night = 12 * time.Hour
	from := w.Local(begins)
	text := w.dayAndTime(from)
	if ends != nil {
		until := ends.In(from.Location())
		if length := until.Sub(from); length < night || length < 2*night && until.Day() == from.Day() {
			text += "–" + clock(until)
		} else {
			text += " – " + w.dayAndTime(until)
		}
	}
	return text + w.elsewhere(from)
}

// InSentence writes a day and its time as they are said within a sentence. An unknown time is empty.
func (w *Words) InSentence(t *time.Time) string {
	if t == nil || t.IsZero() {
		return ""
	}
	at := w.Local(t)
	return w.T("at", w.day(at, "weekdays"), w.spoken(at)) + w.elsewhere(at)
}

// elsewhere names the town of a time whose zone is not the shop's.
func (w *Words) elsewhere(at time.Time) string {
	if zone := at.Location().String(); zone != w.zone.String() {
		return " " + w.T("local_time", w.town(zone))
	}
	return ""
}

func (w *Words) dayAndTime(at time.Time) string { return w.day(at, "days") + ", " + clock(at) }

// day writes a date. names is the key of the weekdays' names.
func (w *Words) day(at time.Time, names string) string {
	text := w.T("date", strings.Fields(w.texts[names])[at.Weekday()], at.Day(), w.Month(&at), at.Year())
	return strings.Replace(text, " 1 ", " "+w.texts["first"]+" ", 1)
}

// spoken writes a time of day for a sentence.
func (w *Words) spoken(at time.Time) string {
	form := w.setting("time")
	if at.Minute() == 0 {
		form = cmp.Or(w.setting("full_hour"), form)
	}
	return fillForm(form, "{HH}", at.Format("15"), "{H}", strconv.Itoa(at.Hour()), "{mm}", at.Format("04"))
}

func clock(at time.Time) string { return at.Format("15:04") }

// town returns what the town of a zone is called in this language.
func (w *Words) town(zone string) string {
	name := zone[strings.LastIndexByte(zone, '/')+1:]
	if text, found := w.texts["town_"+name]; found {
		return text
	}
	return strings.ReplaceAll(name, "_", " ")
}

// DayAndMonth writes a date without its year, for a sentence.
func (w *Words) DayAndMonth(t *time.Time) string {
	day := fmt.Sprint(w.Day(t))
	if day == "1" {
		day = w.texts["first"]
	}
	return w.T("day_and_month", day, w.Month(t))
}

// Day returns the day of the month, for a calendar's leaf.
func (w *Words) Day(t *time.Time) int { return w.Local(t).Day() }

// Month returns the name of a date's month.
func (w *Words) Month(t *time.Time) string {
	return strings.Fields(w.texts["months"])[w.Local(t).Month()-1]
}

// Deadline works like Clock, and adds the day unless it is today.
func (w *Words) Deadline(milliseconds int64) string {
	at := time.UnixMilli(milliseconds).In(w.Zone())
	if at.Format(time.DateOnly) == time.Now().In(w.Zone()).Format(time.DateOnly) {
		return w.spoken(at)
	}
	return w.T("time_on_day", w.spoken(at), w.LongDay(&at))
}

// Clock writes a time of today, for a sentence.
func (w *Words) Clock(milliseconds int64) string {
	return w.spoken(time.UnixMilli(milliseconds).In(w.Zone()))
}

// OnDay writes the day of a time in milliseconds, without the weekday.
func (w *Words) OnDay(milliseconds int64) string {
	_, day, _ := strings.Cut(w.day(w.AtHome(milliseconds), "days"), " ")
	return day
}

// AtHome returns a time in milliseconds in the shop's zone.
func (w *Words) AtHome(milliseconds int64) time.Time { return time.UnixMilli(milliseconds).In(w.zone) }

// CalendarDay works like OnDay for a day such as 2027-03-26, in any zone. It returns "" for anything else.
func (w *Words) CalendarDay(day string) string {
	at, err := time.ParseInLocation(time.DateTime, day+" 12:00:00", w.zone)
	if err != nil {
		return ""
	}
	return w.OnDay(at.UnixMilli())
}

// Length writes how long an event lasts, as "3 h 10 min" or "4 days". An unknown length is empty.
func (w *Words) Length(d time.Duration) string {
	const day = 24 * time.Hour
	if d > day {
		return w.T("length_days", int((d+day-1)/day))
	}
	var parts []string
	if d >= time.Hour {
		parts = append(parts, w.T("length_hours", int(d/time.Hour)))
	}
	if minutes := int(d % time.Hour / time.Minute); minutes > 0 {
		parts = append(parts, w.T("length_minutes", minutes))
	}
	return strings.Join(parts, " ")
}
