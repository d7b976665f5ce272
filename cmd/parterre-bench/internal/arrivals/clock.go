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
	return typed.OneTime(text, cmp.Or(zone, asWritten))
}

func number(digits string) int {
	n, _ := strconv.Atoi(digits) // a pattern has matched the digits
	return n
}

// Unix times are read between these seconds, in 1995 and 2033. So their unit is certain, and 2027030119 is none.
const firstUnix, lastUnix = 800_000_000, 2_000_000_000

// unixTime reads seconds, milliseconds, microseconds or nanoseconds since 1970.
func unixTime(text string) (at time.Time, ok bool) {
	if strings.Trim(text, "0123456789.,") != "" {
		return at, false
	}
	whole, _, _ := strings.Cut(strings.Replace(text, ",", ".", 1), ".")
	n, err := strconv.ParseInt(whole, 10, 64)
	for n >= lastUnix {
		n /= 1000
	}
	return time.Unix(n, 0).UTC(), err == nil && n >= firstUnix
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
