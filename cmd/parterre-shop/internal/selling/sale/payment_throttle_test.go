package sale

import (
	"testing"
	"time"
)

func TestTurnsFollowThePaceOfTheProvider(t *testing.T) {
	var throttle paymentThrottle
	now := time.Unix(1000, 0)
	joins := func(wasRefused bool, want time.Duration) {
		t.Helper()
		if wait := throttle.join(now, wasRefused); wait != want {
			t.Errorf("the wait is %s, want %s", wait, want)
		}
	}
	joins(false, 0)
	joins(true, time.Second)
	joins(false, 1040400*time.Microsecond)
	joins(true, 1080800*time.Microsecond)
	for i := range 200 { // an account with a higher limit
		throttle.count(now.Add(time.Duration(i) * 10 * time.Millisecond))
	}
	joins(false, 1090900*time.Microsecond)
	now = now.Add(2 * time.Second)
	joins(false, 0)
	now = now.Add(time.Minute)
	for range 50 { // the limit has fallen, or was a burst
		throttle.count(now)
	}
	joins(true, time.Second)
	joins(false, 1020200*time.Microsecond)
}

func TestNobodyJumpsTheLineWhenSettingsAreSaved(t *testing.T) {
	var former, s Sale
	now := time.Unix(1000, 0)
	first := former.throttle.join(now, true)
	s.Replace(&former)
	if wait := s.throttle.join(now, false); wait <= first {
		t.Errorf("the first buyer waits %s, and the second %s", first, wait)
	}
}
