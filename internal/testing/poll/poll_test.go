package poll

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// recorder is a test that notes its failure.
type recorder struct {
	testing.TB
	failure string
}

func (r *recorder) Fatalf(format string, args ...any) { r.failure = fmt.Sprintf(format, args...) }

func TestChecksBeginAtOnceAndBackOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		want := []int64{0, 2, 6, 14, 30, 62, 112, 162}
		var got []int64
		For(t, "all checks", func() bool {
			got = append(got, time.Since(began).Milliseconds())
			return len(got) == len(want)
		})
		if !slices.Equal(got, want) || time.Since(began) != 162*time.Millisecond {
			t.Errorf("checks after %v ms and the end after %s, want %v", got, time.Since(began), want)
		}
	})
}

func TestForFailsAfterThreeMinutesWithItsDescription(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		r := &recorder{TB: t}
		For(r, "a leader", func() bool { return false })
		took := time.Since(began).Truncate(time.Second)
		if r.failure != "timed out waiting for: a leader" || took != 3*time.Minute {
			t.Errorf("%q after %s", r.failure, took)
		}
	})
}

func TestUntilSucceedsUpToItsLimitAndThenFailsWithTheLastError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for needed, want := range map[int]string{1: "", 4: "", 5: "timed out: try 4"} {
			r := &recorder{TB: t}
			tries := 0
			Until(r, func() error {
				tries++
				return Expect(tries == needed, "try %d", tries)
			}, Limit(3*time.Second), Every(time.Second))
			if r.failure != want {
				t.Errorf("with %d tries needed: %q, want %q", needed, r.failure, want)
			}
		}
	})
}
