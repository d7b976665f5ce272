package arrivals

import (
	"cmp"
	"errors"
	"fmt"
	"time"
)

// maxSeconds bounds the different seconds in a file: those of a month.
const maxSeconds = 31 * 24 * 3600

// tally counts the arrivals of a file by second, and the lines that are skipped.
type tally struct {
	Options
	format    string // for the report
	hasCounts bool   // a line stands for a period, and not for one arrival

	bySecond            map[int64]float64 // whole numbers, by Unix time
	first, last         int64
	firstLine, lastLine int
	zones               zones

	// Neighbouring lines often have the same time.
	cachedText string
	cached     time.Time

	counted, unreadable int
	firstUnreadable     string
	ignored             map[string]int // lines, by the reason
}

func newTally(o Options) *tally {
	return &tally{Options: o, bySecond: map[int64]float64{}, ignored: map[string]int{}}
}

// matches reports whether a line counts, and notes it if not.
func (t *tally) matches(line []byte) bool {
	if t.Match == nil || t.Match.Match(line) {
		return true
	}
	t.ignored["that --arrivals-match leaves out"]++
	return false
}

// skip notes a line that cannot be read.
func (t *tally) skip(line int, why string) {
	t.unreadable++
	if t.unreadable == 1 {
		t.firstUnreadable = fmt.Sprintf("line %d: %s", line, why)
	}
}

// timeOf reads a line's time. If ok is false without an error, the line was skipped.
func (t *tally) timeOf(line int, text string) (at time.Time, ok bool, err error) {
	if text == t.cachedText && text != "" {
		return t.cached, true, nil
	}
	m, err := readTime(text, t.Dates, t.Zone)
	if err == nil && m.IsDay {
		err = errDayOnly
	}
	switch {
	case errors.Is(err, errTwoDays):
		return at, false, fmt.Errorf("line %d: %.60q %w", line, text, err)
	case err != nil:
		t.skip(line, fmt.Sprintf("%.60q %v", text, err))
		return at, false, nil
	}
	t.cachedText, t.cached = text, m.Time
	return m.Time, true, t.zones.note(line, m.Time)
}

// addOne counts one arrival at a time that is still text.
func (t *tally) addOne(line int, text string) error {
	at, ok, err := t.timeOf(line, text)
	if !ok || err != nil {
		return err
	}
	return t.add(line, at, 1)
}

func (t *tally) add(line int, at time.Time, count int64) error {
	second := at.Unix()
	if t.counted == 0 || second < t.first {
		t.first, t.firstLine = second, line
	}
	if t.counted == 0 || second > t.last {
		t.last, t.lastLine = second, line
	}
	t.counted++
	t.bySecond[second] += float64(count)
	if len(t.bySecond) > maxSeconds {
		return fmt.Errorf("line %d: the file has more than %d different seconds: choose a day with --arrivals-match",
			line, maxSeconds)
	}
	return nil
}

// A file is refused if more than fewLines, and more than one line in oneIn, cannot be read.
const fewLines, oneIn = 3, 10

// check refuses a file of which too little was read.
func (t *tally) check() error {
	all := t.counted + t.unreadable
	switch {
	case t.unreadable > fewLines && t.unreadable*oneIn > all, t.unreadable > 0 && t.counted == 0:
		return fmt.Errorf("%d of %d lines cannot be read (%s); correct or delete them, beginning with %s", t.unreadable,
			all, t.format, t.firstUnreadable)
	case t.counted == 0 && t.Match != nil:
		return fmt.Errorf("no line matches --arrivals-match (%s)", t.format)
	case t.counted == 0:
		return fmt.Errorf("the file has no arrival (%s): %s", t.format, whatWouldDo)
	case t.first == t.last:
		return fmt.Errorf("the file has only one time, %s (%s), and a curve needs many: %s", t.show(t.first), t.format,
			whatWouldDo)
	}
	return nil
}

// show formats a Unix time as the file has it, in a form that --arrivals-from reads.
func (t *tally) show(second int64) string {
	zone := cmp.Or(t.Zone, t.zones.first)
	if zone == asWritten {
		return time.Unix(second, 0).In(zone).Format("2006-01-02T15:04:05")
	}
	return time.Unix(second, 0).In(zone).Format(time.RFC3339)
}
