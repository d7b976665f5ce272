package app

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

func TestEachShopHasItsMetricsWhileItRuns(t *testing.T) {
	e := &Exporter{}
	open := func(address string) func() {
		registry, remove := e.add(address)
		registry.MustRegister(prometheus.NewGauge(prometheus.GaugeOpts{Name: "open"}))
		return remove
	}
	open("https://city.example")() // it failed, and starts again
	open("https://city.example")
	open("https://club.example:8443")
	open("https://gone.example")()
	page := httptest.NewRecorder()
	e.Handler().ServeHTTP(page, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	text := page.Body.String()
	if !strings.Contains(text, "open{shop=\"city.example\"} 0\nopen{shop=\"club.example\"} 0\n") ||
		strings.Contains(text, "gone.example") {
		t.Error(text)
	}
}
