package gcpace

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// Headroom is the minimum allocation between two garbage collections. By default Go collects when the heap has
// doubled, so a program with a heap of a few megabytes would collect many times a second under load. The headroom
// costs about this much memory, and a larger heap keeps Go's default pace. More headroom does not help: touching
// fresh memory costs more than reusing collected memory.
const Headroom = 64 << 20

const minGCPercent, maxGCPercent = 100, 2_000

// gcPercent returns the GOGC value that triggers a collection after the headroom or after the live heap has doubled,
// whichever is later.
func gcPercent(live, headroom uint64) int {
	return int(min(max(100*headroom/max(live, 1), minGCPercent), maxGCPercent))
}

// Start adjusts the pace to the live heap after each collection, until stop is called. It does nothing if GOGC is set.
func Start() (stop func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	before := debug.SetGCPercent(gcPercent(liveHeap(), Headroom))
	ended := make(chan struct{})
	followGC(ended)
	return func() {
		close(ended)
		debug.SetGCPercent(before)
	}
}

// followGC adjusts the pace after the next collection, which it detects by the cleanup of a dead object.
func followGC(ended <-chan struct{}) {
	type sentinel struct{ _ [16]byte }
	runtime.AddCleanup(&sentinel{}, func(struct{}) {
		select {
		case <-ended:
		default:
			debug.SetGCPercent(gcPercent(liveHeap(), Headroom))
			followGC(ended)
		}
	}, struct{}{})
}

// liveHeap returns the bytes that the last collection found alive.
func liveHeap() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}
