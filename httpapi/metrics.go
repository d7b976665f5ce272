package httpapi

import (
	"log/slog"
	"net/http"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/actors/seatmap"
)

// This file counts and times requests for Prometheus. The label "lane" is a request's class (admission.go).

// metrics holds the Prometheus series of this package.
type metrics struct {
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
	inFlight *prometheus.GaugeVec
	refused  *prometheus.CounterVec
	// unauthorized also counts the requests that the access mode "warn" lets pass.
	unauthorized *prometheus.CounterVec
	// chunkOperations is observed once for all operations that a stream submits together, which keeps it cheap.
	chunkOperations prometheus.Histogram
}

// newMetrics creates the series, and registers them unless r is nil.
func newMetrics(r prometheus.Registerer) *metrics {
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "parterre_http_requests_total",
			Help: "Answered requests, by route, method and status. " +
				"Each operation of a batch or stream also counts, under a route such as \"/v1/stream hold\".",
		}, []string{"route", "method", "status"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "parterre_http_request_seconds",
			Help:    "Time from the arrival of a request's header to the end of the answer.",
			Buckets: []float64{.0005, .001, .002, .004, .008, .016, .032, .064, .128, .256, .512, 1, 2, 5, 10},
		}, []string{"route"}),
		inFlight: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "parterre_http_in_flight_requests",
			Help: "Requests in progress, by lane (class of requests). " +
				"Each operation of a batch counts as one request. The lane \"stream\" counts open streams.",
		}, []string{"lane"}),
		refused: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "parterre_http_refused_total", Help: "Requests refused because a limit was reached, by lane and reason.",
		}, []string{"lane", "reason"}),
		unauthorized: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "parterre_http_unauthorized_total",
			Help: "Requests and operations that no API key allowed, by route and reason. " +
				"They are refused, unless the access mode is warn.",
		}, []string{"route", "reason"}),
		chunkOperations: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "parterre_http_stream_chunk_operations",
			Help:    "How many operations of a stream the node submitted at once.",
			Buckets: prometheus.ExponentialBuckets(1, 4, 6),
		}),
	}

	if r != nil {
		r.MustRegister(m.requests, m.seconds, m.inFlight, m.refused, m.unauthorized, m.chunkOperations)
	}
	return m
}

// observe counts and times every request, logs it at debug level, and turns a panic into a 500.
func (a *api) observe(c *gin.Context) {
	start := a.now()
	adoptIDs(c) // puts the request's id and traceparent into the answer's header
	defer func() {
		if cause := recover(); cause != nil {
			a.panicked(c, cause)
		}
		a.observed(c, a.now().Sub(start))
	}()
	c.Next()
}

// panicked logs a handler's panic, and answers 500 if the answer has not begun.
func (a *api) panicked(c *gin.Context, cause any) {
	if cause == http.ErrAbortHandler {
		panic(cause) // it tells the server to abort the answer
	}

	a.logger.Error("a handler panicked", "route", c.FullPath(), "request_id", requestIDOf(c), "panic", cause,
		"stack", string(debug.Stack()))
	if !c.Writer.Written() {
		refuse(c, &problem{code: codeInternal})
	}
}

// observed counts and logs a request that has ended.
func (a *api) observed(c *gin.Context, took time.Duration) {
	route := c.FullPath()
	if route == "" {
		route = "none" // paths that nobody serves must not become labels
	}

	status := c.Writer.Status()
	a.metrics.requests.WithLabelValues(route, methodLabel(c.Request.Method), strconv.Itoa(status)).Inc()
	if !isEndless(route) {
		a.metrics.seconds.WithLabelValues(route).Observe(took.Seconds())
	}

	a.logRequest(c, took)
	if a.logger.Enabled(c.Request.Context(), slog.LevelDebug) {
		a.logger.Debug("request", "method", c.Request.Method, "path", c.Request.URL.Path, "status", status,
			"seconds", took.Seconds(), "bytes", c.Writer.Size(), "request_id", requestIDOf(c))
	}
}

// isEndless reports whether a route's requests may last for days.
func isEndless(route string) bool {
	switch route {
	case streamRoute, liveRoute, changesRoute, eventChangesRoute,
		generalRoomRoute + visitorEventsPart, namedRoomRoute + visitorEventsPart:
		return true
	}
	return false
}

// methodLabel limits the label's values, since a client can send any method.
func methodLabel(method string) string {
	switch method {
	case http.MethodGet, http.MethodPut, http.MethodPost, http.MethodPatch, http.MethodDelete:
		return method
	}
	return "other"
}

// The operations of these routes are also counted one by one, under labels such as "/v1/stream hold".
const (
	batchRoute  = "/v1/batch"
	streamRoute = "/v1/stream"
)

// tally counts answers by operation and status, so that they can be added to the series in bulk.
type tally map[operationAnswer]int

type operationAnswer struct {
	op     seatmap.Op // 0 = not known
	status int
}

func (t *tally) count(op seatmap.Op, status int) {
	if *t == nil {
		*t = tally{}
	}
	(*t)[operationAnswer{op: op, status: status}]++
}

// flush adds what was counted to the requests' series.
func (t tally) flush(m *metrics, route string) {
	for answer, n := range t {
		word := "unknown"
		if answer.op > 0 {
			word = answer.op.String()
		}
		m.requests.WithLabelValues(route+" "+word, http.MethodPost, strconv.Itoa(answer.status)).Add(float64(n))
	}
	clear(t)
}
