//go:build hostslong

package tests

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testing/testhosts"
)

var (
	raftTimeout = flag.Duration("raft-timeout", 0, "try this in place of the timeouts of setup --regions")
	regionCuts  = flag.Int("cuts", 20, "how often the leader's region is cut off")
	lossLasts   = flag.Duration("loss-lasts", 5*time.Minute, "how long packets are lost")
)

const (
	// The delays between regions, each way.
	nearDelay, farDelay = 10 * time.Millisecond, 40 * time.Millisecond
	maxPause            = 5 * time.Second
)

// regions is a cluster from `setup --regions`. Buyers reach each node without delay, unless it is cut off.
type regions struct {
	t     *testing.T
	hosts []*testhosts.Host
	nodes []*client.Client // each asks one host
	api   *client.Client
}

// setUpRegions puts n3 far from n1 and n2.
func setUpRegions(t *testing.T, lab *testhosts.Lab) *regions {
	n1, n2, n3 := lab.Host(1), lab.Host(2), lab.Host(3)
	lab.Distance(n1, n2, nearDelay, 0)
	lab.Distance(n1, n3, farDelay, 0)
	lab.Distance(n2, n3, farDelay, 0)
	token := testhosts.Token(n1.Run("parterre setup --regions"))
	if *raftTimeout != 0 {
		n1.Run(fmt.Sprintf(`sed -Ei 's/^(raft-\w+:).*/\1 %s/' /etc/parterre/parterre.yaml`, *raftTimeout))
		n1.Run("systemctl restart parterre")
	}
	key := testhosts.Key(n1.Await("parterre key make test --role operator --role planner --role box_office --role seller"))
	n2.Run("parterre setup " + token)
	n3.Run("parterre setup " + token)
	t.Log(n3.Run("grep ^raft- /etc/parterre/parterre.yaml | xargs"))
	r := &regions{t: t, hosts: []*testhosts.Host{n1, n2, n3}, api: lab.Client(key, n1, n2, n3)}
	for _, h := range r.hosts {
		r.nodes = append(r.nodes, lab.Client(key, h))
	}
	return r
}

// partitionAt returns the cluster's partition as a node sees it.
func (r *regions) partitionAt(node int) (partition client.PartitionStatus) {
	poll.Until(r.t, func() error {
		status, err := r.nodes[node].Cluster(r.t.Context())
		if err != nil {
			return err
		}
		partition = status.Partitions[0]
		return poll.Expect(partition.Leader != "", "no node leads")
	})
	return partition
}

func (r *regions) leader() int {
	return slices.Index([]string{"n1", "n2", "n3"}, r.partitionAt(2).Leader)
}

// awaitLeader checks how long it takes until a node leads.
func (r *regions) awaitLeader(name string, minWait, maxWait time.Duration) {
	r.t.Helper()
	begun := time.Now()
	poll.For(r.t, name+" leads", func() bool { return r.partitionAt(2).Leader == name }, poll.Every(100*time.Millisecond))
	took := time.Since(begun)
	r.t.Logf("%s leads after %.1f s", name, took.Seconds())
	if took < minWait || took > maxWait {
		r.t.Errorf("want %s to %s", minWait, maxWait)
	}
}

func (r *regions) checkSale(sale *steadySale, pauses ...time.Duration) {
	if pause := slices.Max(pauses); pause > maxPause {
		r.t.Errorf("sales have paused for %s", pause)
	}
	for i, h := range r.hosts {
		h.Await("curl -fs 127.0.0.1:9080/readyz")
		sale.checkAt(r.nodes[i])
	}
}

func TestRegionsLetThePreferredLeaderReturn(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		r := setUpRegions(t, lab)
		n1 := r.hosts[0]
		n1.Run("parterre member prefer n1 n2")
		sale := startSteadySale(t, r.api)
		sale.during("all regions", func() { time.Sleep(35 * time.Second) }) // n2 is preferred after 30 s
		r.awaitLeader("n1", 0, time.Minute)
		t.Log(n1.Run("parterre status || true"))
		cut := sale.during("n1 is cut off", func() {
			n1.Cut()
			r.awaitLeader("n2", 0, 10*time.Second)
			time.Sleep(30 * time.Second)
		})
		repair := sale.during("n1 is back", func() {
			n1.Reconnect()
			r.awaitLeader("n1", 30*time.Second, 40*time.Second)
		})
		r.checkSale(sale, cut, repair)

		for _, h := range r.hosts {
			h.Kill()
		}
		r.hosts[1].Boot()
		r.hosts[2].Boot()
		r.partitionAt(2) // so n1 cannot win the first election
		n1.Boot()
		r.awaitLeader("n1", 0, time.Minute)
		sale.checkAt(r.nodes[0])
	})
}

// Raft's timeouts are random, so one cut says little.
func TestRegionsSellSoonAfterEachCut(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		r := setUpRegions(t, lab)
		sale := startSteadySale(t, r.api)
		var pauses []time.Duration
		for range *regionCuts {
			leader := r.hosts[r.leader()]
			pauses = append(pauses, sale.during(leader.Address+" is cut off, and comes back", func() {
				leader.Cut()
				sale.awaitOrders()
				leader.Reconnect()
				r.awaitReplicas()
			}))
		}
		slices.Sort(pauses)
		t.Logf("pauses: median %.1f s (%.1f to %.1f)",
			pauses[len(pauses)/2].Seconds(), pauses[0].Seconds(), slices.Max(pauses).Seconds())
		r.checkSale(sale, pauses...)
	})
}

// awaitReplicas waits until each node has all that is decided by now.
func (r *regions) awaitReplicas() {
	for _, node := range r.nodes {
		poll.Until(r.t, func() error {
			_, err := node.Availability(r.t.Context(), festival, client.Strong())
			return err
		})
	}
}

func TestRegionsElectNobodyWhenPacketsAreLost(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		r := setUpRegions(t, lab)
		sale := startSteadySale(t, r.api)
		sale.during("n2 is lost", r.hosts[1].Kill)
		before := r.partitionAt(0).Term
		lab.Distance(r.hosts[0], r.hosts[2], farDelay, 0.01)
		pause := sale.during("1 % of the packets are lost", func() { time.Sleep(*lossLasts) })
		if after := r.partitionAt(0).Term; after != before {
			t.Errorf("there were %d elections", after-before)
		}
		r.hosts[1].Boot()
		r.checkSale(sale, pause)
	})
}
