package typed

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Moment is a time that a user has written.
type Moment struct {
	time.Time
	IsDay bool // no time of day was written: it is the day's beginning
	// Twin is the other moment with the same local time, in the night when clocks are put back; zero = none.
	Twin time.Time
}

var (
	errTime = errors.New("is not a day or a time, such as 2027-03-01, 1.3.2027 19:30 or 1 March 2027, 7:30 pm")

	// clock matches a day, and behind it hour, minute, second, its fraction, am or pm, and the zone.
	clock = pattern(`^(.+?\d)(?:t|,? +(?:at |um |à )?)(\d\d?)(?:[:.h](\d\d)(?::(\d\d)([.,]\d+)?)?)? *(am|pm|uhr|h)? *` +
		`(z|utc|gmt|[+-]\d\d(?::?\d\d)?)?(?: [a-z]{3,4})?$`)
	yearFirst   = pattern(`^(\d{4})[-/.](\d\d?)[-/.](\d\d?)$`)
	yearLast    = pattern(`^(\d\d?)([-/.]) ?(\d\d?)[-/.] ?(\d{4})$`)
	dayAndMonth = pattern(`^(?:\pL+[,.]* )?(\d\d?)(?:\.|st|nd|rd|th|er)?[ -](\pL{3,})[.,]?[ -](\d{4})$`)
	monthAndDay = pattern(`^(?:\pL+[,.]* )?(\pL{3,})\.? (\d\d?)(?:st|nd|rd|th)?,? (\d{4})$`)
)

// months are the months' names in English, German and French.
var months = [12]string{
	"january januar jänner janvier", "february februar février", "march märz mrz mars", "april avril", "may mai",
	"june juni juin", "july juli juillet", "august août", "september septembre", "october oktober octobre",
	"november novembre", "december dezember décembre",
}

// Time reads a day, or a day and a time: 2027-03-01T19:30:00Z, 2027-03-01 19:30, 1.3.2027 19.30, 1 March 2027, 7:30 pm.
// A time without an offset is in zone, and must exist in that zone.
func Time(text string, zone *time.Location) (Moment, error) {
	if at, err := time.Parse(time.RFC3339, Trim(text)); err == nil {
		return Moment{Time: at}, nil
	}
	text = folded(Unquote(text))
	parts := clock().FindStringSubmatch(text)
	if parts == nil || parts[3]+parts[6] == "" {
		date, err := readDay(text)
		if err != nil {
			return Moment{}, err
		}
		at := time.Date(date.Year(), date.Month(), date.Day(), 0, 0, 0, 0, zone)
		if at.Day() != date.Day() { // some countries put their clocks forward at midnight
			_, at = at.ZoneBounds()
		}
		return Moment{Time: at, IsDay: true}, nil
	}
	date, err := readDay(parts[1])
	if err != nil {
		return Moment{}, err
	}
	sinceMidnight, ok := readClock(parts[2:7])
	switch offset := parts[7]; {
	case !ok:
		return Moment{}, errTime
	case offset != "":
		return atOffset(date.Add(sinceMidnight), offset)
	case !strings.HasSuffix(text, parts[6]) || parts[6] == "" && !isDigits(text[len(text)-1:]):
		return Moment{}, errors.New("names its zone by letters, which several zones share: write an offset, as +01:00")
	}
	return inZone(date.Add(sinceMidnight), zone)
}

func number(digits string) int {
	n, _ := strconv.Atoi(digits) // a pattern has matched the digits; "" is 0
	return n
}

// readDay returns the beginning of a day in UTC.
func readDay(text string) (time.Time, error) {
	var year, month, date int
	if p := yearFirst().FindStringSubmatch(text); p != nil {
		year, month, date = number(p[1]), number(p[2]), number(p[3])
	} else if p := dayAndMonth().FindStringSubmatch(text); p != nil {
		year, month, date = number(p[3]), monthOf(p[2]), number(p[1])
	} else if p := monthAndDay().FindStringSubmatch(text); p != nil {
		year, month, date = number(p[3]), monthOf(p[1]), number(p[2])
	} else if p := yearLast().FindStringSubmatch(text); p != nil {
		year, month, date = number(p[4]), number(p[3]), number(p[1])
		switch {
		case p[2] == ".": // countries that write points write the day first
		case month > len(months):
			month, date = date, month
		case date <= len(months) && date != month:
			const day = "%d-%02d-%02d"
			one, other := fmt.Sprintf(day, year, month, date), fmt.Sprintf(day, year, date, month)
			return time.Time{}, &ambiguous{"could mean two days: write %s or %s", one, other}
		}
	}
	at := time.Date(year, time.Month(month), date, 0, 0, 0, 0, time.UTC)
	if at.Day() != date || int(at.Month()) != month {
		return time.Time{}, errTime
	}
	return at, nil
}

// monthOf returns the number of the month whose name has that prefix, or 0 if no month or several months match.
func monthOf(name string) (month int) {
	for i, names := range months {
		if strings.Contains(" "+names, " "+Name(name)) {
			if month != 0 {
				return 0
			}
			month = i + 1
		}
	}
	return month
}

// readClock reads hour, minute, second, its fraction, and am or pm.
func readClock(parts []string) (sinceMidnight time.Duration, ok bool) {
	hour, minute, second := number(parts[0]), number(parts[1]), number(parts[2])
	ok = hour < 24 && minute < 60 && second < 60
	if half := parts[4]; half == "am" || half == "pm" {
		ok, hour = ok && hour >= 1 && hour <= 12, hour%12
		if half == "pm" {
			hour += 12
		}
	}
	fraction, _ := time.ParseDuration("0" + strings.ReplaceAll(parts[3], ",", ".") + "s") // a pattern has matched it
	return time.Duration((hour*60+minute)*60+second)*time.Second + fraction, ok
}

// atOffset returns the moment of a local time at an offset such as +01:00 or utc. shown holds the local time as if it
// were UTC.
func atOffset(shown time.Time, offset string) (Moment, error) {
	if offset[0] != '+' && offset[0] != '-' {
		return Moment{Time: shown}, nil
	}
	at, err := time.Parse("2006-01-02T15:04:05.999999999-0700",
		shown.Format("2006-01-02T15:04:05.999999999")+(strings.ReplaceAll(offset, ":", "") + "00")[:len("+0100")])
	if err != nil {
		return Moment{}, errTime
	}
	return Moment{Time: at}, nil
}

// inZone returns the moments of a local time in a zone. shown holds the local time as if it were UTC.
func inZone(shown time.Time, zone *time.Location) (m Moment, err error) {
	for _, near := range []time.Duration{-day, day} {
		_, offset := shown.Add(near).In(zone).Zone()
		at := shown.Add(-time.Duration(offset) * time.Second).In(zone)
		switch _, then := at.Zone(); {
		case then != offset:
		case m.IsZero():
			m.Time = at
		case !at.Equal(m.Time):
			m.Twin = at
		}
	}
	if m.IsZero() {
		return m, errors.New("is left out on that day, when clocks are put forward: write a time before or after it")
	}
	return m, nil
}

// OneTime reads a time like Time, but refuses a local time that occurs twice. Use it where the text can have an offset.
func OneTime(text string, zone *time.Location) (Moment, error) {
	m, err := Time(text, zone)
	if err == nil && !m.Twin.IsZero() {
		one, other := m.Format(time.RFC3339), m.Twin.Format(time.RFC3339)
		return Moment{}, &ambiguous{"comes twice in that night, when clocks are put back: write %s or %s", one, other}
	}
	return m, err
}
