package compare

import (
	"time"

	"github.com/parterre/parterre/bench/peers"
)

// System is a system under comparison.
type System struct {
	Peer peers.Peer
	Ours bool // the system under test: its failure ends the run
	// Modes are the peer's modes that the plain cells measure; nil = all modes that suit every work.
	Modes []string
	Cases []Case
	// Family names the systems that must get the same number of connections, such as two versions of one program. The
	// first member's trial decides for all. If Family is empty, the system has its own trial.
	Family string
}

// Case is a measurement besides the plain ones, of chosen seats.
type Case struct {
	Name    string // unique; what tables and aims call it
	Mode    string
	Clients int
	// Rate is the orders per second of an open loop; 0 = a closed loop. HalfOfPeak gives all systems the same rate:
	// half of the best plain cell of that mode in the first round, on the first system with such a case.
	Rate float64
	// Events are sold in turn; 0 = one after the other, as many as are needed.
	Events int
}

// HalfOfPeak is a rate.
const HalfOfPeak = -1

// Options say what a run does.
type Options struct {
	Systems []System
	Hall    peers.Hall
	Works   []Work
	Clients []int
	Rounds  int
	// Within limits the run's duration; 0 = no limit. A round is left out if, judging by the longest so far, it would
	// not end in time. The result reports that.
	Within   time.Duration
	Duration time.Duration // length of one measurement, after its warm-up
	// Thin leaves out best available and ordinary clients with more than the fewest clients, and makes trials with one
	// number of clients only.
	Thin bool
	Dir  string // a directory that unprivileged accounts may pass through
	Seed uint64
	// Progress gets a line for each measurement, Log the processes' lines; either may be nil. Log is called by many
	// goroutines.
	Progress func(line string)
	Log      func(process, line string)

	// Deprecated: use System.Cases. Special counts for each of our systems that has no cases.
	Special Special
}

// Durations that belong to a measurement.
const (
	warmUpShare = 5 // the warm-up takes the duration divided by this
	maxWarmUp   = 500 * time.Millisecond
	maxTrial    = time.Second
	// openLoopTimes is how many times longer an open loop is measured: its percentiles want many orders.
	openLoopTimes = 2
)

func (o *Options) warmUp() time.Duration { return min(o.Duration/warmUpShare, maxWarmUp) }

// minEvents and maxEvents bound how many events a measurement gets.
const (
	minEvents = 2
	maxEvents = 256
)

// events returns how many events a measurement needs so that no system sells them all.
func (o *Options) events(mode peers.Mode, duration time.Duration) int {
	total := 0
	for _, n := range parties {
		total += n
	}
	seats := float64(mode.MostPerSecond) * (duration + o.warmUp()).Seconds() * float64(total) / float64(len(parties))
	n := int(seats/(float64(o.Hall.Seats())*bestShare/100)) + 1
	return min(max(n, minEvents), maxEvents)
}
