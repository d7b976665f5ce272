//go:build peers

package operations

import (
	"errors"
	"flag"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

var gateTickets = flag.Int("gate-tickets", 500, "tickets that two gates scan while nodes are killed")

func TestTwoGatesWhileNodesAreKilled(t *testing.T) {
	t.Parallel()
	cluster := &storm{t: t}
	cluster.startNodes(*gateTickets / 5)
	endpoints := cluster.nodes.Endpoints()
	s := e2e.OpenAt(t, endpoints[0], func(c *app.Config) { c.Endpoints = endpoints })
	tickets := s.SellMany(t, *gateTickets)
	// Before the kills: if the answer with a new key's secret is lost, no repetition brings it back.
	north, south := s.NewSteward(t, "north"), s.NewSteward(t, "south")
	done, ended := make(chan struct{}), make(chan int)
	go func() {
		kills := 0
		for ; ; kills++ {
			node := cluster.nodes.Nodes[kills%len(endpoints)]
			if err := errors.Join(node.Kill(), node.Start(), cluster.nodes.WaitReady(t.Context())); err != nil {
				t.Error(err)
			}
			select {
			case <-done:
				ended <- kills + 1
				return
			case <-time.After(2 * time.Second):
			}
		}
	}()
	begun := time.Now()
	defer func() {
		close(done)
		t.Logf("%d scans in %v, %d nodes killed", 2*len(tickets), time.Since(begun).Round(time.Second), <-ended)
	}()
	e2e.ScanAtTwoGates(t, s, north, south, tickets)
}
