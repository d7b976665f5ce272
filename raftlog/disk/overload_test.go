package disk

import (
	"log/slog"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestAWriteThatWaitsForAProcessorIsNoHungDisk(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))

	m, err := newMetrics(nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	o := Options{Logger: slog.New(slog.DiscardHandler), OnFatal: func(error) {}, StallLimit: time.Millisecond}
	g := newGate(o, m)
	defer g.close()

	var isOver atomic.Bool
	var requests sync.WaitGroup
	defer requests.Wait()
	defer isOver.Store(true)
	for range 150 {
		requests.Go(func() {
			for !isOver.Load() {
				compute(time.Millisecond)
				runtime.Gosched()
			}
		})
	}

	err = g.write(opAppend, 0, func() error {
		for range 2 * stallLooks { // as after so many system calls
			runtime.Gosched()
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// compute keeps the processor busy.
func compute(d time.Duration) {
	for begun := time.Now(); time.Since(begun) < d; {
		continue
	}
}
