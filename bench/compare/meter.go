package compare

import (
	"slices"
	"time"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/bench/report"
)

// cost is the processor time that a system used during a measurement. A part that is unknown is 0.
type cost struct {
	busiest time.Duration // among the servers that keep a copy
	web     time.Duration
	sum     time.Duration
}

// meter starts to count the processor time of the system, and of the client's web server if it has one. The client may
// be nil. It returns a function that reads the cost so far.
func (t *turn) meter(client peers.Client) func() cost {
	read, copies := t.reader(client)
	before, err := read()
	return func() cost {
		var after []time.Duration
		if err == nil {
			after, err = read()
		}
		if err != nil {
			t.progress("%s: processor time: %v", t.state.facts.Title, err)
			return cost{}
		}
		return costOf(before, after, copies)
	}
}

// reader returns a function that reads the servers' times so far, and how many of them keep a copy. Those come first,
// and a web server follows. A system that knows only its sum has one time and no copy.
func (t *turn) reader(client peers.Client) (read func() ([]time.Duration, error), copies int) {
	switch s := t.server.(type) {
	case peers.Local:
		pids := s.PIDs()
		copies = len(pids)
		if web, ok := client.(peers.Local); ok {
			pids = slices.Concat(pids, web.PIDs())
		}
		return func() ([]time.Duration, error) { return process.ServerTimes(pids...) }, copies
	case peers.Metered:
		return func() ([]time.Duration, error) {
			sum, err := s.ProcessorTime()
			return []time.Duration{sum}, err
		}, 0
	}
	return func() ([]time.Duration, error) { return nil, nil }, 0
}

// costOf returns the cost between two readings.
func costOf(before, after []time.Duration, copies int) (c cost) {
	for i := range after {
		used := after[i] - before[i]
		c.sum += used
		if i < copies {
			c.busiest = max(c.busiest, used)
		} else if copies > 0 {
			c.web += used
		}
	}
	return c
}

// fill sets a measurement's processor times per order.
func (c cost) fill(m *report.Measure, orders int64) {
	each := func(d time.Duration) int64 {
		return (d / time.Duration(max(1, orders))).Round(time.Microsecond).Microseconds()
	}
	m.ProcessorPerOrder, m.BusiestPerOrder, m.WebPerOrder = each(c.sum), each(c.busiest), each(c.web)
}
