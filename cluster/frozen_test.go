package cluster_test

import (
	"net"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
)

// pingsOnly is a connection that drops every write but a link's ping while frozen returns true. The link then never
// gives its peer up as silent, so that a test need not race against that limit.
type pingsOnly struct {
	net.Conn
	frozen func() bool
}

func (c pingsOnly) Write(b []byte) (int, error) {
	const maxPing = 20
	if len(b) > maxPing && c.frozen() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

// The last report of the frozen node still says that it leads, and its link stays open. Only the news of another
// leader can end the attempts before their deadlines.
func TestCommandsForwardedToAFrozenLeaderGoToTheNextLeader(t *testing.T) {
	var frozen atomic.Value
	c := clustertest.Start(t, 3, clustertest.Partitions(1), clustertest.Configure(func(_ int, config *cluster.Config) {
		from, dialed := config.Node, config.Dialed
		config.Dialed = func(to string, conn net.Conn) (net.Conn, error) {
			return dialed(to, pingsOnly{conn, func() bool { return frozen.Load() == from || frozen.Load() == to }})
		}
	}))
	c.MakeEvent("opening", 10)
	leader := c.Leader("opening")
	n := c.Node(c.Other(leader))
	decided(t, n, clustertest.Hold("opening", "S-1"), seatmap.CodeOK)

	frozen.Store(c.Name(leader))
	done := make(chan struct{})
	m := cluster.Many{Done: func(*cluster.Many) { close(done) }}
	m.Commands = append(m.Commands, *clustertest.Hold("opening", "S-2"), *clustertest.Hold("opening", "S-3"))
	n.SubmitMany(&m)
	decided(t, n, clustertest.Hold("opening", "S-4"), seatmap.CodeOK)
	<-done
	for i, err := range m.Errs {
		if err != nil || m.Results[i].Answer.Code != seatmap.CodeOK {
			t.Errorf("command %d: %v, %v", i, m.Results[i].Answer.Code, err)
		}
	}
	c.Kill(leader)
}
