package cluster_test

import (
	"net"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
)

// copyFolder copies the content of a node's directory, as `cp -a` does.
func copyFolder(t *testing.T, from, to string) {
	t.Helper()
	if err := os.RemoveAll(to); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		t.Fatal(err)
	}
}

// withOlderCopy returns a cluster of three whose third node is down, with its directory replaced by a copy from before
// its last start.
func withOlderCopy(t *testing.T) *clustertest.Cluster {
	t.Helper()
	c := clustertest.Start(t, 3)
	c.MakeEvent("opening", 10)
	older := t.TempDir()
	c.Stop(2)
	copyFolder(t, c.Dir(2), older)
	c.Restart(2)
	c.WaitReady()
	c.Kill(2)
	copyFolder(t, older, c.Dir(2))
	return c
}

func mustMove(t *testing.T, dir string) {
	t.Helper()
	if err := cluster.Moved(dir); err != nil {
		t.Fatal(err)
	}
}

// This check needs no other member.
func TestACopyOfADirectoryIsRefusedByItsPlace(t *testing.T) {
	c := withOlderCopy(t)
	c.Kill(0)
	c.Kill(1)
	wantStartError(t, c.StartNode(within(t, long), 2), "is a copy", "never start it", "parterre moved --data "+c.Dir(2),
		"If no member is left, use `parterre restore`")
}

func TestAMovedDirectoryIsTakenOnceItsOperatorSaysSo(t *testing.T) {
	c := clustertest.Start(t, 3)
	c.Stop(2)
	moved := t.TempDir()
	copyFolder(t, c.Dir(2), moved)
	copyFolder(t, moved, c.Dir(2))
	wantStartError(t, c.StartNode(within(t, long), 2), "is a copy")
	mustMove(t, c.Dir(2))
	c.Restart(2)
	c.WaitReady()
	c.Stop(2)
	c.Restart(2)
}

func TestMovedRefusesADirectoryWithoutANode(t *testing.T) {
	wantStartError(t, cluster.Moved(t.TempDir()), "no node has its data in")
}

func TestAnOlderCopyIsRefusedByTheMembers(t *testing.T) {
	c := withOlderCopy(t)
	mustMove(t, c.Dir(2)) // which is not true
	wantStartError(t, c.StartNode(within(t, long), 2),
		"is an older copy", "which this folder does not remember", "under a new name")
	decided(t, c.Node(0), clustertest.Hold("opening", "S-1"), seatmap.CodeOK)
	// The refusal is permanent, regardless of the other members and of `parterre moved`.
	c.Kill(0)
	c.Kill(1)
	wantStartError(t, c.StartNode(within(t, long), 2), "is an older copy")
	wantStartError(t, cluster.Moved(c.Dir(2)), "is an older copy")
}

// A copy that starts alone stops when a member with a later start appears.
func TestAnOlderCopyStopsWhenAMemberKnowsBetter(t *testing.T) {
	c := withOlderCopy(t)
	c.Kill(0)
	c.Kill(1)
	mustMove(t, c.Dir(2))
	c.Restart(2)
	c.Restart(0)
	c.Wait("the copy to stop itself", func() (bool, string) { return c.Fatal(2) != nil, "it runs" })
	wantStartError(t, c.Fatal(2), "is an older copy")
	c.Kill(2)
	c.Restart(1)
	c.WaitReady()
	decided(t, c.Node(1), clustertest.Hold("opening", "S-1"), seatmap.CodeOK)
}

// A learner has never voted, so it may restart empty even if its peers know earlier starts.
func TestALearnerThatLostItsDirectoryIsNoOlderCopy(t *testing.T) {
	c := clustertest.Start(t, 1)
	i := c.AddNode(cluster.RoleVoter)
	c.Stop(i)
	c.Restart(i)
	c.WaitReady()
	c.Kill(i)
	c.Wipe(i)
	c.Restart(i)
	c.WaitReady()
	c.Promote(i)
}

func TestNodesThatDemandGreetingsComeBack(t *testing.T) {
	c := clustertest.Start(t, 3)
	for _, n := range c.Nodes() {
		n.DemandGreetings()
	}
	c.Kill(1)
	c.Restart(1)
	c.Node(1).DemandGreetings()
	c.WaitReady()
	c.Kill(0)
	c.WaitReady()
}

func TestANodeThatIsNotAtItsAddressSaysSo(t *testing.T) {
	t.Run("with others", func(t *testing.T) { startElsewhere(t, clustertest.Start(t, 3), 2) })
	t.Run("alone, before others come", func(t *testing.T) { startElsewhere(t, clustertest.Start(t, 1), 0) })
}

func startElsewhere(t *testing.T, c *clustertest.Cluster, node int) {
	t.Helper()
	c.Stop(node)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	config := c.Config(node)
	config.Listener = l
	n, err := cluster.Start(within(t, long), config)
	if err != nil {
		t.Fatal(err)
	}
	c.Wait("it to notice", func() (bool, string) { return !address(n).OK, "" })
	wrong := address(n)
	for _, want := range []string{
		"look for " + c.Name(node) + " at " + config.Members[node].Peer, "listens at " + l.Addr().String(),
		"member move " + c.Name(node) + " --peer",
	} {
		if wrong.OK || !strings.Contains(wrong.Detail, want) {
			t.Errorf("want it to say %q: %+v", want, wrong)
		}
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	c.Restart(node)
	c.WaitReady()
	for _, n := range c.Nodes() {
		if a := address(n); !a.OK {
			t.Errorf("%s: %+v", n.Name(), a)
		}
	}
}

func address(n *cluster.Node) cluster.Check {
	checks := n.Checks()
	return checks[slices.IndexFunc(checks, func(c cluster.Check) bool { return c.Name == "address" })]
}
