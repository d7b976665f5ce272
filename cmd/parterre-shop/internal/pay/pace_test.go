package pay

import (
	"net/http"
	"testing"
	"time"
)

func TestCallsAreSpacedAfterARefusal(t *testing.T) {
	s, now := &Stripe{}, time.Unix(1000, 0)
	reads := s.paceOf(http.MethodGet, "/v1/checkout/sessions/cs_1")
	waits := func(p *pace, want time.Duration) {
		t.Helper()
		if wait, found := p.turn(now); !found || wait != want {
			t.Fatalf("the wait is %s (%v), want %s", wait, found, want)
		}
	}
	waits(reads, 0)
	waits(reads, 0)
	reads.note(now, &StripeError{Status: http.StatusTooManyRequests})
	for wait := time.Duration(0); wait <= longestTurn; wait += paddedSecond / usualLimit {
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
