package cluster_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
)

// All clocks were an hour ahead, and the log with them. It is set back under load, and no order is lost.
func TestALogTimeThatIsAheadIsSetBack(t *testing.T) {
	var skew atomic.Int64 // milliseconds
	c := clustertest.Start(t, 3, clustertest.Configure(func(_ int, config *cluster.Config) {
		config.ClockMillis = func() int64 { return time.Now().UnixMilli() + skew.Load() }
	}))
	c.MakeEvent("now", 400)
	decided(t, c.Node(0), clustertest.Sale("now", clustertest.Seat(0)), seatmap.CodeOK)
	seat := 1
	ahead := func() time.Duration {
		r := decided(t, c.Node(seat%3), clustertest.Sale("now", clustertest.Seat(seat)), seatmap.CodeOK)
		seat++
		return time.Until(time.UnixMilli(r.NowMillis))
	}
	isAhead := func(want bool) func() (bool, string) {
		return func() (bool, string) { d := ahead(); return want == (d > 59*time.Minute), d.String() }
	}
	skew.Store(time.Hour.Milliseconds())
	c.Wait("the log to follow the clocks", isAhead(true))
	held := decided(t, c.Node(0), clustertest.Hold("now", clustertest.Seat(399)), seatmap.CodeOK)
	skew.Store(0)
	for _, n := range c.Nodes() {
		c.Wait("the nodes to see it", func() (bool, string) {
			check := checkOf(t, n, "log_time")
			return !check.OK && checkOf(t, n, "clock").OK, check.Detail
		})
	}
	if d := ahead(); d < 59*time.Minute {
		t.Fatalf("the log's time ran back by itself: %v ahead", d)
	}

	busy, done := make(chan struct{}), make(chan int)
	go func() {
		sold := 0
		for i := 200; i < 390; i++ {
			select {
			case <-busy:
				done <- sold
				return
			default:
			}
			if r, err := c.Node(i%3).Submit(within(t, long), clustertest.Sale("now", clustertest.Seat(i))); err == nil && r.Answer.Code == seatmap.CodeOK {
				sold++
			}
		}
		<-busy
		done <- sold
	}()
	if err := c.Node(1).SetTimeBack(within(t, long)); err != nil {
		t.Fatal(err)
	}
	close(busy)
	sold := <-done
	asked := time.Now() // the entry gets its time between this moment and the answer
	if d := ahead(); d > time.Second || d+time.Since(asked) < -time.Second {
		t.Errorf("an entry is still %v ahead", d)
	}
	if check := checkOf(t, c.Node(1), "log_time"); !check.OK {
		t.Errorf("%+v", check)
	}
	counts := freshView(t, c.Node(2), "now").Counts()
	if int(counts.Sold) != seat+sold || counts.Held != 1 {
		t.Errorf("%d sold and %d held, want %d and 1", counts.Sold, counts.Held, seat+sold)
	}
	got := decided(t, c.Node(0), clustertest.GetHold("now", held.Answer.ID), seatmap.CodeOK)
	if left := time.Until(time.UnixMilli(got.Answer.ExpiresAtMillis)); left > seatmap.DefaultHoldTTL*time.Second || left < time.Minute {
		t.Errorf("the hold has %v left", left)
	}
	c.WaitSame()
	if err := c.Node(0).SetTimeBack(within(t, long)); err != nil {
		t.Errorf("where none is ahead: %v", err)
	}
}

// A script corrects the clocks and asks at once, while the cluster's time is still as far ahead as the log's.
func TestALogTimeIsSetBackRightAfterTheClocks(t *testing.T) {
	var skew atomic.Int64 // milliseconds
	skew.Store(time.Hour.Milliseconds())
	c := clustertest.Start(t, 3, clustertest.Partitions(1), clustertest.Configure(func(_ int, config *cluster.Config) {
		config.ClockMillis = func() int64 { return time.Now().UnixMilli() + skew.Load() }
	}))
	c.MakeEvent("now", 1)
	freshView(t, c.Node(0), "now")
	skew.Store(0)
	if err := c.Node(0).SetTimeBack(within(t, long)); err != nil {
		t.Fatal(err)
	}
	sold := decided(t, c.Node(0), clustertest.Sale("now", clustertest.Seat(0)), seatmap.CodeOK)
	if ahead := time.Until(time.UnixMilli(sold.NowMillis)); ahead > time.Minute {
		t.Errorf("an entry is still %v ahead", ahead)
	}
}

func TestClocksAreTheReasonOnlyWhileMostVotersAnswer(t *testing.T) {
	var skew atomic.Int64 // milliseconds from each clock to the next
	c := clustertest.Start(t, 3, clustertest.Partitions(1), clustertest.Configure(func(i int, config *cluster.Config) {
		config.ClockMillis = func() int64 { return time.Now().UnixMilli() + int64(i)*skew.Load() }
	}))
	blamesClocks := func(want bool) func() (bool, string) {
		return func() (bool, string) {
			err := c.Node(0).SetTimeBack(within(t, 100*time.Millisecond))
			isRefused := errors.Is(err, cluster.ErrNoLeader)
			return isRefused && errors.Is(err, cluster.ErrClocksDisagree) == want, fmt.Sprint(err)
		}
	}
	skew.Store(time.Hour.Milliseconds())
	c.Wait("the clocks to be the reason", blamesClocks(true))
	c.Kill(1)
	c.Kill(2)
	c.Wait("the lost majority to be the reason", blamesClocks(false))
}
