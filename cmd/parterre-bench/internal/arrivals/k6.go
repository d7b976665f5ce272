package arrivals

import (
	"bufio"
	"bytes"
	"encoding/json"
)

const (
	// k6Requests is the metric of which k6 writes one point for each request.
	k6Requests  = "http_reqs"
	otherMetric = "with no point of " + k6Requests
)

// readK6 counts the requests in the file of `k6 run --out json=FILE`.
func (t *tally) readK6(text *bufio.Reader) error {
	t.format = "k6's JSON, one arrival for each point of " + k6Requests
	return eachLine(text, func(number int, line []byte) error {
		var entry struct {
			Type, Metric string
			Data         struct{ Time string }
		}
		// Most lines are about other metrics, and need not be parsed.
		isOther := line[0] == '{' && line[len(line)-1] == '}' && !bytes.Contains(line, []byte(k6Requests))
		switch {
		case !isOther && (json.Unmarshal(line, &entry) != nil || entry.Type != "Point" && entry.Type != "Metric"):
			t.skip(number, "it is not one of k6's JSON objects")
		case entry.Type != "Point" || entry.Metric != k6Requests:
			t.ignored[otherMetric]++
		case t.matches(line):
			return t.addOne(number, entry.Data.Time)
		}
		return nil
	})
}
