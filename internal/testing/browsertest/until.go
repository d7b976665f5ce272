package browsertest

import (
	"testing"
	"time"

	"github.com/parterre/parterre/internal/testing/poll"
)

const (
	patience   = 3 * time.Minute
	firstPause = 10 * time.Millisecond
	maxPause   = 150 * time.Millisecond
)

// Until waits for a condition, and fails with its last state if it never holds. Each look at a page costs processor
// time in three processes, so the pauses grow.
func Until(t testing.TB, what string, done func() (ok bool, state string)) {
	t.Helper()
	poll.Until(t, func() error {
		ok, state := done()
		return poll.Expect(ok, "waiting for %s: %s", what, state)
	}, poll.Pauses(firstPause, maxPause))
}
