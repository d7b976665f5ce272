package cluster_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cluster/clustertest"
)

var errPlanted = errors.New("planted")

// twoPartitions starts three nodes, and returns an event of each partition.
func twoPartitions(t *testing.T) (c *clustertest.Cluster, events [2]string) {
	c = clustertest.Start(t, 3, clustertest.Partitions(2))
	for i := 0; events[0] == "" || events[1] == ""; i++ {
		event := fmt.Sprint("e", i)
		events[c.Node(0).PartitionOf(event)] = event
	}
	c.MakeEvent(events[0], 10)
	c.MakeEvent(events[1], 10)
	return c, events
}

// waitStopped waits until the nodes report that a partition is halted and has no leader.
func waitStopped(c *clustertest.Cluster, nodes ...*cluster.Node) {
	for _, n := range nodes {
		c.Wait(n.Name()+" to report the halt", func() (bool, string) {
			warnings := fmt.Sprint(n.Status().Warnings)
			return strings.Contains(warnings, "halted on most voters"), warnings
		})
	}
}

func waitReadiness(c *clustertest.Cluster, n *cluster.Node, want bool) {
	c.Wait(fmt.Sprint("the readiness of ", n.Name(), " to be ", want), func() (bool, string) {
		return n.Ready() == want, fmt.Sprintf("%+v", n.Checks())
	})
}

func TestAPartitionThatIsHaltedOnAllNodesTakesNoNodeOut(t *testing.T) {
	c, events := twoPartitions(t)
	for _, n := range c.Nodes() {
		n.Halt(1, errPlanted)
	}
	c.WaitReady()
	waitStopped(c, c.Nodes()...)
	for i, n := range c.Nodes() {
		if check := checkOf(t, n, "partitions"); check.OK {
			t.Errorf("the halt is not shown: %+v", check)
		}
		decided(t, n, clustertest.Hold(events[0], clustertest.Seat(i)), seatmap.CodeOK)
		ctx := within(t, long)
		_, err := n.Submit(ctx, clustertest.Hold(events[1], clustertest.Seat(i)))
		if errors.Is(err, cluster.ErrOutcomeUnknown) { // a leader's log learns of a planted halt with its next entry
			_, err = n.Submit(ctx, clustertest.Hold(events[1], clustertest.Seat(i)))
		}
		if !errors.Is(err, cluster.ErrHalted) || ctx.Err() != nil {
			t.Errorf("through %s: %v, want ErrHalted before the deadline (%v)", n.Name(), err, ctx.Err())
		}
	}
	// Partition 0 could remove the node, but partition 1 never would.
	if _, err := c.Node(0).RemoveMember(within(t, long), c.Name(2)); !errors.As(err, new(*cluster.MemberError)) {
		t.Errorf("a member is removed: %v", err)
	}

	c.Kill(2)
	c.LeaderOf(0)
	c.WaitReady()

	// The planted halt ends with a restart, as with a mended version. Now another node serves that partition.
	c.Restart(2)
	waitReadiness(c, c.Node(2), true)
	waitReadiness(c, c.Node(0), false)
	waitReadiness(c, c.Node(1), false)
	c.Wait("the partition to sell", func() (bool, string) {
		_, err := c.Node(2).Submit(within(t, long), clustertest.Hold(events[1], clustertest.Seat(5)))
		return err == nil, fmt.Sprint(err)
	})
}

// A node may halt before a key is revoked, or replay its log only up to there, and still be needed later.
func TestAHaltedNodeIsReadyOnlyWithTheNewestKeys(t *testing.T) {
	c, _ := twoPartitions(t)
	first := c.Node(0)
	first.Halt(0, errPlanted)
	if _, err := c.Node(1).SetAccessMode(within(t, long), access.Warn); err != nil {
		t.Fatal(err)
	}
	for _, n := range c.Nodes() {
		c.Wait("the change of keys", func() (bool, string) { return n.Access().Mode == access.Warn, n.Name() })
	}
	c.Node(1).Halt(0, errPlanted)
	c.Kill(2)
	waitStopped(c, c.Nodes()...)
	c.WaitReady()
	ctx := within(t, long)
	if _, err := first.DeleteKey(ctx, "shop"); !errors.Is(err, cluster.ErrHalted) || ctx.Err() != nil {
		t.Errorf("a change of keys: %v, want ErrHalted before the deadline (%v)", err, ctx.Err())
	}

	first.Answer(fmt.Sprintf(`{"report": {"node": %q, "access": 99, "partitions": [{}, {}]}}`, c.Name(2)))
	if first.Ready() {
		t.Errorf("it has heard of newer keys, and may accept revoked keys: %+v", first.Checks())
	}
}
