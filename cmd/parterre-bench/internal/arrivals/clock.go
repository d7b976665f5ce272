package arrivals

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/typed"
)

// asWritten is the zone of times without an offset, if the user names none. Its clocks are never changed.
var asWritten = time.FixedZone("as written", 0)

// The times of access logs. HAProxy writes the local time, without a zone.
const (
	logLayout     = "02/Jan/2006:15:04:05 -0700"
	haproxyLayout = "02/Jan/2006:15:04:05.000"
)

// yearLast matches a day in digits whose year comes last, and the rest of the text.
var yearLast = regexp.MustCompile(`^(\d\d?)([-/.])(\d\d?)[-/.](\d{4}|\d\d)([ ,T].*)?$`)

// readTime reads a time as typed.OneTime does. It also reads Unix times, the times of access logs, and days in the
// given order.
func readTime(text, dates string, zone *time.Location) (typed.Moment, error) {
	if at, ok := unixTime(text); ok {
		return typed.Moment{Time: at}, nil
	}
	if at, err := time.Parse(logLayout, text); err == nil {
		return typed.Moment{Time: at}, nil
	}
	if at, err := time.Parse(haproxyLayout, text); err == nil {
		text = at.Format(time.DateTime)
	}
	if at, err := time.Parse("20060102T150405Z0700", text); err == nil {
		return typed.Moment{Time: at}, nil
	}
	if p := yearLast.FindStringSubmatch(text); p != nil {
		day, month, year := number(p[1]), number(p[3]), number(p[4])
		isShort := len(p[4]) == 2
		switch {
		case dates == MonthFirst:
			day, month = month, day
		case dates == DayFirst, p[2] == ".": // countries that write points write the day first
		case isShort, day <= 12 && month <= 12 && day != month: // a short year may also stand first
			return typed.Moment{}, errTwoDays
		case month > 12:
			day, month = month, day
		}
		if isShort {
			year = 1970 + (year+30)%100
		}
		text = fmt.Sprintf("%04d-%02d-%02d%s", year, month, day, p[5])
	}
	m, err := typed.OneTime(text, cmp.Or(zone, asWritten))
	if err != nil {
		found := new(timeFinder).first([]byte(text), true)
		if found.text != nil && string(found.text) != text && aroundTime.MatchString(text[:found.from]+text[found.until:]) {
			return readTime(string(found.text), dates, zone)
		}
	}
	return m, err
}

// aroundTime matches the text that may stand around a time: brackets, the weekday, and JavaScript's name of the zone.
var aroundTime = regexp.MustCompile(`^\[?((Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]*,? )?( \(.*\))?\]?$`)

// clock reads the times of a file. It remembers their minutes, since readTime is slow.
type clock struct {
	dates   string
	zone    *time.Location
	minutes map[string]time.Time
	key     []byte
}

func (c *clock) read(text string) (time.Time, error) {
	if at, ok := unixTime(text); ok {
		return at, nil
	}

	from, until := secondsIn(text)
	sinceMinute := time.Duration(0)
	if until > from {
		sinceMinute = time.Duration(number(text[from:from+2]))*time.Second + fractionOf(text[min(from+3, until):until])
	}
	c.key = append(append(append(c.key[:0], text[:from]...), 0), text[until:]...)
	if minute, isKnown := c.minutes[string(c.key)]; isKnown {
		return minute.Add(sinceMinute), nil
	}

	m, err := readTime(text, c.dates, c.zone)
	if err != nil {
		return time.Time{}, err
	}
	if m.IsDay {
		return time.Time{}, errDayOnly
	}

	if len(c.minutes) == maxRemembered {
		clear(c.minutes)
	}
	minute := m.Truncate(time.Second).Add(-sinceMinute.Truncate(time.Second))
	c.minutes[string(c.key)] = minute
	return minute.Add(sinceMinute), nil
}

// secondsIn returns where a time has its seconds with their fraction, or two zeros.
func secondsIn(text string) (from, until int) {
	for from = len(text) - 2; from > len(":00:"); from-- {
		if text[from-1] != ':' || text[from-4] != ':' || digitsAt(text, from) != 2 || text[from] > '5' {
			continue
		}
		if digitsAt(text, max(0, from-8)) == len("2027") { // the minutes of 01/Mar/2027:10:00
			break
		}
		until = from + 2
		if n := digitsAt(text, until+1); n > 0 && (text[until] == '.' || text[until] == ',') {
			until += 1 + n
		}
		return from, until
	}
	return 0, 0
}

// fractionOf returns the part of a second that the digits behind its point stand for.
func fractionOf(digits string) (fraction time.Duration) {
	unit := time.Second
	for i := range len(digits) {
		if isDigit(digits[i]) {
			unit /= 10
			fraction += time.Duration(digits[i]-'0') * unit
		}
	}
	return fraction
}

func number(digits string) int {
	n, _ := strconv.Atoi(digits) // a pattern has matched the digits
	return n
}

// Unix times are read between these seconds, in 1995 and 2033. So their unit is certain, and 2027030119 is none.
const firstUnix, lastUnix = 800_000_000, 2_000_000_000

// unixDigits is the length of today's Unix times in seconds.
const unixDigits = 10

// unixTime reads seconds, milliseconds, microseconds or nanoseconds since 1970.
func unixTime(text string) (at time.Time, ok bool) {
	if strings.HasPrefix(text, "1.") && strings.Contains(text, "e") { // a spreadsheet's rounded 1.8E+12 has a capital
		if n, err := strconv.ParseFloat(text, 64); err == nil {
			text = strconv.FormatFloat(n, 'f', -1, 64)
		}
	}
	digits := digitsAt(text, 0)
	if digits < unixDigits-1 || strings.Trim(text, "0123456789.,") != "" {
		return at, false
	}
	n, err := strconv.ParseInt(text[:digits], 10, 64)
	for err == nil && n >= lastUnix {
		n, digits = n/1000, digits-3
	}
	return time.Unix(n, int64(fractionOf(text[digits:]))).UTC(), err == nil && n >= firstUnix
}

func isUnix(value []byte) bool {
	if len(value) < unixDigits-1 || !isDigit(value[0]) {
		return false
	}
	_, ok := unixTime(string(value))
	return ok
}

// zones remembers how the times of a file are written.
type zones struct {
	first    *time.Location // asWritten, or the first time's offset; nil before the first time
	offset   int
	line     int // of the first time
	isVaried bool
}

// note takes a time's zone. It refuses a file in which only some times have an offset.
func (z *zones) note(line int, at time.Time) error {
	_, offset := at.Zone()
	isLocal := at.Location() == asWritten
	switch {
	case z.first == nil && isLocal:
		*z = zones{first: asWritten, line: line}
	case z.first == nil:
		*z = zones{first: time.FixedZone("", offset), offset: offset, line: line}
	case isLocal != (z.first == asWritten):
		return fmt.Errorf("only one of lines %d and %d has an offset in its time: name the zone of the other with "+
			"--arrivals-zone, such as Europe/Zurich", z.line, line)
	case offset != z.offset:
		z.isVaried = true
	}
	return nil
}
