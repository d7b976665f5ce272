package movefile

import (
	"regexp"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/pastedlist"
)

const (
	maxDateBytes  = 200  // bytes
	maxRemembered = 5000 // dates of one reading; a season's rows repeat a few hundred
)

var errNoDate = i18n.NewText("is not a day, such as 2027-03-05")

type reading struct {
	pastedlist.Moment
	err error
}

// moment reads a day or a time, in the layout's order of day and month.
func (r *reader) moment(text string) (pastedlist.Moment, error) {
	if len(text) > maxDateBytes {
		return pastedlist.Moment{}, errNoDate
	}
	if at, err := time.Parse(time.DateTime, text); err == nil { // the usual form of consents, which all differ
		return pastedlist.Moment{Time: at}, nil
	}
	read, isKnown := r.moments[text]
	if isKnown {
		return read.Moment, read.err
	}
	said := r.layout.DayOrder
	order := pastedlist.DayOrder{HasDayFirst: said == DayFirst, HasMonthFirst: said == MonthFirst}
	read.Moment, read.err = order.Read(text)
	if read.err != nil && said == "" && isDate(text) {
		read.err = errDayOrder
	}
	if len(r.moments) < maxRemembered {
		r.moments[text] = read
	}
	return read.Moment, read.err
}

// noDay matches the days that databases and spreadsheets write for an empty date, such as 1970-01-01 and 30.12.1899.
var noDay = regexp.MustCompile(`^(?:\d\d?[./-]\d\d?[./-])?(?:000[01]|1753|1899|1900|1969|1970)\b`)

// day returns the date with a meaning; "" = the row has none.
func (r *reader) day(m Meaning) string {
	if text := r.text(m); !noDay.MatchString(text) {
		return text
	}
	return ""
}

// isWholeDay reports whether a moment has no time, or the midnight that spreadsheets add to a day.
func isWholeDay(m pastedlist.Moment) bool { return !m.HasOffset && m.Hour() == 0 && m.Minute() == 0 }

// readBeginning reads a performance's beginning from one column or two.
func (r *reader) readBeginning() {
	date, clock := r.day(Date), r.text(Time)
	if date == "" {
		return
	}
	begins, err := r.moment(date)
	if err != nil {
		r.refuse(r.layout.column(Date), err)
		return
	}
	if clock != "" {
		begins, err = r.atTime(begins, clock)
		if err != nil {
			r.refuse(r.layout.column(Time), err)
			return
		}
	}
	r.row.Begins, r.row.IsDay, r.row.HasOffset = begins.Time, begins.IsDay, begins.HasOffset
}

// atTime returns a date with the time of another cell.
func (r *reader) atTime(date pastedlist.Moment, clock string) (pastedlist.Moment, error) {
	both, err := r.moment(date.Format(time.DateOnly) + " " + clock)
	switch {
	case err != nil || both.IsDay:
		return both, i18n.NewText("is not one time, such as 19:30")
	case isWholeDay(date):
		return both, nil
	case both.Hour() != date.Hour() || both.Minute() != date.Minute():
		return both, errOtherTime
	}
	return date, nil
}

// inZone returns the true moment of a time on the house's clock.
func (r *reader) inZone(m pastedlist.Moment) time.Time {
	if m.HasOffset {
		return m.Time
	}
	return time.Date(m.Year(), m.Month(), m.Day(), m.Hour(), m.Minute(), m.Second(), 0, r.zone)
}

// end reads a deadline or an expiry. A day counts to its end.
func (r *reader) end(of Meaning) time.Time {
	m, err := r.moment(r.text(of))
	if err != nil {
		r.refuse(r.layout.column(of), err)
		return time.Time{}
	}
	if isWholeDay(m) {
		m.Time = m.AddDate(0, 0, 1)
	}
	return r.inZone(m)
}
