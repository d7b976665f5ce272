package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/raftlog/archive"
)

// The history of starts (starts.go) misses a disk that was rolled back to a moment of the node's last run. This file
// compares each log with two witnesses before its group can vote: the running members, which know what this node has
// applied, and the archive, which has only committed entries.

// maxArchiveWait bounds how long a start reads the archive, for all partitions together. A share that answers may still
// need minutes to list a month's log.
const maxArchiveWait = 10 * time.Second

// witnesses has the evidence with which one start checks the logs.
type witnesses struct {
	// applied has, for each member that answered, what this node had applied in each partition; see hello.Applied.
	applied map[string][]uint64
	// archiveFails keeps a failing archive from delaying the start once for each partition.
	archiveFails bool
	archiveWait  time.Duration // how long this start has waited for the archive
}

// checkLog refuses a partition's log if that is known to be an older copy. See raftlog.Config.CheckLog.
func (n *Node) checkLog(part *partition, w *witnesses, last uint64, stamped *raft.Log) error {
	// An applied entry was fsynced on this node, and is never dropped.
	for member, applied := range w.applied {
		if int(part.id) < len(applied) && applied[part.id] > last {
			return n.dataDir.starts.markOlder(fmt.Sprintf(
				"%s remembers that node %s had entry %d of partition %d, but this folder ends at entry %d",
				member, n.meta.Node, applied[part.id], part.id, last))
		}
	}

	if n.cfg.Archive.Store == nil || stamped == nil || w.archiveFails || n.state().mayStartEmpty() {
		return nil
	}

	began := time.Now()
	ctx, cancel := context.WithTimeout(n.ctx, maxArchiveWait-w.archiveWait)
	defer cancel()
	end, err := archive.Continues(ctx, n.cfg.Archive.Store, n.meta.Cluster, part.id, last, stamped)
	w.archiveWait += time.Since(began)
	if err != nil { // sales must not depend on the archive
		w.archiveFails = true
		n.log.Warn("the node starts without comparing its log with the archive: if the disks of all nodes were reset to "+
			"an older state, a seat could be sold twice, so stop the nodes and "+restoreRemedy, "error", err)
		return nil
	}

	// With other voters, a log that is behind the archive is normal after a stop.
	if end == 0 || n.hasOtherVoters() {
		part.archivedAtStart = end
		return nil
	}
	return &StartError{
		Problem: fmt.Sprintf("the data folder %s is an older copy: partition %d ends at entry %d, but its archive goes on "+
			"to entry %d", n.dataDir.dir, part.id, last, end),
		Remedy: "It has forgotten orders, and a seat could be sold twice. Start the node from its newest folder; if that " +
			"is lost, " + restoreRemedy,
	}
}

// restoreRemedy ends the advice for a cluster whose archive has more than its nodes.
const restoreRemedy = `restore the archive, as the manual's page "Restore a cluster" says`

// hasOtherVoters reports whether another member may have a vote in any partition.
func (n *Node) hasOtherVoters() bool {
	return slices.ContainsFunc(n.members().Members, func(m memberEntry) bool {
		return m.Node != n.meta.Node && !m.State.mayStartEmpty()
	})
}

// errBehindArchive keeps a replica from asking for votes. In a healthy cluster it could not win them, since it lacks
// committed entries. It would win only if most voters ran on older copies.
var errBehindArchive = errors.New("this node lacks entries that the archive has, so it must not lead: start the other " +
	"voters. If all voters say this, they run on older copies of their data folders: " + restoreRemedy)

// isBehindArchive reports whether the replica still lacks entries that the archive had when this node started.
func (part *partition) isBehindArchive() bool {
	return part.archivedAtStart != 0 && part.group.Status().Last < part.archivedAtStart
}

// noteApplied remembers how far a voter has come, so that its next start can be compared with that.
func (n *Node) noteApplied(r *report) {
	if m := n.members().member(r.Node); m != nil && !m.State.mayStartEmpty() {
		n.peerTable.noteApplied(r)
	}
}
