package cluster

import (
	"sync"
	"time"
)

// This file keeps the pins of partitions. When an operator transfers a leadership by hand, a pin keeps the balancer
// (balance.go) from moving it back for a while. Nodes learn each other's pins from their status reports.

// pinFor is how long the balancer respects a leadership that an operator moved.
const pinFor = 10 * time.Minute

// pinSlack is by how much a peer's pin must outlast this node's to count as newer: copies of one pin differ by delays.
const pinSlack = 5 * time.Second

// pin keeps a partition's leadership where an operator put it.
type pin struct {
	node  string
	until time.Time
}

// pins holds the pins of all partitions. They travel with the reports and are not stored, since they are only hints.
type pins struct {
	mu          sync.Mutex
	byPartition []pin // the pin of each partition; one whose time has passed counts as none
}

func (p *pins) set(partition uint32, node string, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.byPartition[partition] = pin{node: node, until: now.Add(pinFor)}
}

// lookup returns the node to which the partition is pinned, or "", and the remaining time.
func (p *pins) lookup(partition uint32, now time.Time) (node string, left time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if pin := p.byPartition[partition]; pin.until.After(now) {
		return pin.node, pin.until.Sub(now)
	}
	return "", 0
}

// adopt takes over the newer pins of a peer's report.
func (p *pins) adopt(r *report, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()

	for i := range p.byPartition {
		left := min(time.Duration(r.Partitions[i].PinnedMillis)*time.Millisecond, pinFor)
		if r.Partitions[i].Pinned != "" && now.Add(left).After(p.byPartition[i].until.Add(pinSlack)) {
			p.byPartition[i] = pin{node: r.Partitions[i].Pinned, until: now.Add(left)}
		}
	}
}
