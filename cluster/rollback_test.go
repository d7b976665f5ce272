package cluster_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/raftlog/archive"
)

// archivedSale starts a cluster of one partition that has an event, and archives to a store, which may be nil.
func archivedSale(t *testing.T, nodes int, store archive.Store) *clustertest.Cluster {
	c := clustertest.Start(t, nodes, clustertest.Partitions(1), clustertest.Configure(func(_ int, c *cluster.Config) {
		c.Archive = archive.Options{Store: store, Interval: 20 * time.Millisecond}
	}))
	c.MakeEvent("opening", 10)
	c.WaitSame()
	return c
}

// snapshotDisk copies a running node's directory. It returns a function that puts the copy back once the node is down,
// as a rollback of its disk does: neither the directory's creation time nor the count of starts shows that.
func snapshotDisk(t *testing.T, c *clustertest.Cluster, node int) (rollBack func()) {
	older := t.TempDir()
	copyFolder(t, c.Dir(node), older)
	return func() {
		copyFolder(t, older, c.Dir(node))
		mustMove(t, c.Dir(node))
	}
}

// sellArchived sells a seat, and waits until the archive has the sale.
func sellArchived(t *testing.T, c *clustertest.Cluster, store archive.Store, node int, seat string) {
	t.Helper()
	sale := decided(t, c.Node(node), clustertest.Sale("opening", seat), seatmap.CodeOK)
	about, err := cluster.ArchivedCluster(c.Dir(node), "")
	if err != nil {
		t.Fatal(err)
	}

	c.Wait("the archive to have the sale", func() (bool, string) {
		p, err := archive.ReadPartition(t.Context(), store, about.ID, 0)
		if err != nil {
			return false, err.Error()
		}
		end, _ := p.End()
		return end >= sale.Index, fmt.Sprint("it ends at ", end)
	})
}

func waitBehindArchive(c *clustertest.Cluster, node int) {
	c.Wait("the node to say why it does not lead", func() (bool, string) {
		checks := c.Node(node).Checks()
		says := func(c cluster.Check) bool { return !c.OK && strings.Contains(c.Detail, "entries that the archive has") }
		return slices.ContainsFunc(checks, says), fmt.Sprint(checks)
	})
}

func TestAMemberRefusesADiskThatWasRolledBackWithinOneRun(t *testing.T) {
	c := archivedSale(t, 3, nil)
	rollBack := snapshotDisk(t, c, 2)
	sale := decided(t, c.Node(0), clustertest.Sale("opening", "S-1"), seatmap.CodeOK)
	c.Wait("n1 to know that n3 has the sale", func() (bool, string) {
		replicas := c.Node(0).Status().Partitions[0].Replicas
		has := func(r cluster.ReplicaStatus) bool { return r.Node == c.Name(2) && r.Applied >= sale.Index }
		return slices.ContainsFunc(replicas, has), fmt.Sprint(replicas)
	})

	c.Kill(2)
	rollBack()
	wantStartError(t, c.StartNode(within(t, long), 2), "is an older copy", "but this folder ends at entry")
	decided(t, c.Node(0), clustertest.Sale("opening", "S-1"), seatmap.CodeSeatUnavailable)

	c.Kill(0)
	c.Kill(1)
	wantStartError(t, c.StartNode(within(t, long), 2), "is an older copy")
}

func TestAnOnlyVoterDoesNotStartBehindItsArchive(t *testing.T) {
	store := newShare(t)
	c := archivedSale(t, 1, store)
	rollBack := snapshotDisk(t, c, 0)
	sellArchived(t, c, store, 0, "S-1")
	c.Kill(0)
	c.Restart(0) // its own directory is as new as the archive
	c.WaitReady()
	c.Kill(0)

	rollBack()
	for range 2 { // a refused start must not hide the evidence
		wantStartError(t, c.StartNode(within(t, long), 0), "is an older copy", "its archive goes on", "Restore a cluster")
	}
}

// The first node alone has kept a sale. The other two are a majority, and would sell that seat again.
func TestVotersBehindTheArchiveElectNoLeader(t *testing.T) {
	store := newShare(t)
	c := archivedSale(t, 3, store)
	c.Stop(2)
	rollBack := snapshotDisk(t, c, 1)
	sellArchived(t, c, store, 0, "S-1")
	c.Kill(0)
	c.Kill(1)

	rollBack()
	c.Restart(1)
	c.Restart(2)
	waitBehindArchive(c, 1)
	waitBehindArchive(c, 2)
	// The time is enough for an election, and a correct node fails however long it is.
	if result, err := c.Node(1).Submit(within(t, 4*time.Second), clustertest.Sale("opening", "S-1")); err == nil {
		t.Fatalf("the older copies have decided: %+v", result.Answer)
	}

	// The first node has forgotten the others' reports in its restart, and brings them up to date.
	c.Restart(0)
	c.WaitReady()
	decided(t, c.Node(1), clustertest.Sale("opening", "S-1"), seatmap.CodeSeatUnavailable)
	c.WaitSame()
	c.Kill(0)
	decided(t, c.Node(1), clustertest.Sale("opening", "S-2"), seatmap.CodeOK)
}

// silentStore does not answer lists while it hangs.
type silentStore struct {
	archive.Store
	hangs atomic.Bool
}

func (s *silentStore) List(ctx context.Context, dir, after string) ([]string, error) {
	if s.hangs.Load() {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return s.Store.List(ctx, dir, after)
}

func TestAnotherLogsArchiveOrAHangingArchiveStopsNoNode(t *testing.T) {
	store := &silentStore{Store: newShare(t)}
	c := archivedSale(t, 1, store)
	for i := range 10 {
		sellArchived(t, c, store, 0, clustertest.Seat(i))
	}
	c.Kill(0)

	// The same member founds a cluster with the same id, whose log is shorter than the archive.
	c.Wipe(0)
	c.Restart(0)
	c.WaitReady()
	c.MakeEvent("opening", 10)
	for _, hangs := range []bool{false, true} {
		c.Kill(0)
		store.hangs.Store(hangs)
		c.Restart(0)
		c.WaitReady()
	}
	decided(t, c.Node(0), clustertest.Sale("opening", "S-1"), seatmap.CodeOK)
}

// slowStore answers each list just before a start would give up on it, while it is slow.
type slowStore struct {
	archive.Store
	isSlow, wasCutOff atomic.Bool
}

func (s *slowStore) List(ctx context.Context, dir, after string) ([]string, error) {
	if s.isSlow.Load() {
		select {
		case <-time.After(1500 * time.Millisecond):
		case <-ctx.Done():
			s.wasCutOff.Store(true)
			return nil, ctx.Err()
		}
	}
	return s.Store.List(ctx, dir, after)
}

func TestAStartGivesUpOnASlowArchive(t *testing.T) {
	store := &slowStore{Store: newShare(t)}
	c := clustertest.Start(t, 1, clustertest.Partitions(8), clustertest.Configure(func(_ int, c *cluster.Config) {
		c.Archive = archive.Options{Store: store, Interval: 20 * time.Millisecond}
	}))
	c.WaitSame()
	c.Kill(0)

	store.isSlow.Store(true)
	c.Restart(0)
	store.isSlow.Store(false)
	c.WaitReady()
	if !store.wasCutOff.Load() {
		t.Error("the start has awaited the list of every partition")
	}
}
