package httpapi

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

func TestLimitsChangeWhileANodeServes(t *testing.T) {
	api := New(Options{Node: &faulty{submit: func(_ context.Context, c *command.Command) (*command.Result, error) {
		return &command.Result{Answer: seatmap.Answer{ID: c.Request.ID, State: seatmap.HoldHeld, Created: true}}, nil
	}}})
	hold := func() int {
		w := httptest.NewRecorder()
		r := httptest.NewRequest(http.MethodPost, "/v1/events/e/holds", strings.NewReader(`{"seats":["A"]}`))
		r.Header.Set("Content-Type", "application/json")
		api.ServeHTTP(w, r)
		return w.Code
	}
	limited := Limits{NewRate: Rate{PerSecond: 0.001, Burst: 1}}
	for _, step := range []struct {
		limits Limits
		second int
	}{{limited, http.StatusTooManyRequests}, {Limits{}, http.StatusCreated}, {limited, http.StatusTooManyRequests}} {
		api.SetLimits(step.limits)
		if first, second := hold(), hold(); first != http.StatusCreated || second != step.second {
			t.Errorf("%+v: %d and %d, want 201 and %d", step.limits.NewRate, first, second, step.second)
		}
	}
	limited.ConcurrentRequests = 100
	api.SetLimits(limited)
	if hold() != http.StatusTooManyRequests {
		t.Error("a client may begin anew since another limit has changed")
	}
}

// To close the connection would keep curl from reading the reason.
func TestABodyThatIsTooLongLeavesAnHTTP2ConnectionOpen(t *testing.T) {
	h := newFaultyNode(t, Options{Limits: Limits{ChartBytes: 10}}, &faulty{})
	transport := &http.Transport{Protocols: new(http.Protocols)}
	transport.Protocols.SetUnencryptedHTTP2(true)
	defer transport.CloseIdleConnections()
	opened := 0
	ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{GotConn: func(c httptrace.GotConnInfo) {
		if !c.Reused {
			opened++
		}
	}})
	for range 10 {
		body := strings.NewReader("longer than ten")
		r, err := http.NewRequestWithContext(ctx, http.MethodPut, h.urls[0]+"/v1/charts/hall", body)
		h.ok(err)
		r.Header.Set("Content-Type", mediaJSON)
		answer, err := transport.RoundTrip(r)
		h.ok(err)
		text, err := io.ReadAll(answer.Body)
		if err != nil || answer.ProtoMajor != 2 || !strings.Contains(string(text), codeTooLarge) {
			t.Errorf("%s %s: %v", answer.Proto, text, err)
		}
	}
	if opened != 1 {
		t.Errorf("%d connections for ten requests", opened)
	}
}
