package arrivals

import (
	"bufio"
	"bytes"
)

// readAccessLog counts the lines of a log in the common, the combined or HAProxy's format. It needs only their time, so
// fields may be added before and after it.
func (t *tally) readAccessLog(text *bufio.Reader) error {
	t.format = "access log, one arrival for each request"
	return eachLine(text, func(number int, line []byte) error {
		if !t.matches(line) {
			return nil
		}
		at := logTime(line)
		if at == nil {
			t.skip(number, "it has no time such as [01/Mar/2027:10:00:00 +0100]")
			return nil
		}
		return t.addOne(number, string(at))
	})
}

// logTime returns the first text in brackets that has the shape of Apache's %t, nginx's $time_local or HAProxy's %tr,
// or nil.
func logTime(text []byte) []byte {
	const short, long = len(haproxyLayout), len(logLayout)
	for {
		_, text, _ = bytes.Cut(text, []byte("["))
		switch {
		case len(text) <= short:
			return nil
		case text[2] != '/' || text[6] != '/' || text[11] != ':':
		case text[short] == ']':
			return text[:short]
		case len(text) > long && text[long] == ']':
			return text[:long]
		}
	}
}
