// Package poll lets a test wait for a condition. It checks at once, and then after pauses that grow from 2 ms to
// 50 ms, for up to three minutes. A check runs in the caller's goroutine, so it may end the test with t.Fatal.
package poll

import (
	"fmt"
	"testing"
	"time"
)

type schedule struct {
	limit, firstPause, longestPause time.Duration
}

// An Option changes how long or how often a condition is checked.
type Option func(*schedule)

// Limit sets the time after which the wait fails.
func Limit(limit time.Duration) Option {
	return func(s *schedule) { s.limit = limit }
}

// Pauses sets the first pause, which doubles up to the longest.
func Pauses(first, longest time.Duration) Option {
	return func(s *schedule) { s.firstPause, s.longestPause = first, longest }
}

// Every sets a fixed pause: a long one for a check that is costly, or a short one for a state that soon passes.
func Every(pause time.Duration) Option {
	return Pauses(pause, pause)
}

// For waits until a condition holds. At the limit it ends the test, and says what it has waited for.
func For(t testing.TB, what string, holds func() bool, options ...Option) {
	t.Helper()
	if !ComesTrue(holds, options...) {
		t.Fatalf("timed out waiting for: %s", what)
	}
}

// Until waits until check returns nil. At the limit it ends the test with the last error.
func Until(t testing.TB, check func() error, options ...Option) {
	t.Helper()
	var err error
	succeeds := func() bool {
		err = check()
		return err == nil
	}
	if !ComesTrue(succeeds, options...) {
		t.Fatalf("timed out: %v", err)
	}
}

// Expect returns nil if ok is true, and otherwise the formatted error. It makes the result of a check for [Until].
func Expect(ok bool, format string, args ...any) error {
	if ok {
		return nil
	}
	return fmt.Errorf(format, args...)
}

// ComesTrue waits until a condition holds, and reports whether it did before the limit. It ends no test, so any
// goroutine may call it.
func ComesTrue(holds func() bool, options ...Option) bool {
	s := schedule{limit: 3 * time.Minute, firstPause: 2 * time.Millisecond, longestPause: 50 * time.Millisecond}
	for _, change := range options {
		change(&s)
	}
	deadline := time.Now().Add(s.limit)
	for pause := s.firstPause; !holds(); pause = min(2*pause, s.longestPause) {
		if !time.Now().Before(deadline) {
			return false
		}
		time.Sleep(pause)
	}
	return true
}
