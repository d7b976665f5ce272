package httpapi

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/httpapi/internal/samples"
	"github.com/parterre/parterre/internal/testing/poll"
)

const holdWithoutPass = `{"seats":["A-2-1"]}`

// hasRefused waits until the pulse of each node has these counts from these nodes.
func (h *harness) hasRefused(event string, codes map[string]int64, nodes ...int) {
	h.t.Helper()
	var names []string
	for _, i := range nodes {
		names = append(names, h.cluster.Name(i))
	}
	for _, i := range nodes {
		_, c := newTestClient(h.t, h.urls[i:i+1])
		poll.Until(h.t, func() error {
			pulse, err := c.Pulse(h.ctx(), event, client.PulseQuery{})
			if err != nil {
				return err
			}
			got := pulse.Refused
			return poll.Expect(got != nil && maps.Equal(got.Codes, codes) && slices.Equal(got.CountedBy, names),
				"%s at node %d: %+v, want %v from %v", event, i, got, codes, names)
		})
	}
}

// The second node is served by net/http, and the others by package http1.
func TestEveryPulseCountsTheRefusalsOfAllNodes(t *testing.T) {
	h := newHarness(t, 3)
	h.withRoom("opening")
	ofAll, ofSurvivors := map[string]int64{}, map[string]int64{}
	for i := range h.urls {
		poll.For(t, "the node to know the room", func() bool {
			e, exists := h.cluster.Node(i).Event("opening")
			return exists && e.Room() != nil
		})
		_, c := newTestClient(t, h.urls[i:i+1])
		for range 100 {
			_, err := c.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-1")})
			code := client.CodeOf(err)
			if code != client.CodeOutcomeUnknown { // a busy machine may elect meanwhile, and that answer counts, too
				h.refused(err, client.CodePassRequired)
			}

			ofAll[code]++
			if i != 1 {
				ofSurvivors[code]++
			}
		}
	}
	h.hasRefused("opening", ofAll, 0, 1, 2)
	h.cluster.Kill(1)
	h.hasRefused("opening", ofSurvivors, 0, 2)
}

func TestRefusalsAreCountedOnEveryPath(t *testing.T) {
	h := newTour(t)
	h.opening("tour:bern")
	h.phase("")
	h.phase("fans")
	h.hasRefused("tour:bern", nil, 0)
	want := map[string]int64{}
	counted := func(codes ...string) {
		t.Helper()
		for _, code := range codes {
			want[code]++
		}
		h.hasRefused(tourDate, want, 0)
	}
	const event = "/v1/events/" + tourDate
	for _, c := range []struct{ path, body, code string }{
		{event + "/holds", holdWithoutPass, "pass_required"},
		{event + "/sales", `{"seats":7}`, "invalid"},
		{event + "/orders", `{`, "malformed"},
		{event + "/room/visitors", `{"buyer":7}`, "invalid"},
		{event + "/rooms/fans/visitors", `{"buyer":7}`, "invalid"},
		{event + "/room/visitors/me/enter", ``, "token_required"},
		{event + "/rooms/fans/visitors/me/enter", ``, "token_required"},
		{"/v1/groups/tour/holds", `{"events":{"bern":` + holdWithoutPass + `,"zurich":` + holdWithoutPass + `}}`, "pass_required"},
		{"/v1/groups/tour/orders", `{"holds":{"zurich":"x"},"reference":"p1"}`, "unknown_hold"},
	} {
		if p := h.raw("POST", c.path, c.body, asJSON, "Idempotency-Key: "+c.path).problem(t); p.Code != c.code {
			t.Fatalf("%s: %v", c.path, p)
		}
		counted(c.code)
	}
	h.raw("POST", event+"/holds", holdWithoutPass, asJSON, "Origin: https://other.example")
	counted("cross_origin")

	operations := []string{
		`"op":"hold","event":"tour:zurich","body":` + holdWithoutPass,
		`"op":"sale","event":"tour:zurich","body":{"seats":7}`,
		`"op":"release","event":"tour:zurich","body":{"hold":"x"}`,
	}
	h.unchecked(0).raw("POST", batchRoute, `{"operations":[{`+strings.Join(operations, "},{")+`}]}`, asJSON)
	counted("pass_required", "invalid")
	var lines strings.Builder
	for i, operation := range operations {
		fmt.Fprintf(&lines, "{\"id\":%d,%s}\n", i, operation)
	}
	h.unchecked(0).raw("POST", streamRoute, lines.String(), asLines)
	counted("pass_required", "invalid")

	h.raw("GET", event+"/holds?limit=x", "").problem(t)
	h.raw("DELETE", event+"/holds/x", "").problem(t)
	h.raw("POST", "/v1/groups/tour/holds", `{`, asJSON)
	counted()
	h.hasRefused("tour:bern", map[string]int64{"malformed": 1}, 0)

	h.handler.SetLimits(Limits{NewRate: Rate{PerSecond: 0.0001, Burst: 2}})
	twoHolds := `{"operations":[{` + operations[0] + `},{` + operations[0] + `}]}`
	h.raw("POST", batchRoute, twoHolds, asJSON)
	h.raw("POST", batchRoute, twoHolds, asJSON)
	h.raw("POST", event+"/holds", holdWithoutPass, asJSON)
	counted("pass_required", "pass_required", "rate_limited", "rate_limited", "rate_limited")
}

func TestARestartedNodeGetsTheLineFromItsPeers(t *testing.T) {
	h := newHarness(t, 3)
	h.withRoom("opening", drawnTomorrow)
	h.joins("opening", "ann")
	var second samples.Window
	sampler := h.handler.api.samples
	hasOneInLine := func() bool {
		r := sampler.Read(h.ctx(), second, "opening")
		return r != nil && r.Waiting[0] == 1 && len(r.CountedBy) == 3
	}
	poll.For(t, "a past second with the visitor", func() bool {
		second = samples.Window{From: h.cluster.Node(2).NowMillis()/1000 - 1, Step: 1, Points: 1}
		return hasOneInLine()
	})
	h.cluster.Kill(0)
	poll.For(t, "a mark of the loss", func() bool {
		return slices.ContainsFunc(sampler.Read(h.ctx(), second, "opening").Marks, func(m samples.Mark) bool {
			return m.Type == samples.MarkNodeDown && m.Node == h.cluster.Name(0)
		})
	})
	poll.For(t, "a second that was sampled without the node", func() bool {
		second.From = h.cluster.Node(2).NowMillis()/1000 - 1
		return sampler.Read(h.ctx(), second, "opening").Waiting[0] == 1
	})
	h.cluster.Restart(0)
	sampler = harnessOf(t, h.cluster, 1).handler.api.samples
	poll.For(t, "the peers' sample", hasOneInLine)
}

func TestAPipelinedHoldThatWaitsForASlotIsNoRefusal(t *testing.T) {
	h := newHarness(t, 1, func(o *Options) { o.Limits.ConcurrentRequests = 8 })
	h.withRoom("opening")
	h.hasRefused("opening", nil, 0)
	hold := requestText("POST", "/v1/events/opening/holds", holdWithoutPass)
	answered := map[string]int64{}
	for _, r := range h.pipeline(slices.Repeat([]string{hold}, 50)...) {
		answered[r.problem(t).Code]++
	}
	if counted := h.handler.api.samples.Read(h.ctx(), samples.Window{Step: 1}, "opening").Codes; !maps.Equal(counted, answered) {
		t.Errorf("counted %v, but answered %v", counted, answered)
	}
}
