package httpapi

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/httpapi/client"
)

func TestANodeThatWasJustPausedRefusesAPlannersChange(t *testing.T) {
	h := newHarness(t, 1, func(o *Options) { o.Node = pausing{Node: o.Node.(pausing).Node, justResumed: true} })
	if _, err := h.PutChart(h.ctx(), "arena", client.Drawing(arena)); client.CodeOf(err) != client.CodeNoLeader {
		t.Errorf("a change: %v, want no_leader", err)
	}
	if _, err := h.Chart(h.ctx(), "arena", client.Strong()); client.CodeOf(err) != client.CodeUnknownChart {
		t.Errorf("a read: %v, want unknown_chart", err)
	}
}

func TestHealth(t *testing.T) {
	h := newHarness(t, 3, func(o *Options) { o.Limits.StreamKeepAlive = 50 * time.Millisecond })
	health, err := h.Health(h.ctx())
	h.ok(err)
	if *health != (client.Health{Status: "ok", Node: "n1", Version: "test"}) {
		t.Fatalf("%+v", health)
	}
	// A starved node loses its leader now and then, and is ready again later.
	h.cluster.Wait("the node to say at length that it is ready", func() (bool, string) {
		ready, err := h.Ready(h.ctx())
		return err == nil && ready.Status == "ready" && len(ready.Checks) > 0, fmt.Sprintf("%+v, %v", ready, err)
	})
	h.cluster.Wait("the node to say briefly that it is ready", func() (bool, string) {
		r := h.raw("GET", "/readyz", "")
		return r.status == http.StatusOK && string(r.body) == `{"status":"ready"}`, string(r.body)
	})
	doc, err := h.OpenAPI(h.ctx())
	h.ok(err)
	if string(doc) != string(openAPI) {
		t.Fatal("another document is served")
	}

	plain := http.Client{Transport: &http.Transport{DisableKeepAlives: true}} // the contract has no HEAD
	for _, path := range []string{"/healthz", "/readyz"} {
		h.cluster.Wait("HEAD "+path, func() (bool, string) {
			r, err := plain.Head(h.urls[0] + path)
			return err == nil && r.StatusCode == http.StatusOK, fmt.Sprint(r, err)
		})
	}

	h.opening("opening")
	h.cluster.Wait("a seat map of no age", func() (bool, string) {
		age := h.raw("GET", "/v1/events/opening/seats", "").header.Get("Age")
		return age == "", age
	})
	live := (&display{t: t, event: "opening"}).follow(h.urls[0], "")
	h.cluster.Isolate(0)
	for live.next() {
	}
	if err := live.lines.Err(); err != nil {
		t.Errorf("the seat map is still followed at a node that is cut off: %v", err)
	}
	h.cluster.Wait("the node that is cut off to say so", func() (bool, string) {
		r := h.raw("GET", "/readyz?verbose", "")
		return r.status == http.StatusServiceUnavailable && r.header.Get("Retry-After") != "", string(r.body)
	})
	if _, err := h.Health(h.ctx()); err != nil {
		t.Fatalf("a node that is cut off lives: %v", err)
	}
	for _, path := range []string{"/v1/events/opening/seats", "/v1/events"} {
		h.cluster.Wait("a node that is cut off to say how old its answers are", func() (bool, string) {
			r := h.raw("GET", path, "")
			return r.status == http.StatusOK && r.header.Get("Age") != "", fmt.Sprint(r.status, r.header)
		})
	}
}

// checked is a node with the checks of the test.
type checked struct {
	faulty
	checks []cluster.Check
}

func (c *checked) Checks() []cluster.Check { return c.checks }

func TestWhatChecksForbid(t *testing.T) {
	n := &checked{checks: []cluster.Check{{Name: "clock", Advisory: true, Detail: "2s ahead"}}}
	h := newFaultyNode(t, Options{}, n)
	if r := h.raw("GET", "/readyz?verbose", ""); r.status != http.StatusOK ||
		!strings.Contains(string(r.body), `"ok":false,"detail":"2s ahead"`) {
		t.Errorf("%d %s", r.status, r.body)
	}
	n.checks[0] = cluster.Check{Name: cluster.CheckCaughtUp, Detail: "applied 0 of 193"}
	for _, list := range []string{"/v1/events", "/v1/charts"} { // it would be empty
		if p := h.raw("GET", list, "").problem(t); p.Code != codeNoLeader ||
			!strings.Contains(p.Detail, "applied 0 of 193") {
			t.Errorf("%s: %+v", list, p)
		}
	}
	if r := h.raw("GET", "/readyz", ""); r.status != http.StatusServiceUnavailable {
		t.Errorf("%d %s", r.status, r.body)
	}
}
