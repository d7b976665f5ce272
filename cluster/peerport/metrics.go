package peerport

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct {
	refused *prometheus.CounterVec // by reason
	dials   *prometheus.CounterVec // by kind and outcome
	open    *prometheus.GaugeVec   // by kind and direction
}

func newMetrics(r prometheus.Registerer) *metrics {
	factory := promauto.With(r)
	return &metrics{
		refused: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "parterre_peer_refused_total",
			Help: "Incoming connections that this node refused on its peer port (the port for other nodes), by reason.",
		}, []string{"reason"}),
		dials: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "parterre_peer_dials_total",
			Help: "Attempts to connect to another node's peer port, by kind of connection and outcome: " +
				"welcome (accepted), refused or unreachable.",
		}, []string{"kind", "outcome"}),
		open: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: "parterre_peer_open_connections",
			Help: "Open connections between this node and other nodes, by kind and direction (in or out). " +
				"Only accepted connections count.",
		}, []string{"kind", "direction"}),
	}
}

func direction(c *conn) string {
	if c.incoming {
		return "in"
	}
	return "out"
}

func (m *metrics) opened(c *conn) { m.open.WithLabelValues(c.kind.String(), direction(c)).Inc() }

func (m *metrics) closed(c *conn) {
	if c.kind != 0 { // otherwise the connection was never accepted
		m.open.WithLabelValues(c.kind.String(), direction(c)).Dec()
	}
}

func (m *metrics) dialled(k Kind, err error) {
	outcome := "welcome"
	switch {
	case errors.Is(err, ErrClosed):
		return
	case errors.Is(err, ErrOtherCluster), errors.Is(err, ErrVersion), errors.Is(err, ErrUnknownKind),
		errors.Is(err, ErrUnknownPartition), errors.Is(err, ErrBusy), errors.Is(err, ErrRefused),
		errors.Is(err, ErrRemoved), errors.Is(err, ErrStranger), errors.Is(err, ErrOtherNode), errors.Is(err, ErrName):
		outcome = "refused"
	case err != nil:
		outcome = "unreachable"
	}
	m.dials.WithLabelValues(k.String(), outcome).Inc()
}
