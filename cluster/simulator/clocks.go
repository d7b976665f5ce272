package simulator

import (
	"bytes"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/raftlog"
)

// clocks follows the one case in which a wrong clock counts (docs/explanation/failures.md): two of three nodes start
// with clocks that disagree. They cannot tell which is right, and take the earlier one until the third is back.
type clocks struct {
	w      *world
	behind atomic.Int64 // how far the earliest clock was behind at that moment, as a time.Duration
}

// logger returns the log of a node's clock, from which c learns of that case.
func (c *clocks) logger() *slog.Logger { return slog.New(slog.NewTextHandler(c, nil)) }

func (c *clocks) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("CLOCKS DISAGREE")) && bytes.Contains(line, []byte(" clocks=2 voters=3")) {
		for _, n := range c.w.nodes {
			if ahead := c.ahead(n.clockMillis()); ahead < 0 {
				c.behind.Store(int64(-ahead))
			}
		}
	}
	return len(line), nil
}

// ahead returns how far a time is ahead of the true time.
func (c *clocks) ahead(millis int64) time.Duration {
	return time.Duration(millis-c.w.start.UnixMilli())*time.Millisecond - c.w.now().Truncate(time.Millisecond)
}

// allRight reports whether every node has the true time as the cluster's time.
func (c *clocks) allRight() bool {
	for _, n := range c.w.nodes {
		if c.ahead(n.clock.Load().Millis()).Abs() > time.Second/2 {
			return false
		}
	}
	return true
}

// timed checks the time of an entry that a node proposes. It is the true time, or that of the earlier clock.
func (j *checker) timed(node int, data []byte) {
	if len(data) == 0 || j.w.o.Plant == PlantLapsesEarly { // which brings the log's time ahead by itself
		return
	}
	e, err := raftlog.ReadEntry(data)
	if err != nil {
		return
	}
	ahead, behind := j.clocks.ahead(e.TimeMillis), time.Duration(j.clocks.behind.Load())
	if ahead.Abs() > time.Second && (ahead+behind).Abs() > time.Second {
		j.w.fail(CheckClock, "%s gives an entry a time that is %v ahead", nodeName(node), ahead)
	}
	if behind != 0 && ahead.Abs() <= time.Second && j.clocks.allRight() {
		j.clocks.behind.Store(0)
	}
}
