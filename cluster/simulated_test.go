package cluster

import (
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/raftlog"
)

// leaderlessRaft is a Raft that never learns of a leader.
type leaderlessRaft struct{ raftlog.SimulatedRaft }

func (leaderlessRaft) LeaderWithID() (raft.ServerAddress, raft.ServerID) { return "", "" }
func (leaderlessRaft) CurrentTerm() uint64                               { return 0 }

func TestASimulatedNodeWithoutAClockReadsClockMillis(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const millis = 1_790_000_000_000
		machine := actors.NewPartition(actors.Options{})
		group := raftlog.OpenSimulated(raftlog.Config{Node: "n1", Machine: machine}, leaderlessRaft{}, false)
		n := NewSimulated(Simulated{
			Node: "n1", Members: []raftlog.Member{{Node: "n1", Peer: "n1:1"}}, Groups: []*raftlog.Simulated{group},
			Machines: []*actors.Partition{machine}, ClockMillis: func() int64 { return millis },
		})
		defer n.Close()
		if got := n.NowMillis(); got != millis {
			t.Errorf("the node's time is %d, want %d", got, millis)
		}
	})
}
