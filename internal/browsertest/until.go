package browsertest

import (
	"testing"
	"time"
)

const (
	patience     = 3 * time.Minute
	firstPause   = 10 * time.Millisecond
	longestPause = 150 * time.Millisecond
)

// Until waits for a condition, and fails with its last state if it never holds. Each look at a page costs processor
// time in three processes, so the pauses grow.
func Until(t testing.TB, what string, done func() (ok bool, state string)) {
	t.Helper()
	end := time.Now().Add(patience)
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		ok, state := done()
		if ok {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("timed out waiting for %s: %s", what, state)
		}
		time.Sleep(pause)
	}
}
