//go:build unix

package replay

import (
	"fmt"
	"runtime"
	"syscall"
	"testing"
	"time"
)

// processorTime returns the processor time that this process has used.
func processorTime(tb testing.TB) time.Duration {
	tb.Helper()
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		tb.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// BenchmarkOneCore measures how much one processor replays, including history and histograms. A responder on the same
// processor costs a read and a write per request. Requests per second of processor time do not depend on other load on
// the machine.
func BenchmarkOneCore(b *testing.B) {
	for _, connections := range []int{64, 512} {
		b.Run(fmt.Sprintf("connections=%d", connections), func(b *testing.B) {
			defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // b.Run sets it anew for each case
			shop := newShop(b, granted)
			stage := hallStage(b, 8, 1)
			before := processorTime(b)
			b.ReportAllocs()
			b.ResetTimer()
			result, err := Play(b.Context(), Options{
				Stage: stage, Source: &repeating{count: uint64(b.N)}, Endpoints: []string{shop.addr()}, Speed: Max,
				Connections: connections,
			})
			if err != nil {
				b.Fatal(err)
			}
			if got := result.Pressure.Accepted; got != int64(b.N) {
				b.Fatalf("%d of %d were accepted", got, b.N)
			}
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "requests/s")
			b.ReportMetric(float64(b.N)/(processorTime(b)-before).Seconds(), "requests/cpu-s")
		})
	}
}
