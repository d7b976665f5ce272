package cluster

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/parterre/parterre/raftlog"
)

func TestAChangeOfKeysWaitsForTheMembersWithinReach(t *testing.T) {
	for _, c := range []struct {
		appliesAfter, returnsAfter time.Duration
		waits                      []string
	}{
		{time.Second, time.Second, []string{"down"}},
		{time.Hour, accessPatience, []string{"slow", "down"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			n, began := &Node{peerTable: newPeerTable(1)}, time.Now()
			n.activeMembers.Store(&activeMembers{peers: []*peer{
				{member: raftlog.Member{Node: "slow"}}, {member: raftlog.Member{Node: "down"}},
			}})
			answer := func() {
				r := &report{Node: "slow", Access: 1}
				if time.Since(began) >= c.appliesAfter {
					r.Access = 2
				}
				n.peerTable.noteAnswered(r, time.Now(), reading{})
			}
			answer()
			go func() {
				for sleep(t.Context(), time.Second) {
					answer()
				}
			}()
			waits := n.awaitAccess(t.Context(), 2)
			late := time.Since(began) - c.returnsAfter
			if !slices.Equal(waits, c.waits) || late < 0 || late > requestPoll {
				t.Errorf("%+v: after %v it names %v", c, time.Since(began), waits)
			}
		})
	}
}
