package link

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/parterre/parterre/raftlog"
)

// Metrics are the counters of all links of a node. A nil *Metrics counts nothing.
type Metrics struct {
	ended      *prometheus.CounterVec // commands, by peer and outcome
	inFlight   *prometheus.GaugeVec   // commands, by peer
	connects   *prometheus.CounterVec // by peer and outcome
	lost       *prometheus.CounterVec // by peer
	perFrame   prometheus.Histogram
	served     prometheus.Counter
	refused    prometheus.Counter
	malformed  prometheus.Counter
	exchangeds prometheus.Counter
}

// NewMetrics registers the counters; make one per node. A nil registerer registers nothing.
func NewMetrics(r prometheus.Registerer) *Metrics {
	factory := promauto.With(r)
	return &Metrics{
		ended: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "parterre_link_forwarded_commands_total",
			Help: "Commands that this node finished forwarding to another node, by outcome: decided, refused, " +
				"unknown or unreachable.",
		}, []string{"peer", "outcome"}),
		inFlight: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: "parterre_link_in_flight_commands",
			Help: "Commands that this node has forwarded to another node, and that still wait for an answer.",
		}, []string{"peer"}),
		connects: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "parterre_link_connects_total",
			Help: "Attempts to open a link to another node, by outcome: connected or failed. " +
				"A link is a connection for forwarding commands.",
		}, []string{"peer", "outcome"}),
		lost: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "parterre_link_lost_total", Help: "Links to another node that were lost.",
		}, []string{"peer"}),
		perFrame: factory.NewHistogram(prometheus.HistogramOpts{
			Name: "parterre_link_frame_commands", Help: "How many commands this node forwarded in one message (frame).",
			Buckets: prometheus.ExponentialBuckets(1, 4, 6),
		}),
		served: factory.NewCounter(prometheus.CounterOpts{
			Name: "parterre_link_served_commands_total",
			Help: "Commands that other nodes forwarded to this node, and that this node answered.",
		}),
		refused: factory.NewCounter(prometheus.CounterOpts{
			Name: "parterre_link_refused_commands_total",
			Help: "Commands that other nodes forwarded to this node, and that this node refused.",
		}),
		malformed: factory.NewCounter(prometheus.CounterOpts{
			Name: "parterre_link_malformed_total",
			Help: "Messages (frames) that this node received on a link and could not decode.",
		}),
		exchangeds: factory.NewCounter(prometheus.CounterOpts{
			Name: "parterre_link_served_exchanges_total",
			Help: "Status messages from other nodes that this node answered.",
		}),
	}
}

// The outcomes of forwarded commands.
const (
	outcomeDecided = iota
	outcomeRefused
	outcomeUnknown
	outcomeUnreachable
	outcomes
)

var outcomeWords = [outcomes]string{"decided", "refused", "unknown", "unreachable"}

func outcomeOf(err error) int {
	switch {
	case err == nil:
		return outcomeDecided
	case errors.Is(err, raftlog.ErrOutcomeUnknown):
		return outcomeUnknown
	case errors.Is(err, ErrUnreachable):
		return outcomeUnreachable
	}
	return outcomeRefused
}

// peerMetrics are one peer's, looked up once.
type peerMetrics struct {
	ended                   [outcomes]prometheus.Counter
	inFlight                prometheus.Gauge
	connected, failed, lost prometheus.Counter
	perFrame                prometheus.Histogram
}

func (m *Metrics) peer(name string) *peerMetrics {
	p := &peerMetrics{
		inFlight: m.inFlight.WithLabelValues(name), lost: m.lost.WithLabelValues(name), perFrame: m.perFrame,
		connected: m.connects.WithLabelValues(name, "connected"), failed: m.connects.WithLabelValues(name, "failed"),
	}
	for i, word := range outcomeWords {
		p.ended[i] = m.ended.WithLabelValues(name, word)
	}
	return p
}

// Forget drops the series of a removed peer.
func (m *Metrics) Forget(peer string) {
	if m == nil {
		return
	}

	of := prometheus.Labels{"peer": peer}
	m.ended.DeletePartialMatch(of)
	m.inFlight.DeletePartialMatch(of)
	m.connects.DeletePartialMatch(of)
	m.lost.DeletePartialMatch(of)
}
