package node

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	gometrics "github.com/hashicorp/go-metrics"
	raftsink "github.com/hashicorp/go-metrics/prometheus"
	"github.com/prometheus/client_golang/prometheus"
)

// maxRaftSeries limits the series kept here. Further series go to the standard sink.
const maxRaftSeries = 1_024

// raftSink is go-metrics' Prometheus sink with cheaper samples. Raft records dozens of samples per entry on every
// replica. The standard sink allocates for each and keeps ten-second quantiles, which costs 1.4 % of all CPU under
// load. This sink keeps only a count and a sum, which give a rate and a mean. Our own histograms provide the important
// quantiles.
type raftSink struct {
	*raftsink.PrometheusSink
	registerer prometheus.Registerer

	mu      sync.RWMutex
	series  map[string]*raftSeries // by seriesKey
	sweptAt time.Time
}

// raftSeries is the count and the sum of the samples with one name and one set of labels.
type raftSeries struct {
	prometheus.Summary
	isOfPeer bool        // it has the label peer_id, and so measures the traffic with one other node
	isUsed   atomic.Bool // it has had a sample since the last sweep
}

var _ gometrics.MetricSink = (*raftSink)(nil)

func newRaftSink(registerer prometheus.Registerer) (*raftSink, error) {
	usual, err := raftsink.NewPrometheusSinkFrom(raftsink.PrometheusOpts{
		Registerer: registerer, Expiration: raftMetricExpiration, Name: "raft_sink",
	})
	if err != nil {
		return nil, err
	}
	return &raftSink{PrometheusSink: usual, registerer: registerer, series: make(map[string]*raftSeries)}, nil
}

// AddSample implements gometrics.MetricSink.
func (s *raftSink) AddSample(parts []string, value float32) { s.AddSampleWithLabels(parts, value, nil) }

// AddSampleWithLabels implements gometrics.MetricSink.
func (s *raftSink) AddSampleWithLabels(parts []string, value float32, labels []gometrics.Label) {
	// The key stays on the stack, and a map lookup by string(key) does not allocate.
	var buffer [192]byte
	key := seriesKey(buffer[:0], parts, labels)
	s.mu.RLock()
	series := s.series[string(key)]
	s.mu.RUnlock()

	if series == nil {
		series = s.registerSeries(string(key), parts, labels)
		if series == nil {
			s.PrometheusSink.AddSampleWithLabels(parts, value, labels)
			return
		}
	}

	series.isUsed.Store(true)
	series.Observe(float64(value))
}

// sweep drops the series of peers that have had no sample since the last sweep. They would pile up otherwise, since a
// gateway that joins by itself has a new name after each start. The caller holds mu.
func (s *raftSink) sweep(now time.Time) {
	if now.Sub(s.sweptAt) < raftMetricExpiration {
		return
	}

	s.sweptAt = now
	for key, series := range s.series {
		if series.isOfPeer && !series.isUsed.Swap(false) {
			s.registerer.Unregister(series.Summary)
			delete(s.series, key)
		}
	}
}

// registerSeries returns a key's series, and registers it if it is new. It returns nil if the limit is reached, or
// the registry refuses the series.
func (s *raftSink) registerSeries(key string, parts []string, labels []gometrics.Label) *raftSeries {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sweep(time.Now())
	if series := s.series[key]; series != nil { // another goroutine has registered it meanwhile
		return series
	}
	if len(s.series) >= maxRaftSeries {
		return nil
	}

	// A name in Prometheus must not contain these characters.
	name := strings.NewReplacer(" ", "_", ".", "_", "=", "_", "-", "_", "/", "_").Replace(strings.Join(parts, "_"))
	constant := make(prometheus.Labels, len(labels))
	for _, label := range labels {
		constant[label.Name] = label.Value
	}
	summary := prometheus.NewSummary(prometheus.SummaryOpts{Name: name, Help: name, ConstLabels: constant})

	if err := s.registerer.Register(summary); err != nil {
		existing, ok := errors.AsType[prometheus.AlreadyRegisteredError](err)
		if !ok {
			return nil // the name clashes with another; the standard sink handles that
		}
		summary = existing.ExistingCollector.(prometheus.Summary)
	}

	s.series[key] = &raftSeries{Summary: summary, isOfPeer: constant["peer_id"] != ""}
	return s.series[key]
}

// seriesKey appends the key that identifies a series. The bytes 0 and 1 keep its parts and labels apart.
func seriesKey(b []byte, parts []string, labels []gometrics.Label) []byte {
	for _, part := range parts {
		b = append(b, part...)
		b = append(b, 0)
	}
	for _, label := range labels {
		b = append(b, 1)
		b = append(b, label.Name...)
		b = append(b, 0)
		b = append(b, label.Value...)
	}
	return b
}
