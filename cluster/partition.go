package cluster

import (
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/cluster/peerport"
	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/journal"
	"github.com/parterre/parterre/raftlog/transport"
)

// This file opens a node's replicas of the partitions, each with its state machine, its journal of changes and its Raft
// group. It also dials the connections of those groups.

// partition is this node's replica of one partition.
type partition struct {
	id           uint32
	group        *raftlog.Group
	machine      *actors.Partition
	journal      *journal.Journal           // journal of changes; nil = disabled
	leaderless   atomic.Pointer[time.Time]  // since when it has had no known leader; nil = it has one
	transferring atomic.Bool                // an operator's transfer is under way
	settingBack  atomic.Bool                // its log time is being set back
	settled      atomic.Pointer[settlement] // the member list that its Raft configuration matches; nil = unknown
	// archivedAtStart is where the archive ended when this node started, if that was after the log's end; else 0.
	archivedAtStart uint64
}

// open opens every group. Called once, when the directory is formed: from here on this node votes.
func (n *Node) open(w *witnesses) error {
	for i := range n.meta.Partitions {
		part, err := n.openPartition(uint32(i), groupDir(n.dataDir.dir, i), w)
		if err != nil {
			return err
		}
		n.parts = append(n.parts, part)
	}

	n.synced.Store(n.dataDir.stage != stageJoining)
	n.opened.Store(true)
	return nil
}

func (n *Node) openPartition(id uint32, dir string, w *witnesses) (*partition, error) {
	part := &partition{id: id}
	options := actors.Options{
		Partition: id, Logger: n.log,
		OnHalt: func(error) { n.gossipNow() }, // the group logs the reason; inform the peers soon
	}

	var err error
	part.journal, err = n.openJournal(id, dir)
	if err != nil {
		return nil, err
	}
	if part.journal != nil {
		options.OnChange = part.journal.Append
	}
	part.machine = actors.NewPartition(options)

	stream := &checkedStream{Stream: n.port.Stream(id), node: n, part: part}
	group, err := raftlog.Open(raftlog.Config{
		Partition: id, Node: n.meta.Node, Dir: dir, LogStore: n.meta.LogStore, Keys: n.cfg.Keys, Members: n.meta.Members,
		Stream: stream,
		// A joining node may have received nothing yet. It gets no vote before it has caught up.
		Join:    n.dataDir.stage == stageJoining,
		Machine: part.machine, Timing: n.cfg.Timing, Logger: n.log, Registerer: n.cfg.Registerer,
		ClockMillis: n.clock.Millis, ClockKnown: n.clock.Known(), OnFatal: n.failStop,
		SnapshotBytes: n.cfg.Limits.SnapshotBytes, SnapshotEntries: n.cfg.Limits.SnapshotEntries,
		SnapshotSendBytes: n.cfg.Limits.SnapshotSendBytes,
		QueueCommands:     n.cfg.Limits.QueueCommands, WrapDisk: n.cfg.WrapDisk, Journal: part.journal,
		Archive: n.cfg.Archive.Store != nil, DiskMeter: &n.health.meter, CachedWrites: n.cfg.CachedWrites,
		MayTakeOver: func(peer string) bool { return n.mayTakeOver(id, peer) },
		CheckLog:    func(last uint64, stamped *raft.Log) error { return n.checkLog(part, w, last, stamped) },
	})
	if err != nil {
		part.machine.Stop()
		if part.journal != nil {
			err = errors.Join(err, part.journal.Close())
		}
		return nil, n.openError(id, dir, err)
	}

	part.group = group
	stream.group.Store(group)
	return part, nil
}

// openError explains to the operator why a partition's group could not be opened.
func (n *Node) openError(id uint32, dir string, err error) error {
	if _, isExplained := errors.AsType[*StartError](err); isExplained {
		return err
	}
	if errors.Is(err, raftlog.ErrNoState) {
		return &StartError{
			Problem: fmt.Sprintf("partition %d of the formed node %s has no data in %s", id, n.meta.Node, dir),
			Remedy:  "It will not start empty, since it may have voted and acknowledged orders. " + replaceRemedy,
		}
	}
	return &StartError{
		Problem: fmt.Sprintf("partition %d cannot be opened", id), Err: err, Remedy: n.damageRemedy(err),
	}
}

// checkedStream makes a partition's Raft connections, with this node's checks before each dial. Each outgoing stream
// names its target node, since a node that took over another node's address must not be counted in its place.
type checkedStream struct {
	*peerport.Stream
	node  *Node
	part  *partition
	group atomic.Pointer[raftlog.Group] // nil while it is being opened
}

var _ transport.MemberDialer = (*checkedStream)(nil)

// errOpening says that the partition is still being opened.
var errOpening = errors.New("cluster: the partition is not open yet")

// DialMember opens a stream to the same partition at another node, and calls Config.Dialed on it.
func (s *checkedStream) DialMember(node string, address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	group := s.group.Load()
	if group == nil {
		return nil, errOpening
	}
	if node == "" || group.NodeAt(string(address)) != node {
		return nil, transport.ErrNoMember // it was just removed, or has moved
	}

	// The member list's address wins over Raft's. Raft's configuration can change only once a leader has reached a
	// majority, and that majority may itself be at new addresses.
	if peer := s.node.addressOf(node); peer != "" {
		address = raft.ServerAddress(peer)
	}

	// Neither side may count a node that runs from an older copy of its directory (see starts.go).
	if _, err := s.node.exchangeStarts(s.node.ctx, raftlog.Member{Node: node, Peer: string(address)}); err != nil {
		if _, final := errors.AsType[*StartError](err); final {
			s.node.failStop(err)
		}
		return nil, err
	}
	// A follower needs no connection of its own, so only its elections fail (see rollback.go).
	if s.part.isBehindArchive() {
		return nil, errBehindArchive
	}

	conn, err := s.Stream.DialNode(node, address, timeout)
	if err != nil {
		return nil, err
	}
	return s.node.cfg.Dialed(node, conn)
}
