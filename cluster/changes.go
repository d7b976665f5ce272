package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"time"

	"github.com/parterre/parterre/cluster/peerport"
	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/journal"
)

// Each replica writes its partition's changes into a journal, from which the change feed is served. A journal has a
// "gap" where it lacks the changes of some log entries, for example because the replica got a snapshot in their place.
// This file opens the journals, and fills their gaps from the journals of peers.

const (
	// fillInterval is the pause between checks for gaps in the journals, and between fetching two parts of a gap. A part
	// is a file of at most 64 MiB. While no peer has it, the pause grows to fillPatience.
	fillInterval = 2 * time.Second
	fillPatience = 5 * time.Minute
	// fillTimeout bounds the sending of one part.
	fillTimeout = 2 * time.Minute
	// fillRequestBytes is the size of a request: the partition and the two ends of the gap.
	fillRequestBytes = 4 + 8 + 8
)

// openJournal opens the journal of a partition's changes. It returns nil if journals are disabled.
func (n *Node) openJournal(id uint32, dir string) (*journal.Journal, error) {
	if n.cfg.Limits.ChangesBytes < 0 {
		return nil, nil
	}

	j, err := journal.Open(journal.Options{
		Dir: filepath.Join(dir, "changes"), Keys: n.cfg.Keys, Partition: id, OnFatal: n.failStop,
		KeepBytes: n.cfg.Limits.ChangesBytes, Keep: n.cfg.Limits.ChangesAge, FileBytes: n.cfg.Limits.changesFileBytes,
	})
	if err != nil {
		problem := fmt.Sprintf("the journal of changes of partition %d cannot be opened", id)
		return nil, &StartError{Problem: problem, Err: err}
	}
	return j, nil
}

// Changes returns the journal of a partition's changes, or nil.
func (n *Node) Changes(partition uint32) *journal.Journal {
	if int64(partition) >= int64(len(n.parts)) {
		return nil
	}
	return n.parts[partition].journal
}

// Reached reports whether a partition's log has reached an index. If this node's replica has not, it asks the leader.
func (n *Node) Reached(ctx context.Context, partition uint32, index uint64) (bool, error) {
	part := n.parts[partition]
	if part.machine.AppliedIndex() >= index {
		return true, nil
	}

	// After an error, false does not prove that the log is shorter: this replica may only be behind.
	err := n.barrier(ctx, part)
	return part.machine.AppliedIndex() >= index, err
}

// Partitions returns the number of partitions.
func (n *Node) Partitions() int { return n.meta.Partitions }

// fillJournals fetches the gaps in this node's journals from peers. A leader's snapshot or lost files cause such gaps.
func (n *Node) fillJournals() {
	pause := fillInterval
	for sleep(n.ctx, pause) {
		if stuck := n.fillGaps(); stuck {
			pause = min(2*pause, fillPatience)
		} else {
			pause = fillInterval
		}
	}
}

// fillGaps asks for the first part of each gap. It reports whether there are gaps, and no peer has sent anything.
func (n *Node) fillGaps() (stuck bool) {
	hasGaps := false
	filledAny := false
	for _, part := range n.parts {
		if part.journal == nil {
			continue
		}
		for _, gap := range part.journal.Missing() {
			hasGaps = true
			if n.fill(part, gap) {
				filledAny = true
			}
		}
	}
	return hasGaps && !filledAny
}

// fill asks one peer after the other for the first part of a gap, until one has it.
func (n *Node) fill(part *partition, gap journal.Gap) bool {
	for _, p := range n.members().peers {
		err := n.fillFrom(p.member.Node, part, gap)
		switch {
		case err == nil:
			n.log.Info("fetched missing changes from a peer", "partition", part.id, "peer", p.member.Node,
				"after", gap.After)
			return true
		case n.closing():
			return false
		case !errors.Is(err, journal.ErrNotThere):
			n.log.Info("a peer did not send missing changes", "partition", part.id, "peer", p.member.Node, "error", err)
		}
	}
	return false
}

// fillFrom fetches the first part of a gap from one peer, on a connection of its own.
func (n *Node) fillFrom(node string, part *partition, gap journal.Gap) error {
	ctx, cancel := context.WithTimeout(n.ctx, fillTimeout)
	defer cancel()

	conn, err := n.dial(ctx, raftlog.Member{Node: node, Peer: n.addressOf(node)}, peerport.KindFill)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	defer guard.CloseAfter(ctx, conn)() // if ctx ends first, conn is closed, which ends a read or write that waits

	request := binary.BigEndian.AppendUint32(make([]byte, 0, fillRequestBytes), part.id)
	request = binary.BigEndian.AppendUint64(request, gap.After)
	request = binary.BigEndian.AppendUint64(request, gap.To)
	if _, err := conn.Write(request); err != nil {
		return err
	}
	return part.journal.Fill(conn, gap)
}

// serveFill sends a peer the entries that its journal lacks.
func (n *Node) serveFill(_ context.Context, conn net.Conn) {
	defer func() { _ = conn.Close() }()
	if err := conn.SetDeadline(time.Now().Add(fillTimeout)); err != nil {
		return
	}
	if !n.opened.Load() {
		return
	}

	var request [fillRequestBytes]byte
	if _, err := io.ReadFull(conn, request[:]); err != nil {
		return
	}
	j := n.Changes(binary.BigEndian.Uint32(request[:]))
	if j == nil {
		return
	}

	// The request has the partition in bytes 0 to 3, and then the gap's two ends in 8 bytes each.
	gap := journal.Gap{After: binary.BigEndian.Uint64(request[4:]), To: binary.BigEndian.Uint64(request[12:])}
	if err := j.Send(conn, gap); err != nil && !n.closing() {
		n.log.Info("missing changes were not sent", "to", conn.RemoteAddr().String(), "error", err)
	}
}
