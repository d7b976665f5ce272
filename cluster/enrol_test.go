package cluster

import (
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/raftlog"
)

func TestAnOldMemberPreventsJoinKeysAndIsNamed(t *testing.T) {
	const old = feature.JoinKeys - 1
	n := &Node{peerTable: newPeerTable(0)}
	n.activeMembers.Store(&activeMembers{
		memberList: &memberList{Level: old, InForce: old}, peers: []*peer{{member: raftlog.Member{Node: "n3"}}},
	})
	n.peerTable.noteAnswered(&report{Node: "n3", Level: old}, time.Now().Add(time.Hour), reading{})
	err := n.PutJoinKey(t.Context(), access.Key{}, time.Hour)
	if err == nil || !strings.Contains(err.Error(), "n3 must be upgraded first") {
		t.Error(err)
	}
}
