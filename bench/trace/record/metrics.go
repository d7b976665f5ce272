package record

import "github.com/prometheus/client_golang/prometheus"

type metrics struct {
	actions, dropped, bytes prometheus.Counter
}

func newMetrics(r prometheus.Registerer) *metrics {
	m := &metrics{
		actions: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "parterre_record_actions_total", Help: "Shoppers' actions that this node recorded in a trace.",
		}),
		dropped: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "parterre_record_dropped_total",
			Help: "Shoppers' actions that were not recorded, " +
				"because the buffer was full or a file could not be written.",
		}),
		bytes: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "parterre_record_bytes_total", Help: "Bytes that this node wrote to the files of recorded traces.",
		}),
	}
	if r != nil {
		r.MustRegister(m.actions, m.dropped, m.bytes)
	}
	return m
}
