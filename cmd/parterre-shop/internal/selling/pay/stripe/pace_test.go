package stripe

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

func TestARefusalOfStripeBeginsTheSpacing(t *testing.T) {
	var calls atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		calls.Add(1)
		w.WriteHeader(http.StatusBadRequest) // as an older account answers
		fmt.Fprint(w, `{"error": {"type": "invalid_request_error", "code": "rate_limit"}}`)
	}))
	defer server.Close()
	s, before := &Client{URL: server.URL, HTTP: server.Client()}, time.Now()
	if _, err := s.Read(t.Context(), "cs_1"); !errors.Is(err, pay.ErrBusy) || calls.Load() != 4 {
		t.Fatalf("after %d calls: %v", calls.Load(), err)
	}
	if until := s.paceOf(http.MethodGet, "/v1/checkout/sessions/cs_2").until; until.Before(before.Add(pacedFor)) {
		t.Errorf("reads are spaced until %s", until)
	}
}

func TestCallsAreSpacedAfterARefusal(t *testing.T) {
	s, now := &Client{}, time.Unix(1000, 0)
	reads := s.paceOf(http.MethodGet, "/v1/checkout/sessions/cs_1")
	waits := func(p *pace, want time.Duration) {
		t.Helper()
		if wait, found := p.turn(now); !found || wait != want {
			t.Fatalf("the wait is %s (%v), want %s", wait, found, want)
		}
	}
	waits(reads, 0)
	waits(reads, 0)
	reads.note(now, &Error{Status: http.StatusTooManyRequests})
	for wait := time.Duration(0); wait <= maxTurn; wait += new(pay.Rate).Gap() {
		waits(s.paceOf(http.MethodGet, "/v1/checkout/sessions/cs_2"), wait)
		waits(s.paceOf(http.MethodPost, "/v1/checkout/sessions"), 0)
	}
	if _, found := reads.turn(now); found {
		t.Error("any number of calls may wait")
	}
	now = now.Add(pacedFor + time.Second)
	waits(reads, 0)
	waits(reads, 0)
}
