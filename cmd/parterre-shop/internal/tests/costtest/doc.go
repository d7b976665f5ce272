// Package costtest measures what an input costs, for the tests of the shop's readers.
package costtest

import (
	"runtime"
	"testing"
)

var hasRaceDetector bool

// AtMost fails a test if a function allocates more than some MiB in all. No other test may run meanwhile.
//
// The race detector empties pools and allocates by itself, so there AtMost only runs the function. make test measures.
func AtMost(t *testing.T, mebibytes uint64, what string, do func()) {
	t.Helper()
	if hasRaceDetector {
		do()
		return
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	do()
	runtime.ReadMemStats(&after)
	if used := (after.TotalAlloc - before.TotalAlloc) >> 20; used > mebibytes {
		t.Errorf("%s took %d MiB, want at most %d", what, used, mebibytes)
	}
}
