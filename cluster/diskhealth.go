package cluster

import (
	"fmt"
	"time"
)

// This file judges whether this node's disk is slow or hangs, by comparing it with the disks in the other voters'
// reports. If a majority does better without the node, it "steps aside": with a slow disk it "yields" its leaderships,
// and while a write hangs it "stalls" its replicas, so that the others go on alone. Afterwards it is "shunned" for a
// while: it gets a leadership only if no other node can take it.

// The limits by which a disk is judged.
const (
	// A write counts as hung after hangsAfter. A peer's disk counts as delayed after heldUpAfter. The difference is
	// more than the age of a peer's report. So if all disks stop together, this node sees that the others are delayed
	// before it counts its own write as hung, and does not step aside.
	hangsAfter  = 1500 * time.Millisecond
	heldUpAfter = 500 * time.Millisecond
	// A disk is slow once its usual write has taken at least slowWrite, and slowTimes as long as a peer's, for slowAfter.
	// It is healthy again below half of either limit. verySlowWrite is slow regardless of the peers.
	slowWrite     = 10 * time.Millisecond
	slowTimes     = 8
	verySlowWrite = 100 * time.Millisecond
	slowAfter     = 3 * time.Second
	// A node whose disk was slower than its peers' disks leaves leaderships to other nodes, if they can take them: for
	// shunFirst the first time, and for shunAgain after that.
	shunFirst = time.Minute
	shunAgain = 10 * time.Minute
)

// diskReport is a node's report on its disk. Older versions send no such report.
type diskReport struct {
	UsualMicros int64 `json:"usual_us,omitempty"`   // usual duration of a write; 0 = too few recent writes
	WriteMillis int64 `json:"writing_ms,omitempty"` // for how long the oldest write has been under way
	Shunned     bool  `json:"shunned,omitempty"`    // see shunFirst
}

func (r diskReport) usual() time.Duration { return time.Duration(r.UsualMicros) * time.Microsecond }

func (r diskReport) heldUp() bool {
	return r.WriteMillis >= heldUpAfter.Milliseconds() || r.usual() >= heldUpAfter
}

// diskVerdict is the assessment of this node's disk.
type diskVerdict struct {
	diskReport
	hangs   bool
	stalled bool // the disk hangs, and the other nodes can go on without this node
	slow    bool
	yields  bool          // the disk is slow, and the other nodes are faster without this node
	fastest time.Duration // usual write of the fastest peer, if that is much faster
}

// diskJudge keeps the state between checks of the disk. It measures time by counting checks: see watchHealth.
type diskJudge struct {
	last    diskVerdict
	write   uint64        // the oldest running write at the last check
	writing time.Duration // how long that write has run
	slowFor time.Duration // how long the disk has been over the limits without a break
	shunned time.Duration // remaining time without new leaderships
	lapses  int           // times that the node had to step aside
}

// look assesses the disk, once per healthInterval. write identifies the oldest running write (0 = none), and usual is
// the usual duration of a write. peers holds the reports of the other reachable voters, and majority is the number of
// voters that a decision needs.
func (j *diskJudge) look(write uint64, usual time.Duration, peers []diskReport, majority int) diskVerdict {
	j.writing += healthInterval
	if write == 0 || write != j.write {
		j.write = write
		j.writing = 0
	}
	v := diskVerdict{hangs: j.writing >= hangsAfter}
	v.UsualMicros = usual.Microseconds()
	v.WriteMillis = j.writing.Milliseconds()

	// Once a disk is slow, its time counts double. So it must fall below half of the limits to be healthy again, and
	// the verdict does not flap.
	measure := usual
	if j.last.slow {
		measure *= 2
	}

	able := 0   // peers whose disks are not delayed
	faster := 0 // peers whose disks are much faster
	for _, p := range peers {
		if p.heldUp() {
			continue
		}
		able++
		if p.usual() > 0 && measure >= max(slowWrite, slowTimes*p.usual()) {
			faster++
			if v.fastest == 0 || p.usual() < v.fastest {
				v.fastest = p.usual()
			}
		}
	}

	j.slowFor += healthInterval
	if faster == 0 && measure < verySlowWrite {
		j.slowFor = 0
	}
	v.slow = j.slowFor >= slowAfter

	// The node steps aside only if a majority does better without it. A stall lasts until the write ends.
	v.yields = v.slow && faster >= majority
	v.stalled = v.hangs && (able >= majority || j.last.stalled)

	j.shunned = max(0, j.shunned-healthInterval)
	if v.stalled || v.yields {
		if !j.last.stalled && !j.last.yields {
			j.lapses++
		}
		j.shunned = shunFirst
		if j.lapses > 1 {
			j.shunned = shunAgain
		}
	}

	v.Shunned = j.shunned > 0
	j.last = v
	return v
}

// check returns the disk's line of /readyz. A failed line makes the node unready only while its replicas are stalled.
// Otherwise it is advisory.
func (v *diskVerdict) check() Check {
	c := Check{Name: "disk", Advisory: !v.stalled}
	usual := v.usual().Round(10 * time.Microsecond)
	switch {
	case v.stalled:
		c.Detail = "a write hangs, so the other nodes go on without this node; it stops if the write hangs for 10 s"
	case v.hangs:
		c.Detail = "a write hangs, and the other nodes cannot go on without this node; it stops if the write " +
			"hangs for 10 s"
	case v.slow && v.fastest > 0:
		c.Detail = fmt.Sprintf("slow: a write takes %v, and %v on another node. Look for other load on the disk, "+
			"or replace it", usual, v.fastest.Round(10*time.Microsecond))
	case v.slow:
		c.Detail = fmt.Sprintf("slow: a write takes %v, and no other node is much faster. "+
			"Look at the storage that they share", usual)
	case usual > 0:
		c.OK = true
		c.Detail = fmt.Sprintf("a write takes %v", usual)
	default:
		c.OK = true
		c.Detail = "too few recent writes to measure"
	}
	return c
}

// judgeDisk checks this node's disk and stalls the replicas while it hangs. The balancer moves leaderships away from a
// slow disk.
func (n *Node) judgeDisk(j *diskJudge, now time.Time) {
	var peers []diskReport
	voters := 0
	for _, m := range n.members().Members {
		if m.State != MemberVoter {
			continue
		}
		voters++
		if s, reachable := n.table.of(m.Node, now); reachable {
			peers = append(peers, s.report.Disk)
		}
	}

	was := j.last
	v := j.look(n.health.meter.Oldest(), n.health.meter.Usual(now), peers, voters/2+1)
	n.health.disk.Store(&v)

	// The call is repeated while the disk hangs, since a group may be reopened meanwhile.
	if v.stalled || was.stalled {
		for _, part := range n.parts {
			part.group.SetStalled(v.stalled)
		}
	}

	if v.hangs == was.hangs && v.stalled == was.stalled && v.slow == was.slow {
		return
	}
	n.pokeAll() // the peers get a new report at once
	if c := v.check(); c.OK {
		n.log.Info("the disk is healthy again", "detail", c.Detail)
	} else {
		n.log.Warn("the disk is slow or hangs", "detail", c.Detail)
	}
}

// disk returns the newest verdict on this node's disk.
func (n *Node) disk() *diskVerdict {
	if v := n.health.disk.Load(); v != nil {
		return v
	}
	return &diskVerdict{}
}
