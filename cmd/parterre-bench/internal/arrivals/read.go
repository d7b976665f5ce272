package arrivals

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/bench/trace"
)

// Options say which part of a file counts, and decide what the file leaves open. Each may be zero.
type Options struct {
	From     string         // the time at which the sale opens; "" = the file's first time
	Duration time.Duration  // 0 = up to the file's last time
	Match    *regexp.Regexp // only lines that match count
	// Column and Count name the columns of a CSV file with the time and the count, by heading or by number from 1.
	// Count may be NoCount.
	Column, Count string
	Dates         string         // DayFirst or MonthFirst
	Zone          *time.Location // of times without an offset
}

// Values of Options.
const (
	NoCount    = "none"
	DayFirst   = "day-first"
	MonthFirst = "month-first"
)

// Read returns the curve of a file, and lines that tell the user what was read.
func Read(file io.Reader, o Options) (curve *trace.Curve, report []string, err error) {
	text, head, err := open(file)
	if err != nil {
		return nil, nil, err
	}
	read, err := readerOf(head, o)
	if err != nil {
		return nil, nil, err
	}
	t := newTally(o)
	if err := read(t, text); err != nil {
		return nil, nil, err
	}
	if err := t.check(); err != nil {
		return nil, nil, err
	}
	return t.curve()
}

// headBytes is the size of a file's beginning that decides its format.
const headBytes = 256 << 10

// open returns a file's text, and its beginning.
func open(file io.Reader) (text *bufio.Reader, head []byte, err error) {
	plain, err := plainText(file)
	if err != nil {
		return nil, nil, err
	}
	text = bufio.NewReaderSize(plain, headBytes)
	if head, err = text.Peek(headBytes); errors.Is(err, io.EOF) {
		err = nil
	}
	return text, head, err
}

var (
	harBeginning = regexp.MustCompile(`^\{\s*"log"\s*:\s*\{`)
	k6Line       = regexp.MustCompile(`(?m)^\s*\{.*"type" *: *"(Metric|Point)".*\}`)
	httpMethod   = regexp.MustCompile(`GET|POST|HEAD`)
	jsonStart    = regexp.MustCompile(`^(\{|\[\s*[\[{"])`)
)

// reader counts the arrivals of a file in one format.
type reader func(*tally, *bufio.Reader) error

// readerOf returns the reader for the format of a file that begins with head.
func readerOf(head []byte, o Options) (reader, error) {
	switch {
	case bytes.HasPrefix(head, []byte("PTRC")):
		return nil, errTrace
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		return nil, errZIP
	case isBinary(head):
		return nil, errBinary
	}
	head = typed.Text(head)
	switch start := bytes.TrimSpace(head); {
	case len(start) == 0:
		return nil, errEmpty
	case harBeginning.Match(start):
		return nil, errHAR
	case start[0] == '<' && bytes.Contains(start, []byte("<testResults")):
		return o.withoutColumns("JMeter's XML", (*tally).readJMeterXML)
	case start[0] != '[' && k6Line.Match(start):
		return o.withoutColumns("k6's JSON", (*tally).readK6)
	case logTime(start) != nil && httpMethod.Match(start): // counts that uniq -c makes of a log have only its times
		return o.withoutColumns("an access log", (*tally).readAccessLog)
	case start[0] == '<':
		return nil, errXML
	case jsonStart.Match(start):
		return nil, errJSON
	}
	return func(t *tally, text *bufio.Reader) error { return t.readTable(text, head) }, nil
}

// withoutColumns returns the reader of a format that has no columns, or an error if the options name a column.
func (o Options) withoutColumns(format string, read reader) (reader, error) {
	if o.Column != "" || o.Count != "" && o.Count != NoCount {
		return nil, fmt.Errorf("the file is read as %s, which has no columns: leave out --arrivals-column and "+
			"--arrivals-count, or give a CSV file with only the times and the counts", format)
	}
	return read, nil
}
