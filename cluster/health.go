package cluster

import (
	"cmp"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/raftlog/archive"
	"github.com/parterre/parterre/raftlog/disk"
)

// This file has the loop in which a node checks its own health: whether its disk is slow, whether the archive keeps up,
// and whether the process was paused, as in a frozen virtual machine. The results appear in /readyz and as warnings of
// `parterre status`. An "advisory" check is shown there, but does not make the node unready.

const (
	healthInterval = 250 * time.Millisecond
	// pausedAfter is how late a check must be for the process to count as paused.
	pausedAfter = 2 * time.Second
	// resumedFor is how long after a pause the node may still read requests that were sent before or during it.
	resumedFor = time.Second
	// archivePatience is how long the archive may make no progress before it counts as stuck. If twice the archive's
	// interval is longer, that applies instead.
	archivePatience = 10 * time.Second
)

// health is what a node knows of its own disk and archive, and of pauses.
type health struct {
	meter          disk.Meter
	disk           atomic.Pointer[diskVerdict]
	archive        atomic.Pointer[string]    // why the archive is stuck; nil = it is not
	nearLimits     atomic.Pointer[[]Warning] // the lasting limits that are nearly reached
	lostRedundancy atomic.Pointer[[]Warning] // the voters that lag, or cannot reach each other
	undialledPeers atomic.Pointer[[]Warning] // the peers that only old connections reach
	rounds         atomic.Int64              // how many rounds watchHealth has made
	lastRoundAt    atomic.Pointer[time.Time] // the time of its last round
	resumedAt      atomic.Pointer[time.Time] // the time of its first round after the last pause
}

// watchHealth checks disk and archive four times a second. It measures time by counting checks, so that a pause of the
// process, however long, counts as one check and is not mistaken for a fault.
func (n *Node) watchHealth() {
	var assessor diskAssessor
	waits := make([]archiveWait, len(n.parts))

	last := time.Now()
	for sleep(n.ctx, healthInterval) {
		now := time.Now()
		if late := now.Sub(last) - healthInterval; late >= pausedAfter {
			n.health.resumedAt.Store(&now)
			n.metrics.paused.Add(late.Seconds())
			n.log.Warn("this node was paused, or got no processor time; it is running again",
				"for", late.Round(healthInterval).String())
		}

		last = now
		n.health.lastRoundAt.Store(&now)
		n.health.rounds.Add(1)

		n.assessDisk(&assessor, now)
		n.assessArchive(waits)
	}
}

// JustResumed reports whether the process was paused until a moment ago. If so, a request that the node reads now may
// be stale: its sender may have switched to another node long ago.
func (n *Node) JustResumed() bool {
	// The process was paused, but watchHealth has not run since, and so has not noticed. On a closing node that loop
	// has ended, so its silence proves no pause.
	if last := n.health.lastRoundAt.Load(); last != nil && time.Since(*last) >= healthInterval+pausedAfter {
		return !n.closing()
	}
	resumed := n.health.resumedAt.Load()
	return resumed != nil && time.Since(*resumed) < resumedFor
}

// timeAwake returns for how long this node has run, without its pauses.
func (n *Node) timeAwake() time.Duration {
	return time.Duration(n.health.rounds.Load()) * healthInterval
}

// archiveWait records how long a partition's archive has been stuck at one entry while later entries waited.
type archiveWait struct {
	archived uint64
	waited   time.Duration
}

// assessArchive records the partitions that this node leads and whose archive is stuck.
func (n *Node) assessArchive(waits []archiveWait) {
	if n.cfg.Archive.Store == nil {
		return
	}

	interval := cmp.Or(n.cfg.Archive.Interval, archive.DefaultInterval)
	patience := max(cmp.Or(n.cfg.Limits.archivePatience, archivePatience), 2*interval)

	var stuck []string
	var longest time.Duration
	for i, part := range n.parts {
		w := &waits[i]
		w.waited += healthInterval
		archived := part.group.Archived()
		advanced := archived != w.archived
		// The wait starts again if the archive has advanced, if it has all entries, or if another node is to upload
		// them.
		if advanced || archived >= part.machine.AppliedIndex() || !leads(part.group.Leadership()) {
			*w = archiveWait{archived: archived}
		}
		if w.waited >= patience {
			stuck = append(stuck, fmt.Sprint(part.id))
			longest = max(longest, w.waited)
		}
	}

	if stuck == nil {
		n.health.archive.Store(nil)
		return
	}
	text := fmt.Sprintf("nothing was archived for %v (partitions: %s), so the newest orders have no backup. "+
		"The node's log says why", longest.Truncate(time.Second), strings.Join(stuck, ", "))
	n.health.archive.Store(&text)
}

// healthChecks returns the lines of /readyz about the disk, and about the archive if there is one.
func (n *Node) healthChecks() []Check {
	checks := []Check{n.disk().check()}
	if stuck := n.health.archive.Load(); stuck != nil {
		return append(checks, Check{Name: "archive", Advisory: true, Detail: *stuck})
	}
	if n.cfg.Archive.Store != nil {
		checks = append(checks, Check{Name: "archive", OK: true, Advisory: true, Detail: "this node's uploads work"})
	}
	return checks
}

// warnings returns the health checks that fail, for the peers and for Status.
func (n *Node) warnings() (all []Warning) {
	for _, c := range n.healthChecks() {
		if !c.OK {
			all = append(all, Warning{Node: n.meta.Node, Check: c.Name, Detail: c.Detail})
		}
	}
	return all
}
