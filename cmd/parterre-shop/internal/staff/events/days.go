package events

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
)

// maxDates is how many dates one form can make.
const maxDates = 200

var errTooManyDates = desk.Invalid("These are more than %s performances. Make them in several steps.", maxDates)

// readDays reads the beginnings that a form names, in order and each once. A day without a time takes that of first.
func readDays(v *desk.Visit, first time.Time) ([]time.Time, error) {
	listed, err := listedDays(v.R.FormValue("days"), first)
	if err != nil {
		return nil, err
	}
	weekly, err := weeklyDays(v, first)
	if err != nil {
		return nil, err
	}
	all := slices.SortedFunc(slices.Values(append(listed, weekly...)), time.Time.Compare)
	switch all = slices.CompactFunc(all, time.Time.Equal); {
	case len(all) == 0:
		return nil, desk.InvalidAt("days", "Name some days, or tick a day of the week and say until when.")
	case len(all) > maxDates:
		return nil, errTooManyDates
	}
	return all, nil
}

var (
	// cellMarks part the cells of a table that was pasted.
	cellMarks = strings.NewReplacer("\t", " ", ";", " ", "|", " ", `"`, "", ",", ", ")
	// listMarks match a bullet, and a weekday before a date in figures.
	listMarks = regexp.MustCompile(`^[-*•–,\s]*(?:\pL+[.,\s]+(\d+[-./]\d))?`)
	// twoTimes matches "19:30-22:00", which would be read as a time with an offset from UTC.
	twoTimes = regexp.MustCompile(`[\s,]\d\d?[:.h]\d\d ?[-–] ?\d\d?([:.h]?\d\d)?$`)
)

// listedDays reads a day or a time from each line of a text, in the zone of first.
func listedDays(text string, first time.Time) (days []time.Time, err error) {
	for line := range strings.Lines(desk.PlainLines(text)) {
		line = typed.Trim(line)
		bare := strings.Join(strings.Fields(cellMarks.Replace(typed.PlainSpaces(line))), " ")
		if bare = strings.TrimRight(listMarks.ReplaceAllString(bare, "$1"), ", "); bare == "" {
			continue
		}
		at, err := typed.Time(bare, first.Location())
		if err == nil && at.IsDay {
			at, err = onDay(at.Time, first.Format("15:04"))
		}
		switch {
		case twoTimes.MatchString(bare):
			return nil, desk.InvalidAt("days", "“%s” has two times. Write only when it begins.", line)
		case err != nil:
			return nil, desk.InvalidAt("days", "“%s” %s. Write one date in each line.", line, err)
		case at.Before(time.Now()):
			return nil, desk.InvalidAt("days", "“%s” is in the past.", line)
		case len(days) == maxDates:
			return nil, errTooManyDates
		}
		days = append(days, at.In(first.Location()))
	}
	return days, nil
}

// onDay returns a time of day, as 19:30, on a day and in its zone.
func onDay(day time.Time, clock string) (typed.Moment, error) {
	return typed.Time(day.Format(time.DateOnly)+" "+clock, day.Location())
}

// weeklyDays reads "every Friday until". The days begin on the day of first, or today if that is past.
func weeklyDays(v *desk.Visit, first time.Time) (days []time.Time, err error) {
	weekdays, text := v.R.PostForm["weekday"], v.Field("until")
	switch {
	case len(weekdays) == 0 && text == "":
		return nil, nil
	case len(weekdays) == 0:
		return nil, desk.InvalidAt("until", "Tick a day of the week, too.")
	}
	until, err := typed.Time(text, first.Location())
	if err != nil {
		return nil, desk.InvalidAt("until", "“Until” must be a day, such as 2027-03-26.")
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
			return nil, desk.InvalidAt("at", "“At” must be a time that exists on %s, such as 19:30.", day.Format(time.DateOnly))
		case len(days) == maxDates:
			return nil, errTooManyDates
		case at.After(time.Now()) && !at.Equal(first):
			days = append(days, at.Time)
		}
	}
	if len(days) == 0 {
		return nil, desk.InvalidAt("until", "There is no such day between this performance and “Until”.")
	}
	return days, nil
}
