package released

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/vmihailenco/msgpack/v5"
)

// Exchange is a request, and the answer that a release gave.
type Exchange struct {
	// Request is "METHOD path", "ADMIN path" for the admin port, or "parterre arguments". Headers and a body may follow,
	// each after " | ". $name stands for the latest string that an answer had in a field of that name.
	Request string `json:"request"`
	// Label names a request that docs/reference/corrections.md or a test refers to.
	Label string `json:"label,omitempty"`
	// Answer has the status, some headers, and each field of the body, by paths such as body.places.0.seat.
	Answer map[string]any `json:"answer"`
}

// Session sends requests to one node.
type Session struct {
	HTTP, Admin string // URLs
	Binary      string
	Seen        map[string]string // the values of $name
}

var keptHeaders = []string{
	"Content-Type", "Idempotent-Replayed", "Parterre-Revision", "ETag", "Allow", "Access-Control-Allow-Origin",
}

// Ask sends a request, and returns its answer in the form of Exchange.Answer.
func (s *Session) Ask(t *testing.T, request string) map[string]any {
	t.Helper()
	parts := strings.Split(os.Expand(request, func(name string) string { return s.Seen[name] }), " | ")
	method, target, _ := strings.Cut(parts[0], " ")
	answer := map[string]any{}
	if method == "parterre" {
		cmd := exec.CommandContext(t.Context(), s.Binary, append(strings.Fields(target), "--endpoints", s.HTTP)...)
		output, _ := cmd.Output() // the exit code is part of the answer
		answer["exit"] = float64(cmd.ProcessState.ExitCode())
		s.flatten(answer, "body", decodeBody(t, "application/json", bytes.NewReader(output)))
		return answer
	}
	base := s.HTTP
	if method == "ADMIN" {
		method, base = http.MethodGet, s.Admin
	}
	response, err := http.DefaultClient.Do(newRequest(t, method, base+target, parts[1:]))
	must(t, err)
	defer func() { _ = response.Body.Close() }()
	answer["status"] = float64(response.StatusCode)
	for _, name := range keptHeaders {
		if value := response.Header.Get(name); value != "" {
			answer[name] = value
		}
	}
	s.flatten(answer, "body", decodeBody(t, response.Header.Get("Content-Type"), response.Body))
	return answer
}

// newRequest reads headers and a body. A body is sent as JSON unless a header says otherwise; "Name:" removes a header.
func newRequest(t *testing.T, method, url string, parts []string) *http.Request {
	header, body := http.Header{}, []byte(nil)
	if last := len(parts) - 1; last >= 0 && strings.HasPrefix(parts[last], "{") {
		parts, body = parts[:last], []byte(parts[last])
		header.Set("Content-Type", "application/json")
	}
	for _, part := range parts {
		name, value, _ := strings.Cut(part, ":")
		header.Set(name, strings.TrimSpace(value))
		if value == "" {
			header.Del(name)
		}
	}
	if header.Get("Content-Type") == "application/msgpack" {
		var value any
		err := json.Unmarshal(body, &value)
		must(t, err)
		body, err = msgpack.Marshal(value)
		must(t, err)
	}
	r, err := http.NewRequestWithContext(t.Context(), method, url, bytes.NewReader(body))
	must(t, err)
	r.Header, r.Host = header, header.Get("Host")
	return r
}

// decodeBody returns the part of a body that programs read: all JSON and msgpack, the first server-sent event, a
// table's columns, or the names of metrics. It returns nil for pages and scripts.
func decodeBody(t *testing.T, media string, body io.Reader) (value any) {
	switch lines := bufio.NewScanner(body); {
	case strings.Contains(media, "json"):
		if err := json.NewDecoder(body).Decode(&value); err != io.EOF {
			must(t, err)
		}
	case strings.Contains(media, "msgpack"):
		must(t, msgpack.NewDecoder(body).Decode(&value))
		text, err := json.Marshal(value)
		must(t, err)
		return decodeBody(t, "application/json", bytes.NewReader(text))
	case strings.Contains(media, "event-stream"):
		for lines.Scan() {
			if data, found := strings.CutPrefix(lines.Text(), "data:"); found {
				return decodeBody(t, "application/json", strings.NewReader(data))
			}
		}
	case strings.Contains(media, "csv") && lines.Scan():
		columns := map[string]any{}
		for i, name := range strings.Split(lines.Text(), ",") {
			columns[name] = float64(i)
		}
		return columns
	case strings.Contains(media, "text/plain"):
		kinds := map[string]any{}
		for lines.Scan() {
			if words := strings.Fields(lines.Text()); strings.HasPrefix(lines.Text(), "# TYPE parterre_") {
				kinds[words[2]] = words[3]
			}
		}
		return kinds
	}
	return value
}

// flatten writes each field of a value into an answer under its path, and an array's length under path.length.
func (s *Session) flatten(answer map[string]any, path string, value any) {
	switch value := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			s.flatten(answer, path+"."+name, value[name])
		}
		for name := range value { // after the nested fields, so that outer fields win
			if text, isText := value[name].(string); isText && text != "" {
				s.Seen[name] = text
			}
		}
	case []any:
		answer[path+".length"] = float64(len(value))
		for i, element := range value {
			s.flatten(answer, fmt.Sprint(path, ".", i), element)
		}
	default:
		answer[path] = value
	}
}

// Varies replaces a recorded value that differs on each run. The field must still be present.
const Varies = "(varies)"

// Differences lists the recorded fields that an answer lacks or changes. Additional fields are allowed.
func Differences(recorded, answer map[string]any) (found []string) {
	for _, path := range slices.Sorted(maps.Keys(recorded)) {
		switch value, isThere := answer[path]; {
		case !isThere:
			found = append(found, fmt.Sprintf("%s was %v, and is gone", path, recorded[path]))
		case recorded[path] != Varies && recorded[path] != value:
			found = append(found, fmt.Sprintf("%s was %v, and is %v", path, recorded[path], value))
		}
	}
	return found
}

// ReadScript reads a file with a request in each line. "@label " may stand before a request; # begins a comment.
func ReadScript(t *testing.T, file string) (script []Exchange) {
	t.Helper()
	for line := range strings.Lines(string(Read(t, file))) {
		e := Exchange{Request: strings.TrimSpace(line)}
		if labelled, isLabelled := strings.CutPrefix(e.Request, "@"); isLabelled {
			e.Label, e.Request, _ = strings.Cut(labelled, " ")
		}
		if e.Request != "" && e.Request[0] != '#' {
			script = append(script, e)
		}
	}
	return script
}

// WriteExchanges returns exchanges as lines of JSON.
func WriteExchanges(t *testing.T, exchanges []Exchange) []byte {
	t.Helper()
	var lines bytes.Buffer
	for _, e := range exchanges {
		must(t, json.NewEncoder(&lines).Encode(e))
	}
	return lines.Bytes()
}

// ReadExchanges reads a file in the format of WriteExchanges.
func ReadExchanges(t *testing.T, file string) (exchanges []Exchange) {
	t.Helper()
	for line := range bytes.Lines(Read(t, file)) {
		var e Exchange
		must(t, json.Unmarshal(line, &e))
		exchanges = append(exchanges, e)
	}
	return exchanges
}
