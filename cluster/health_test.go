package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/raftlog/archive"
	"github.com/parterre/parterre/raftlog/disk/diskfault"
)

func onFaultyDisks(t *testing.T) (*clustertest.Cluster, *[3]diskfault.Faults) {
	faults := new([3]diskfault.Faults)
	c := clustertest.Start(t, 3, clustertest.Partitions(1), clustertest.Configure(func(i int, c *cluster.Config) {
		c.WrapDisk = &faults[i]
	}))
	c.MakeEvent("opening", 10_000)
	return c, faults
}

// waitForWarning waits until a node starts or stops showing a warning about another node.
func waitForWarning(c *clustertest.Cluster, at, about int, check string, want bool) {
	c.Wait(fmt.Sprint("a warning about the ", check, " to be ", want), func() (bool, string) {
		all := c.Node(at).Status().Warnings
		return want == slices.ContainsFunc(all, func(w cluster.Warning) bool {
			return w.Node == c.Name(about) && w.Check == check
		}), fmt.Sprint(all)
	})
}

// All that follows happens before the 10 s after which the node would stop itself.
func TestALeaderWhoseDiskHangsStepsAsideAndComesBack(t *testing.T) {
	c, faults := onFaultyDisks(t)
	bad := c.Leader("opening")
	n := c.Node(bad)
	buyers := rush(t, "opening", 2, 9_000, c.Nodes()...)
	buyers.waitFor(c, 20)
	release := faults[bad].Stall(diskfault.Append)
	defer release()

	done := make(chan struct{})
	many := &cluster.Many{
		Commands: []command.Command{*clustertest.Sale("opening", clustertest.Seat(9_001))},
		Done:     func(*cluster.Many) { close(done) },
	}
	n.SubmitMany(many)
	decided(t, n, clustertest.Sale("opening", clustertest.Seat(9_000)), seatmap.CodeOK)
	<-done
	if many.Errs[0] != nil || many.Results[0].Answer.Code != seatmap.CodeOK {
		t.Errorf("an operation of a stream: %v, %+v", many.Errs[0], many.Results[0].Answer)
	}
	if err := n.ReadBarrier(within(t, long), "opening"); !errors.Is(err, cluster.ErrBehind) {
		t.Errorf("a strong read is not sent on to another node: %v", err)
	}
	waitForWarning(c, c.Other(bad), bad, "disk", true)
	if n.Ready() || c.Fatal(bad) != nil {
		t.Fatalf("ready: %v, stopped: %v", n.Ready(), c.Fatal(bad))
	}

	release()
	c.WaitReady()
	buyers.stop()
	c.WaitSame()
	if counts := freshView(t, n, "opening").Counts(); counts.Sold != 2 || counts.Held != len(buyers.acked) ||
		len(buyers.errors) > 0 {
		t.Errorf("%+v, %d holds were acknowledged, errors: %v", counts, len(buyers.acked), buyers.errors)
	}
}

func TestTheLeadershipLeavesASlowDisk(t *testing.T) {
	c, faults := onFaultyDisks(t)
	bad := c.Leader("opening")
	buyers := rush(t, "opening", 2, 10_000, c.Nodes()...)
	faults[bad].Slow(diskfault.Append, 150*time.Millisecond, 200*time.Millisecond)
	waitForWarning(c, c.Other(bad), bad, "disk", true)
	c.Wait("the leadership to move", func() (bool, string) { return c.Leader("opening") != bad, "" })
	faults[bad].Slow(diskfault.Append, 0, 0)
	waitForWarning(c, c.Other(bad), bad, "disk", false)
	buyers.audit(t, c.Node(bad))
}

// absentStore is an archive that can be made unavailable.
type absentStore struct {
	archive.Store
	away atomic.Bool
}

func (s *absentStore) Put(ctx context.Context, name string, content io.Reader) error {
	if s.away.Load() {
		return errors.New("the share is not mounted")
	}
	return s.Store.Put(ctx, name, content)
}

func TestStatusTellsOfAnArchiveThatDoesNotGoOn(t *testing.T) {
	share, err := archive.Open("file://" + t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	store := &absentStore{Store: share}
	c := clustertest.Start(t, 1, clustertest.Configure(func(_ int, c *cluster.Config) {
		c.Archive = archive.Options{Store: store, Interval: 50 * time.Millisecond}
		c.WarnOfTheArchiveAfter(500 * time.Millisecond)
	}))
	store.away.Store(true)
	c.MakeEvent("opening", 10)
	waitForWarning(c, 0, 0, "archive", true)
	if !c.Node(0).Ready() {
		t.Error("the node does not serve")
	}
	store.away.Store(false)
	waitForWarning(c, 0, 0, "archive", false)
}
