package i18n

import (
	"strconv"
	"strings"
	"time"
)

// NearDay writes "22 January", with the year if the day is not within the next ten months.
func (w *Words) NearDay(t *time.Time) string {
	at := w.Local(t)
	day := strconv.Itoa(at.Day())
	if at.Day() == 1 {
		day = w.texts["first"]
	}
	text := w.T("near_day", day, w.Month(t))
	if now := time.Now(); at.After(now.AddDate(0, 10, 0)) || at.Before(now.AddDate(0, -2, 0)) {
		text += " " + strconv.Itoa(at.Year())
	}
	return text
}

// StaffDay writes "22 January" for the staff's pages.
func (w *Words) StaffDay(t *time.Time) string {
	return fillForm(w.setting("staff_day"), "{day}", strconv.Itoa(w.Day(t)), "{month}", w.Month(t))
}

// ShortDay writes "Fri 22 January".
func (w *Words) ShortDay(t *time.Time) string {
	return w.T("short_day", w.Weekdays()[(w.Local(t).Weekday()+6)%7], w.NearDay(t))
}

// LongDay writes "Friday, 22 January".
func (w *Words) LongDay(t *time.Time) string {
	return w.T("long_day", strings.Fields(w.texts["weekdays"])[w.Local(t).Weekday()], w.NearDay(t))
}

// Weekdays returns the short names of the days of the week, from Monday on.
func (w *Words) Weekdays() []string {
	days := strings.Fields(w.texts["days"])
	return append(days[1:], days[0])
}

// TimeOfDay writes "19:30", with the town if its zone is not the shop's.
func (w *Words) TimeOfDay(t *time.Time) string {
	at := w.Local(t)
	return clock(at) + w.elsewhere(at)
}

// MonthAndYear writes "January", with the year if the month is not within the next eleven months.
func (w *Words) MonthAndYear(t *time.Time) string {
	at, now := w.Local(t), time.Now().In(w.Zone())
	name := []rune(w.Month(t))
	text := strings.ToUpper(string(name[:1])) + string(name[1:]) // it stands alone
	if (at.Year()-now.Year())*12+int(at.Month()-now.Month()) > 11 {
		text += " " + strconv.Itoa(at.Year())
	}
	return text
}
