package terms

import (
	"regexp"
	"time"

	"github.com/parterre/parterre/actors/typed"
)

// The orders of a day's parts. They are stored, and must never change.
const (
	DayFirst   = "dmy"
	MonthFirst = "mdy"
	YearFirst  = "ymd"
)

var (
	// DayInDigits matches a day such as 26.12.2026. Its groups are a part, the separator, and two more parts.
	DayInDigits = regexp.MustCompile(`^(\d{1,4})([./-]) ?(\d\d?)[./-] ?(\d{4}|\d\d?)\.?` +
		`(?:$|[+-]\d\d:\d\d$|[ T,-]+\(?\d\d?(?:[:h]\d\d|\.\d\d(?:\.\d\d| Uhr)))`)
	dayRunOn   = regexp.MustCompile(`^(20\d\d)()(\d\d)(\d\d)$`)
	dayInWords = regexp.MustCompile(`\pL{3}.*\b\d{4}\b`)
)

// ReadDay reads a day whose parts have an order, unless its form shows another. A time behind it does not count.
func ReadDay(text, order string) (day time.Time, ok bool) {
	const maxBytes = 40
	if text == "" || len(text) > maxBytes {
		return day, false
	}

	m := DayInDigits.FindStringSubmatch(text)
	if m == nil {
		m = dayRunOn.FindStringSubmatch(text)
	}
	if m == nil {
		if !dayInWords.MatchString(text) {
			return day, false
		}
		at, err := typed.Time(text, time.UTC)
		if err != nil {
			return day, false
		}
		return time.Date(at.Year(), at.Month(), at.Day(), 0, 0, 0, 0, time.UTC), true
	}

	year, month, date := m[4], m[3], m[1]
	switch {
	case len(m[1]) > 2, order == YearFirst && len(m[4]) <= 2:
		year, date = date, year
	case order == MonthFirst:
		month, date = date, month
	}
	if len(year) == 2 {
		year = "20" + year
	}
	day, err := time.Parse("2006-1-2", year+"-"+month+"-"+date)
	return day, err == nil
}

// Orders are all orders of a day's parts.
var Orders = []string{DayFirst, MonthFirst, YearFirst}

// IsDay reports whether a text is a day in any order.
func IsDay(text string) bool {
	for _, order := range Orders {
		if _, is := ReadDay(text, order); is {
			return true
		}
	}
	return false
}
