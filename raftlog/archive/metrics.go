package archive

import (
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct {
	failures, bytes, gaps prometheus.Counter
	snapshotTime          prometheus.Gauge
}

func newMetrics(s *Shipper) *metrics {
	labels := prometheus.Labels{"partition": strconv.FormatUint(uint64(s.Partition), 10)}
	registerer := prometheus.WrapRegistererWith(labels, s.Registerer)
	factory := promauto.With(prometheus.WrapRegistererWithPrefix("parterre_archive_", registerer))
	counter := func(name, help string) prometheus.Counter {
		return factory.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	factory.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "behind_seconds",
		Help: "How long a committed log entry has been missing from the backup archive, as far as this node knows.",
	}, func() float64 {
		return s.lag.behind(s.Replica.Archived(), s.Replica.Status().Committed, time.Now()).Seconds()
	})
	return &metrics{
		failures: counter("failures_total",
			"Failed attempts to copy the log or a snapshot to the backup archive. The node tries again."),
		bytes: counter("bytes_total",
			"Bytes of the log that this node copied to the backup archive, after compression."),
		gaps: counter("gaps_total",
			"Gaps in the backup archive. Either log entries were deleted before they were copied, "+
				"or the archive lost files."),
		snapshotTime: factory.NewGauge(prometheus.GaugeOpts{
			Name: "snapshot_time_seconds",
			Help: "Time of the newest snapshot that this node copied to the backup archive. " +
				"This is the cluster's time in the log, as Unix time.",
		}),
	}
}

// lag measures how long the archive has lacked a committed entry. Followers also learn what was shipped, so their value
// counts when the leader's is missing.
type lag struct {
	mu       sync.Mutex
	complete time.Time // the archive has everything that was committed by then
	// At time next, everything up to the entry index was committed.
	next  time.Time
	index uint64
}

// begin resets the measurement.
func (l *lag) begin(now time.Time) { l.complete, l.next = now, now }

// look records the index that is archived, and the index that was committed at time at.
func (l *lag) look(archived, committed uint64, at time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if archived >= l.index {
		l.complete, l.next, l.index = l.next, at, committed
	}
	if archived >= l.index {
		l.complete = l.next
	}
}

func (l *lag) behind(archived, committed uint64, now time.Time) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if archived >= committed {
		return 0
	}
	return now.Sub(l.complete)
}
