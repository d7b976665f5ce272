package raftlog

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/raftlog/disk"
)

// This file reads and changes the members of a group, which Raft calls its configuration, and writes the first
// configuration of a new group. A voter counts for the majority. A learner only receives the log.

// Server is a member of the group's Raft configuration.
type Server struct {
	Node, Peer string
	Votes      bool // false for a learner
}

// Servers returns the members of the newest configuration in this node's log, which may not be committed yet. The list
// is empty on a joining node that has received nothing yet.
func (g *Group) Servers() ([]Server, error) {
	var servers []Server
	err := g.withRaft(func(r *raft.Raft) error {
		for _, s := range r.GetConfiguration().Configuration().Servers {
			servers = append(servers, Server{Node: string(s.ID), Peer: string(s.Address), Votes: s.Suffrage == raft.Voter})
		}
		return nil
	})
	return servers, err
}

// NodeAt returns the name of the member at that address, or "".
func (g *Group) NodeAt(peer string) string {
	servers, _ := g.Servers() // it fails only while Raft is not running, and then no member is known
	for _, s := range servers {
		if s.Peer == peer {
			return s.Node
		}
	}
	return ""
}

// RenewConnections closes the pooled connections, to free those to departed nodes. Other nodes are dialled again.
func (g *Group) RenewConnections() {
	g.mu.RLock()
	defer g.mu.RUnlock()
	if g.instance != nil {
		g.instance.transport.Renew()
	}
}

// changeEnqueue bounds how long a change waits for Raft to accept it. After that it is dropped, so that no change takes
// effect later than its caller expects.
const changeEnqueue = 500 * time.Millisecond

// The following methods change the configuration. Each change is one entry. Raft accepts it only after the previous
// change is committed and the leader has committed an entry of its own term. Each method returns when its change is
// committed. After ErrNotLeader nothing was done. After ErrOutcomeUnknown or ctx's error, check Servers.
//
// The argument 0 is Raft's prevIndex: the change does not depend on a certain earlier configuration.

// AddLearner adds a node without a vote. An existing voter keeps its vote.
func (g *Group) AddLearner(ctx context.Context, m Member) error {
	return g.changeMembers(ctx, func(r *raft.Raft) raft.IndexFuture {
		return r.AddNonvoter(raft.ServerID(m.Node), raft.ServerAddress(m.Peer), 0, changeEnqueue)
	})
}

// AddVoter gives a learner its vote.
func (g *Group) AddVoter(ctx context.Context, m Member) error {
	return g.changeMembers(ctx, func(r *raft.Raft) raft.IndexFuture {
		return r.AddVoter(raft.ServerID(m.Node), raft.ServerAddress(m.Peer), 0, changeEnqueue)
	})
}

// RemoveServer removes a member. It refuses to remove this node: transfer the leadership first.
func (g *Group) RemoveServer(ctx context.Context, node string) error {
	if node == g.config.Node {
		return errors.New("raftlog: a leader does not remove itself")
	}
	return g.changeMembers(ctx, func(r *raft.Raft) raft.IndexFuture {
		return r.RemoveServer(raft.ServerID(node), 0, changeEnqueue)
	})
}

func (g *Group) changeMembers(ctx context.Context, f func(*raft.Raft) raft.IndexFuture) error {
	return g.whileLeading(ctx, func(r *raft.Raft) error { return f(r).Error() })
}

// Confirm returns when this leader's whole log is committed, including its configuration. It returns ErrNotLeader if
// this node does not lead.
func (g *Group) Confirm(ctx context.Context) error {
	// It commits an entry that changes nothing. A register is a versioned value in the log, and this write to one
	// expects a version that none ever has. Raft's barrier would do too, but state machines do not see barriers, and
	// would appear to lag until the next write.
	entry := sealRegister(MembersRegister, neverVersion, nil, g.config.ClockMillis())
	return g.whileLeading(ctx, func(r *raft.Raft) error { return r.Apply(entry, noTimeout).Error() })
}

// whileLeading runs f if this node is a ready leader. It turns f's error into ErrNotLeader if Raft has logged nothing,
// and otherwise into ErrOutcomeUnknown.
func (g *Group) whileLeading(ctx context.Context, f func(*raft.Raft) error) error {
	return g.runAndWait(ctx, func() error {
		return g.withRaft(func(r *raft.Raft) error {
			if l := g.Leadership(); !l.Self || !l.Ready {
				return ErrNotLeader
			}

			switch err := f(r); {
			case err == nil:
				return nil
			case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
				return ErrNotLeader
			default:
				return fmt.Errorf("%w: %w", ErrOutcomeUnknown, err)
			}
		})
	})
}

// hasNoData reports whether log and snapshots are empty, as in a joining group that has received no data yet. Such a
// group may still have stored a term.
func hasNoData(s *disk.Stores) (bool, error) {
	last, err := s.Log.LastIndex()
	if err != nil {
		return false, fmt.Errorf("raftlog: last index: %w", err)
	}
	snapshots, err := s.Snapshots.List()
	if err != nil {
		return false, fmt.Errorf("raftlog: snapshots: %w", err)
	}
	return last == 0 && len(snapshots) == 0, nil
}

// Bootstrap writes the first configuration, c.Members as voters, into an empty directory; ErrHasState if it is not
// empty. Every founding voter writes the same. An empty directory must never be bootstrapped under a node name that
// voted before.
//
// Raft writes the term and the first entry in two steps. After a crash in between, empty the directory and start again.
func Bootstrap(c Config) (err error) {
	stores, err := disk.Open(disk.Options{Dir: c.Dir, Kind: c.LogStore, Keys: c.Keys, Partition: c.Partition})
	if err != nil {
		return fmt.Errorf("raftlog: bootstrap: %w", err)
	}
	defer func() { err = errors.Join(err, stores.Close()) }()

	conf := raft.DefaultConfig()
	conf.LocalID = raft.ServerID(c.Node)
	// The transport is nil, since version 3 of Raft's protocol needs none to write a configuration.
	err = raft.BootstrapCluster(conf, stores.Log, stores.Stable, stores.Snapshots, nil, votersOf(c.Members))
	if errors.Is(err, raft.ErrCantBootstrap) {
		return fmt.Errorf("%w: %s", ErrHasState, c.Dir)
	}
	return err
}

// votersOf returns a configuration in which all members vote: the zero value of Suffrage is raft.Voter.
func votersOf(members []Member) (c raft.Configuration) {
	for _, m := range members {
		c.Servers = append(c.Servers, raft.Server{ID: raft.ServerID(m.Node), Address: raft.ServerAddress(m.Peer)})
	}
	return c
}
