package httpapi

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/internal/testing/poll"
)

// logLines keeps what is logged.
type logLines struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *logLines) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(b)
}

// with returns the lines that have a field with that value.
func (l *logLines) with(field string, value any) (all []map[string]any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for line := range strings.Lines(l.b.String()) {
		var v map[string]any
		if json.Unmarshal([]byte(line), &v) == nil && v[field] == value {
			all = append(all, v)
		}
	}
	return all
}

func TestEachRequestHasAnIDThatIsLoggedAndSentBack(t *testing.T) {
	var requests, log logLines
	h := newHarness(t, 1, func(o *Options) {
		o.AccessLog, o.Logger = slog.New(slog.NewJSONHandler(&requests, nil)), slog.New(slog.NewJSONHandler(&log, nil))
	})
	h.opening("opening")
	key := "Authorization: Bearer " + h.key(access.Key{Name: "plan", Roles: []string{"planner"}})
	const parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"

	r := h.raw(http.MethodPost, "/v1/events/opening/block", `{"seats":["A-1-1"]}`, asJSON, key,
		"X-Request-Id: shop-7", "traceparent: "+parent)
	if r.header.Get("X-Request-Id") != "shop-7" || r.header.Get("traceparent") != parent {
		t.Errorf("%v", r.header)
	}
	poll.For(t, "the change to be logged", func() bool { return len(log.with("request_id", "shop-7")) > 0 })
	line := log.with("audit", true)
	if last := line[len(line)-1]; last["key"] != "plan" || last["event"] != "opening" || last["status"] != 200.0 ||
		last["address"] != "127.0.0.1" || last["route"] != "/v1/events/:event/block" {
		t.Errorf("%v", last)
	}

	r = h.raw(http.MethodGet, "/v1/events/opening", "", key, "X-Request-Id: two words", "traceparent: 00-0")
	id := r.header.Get("X-Request-Id")
	if len(id) != 32 || !strings.Contains(r.header.Get("traceparent"), id) {
		t.Errorf("%v", r.header)
	}
	poll.For(t, "the request to be logged", func() bool { return len(requests.with("request_id", id)) == 1 })
	if len(log.with("request_id", id)) > 0 {
		t.Error("a read is no change")
	}
}
