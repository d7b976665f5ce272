package cluster_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/raftlog/archive"
)

func newShare(t *testing.T) archive.Store {
	share, err := archive.Open("file://" + t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return share
}

func waitForTrial(c *clustertest.Cluster, node int) {
	c.Wait("a successful trial", func() (bool, string) {
		checks := c.Node(node).Checks()
		hasPassed := func(c cluster.Check) bool { return c.Name == cluster.CheckArchiveTrial && c.OK }
		return slices.ContainsFunc(checks, hasPassed), fmt.Sprint(checks)
	})
}

func TestStatusNamesANodeThatCannotArchiveBeforeItLeads(t *testing.T) {
	share := newShare(t)
	failing := &absentStore{Store: share}
	stores := []archive.Store{share, failing, newShare(t), nil}
	c := clustertest.Start(t, 1, clustertest.Configure(func(i int, c *cluster.Config) {
		c.Archive = archive.Options{Store: stores[i], Interval: 20 * time.Millisecond}
	}))
	c.MakeEvent("opening", 10)
	for range stores[1:] {
		c.AddNode(cluster.RoleVoter)
	}

	waitForWarning(c, 0, 2, cluster.CheckArchiveTrial, true) // it can write, but to another place
	waitForWarning(c, 0, 3, "backup", true)
	waitForTrial(c, 0)
	waitForTrial(c, 1)

	failing.away.Store(true)
	waitForWarning(c, 0, 1, cluster.CheckArchiveTrial, true)
	c.WaitReady()
	failing.away.Store(false)
	waitForWarning(c, 0, 1, cluster.CheckArchiveTrial, false)
}
