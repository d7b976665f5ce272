package cluster

import (
	"testing"
	"time"
)

func writing(usual ...time.Duration) (peers []diskReport) {
	for _, d := range usual {
		peers = append(peers, diskReport{UsualMicros: d.Microseconds()})
	}
	return peers
}

// lookFor runs the assessor for a duration on a disk of a cluster of three.
func (j *diskAssessor) lookFor(d time.Duration, write uint64, usual time.Duration, peers []diskReport) diskVerdict {
	for range d / healthInterval {
		j.assess(write, usual, peers, 2)
	}
	return j.last
}

func TestADiskIsJudgedByTheOthers(t *testing.T) {
	const ms = time.Millisecond
	heldUp := diskReport{UsualMicros: 500, WriteMillis: 750}
	for name, c := range map[string]struct {
		write                 uint64
		usual                 time.Duration
		peers                 []diskReport
		slow, yields, stalled bool
	}{
		"alike":                        {usual: ms, peers: writing(ms, ms)},
		"slower, and still fast":       {usual: 3 * ms, peers: writing(ms/10, ms/10)},
		"a hundredth of the speed":     {usual: 20 * ms, peers: writing(ms/5, ms/5), slow: true, yields: true},
		"all are spinning disks":       {usual: 20 * ms, peers: writing(12*ms, 15*ms)},
		"all are very slow":            {usual: 200 * ms, peers: writing(150*ms, 90*ms), slow: true},
		"a majority is slow":           {usual: 50 * ms, peers: writing(ms, 40*ms), slow: true},
		"slow, and needed":             {usual: 50 * ms, peers: writing(ms), slow: true},
		"the peers tell nothing":       {usual: 50 * ms, peers: writing(0, 0)},
		"hangs":                        {write: 7, usual: ms, peers: writing(ms, 0), stalled: true},
		"hangs, and is needed":         {write: 7, usual: ms, peers: writing(ms)},
		"all hang":                     {write: 7, usual: ms, peers: []diskReport{heldUp, heldUp}},
		"all take seconds for a write": {write: 7, usual: 2000 * ms, peers: writing(2000*ms, 2000*ms), slow: true},
	} {
		var j diskAssessor
		if v := j.lookFor(time.Second, c.write, c.usual, c.peers); !v.check().OK {
			t.Errorf("%s: after a second: %+v", name, v)
		}
		v := j.lookFor(5*time.Second, c.write, c.usual, c.peers)
		if v.slow != c.slow || v.yields != c.yields || v.stalled != c.stalled || v.Shunned != (c.yields || c.stalled) {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func TestANodeWhoseDiskWasSlowGetsNoLeadershipBackAtOnce(t *testing.T) {
	var j diskAssessor
	peers := writing(time.Millisecond, time.Millisecond)
	for _, shun := range []time.Duration{shunFirst, shunAgain} {
		j.lookFor(slowAfter, 0, slowWrite, peers)
		if v := j.lookFor(time.Second, 0, slowWrite*3/4, peers); !v.slow {
			t.Fatalf("well again just below the limit: %+v", v)
		}
		if v := j.lookFor(shun-time.Second, 0, time.Millisecond, peers); v.slow || !v.Shunned {
			t.Fatalf("within %v: %+v", shun, v)
		}
		if v := j.lookFor(time.Second, 0, time.Millisecond, peers); v.Shunned {
			t.Fatalf("after %v: %+v", shun, v)
		}
	}
}
