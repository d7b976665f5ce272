package gcpace

import (
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/parterre/parterre/internal/testing/poll"
)

func TestTheGarbageCollectorsPaceLeavesHeadroom(t *testing.T) {
	const mib = 1 << 20
	for _, c := range []struct {
		live uint64
		want int
	}{
		{0, maxGCPercent},
		{mib, maxGCPercent},
		{64 * mib, 400},
		{256 * mib, 100},
		{4096 * mib, minGCPercent},
	} {
		if got := gcPercent(c.live, 256*mib); got != c.want {
			t.Errorf("%d MiB live: %d, want %d", c.live/mib, got, c.want)
		}
	}
}

func TestThePaceFollowsTheLiveHeap(t *testing.T) {
	t.Setenv("GOGC", "")
	runtime.GC() // with -count, the last collection saw the ballast of the run before
	defer Start()()
	pace := func() int {
		p := debug.SetGCPercent(100)
		debug.SetGCPercent(p)
		return p
	}
	if got := pace(); got <= 400 {
		t.Errorf("%d %% with a small heap", got)
	}
	ballast := make([]byte, 48<<20)
	poll.Until(t, func() error {
		runtime.GC()
		return poll.Expect(pace() <= 140, "%d %% with %d MiB live", pace(), len(ballast)>>20)
	})
	runtime.KeepAlive(ballast)
}

func TestAnOperatorsGOGCIsKept(t *testing.T) {
	t.Setenv("GOGC", "80")
	before := debug.SetGCPercent(80)
	defer debug.SetGCPercent(before)
	defer Start()()
	if got := debug.SetGCPercent(80); got != 80 {
		t.Errorf("got %d", got)
	}
}
