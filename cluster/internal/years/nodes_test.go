package years

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/raftlog"
)

// The numbers of the nodes.
const (
	voter = iota
	gateway
)

// nodes is a cluster of one partition, with a simulated clock.
type nodes struct {
	*clustertest.Cluster
	t            testing.TB
	voterMetrics *prometheus.Registry
	skippedNanos atomic.Int64
	decided      int // commands
}

// startVoter starts a cluster without its gateway, and waits for a feature level.
func startVoter(t testing.TB, level uint8) *nodes {
	n := &nodes{t: t, voterMetrics: prometheus.NewRegistry()}
	began := time.Now()
	uptime := func() time.Duration { return time.Since(began) + time.Duration(n.skippedNanos.Load()) }
	n.Cluster = clustertest.Start(t, 1, clustertest.Alone(), clustertest.Configure(func(i int, c *cluster.Config) {
		c.Uptime = uptime
		c.ClockMillis = func() int64 { return began.Add(uptime()).UnixMilli() }
		if i == voter {
			c.Registerer = n.voterMetrics
		} else {
			c.Timing = raftlog.Timing{Heartbeat: time.Minute} // a busy machine must not cost it its leader
		}
	}))
	n.waitForLevel(level)
	return n
}

func (n *nodes) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *nodes) skip(d time.Duration) { n.skippedNanos.Add(int64(d)) }

func (n *nodes) waitForLevel(level uint8) {
	n.Wait(fmt.Sprint("feature level ", level), func() (bool, string) {
		for _, node := range n.Nodes() {
			if got := node.FeatureLevel(); got.Level != level {
				return false, fmt.Sprintf("%s: %+v", node.Name(), got)
			}
		}
		return true, ""
	})
}

// submit returns the results of commands, which are decided in order.
func (n *nodes) submit(commands []command.Command) []command.Result {
	n.t.Helper()
	results := make([]command.Result, 0, len(commands))
	for some := range slices.Chunk(commands, cluster.MaxManyCommands/2) {
		done := make(chan struct{})
		many := cluster.Many{Commands: some, Done: func(*cluster.Many) { close(done) }}
		n.Node(voter).SubmitMany(&many)
		<-done
		for _, err := range many.Errs {
			if err != nil {
				n.t.Fatal(err)
			}
		}
		results = append(results, many.Results...)
	}
	n.decided += len(commands)
	return results
}

// expect works like submit, and fails the test unless all answers have a code.
func (n *nodes) expect(want seatmap.Code, commands []command.Command) []command.Result {
	n.t.Helper()
	results := n.submit(commands)
	for i := range results {
		if c, a := &commands[i], &results[i].Answer; a.Code != want {
			n.t.Fatalf("%v %v of %s: %v (%s %s, room %+v), want %v",
				c.Kind, c.Request.Op, c.Event, a.Code, a.Field, a.Reason, results[i].Room, want)
		}
	}
	return results
}

// succeeds fails the test unless a node's method has returned a success.
func (n *nodes) succeeds(r *command.Result, err error) {
	n.t.Helper()
	n.must(err)
	if a := &r.Answer; a.Code != seatmap.CodeOK {
		n.t.Fatalf("%v: %s %s", a.Code, a.Field, a.Reason)
	}
	n.decided++
}

// catchUp waits until all nodes have applied all decisions.
func (n *nodes) catchUp() {
	n.t.Helper()
	for _, node := range n.Nodes() {
		n.must(node.ReadBarrier(n.t.Context(), "any"))
	}
}

func (n *nodes) replica(i int) cluster.ReplicaStatus {
	replicas := n.Node(i).Status().Partitions[0].Replicas
	return replicas[slices.IndexFunc(replicas, func(r cluster.ReplicaStatus) bool { return r.Node == n.Name(i) })]
}

// compareHashes adds entries until the voter logs the hash of its state, and checks that the gateway has that hash, too.
func (n *nodes) compareHashes() {
	n.t.Helper()
	const maxEntries = 100_000
	for applied := n.replica(voter).Applied; n.replica(voter).HashIndex < applied; {
		if n.replica(voter).Applied > applied+maxEntries {
			n.t.Fatalf("the voter has logged no hash in %d entries", maxEntries)
		}
		n.must(n.Node(voter).ReadBarrier(n.t.Context(), "any"))
	}
	n.Wait("equal state hashes", func() (bool, string) {
		a, b := n.replica(voter), n.replica(gateway)
		return a.HashIndex == b.HashIndex && a.StateHash == b.StateHash && b.Halted == "", fmt.Sprintf("%+v, %+v", a, b)
	})
}

func (n *nodes) restartGatewayFromSnapshot() {
	n.t.Helper()
	n.must(n.Node(gateway).Snapshot(n.t.Context()))
	n.Stop(gateway)
	n.Restart(gateway)
	n.WaitReady()
}

// snapshotBytes lets all nodes write a snapshot, and returns the size of the voter's.
func (n *nodes) snapshotBytes() float64 {
	for _, node := range n.Nodes() {
		n.must(node.Snapshot(n.t.Context()))
	}
	families, err := n.voterMetrics.Gather()
	n.must(err)
	for _, family := range families {
		if strings.HasSuffix(family.GetName(), "_snapshot_bytes") && family.GetMetric()[0].GetGauge().GetValue() > 0 {
			return family.GetMetric()[0].GetGauge().GetValue()
		}
	}
	n.t.Fatal("no metric has the size of the snapshot")
	return 0
}
