// Package costtest measures what an input costs, for the tests of the shop's readers.
package costtest

import (
	"runtime"
	"testing"
)

// AtMost fails a test if a function allocates more than some MiB in all. No other test may run meanwhile.
func AtMost(t *testing.T, mebibytes uint64, what string, do func()) {
	t.Helper()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	do()
	runtime.ReadMemStats(&after)
	if used := (after.TotalAlloc - before.TotalAlloc) >> 20; used > mebibytes {
		t.Errorf("%s took %d MiB, want at most %d", what, used, mebibytes)
	}
}
