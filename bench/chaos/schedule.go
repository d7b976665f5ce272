package chaos

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// Fault is one fault of a schedule. Its target is chosen when it is due, since leaders are not known in advance.
type Fault struct {
	Kind Kind
	At   time.Duration // since the round's start
	For  time.Duration // its duration; for a kill, how long the node stays down
	// Partition is the partition whose leader or follower is meant, and Pick chooses among several nodes.
	Partition uint32
	Pick      uint32
	// Strength is the fault's intensity, 0 to 999: how slow, how far off, after how many bytes.
	Strength int

	turn turn // position in the queue for nodes, once the fault is due
}

func (f Fault) String() string {
	return fmt.Sprintf("%s at %s for %s (partition %d, pick %d, strength %d)", f.Kind, f.At, f.For, f.Partition, f.Pick,
		f.Strength)
}

// Round is a stretch of faults that begins and ends with a healthy cluster.
type Round struct {
	Number int
	// Alone is set if no two faults of the round are planned to overlap.
	Alone  bool
	Faults []Fault
}

func (r Round) String() string {
	var b strings.Builder
	direction := "together"
	if r.Alone {
		direction = "alone"
	}
	fmt.Fprintf(&b, "round %d, %s", r.Number, direction)
	for _, f := range r.Faults {
		fmt.Fprintf(&b, "\n  %s", f)
	}
	return b.String()
}

// Schedule makes the rounds of a run. Equal schedules make equal rounds, on every machine.
type Schedule struct {
	Seed       uint64
	Kinds      []Kind
	Partitions uint32
	// Length is roughly the time within which a round's faults begin; 0 = roundLength.
	Length time.Duration
	// Gap is the mean time between two faults that may overlap; 0 = togetherGap.
	Gap time.Duration
	// Alone is how many of 100 rounds have one fault at a time; 0 = aloneShare.
	Alone int
}

// How rounds are made.
const (
	roundLength  = 12 * time.Second
	aloneShare   = 40 // percentage of rounds with one fault at a time
	aloneGap     = 600 * time.Millisecond
	togetherGap  = 700 * time.Millisecond
	maxRoundPlan = 64 // faults in a round
)

// Round makes a round; rounds of one schedule do not depend on each other.
func (s Schedule) Round(number int) Round {
	random := rand.New(rand.NewPCG(s.Seed, uint64(number)))
	length, gap := cmp.Or(s.Length, roundLength), cmp.Or(s.Gap, togetherGap)
	r := Round{Number: number, Alone: random.IntN(100) < cmp.Or(s.Alone, aloneShare)}
	var deck []Kind
	for at := 200 * time.Millisecond; at < length && len(r.Faults) < maxRoundPlan; {
		if len(deck) == 0 { // every kind once before any comes twice: counts of kinds stay close
			deck = slices.Clone(s.Kinds)
			random.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
		}
		f := Fault{
			Kind: deck[0], At: at.Round(time.Millisecond),
			Partition: random.Uint32N(max(1, s.Partitions)), Pick: random.Uint32(), Strength: random.IntN(1000),
		}
		deck = deck[1:]
		f.For = duration(f.Kind, random)
		r.Faults = append(r.Faults, f)
		if r.Alone {
			at += f.For + aloneGap
		} else {
			at += time.Duration(random.ExpFloat64() * float64(gap))
		}
	}
	return r
}

// duration draws the duration of a fault: mostly short, seldom long.
func duration(k Kind, random *rand.Rand) time.Duration {
	minDuration, maxDuration := 100*time.Millisecond, 2*time.Second
	switch k {
	case KillLeader, KillFollower, KillMajority, KillAll, DiskEIO, DiskEIOFsync, DiskFull, DiskLose, PowerLeader, PowerAll:
		minDuration, maxDuration = 0, 800*time.Millisecond
	case StopLeader, StopFollower, StopMajority:
		maxDuration = 1500 * time.Millisecond
		if random.IntN(12) == 0 {
			minDuration, maxDuration = 2*time.Second, 18*time.Second // some last longer than a disk may hang
		}
	case DiskSlow, ClockStep:
		if random.IntN(4) == 0 {
			minDuration, maxDuration = 2*time.Second, 8*time.Second // long enough for the leadership to move
		}
	case ClientBreak:
		if random.IntN(4) == 0 {
			minDuration, maxDuration = 5*time.Second, 8*time.Second // longer than a node waits for a header
		}
	case Transfer, Snapshot, TermOne, TermRolling, DiskHang, MemberExtra:
		return 0 // no fixed duration
	case MemberReplace:
		minDuration, maxDuration = 0, time.Second // until the repair begins
	case NetIsolate, NetSilent, NetDeaf, NetPair, NetSplit:
		if random.IntN(10) == 0 {
			minDuration, maxDuration = 2*time.Second, 6*time.Second
		}
	}
	return (minDuration + time.Duration(random.Int64N(int64(maxDuration-minDuration)+1))).Round(time.Millisecond)
}
