package years

import (
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
)

const comparedDays = 70

// serial hides a test's method Parallel, which a second cluster would call again.
type serial struct{ testing.TB }

// compareSpeed logs the time for a command in an old chain, and in a chain that is youngWeeks old. A machine's speed
// changes by a third within minutes, so the two chains live their days in turns, each on its voter alone.
func compareSpeed(old *chain, youngWeeks int) {
	_, err := old.Node(voter).RemoveMember(old.t.Context(), old.Name(gateway))
	old.must(err)
	old.Kill(gateway)
	young := openChain(startVoter(serial{old.t}, feature.Newest), old.habits)
	young.liveWeeks(youngWeeks)
	oldWeeks := old.today / 7

	var micros, ratios []float64
	for range comparedDays {
		oldMicros, youngMicros := old.timeADay(), young.timeADay()
		micros, ratios = append(micros, oldMicros), append(ratios, oldMicros/youngMicros)
	}
	slices.Sort(micros)
	slices.Sort(ratios)
	old.t.Logf("after week %d a command takes %.1f µs: %.2f times as long as after week %d (quartiles %.2f and %.2f)",
		oldWeeks, micros[comparedDays/2], ratios[comparedDays/2], youngWeeks,
		ratios[comparedDays/4], ratios[comparedDays*3/4])
}

// timeADay lives a day, and returns the microseconds of processor time for a command.
func (c *chain) timeADay() float64 {
	before, decided := c.processorTime(), c.decided
	c.liveADay()
	return float64((c.processorTime() - before).Microseconds()) / float64(c.decided-decided)
}

func (c *chain) processorTime() time.Duration {
	var used syscall.Rusage
	c.must(syscall.Getrusage(syscall.RUSAGE_SELF, &used))
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}
