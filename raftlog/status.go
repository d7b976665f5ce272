package raftlog

import (
	"github.com/hashicorp/raft"
)

// Status describes the group on this node, for operators.
type Status struct {
	Partition  uint32
	Leadership Leadership
	// Applied, Committed and Last are the indexes of the newest entry that is applied, that is committed, and that is
	// in this node's log. The state machine never sees Raft's internal entries, but a leader follows them with an
	// ordinary entry, so Applied reaches Committed soon.
	Applied, Committed, Last uint64
	HashIndex                uint64 // where the state hash was last compared with the leader's
	Hash                     uint64 // the state hash at HashIndex
	QueueCommands            int    // how many commands wait on this node to be proposed
	Voters                   []Member
	Halted                   string // why this replica has stopped; "" while it runs

	// Deprecated: use Leadership, which is the same.
	Lead Leadership `json:"-"`
}

// Status returns the group's current status.
func (g *Group) Status() Status {
	s := Status{
		Partition:     g.config.Partition,
		Leadership:    g.Leadership(),
		Applied:       g.config.Machine.AppliedIndex(),
		QueueCommands: g.proposer.depth(),
	}
	s.Lead = s.Leadership

	if c := g.fsm.lastCheckpoint.Load(); c != nil {
		s.HashIndex = c.applied
		s.Hash = c.hash
	}
	if err := g.config.Machine.Halted(); err != nil {
		s.Halted = err.Error()
	}

	// These fields stay empty while Raft is not running.
	_ = g.withInstance(func(in *instance) error {
		s.Committed = in.committed()
		s.Last = in.raft.LastIndex()
		s.Voters = voters(in.raft)
		return nil
	})
	return s
}

func voters(r *raft.Raft) []Member {
	var members []Member
	for _, s := range r.GetConfiguration().Configuration().Servers {
		if s.Suffrage == raft.Voter {
			members = append(members, Member{Node: string(s.ID), Peer: string(s.Address)})
		}
	}
	return members
}

func voterAddress(r *raft.Raft, node string) (raft.ServerAddress, bool) {
	for _, m := range voters(r) {
		if m.Node == node {
			return raft.ServerAddress(m.Peer), true
		}
	}
	return "", false
}
