package cluster_test

import (
	"fmt"
	"net"
	"testing"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/raftlog"
)

func waitLevel(c *clustertest.Cluster) {
	for _, n := range c.Nodes() {
		c.Wait("the newest feature level", func() (bool, string) {
			return n.FeatureLevel().Level == feature.Newest, fmt.Sprintf("%+v", n.FeatureLevel())
		})
	}
}

// waitAt waits until every node, and every partition's configuration, has the members at those addresses.
func waitAt(c *clustertest.Cluster, want ...raftlog.Member) {
	for _, n := range c.Nodes() {
		for _, m := range want {
			c.Wait(n.Name()+" to know where "+m.Node+" is", func() (bool, string) {
				at := n.AddressesOf(m.Node)
				for _, peer := range at {
					if peer != m.Peer {
						return false, fmt.Sprint(at)
					}
				}
				return true, ""
			})
		}
	}
}

// listenAt occupies an address until the test ends, and never answers.
func listenAt(t *testing.T, address string) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func TestAMoveThatWouldCutAMemberOffIsRefused(t *testing.T) {
	c := clustertest.Start(t, 3)
	waitLevel(c)
	ctx := within(t, long)
	for _, asked := range []int{0, 1} {
		_, err := c.Node(asked).MoveMember(ctx, "n1", "127.0.0.1:1")
		wantOrderRefused(t, err, cluster.MemberExists) // it runs where it was
	}
	c.Stop(0)
	_, err := c.Node(1).MoveMember(ctx, "n9", "127.0.0.1:1")
	wantOrderRefused(t, err, cluster.MemberUnknown)
	for peer, code := range map[string]string{
		c.Config(1).Members[2].Peer: cluster.MemberExists, "somewhere": cluster.MemberInvalid,
	} {
		_, err = c.Node(1).MoveMember(ctx, "n1", peer)
		wantOrderRefused(t, err, code)
	}
}
