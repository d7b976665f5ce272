package runqueue

import (
	"runtime"
	"time"
)

// maxWait is the longest wait for a processor in a process that is not overloaded.
const maxWait = 100 * time.Millisecond

// IsLong waits behind the goroutines that are ready to run, and reports whether that took long. A watchdog must then
// not count its last interval.
func IsLong() bool {
	begun := time.Now()
	runtime.Gosched()
	return time.Since(begun) > maxWait
}
