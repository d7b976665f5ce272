package cluster_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/raftlog/journal"
)

// changesAt returns a partition's entries in a node's journal, by log index, ignoring gaps.
func changesAt(t *testing.T, n *cluster.Node, partition uint32) map[uint64]string {
	entries := map[uint64]string{}
	for after := uint64(0); ; {
		_, err := n.Changes(partition).Read(after, func(e journal.Entry) bool {
			entries[e.Index] = string(journal.AppendFrame(nil, e))
			return true
		})
		gone, ok := errors.AsType[*journal.GoneError](err)
		if err == nil {
			return entries
		}
		if !ok {
			t.Fatal(err)
		}
		after = gone.First
	}
}

// waitSameChanges waits until all nodes have the same entries of a partition, and returns them.
func waitSameChanges(t *testing.T, c *clustertest.Cluster, partition uint32) (entries map[uint64]string) {
	t.Helper()
	c.Wait("the same changes on all nodes", func() (bool, string) {
		entries = changesAt(t, c.Node(0), partition)
		for i, n := range c.Nodes() {
			if other := changesAt(t, n, partition); !maps.Equal(entries, other) {
				return false, fmt.Sprintf("n1 has %d, n%d has %d and lacks %v", len(entries), i+1, len(other),
					n.Changes(partition).Missing())
			}
		}
		return true, ""
	})
	return entries
}

func holdSeats(t *testing.T, n *cluster.Node, from, to int) {
	t.Helper()
	for i := from; i < to; i++ {
		decided(t, n, clustertest.Hold("opening", clustertest.Seat(i)), seatmap.CodeOK)
	}
}

func TestChangesThatANodeHasLostComeFromAPeer(t *testing.T) {
	c := clustertest.Start(t, 3)
	c.MakeEvent("opening", 200)
	holdSeats(t, c.Node(0), 0, 40)
	for _, n := range c.Nodes() {
		if err := n.Snapshot(within(t, long)); err != nil {
			t.Fatal(err)
		}
	}
	holdSeats(t, c.Node(0), 40, 60)
	partition := c.Node(0).PartitionOf("opening")
	before := waitSameChanges(t, c, partition)

	c.Stop(1)
	lost, err := filepath.Glob(filepath.Join(c.Dir(1), "partitions", "*", "changes"))
	if err != nil || len(lost) != 3 {
		t.Fatal(lost, err)
	}
	for _, dir := range lost {
		if err := os.RemoveAll(dir); err != nil {
			t.Fatal(err)
		}
	}
	holdSeats(t, c.Node(0), 60, 80)
	c.Restart(1)
	after := waitSameChanges(t, c, partition)
	if len(before) < 61 || len(after) != len(before)+20 || len(c.Node(1).Changes(partition).Missing()) != 0 {
		t.Errorf("%d entries, then %d, missing %v", len(before), len(after), c.Node(1).Changes(partition).Missing())
	}
	for index, frame := range before {
		if after[index] != frame {
			t.Errorf("entry %d is another now", index)
		}
	}
}

// Members of an earlier version keep no journal. Members that are upgraded later fetch the missing entries from their
// peers.
func TestJournalsAreTheSameAfterARollingUpgrade(t *testing.T) {
	var upgraded [3]atomic.Bool
	c := clustertest.Start(t, 3, clustertest.Configure(func(i int, config *cluster.Config) {
		if !upgraded[i].Load() {
			config.Limits.ChangesBytes = -1
		}
	}))
	c.MakeEvent("opening", 200)
	for i := range upgraded {
		holdSeats(t, c.Node((i+1)%3), 20*i, 20*i+20)
		if err := c.Node(i).Snapshot(within(t, long)); err != nil {
			t.Fatal(err)
		}
		c.Stop(i)
		upgraded[i].Store(true)
		holdSeats(t, c.Node((i+1)%3), 100+20*i, 100+20*i+20)
		c.Restart(i)
	}
	partition := c.Node(0).PartitionOf("opening")
	if got := waitSameChanges(t, c, partition); len(got) < 100 { // the first 20 may be older than the first journal
		t.Errorf("only %d entries", len(got))
	}
}
