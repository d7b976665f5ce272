package samples

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/actors"
)

// An event has 4 + 13 series, and 3 for each of its 9 rooms at most.
var (
	placesMetric = prometheus.NewDesc("parterre_event_places",
		"Places of a followed event, by state: free, held, sold or blocked.", []string{"event", "state"}, nil)
	visitorsMetric = prometheus.NewDesc("parterre_event_visitors",
		"Visitors in a waiting room of a followed event, by state: waiting or inside.",
		[]string{"event", "room", "state"}, nil)
	speedMetric = prometheus.NewDesc("parterre_event_room_speed_ratio",
		"How fast a waiting room lets visitors in, as a share of its full rate. "+
			"Below 1, the room has slowed down because writes to the log are slow.",
		[]string{"event", "room"}, nil)
	refusedMetric = prometheus.NewDesc("parterre_event_refused_total",
		"Requests for a followed event that this node refused: holds, sales, confirmations, "+
			"and requests to join or enter a waiting room.",
		[]string{"event", "code"}, nil)
)

// Describe implements prometheus.Collector.
func (s *Sampler) Describe(descriptions chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{placesMetric, visitorsMetric, speedMetric, refusedMetric} {
		descriptions <- d
	}
}

// Collect implements prometheus.Collector. A replica that lags has no gauges, so the maximum over all nodes is current.
func (s *Sampler) Collect(metrics chan<- prometheus.Metric) {
	for event, h := range s.histories() {
		for i, count := range s.refusalsOf(h) {
			metrics <- prometheus.MustNewConstMetric(refusedMetric, prometheus.CounterValue, float64(count), event, curveCodes[i])
		}
		s.mu.Lock()
		e, current := h.event, h.current
		s.unlock()
		if current {
			collectGauges(metrics, e)
		}
	}
}

func collectGauges(metrics chan<- prometheus.Metric, e *actors.Event) {
	gauge := func(d *prometheus.Desc, value float64, labels ...string) {
		metrics <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	}
	places := e.Latest().Counts()
	gauge(placesMetric, float64(places.Free), e.Key(), "free")
	gauge(placesMetric, float64(places.Held), e.Key(), "held")
	gauge(placesMetric, float64(places.Sold), e.Key(), "sold")
	gauge(placesMetric, float64(places.Blocked), e.Key(), "blocked")
	for _, room := range e.Rooms().All() {
		gauge(visitorsMetric, float64(Waiting(room.Figures())), e.Key(), room.Name, "waiting")
		gauge(visitorsMetric, float64(room.Figures().Inside), e.Key(), room.Name, "inside")
		gauge(speedMetric, float64(room.Pressure())/1000, e.Key(), room.Name)
	}
}
