package disk

import (
	"errors"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// metrics holds the series of one partition. Partitions share a registry and reuse the vectors that are registered
// there.
type metrics struct {
	seconds [opCount]prometheus.Observer
	bytes   [opCount]prometheus.Counter

	directAppends, cachedAppends prometheus.Counter
}

func newMetrics(r prometheus.Registerer, partition uint32) (*metrics, error) {
	seconds := prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name: "parterre_disk_store_seconds",
		Help: "Duration of one operation on a partition's Raft files, including fsync. " +
			"The operations append, trim and read work on the log, snapshot works on snapshots, " +
			"and stable stores Raft's term and vote.",
		Buckets: prometheus.ExponentialBuckets(50e-6, 2, 18), // 50 µs to 6.6 s
	}, []string{"partition", "op"})
	bytes := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "parterre_disk_store_bytes_total",
		Help: "Bytes written to a partition's Raft files, by operation. Only the payload counts.",
	}, []string{"partition", "op"})
	appends := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "parterre_disk_appends_total",
		Help: "Writes to the log, with --log-store wal only. Each write is either " +
			"direct (direct I/O, which blocks no thread) or cached (through the page cache, with fdatasync).",
	}, []string{"partition", "way"})
	var err error
	if appends, err = register(r, appends); err != nil {
		return nil, err
	}
	if seconds, err = register(r, seconds); err != nil {
		return nil, err
	}
	if bytes, err = register(r, bytes); err != nil {
		return nil, err
	}
	label := strconv.FormatUint(uint64(partition), 10)
	m := &metrics{
		directAppends: appends.WithLabelValues(label, "direct"), cachedAppends: appends.WithLabelValues(label, "cached"),
	}
	for o := range opCount {
		m.seconds[o] = seconds.WithLabelValues(label, o.String())
		m.bytes[o] = bytes.WithLabelValues(label, o.String())
	}
	return m, nil
}

func register[C prometheus.Collector](r prometheus.Registerer, c C) (C, error) {
	if r == nil {
		return c, nil
	}
	err := r.Register(c)
	if already, ok := errors.AsType[prometheus.AlreadyRegisteredError](err); ok {
		if existing, ok := already.ExistingCollector.(C); ok {
			return existing, nil
		}
	}
	return c, err
}

func (m *metrics) observe(o op, took time.Duration, bytes int) {
	m.seconds[o].Observe(took.Seconds())
	if bytes > 0 {
		m.bytes[o].Add(float64(bytes))
	}
}
