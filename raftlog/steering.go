package raftlog

import (
	"math/bits"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/waitroom"
)

// This file steers waiting rooms: the leader's measurements decide how fast shoppers are admitted, so that a room slows
// down before the shop is overloaded. The rule is additive increase, multiplicative decrease (Chiu and Jain, "Analysis
// of the increase and decrease algorithms for congestion avoidance", 1989). The expiry tick (expiry.go) submits the
// commands.

const (
	steerTicks      = 5     // expiry ticks between adjustments: half a second
	maxSteeredRooms = 256   // rooms per adjustment
	fullRate        = 1_000 // thousandths
	minRate         = 50    // thousandths: steering never stops a room
	rateUp          = 50    // thousandths, added when the cluster keeps up
	rateDown        = 700   // thousandths, multiplied when it does not
	// The cluster counts as overloaded when more than 1/fullQueue of the proposer's queue is used, however fast entries
	// are.
	fullQueue = 4
)

// steerer sends the rooms of a partition the share of their rate that the cluster can sustain.
type steerer struct {
	machine  *actors.Partition
	proposer *proposer
	ticks    int
}

// append adds a command for each room whose share changes, at every steerTicks-th call.
func (s *steerer) append(commands []command.Command) []command.Command {
	s.ticks++
	if s.ticks%steerTicks != 0 {
		return commands
	}

	p99 := s.proposer.latencies.p99()
	isQueueLong := s.proposer.depth() > s.proposer.maxQueued/fullQueue

	// A room's Pressure is its current share, in thousandths of its rate, so a higher Pressure lets more visitors in.
	// Its Target is the 99th percentile of the time to commit that it aims for.
	for _, room := range s.machine.SteeredRooms(maxSteeredRooms) {
		next := min(room.Pressure+rateUp, fullRate)
		if isQueueLong || p99 > room.Target {
			next = max(room.Pressure*rateDown/1_000, minRate)
		}
		if next != room.Pressure {
			commands = append(commands, command.Command{
				Kind: command.KindRoom, Event: room.Event,
				Room: &waitroom.Request{Op: waitroom.OpTick, Room: room.Room, Pressure: next},
			})
		}
	}
	return commands
}

// latencies is a histogram of entry latencies since the last reading, in microseconds. It has two buckets for each
// doubling, which are called half octaves.
type latencies struct {
	counts [2 * 32]atomic.Uint32
}

func (l *latencies) observe(took time.Duration) {
	l.counts[halfOctave(uint64(max(took.Microseconds(), 1)))].Add(1)
}

// halfOctave returns the bucket of v: twice its binary logarithm, plus one if its second highest bit is set.
func halfOctave(v uint64) int {
	octave := min(bits.Len64(v)-1, 31) // the position of the highest bit
	isUpperHalf := octave > 0 && (v>>(octave-1))&1 == 1
	if isUpperHalf {
		return 2*octave + 1
	}
	return 2 * octave
}

// p99 returns an upper bound of the 99th percentile, or 0 without samples, and resets the histogram.
func (l *latencies) p99() time.Duration {
	var counts [len(l.counts)]uint32
	total := uint64(0)
	for i := range l.counts {
		counts[i] = l.counts[i].Swap(0)
		total += uint64(counts[i])
	}
	if total == 0 {
		return 0
	}

	// Walk down from the slowest bucket, until more than a hundredth of the samples are passed.
	above := total / 100
	for i := len(counts) - 1; i >= 0; i-- {
		n := uint64(counts[i])
		if n > above {
			return upperMicros(i)
		}
		above -= n
	}
	return 0
}

// upperMicros returns the upper bound of a half octave.
func upperMicros(i int) time.Duration {
	low := uint64(1) << (i / 2) // bucket i is a half of the octave from low to 2*low
	if i%2 == 0 {
		return time.Duration(low+low/2) * time.Microsecond
	}
	return time.Duration(2*low) * time.Microsecond
}
