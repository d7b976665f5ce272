//go:build !race

package cluster_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/raftlog"
)

// When a member gets another address, hashicorp/raft v1.7.3 writes it (startStopReplication) while it reads the member's
// id beside it without the lock (updateLastAppended). The id stays the same, so this does no harm; but the race detector
// is right to complain. So `make test` runs these tests without it.

// The leader of everything moves to a host name, another member to IPv6, while seats are held.
func TestAMemberMovesWhileTheOthersSell(t *testing.T) {
	c := clustertest.Start(t, 3)
	waitLevel(c)
	const seats = 10_000
	c.MakeEvent("opening", seats)
	first := c.LeaderOf(0)
	second := c.Other(first)
	stays := c.Other(first, second)
	r := rush(t, "opening", 1, seats, c.Node(stays))
	for moved, host := range map[int]string{first: "localhost", second: "::1"} {
		r.waitFor(c, r.done.Load()+10)
		c.Stop(moved)
		peer := c.Move(moved, host)
		if _, err := c.Node(stays).MoveMember(within(t, long), c.Name(moved), peer); err != nil {
			t.Fatal(err)
		}
		c.Restart(moved)
		c.WaitReady()
		r.waitFor(c, r.done.Load()+10)
		waitAt(c, raftlog.Member{Node: c.Name(moved), Peer: peer})
	}
	r.audit(t, c.Node(first))
	c.Kill(stays) // the two that have moved are a majority
	decided(t, c.Node(first), clustertest.Hold("opening", clustertest.Seat(seats-1)), seatmap.CodeOK)
}

// After one change of network all addresses are wrong. After a second change, two members have swapped addresses.
func TestAllMembersMoveAtOnce(t *testing.T) {
	c := clustertest.Start(t, 3)
	c.MakeEvent("opening", 10)
	h := clustertest.Hold("opening", "S-1")
	decided(t, c.Node(0), h, seatmap.CodeOK)
	stopAll(c)
	var now []raftlog.Member
	for i, host := range []string{"::1", "localhost", "127.0.0.1"} {
		now = append(now, raftlog.Member{Node: c.Name(i), Peer: c.Move(i, host)})
	}
	stranger := []raftlog.Member{{Node: "n9", Peer: "127.0.0.1:1"}}
	wantStartError(t, cluster.Readdress(c.Dir(0), stranger), "n9 is not a member")
	wantStartError(t, cluster.Readdress(c.Dir(0), now[:1]), "n2, n3: the address is missing")
	startMoved(t, c, now)
	decided(t, c.Node(1), clustertest.GetHold("opening", h.Request.ID), seatmap.CodeOK)

	stopAll(c)
	now[0].Peer, now[2].Peer = now[2].Peer, now[0].Peer
	c.MoveTo(0, now[0].Peer)
	c.MoveTo(2, now[2].Peer)
	startMoved(t, c, now)
	decided(t, c.Node(2), clustertest.Hold("opening", "S-2"), seatmap.CodeOK)
}

// The node starts with the old addresses in its member list, and must not keep them for fetching changes.
func TestLostChangesComeFromAPeerThatHasMoved(t *testing.T) {
	c := clustertest.Start(t, 3, clustertest.Partitions(1))
	c.MakeEvent("opening", 10)
	holdSeats(t, c.Node(0), 0, 5)
	before := waitSameChanges(t, c, 0)
	if err := c.Node(1).Snapshot(within(t, long)); err != nil { // so the node cannot replay the changes from its log
		t.Fatal(err)
	}

	stopAll(c)
	if err := os.RemoveAll(filepath.Join(c.Dir(1), "partitions", "0", "changes")); err != nil {
		t.Fatal(err)
	}
	var now []raftlog.Member
	for i, old := range c.Config(0).Members {
		listenAt(t, old.Peer) // so no node gets this address again
		now = append(now, raftlog.Member{Node: old.Node, Peer: c.Move(i, "127.0.0.1")})
	}
	startMoved(t, c, now)

	if after := waitSameChanges(t, c, 0); len(after) != len(before) {
		t.Errorf("%d entries, then %d", len(before), len(after))
	}
}

func stopAll(c *clustertest.Cluster) {
	for i := range c.Nodes() {
		c.Stop(i)
	}
}

// startMoved writes the new addresses into all directories, and waits until the log has them.
func startMoved(t *testing.T, c *clustertest.Cluster, now []raftlog.Member) {
	t.Helper()
	for i := range now {
		if err := cluster.Readdress(c.Dir(i), now); err != nil {
			t.Fatal(err)
		}
	}
	c.StartAll()
	c.WaitReady()
	waitAt(c, now...)
	for i := range now {
		c.Wait("what the operator said to be forgotten", func() (bool, string) {
			_, err := os.Stat(filepath.Join(c.Dir(i), "moves.json"))
			return os.IsNotExist(err), "the file is there"
		})
	}
}
