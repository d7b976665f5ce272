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

// volumes has the nodes' directories as containers do: each node's are side by side, and a setting chooses one.
type volumes struct {
	roots  []string
	chosen string
}

func (v *volumes) dir(node int, name string) string { return filepath.Join(v.roots[node], name) }

// startInVolumes starts a cluster in the directories "former". In any other directory, all nodes but the first join.
func startInVolumes(t *testing.T, nodes int) (*clustertest.Cluster, *volumes) {
	v := &volumes{chosen: "former"}
	for range nodes {
		v.roots = append(v.roots, t.TempDir())
	}
	c := clustertest.Start(t, nodes, clustertest.Partitions(1), clustertest.Configure(func(i int, c *cluster.Config) {
		c.Dir = v.dir(i, v.chosen)
		if v.chosen != "former" && i > 0 {
			c.Join, c.Members = []string{c.Members[0].Peer}, nil
		}
	}))
	c.MakeEvent("opening", 10)
	c.WaitSame()
	return c, v
}

// restore makes a new cluster from the first node's former directory.
func (v *volumes) restore(t *testing.T, name string, self raftlog.Member) {
	t.Helper()
	r, err := cluster.OpenRemains([]string{v.dir(0, "former")}, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()

	all, err := r.Rebuild(cluster.RebuildOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.CloseRebuilt(all)
	if _, err := r.Found(cluster.Successor{Dir: v.dir(0, name), Self: self}, all); err != nil {
		t.Fatal(err)
	}
}

func TestOldSettingsDoNotBringAFormerClusterBack(t *testing.T) {
	c, v := startInVolumes(t, 3)
	self := c.Config(0).Members[0]
	for i := range 3 {
		c.Kill(i)
	}

	v.restore(t, "restored", self)
	v.chosen = "restored"
	c.Restart(0)
	c.WaitReady()
	c.Join(1)
	c.Join(2)
	decided(t, c.Node(0), clustertest.Sale("opening", "S-1"), seatmap.CodeOK)
	for i := range 3 {
		c.Kill(i)
	}

	v.chosen = "former"
	for i := range 3 {
		wantStartError(t, c.StartNode(within(t, long), i), "is of a former cluster", "--data "+v.dir(i, "restored"))
	}

	v.chosen = "restored"
	c.Restart(0)
	c.WaitReady()
	decided(t, c.Node(0), clustertest.Sale("opening", "S-1"), seatmap.CodeSeatUnavailable)
	c.Kill(0)

	// The operator undoes the restore.
	if err := os.RemoveAll(v.dir(0, "restored")); err != nil {
		t.Fatal(err)
	}
	v.chosen = "former"
	c.Restart(0)
}

func TestARehearsalOrAnUnusedRestoreBesideANodeDoesNotStopIt(t *testing.T) {
	c, v := startInVolumes(t, 1)
	self := c.Config(0).Members[0]
	c.Kill(0)
	v.restore(t, "unused", self)

	v.restore(t, "rehearsal", raftlog.Member{Node: self.Node, Peer: c.Move(0, "127.0.0.1")})
	v.chosen = "rehearsal"
	c.Restart(0)
	c.WaitReady()
	c.Kill(0)

	c.MoveTo(0, self.Peer)
	v.chosen = "former"
	c.Restart(0)
	c.WaitReady()
}
