package cluster

import (
	"fmt"
	"time"
)

// This file assesses whether this node's disk is slow or hangs, by comparing it with the disks in the other voters'
// reports. If a majority does better without the node, it "steps aside": with a slow disk it "yields" its leaderships,
// and while a write hangs it "stalls" its replicas, so that the others go on alone. Afterwards it is "shunned" for a
// while: it gets a leadership only if no other node can take it.

// The limits by which a disk is judged.
const (
	// A write counts as hung after hangsAfter. A peer's disk counts as delayed after delayedAfter. The difference is
	// more than the age of a peer's report. So if all disks stop together, this node sees that the others are delayed
	// before it counts its own write as hung, and does not step aside.
	hangsAfter   = 1500 * time.Millisecond
	delayedAfter = 500 * time.Millisecond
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

func (r diskReport) isDelayed() bool {
	return r.WriteMillis >= delayedAfter.Milliseconds() || r.usual() >= delayedAfter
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

func (v *diskVerdict) stepsAside() bool { return v.stalled || v.yields }

// diskAssessor keeps the state between checks of the disk. It measures time by counting checks: see watchHealth.
type diskAssessor struct {
	last              diskVerdict
	oldestWrite       uint64        // the oldest running write at the last check
	writingFor        time.Duration // how long that write has run
	slowFor           time.Duration // how long the disk has been over the limits without a break
	shunnedFor        time.Duration // remaining time without new leaderships
	timesSteppedAside int           // times that the node had to step aside
}

// assess assesses the disk, once per healthInterval. write identifies the oldest running write (0 = none), and usual is
// the usual duration of a write. peers holds the reports of the other reachable voters, and majority is the number of
// voters that a decision needs.
func (a *diskAssessor) assess(write uint64, usual time.Duration, peers []diskReport, majority int) diskVerdict {
	a.timeOldestWrite(write)
	v := diskVerdict{hangs: a.writingFor >= hangsAfter}
	v.UsualMicros = usual.Microseconds()
	v.WriteMillis = a.writingFor.Milliseconds()

	// Once a disk is slow, its time counts double. So it must fall below half of the limits to be healthy again, and
	// the verdict does not flap.
	measure := usual
	if a.last.slow {
		measure *= 2
	}
	others := compareDisks(measure, peers)
	v.fastest = others.fastest

	a.slowFor += healthInterval
	if others.muchFaster == 0 && measure < verySlowWrite {
		a.slowFor = 0
	}
	v.slow = a.slowFor >= slowAfter

	// The node steps aside only if a majority does better without it. A stall lasts until the write ends.
	v.yields = v.slow && others.muchFaster >= majority
	v.stalled = v.hangs && (others.working >= majority || a.last.stalled)

	a.updateShunning(&v)
	v.Shunned = a.shunnedFor > 0
	a.last = v
	return v
}

// timeOldestWrite counts for how long the same write has been the oldest that is running.
func (a *diskAssessor) timeOldestWrite(write uint64) {
	a.writingFor += healthInterval
	if write == 0 || write != a.oldestWrite {
		a.oldestWrite = write
		a.writingFor = 0
	}
}

// updateShunning counts down the time without new leaderships, which starts again while the node steps aside.
func (a *diskAssessor) updateShunning(v *diskVerdict) {
	if !v.stepsAside() {
		a.shunnedFor = max(0, a.shunnedFor-healthInterval)
		return
	}

	if !a.last.stepsAside() {
		a.timesSteppedAside++
	}
	a.shunnedFor = shunFirst
	if a.timesSteppedAside > 1 {
		a.shunnedFor = shunAgain
	}
}

// peerDisks says how the peers' disks compare with this node's disk.
type peerDisks struct {
	working    int           // peers whose disks are not delayed
	muchFaster int           // those of them whose disks are much faster
	fastest    time.Duration // the shortest usual write among the much faster disks; 0 = there is none
}

// compareDisks compares the peers' disks with a disk whose write takes own.
func compareDisks(own time.Duration, peers []diskReport) (others peerDisks) {
	for _, p := range peers {
		if p.isDelayed() {
			continue
		}
		others.working++

		if p.usual() > 0 && own >= max(slowWrite, slowTimes*p.usual()) {
			others.muchFaster++
			if others.fastest == 0 || p.usual() < others.fastest {
				others.fastest = p.usual()
			}
		}
	}
	return others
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

// assessDisk checks this node's disk and stalls the replicas while it hangs. The balancer moves leaderships away from a
// slow disk.
func (n *Node) assessDisk(assessor *diskAssessor, now time.Time) {
	var peers []diskReport
	voters := 0
	for _, m := range n.members().Members {
		if m.State != MemberVoter {
			continue
		}
		voters++
		if state, reachable := n.peerTable.lookup(m.Node, now); reachable {
			peers = append(peers, state.report.Disk)
		}
	}

	previous := assessor.last
	v := assessor.assess(n.health.meter.Oldest(), n.health.meter.Usual(now), peers, voters/2+1)
	n.health.disk.Store(&v)

	// The call is repeated while the disk hangs, since a group may be reopened meanwhile.
	if v.stalled || previous.stalled {
		for _, part := range n.parts {
			part.group.SetStalled(v.stalled)
		}
	}

	if v.hangs == previous.hangs && v.stalled == previous.stalled && v.slow == previous.slow {
		return
	}
	n.gossipNow() // the peers get a new report at once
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
