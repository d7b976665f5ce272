package httpapi

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
)

// AdminHandler returns a handler for metrics, profiles and health. It does not serve the operators' routes.
//
// Deprecated: use Handler.Admin.
func AdminHandler(node Cluster, g prometheus.Gatherer) http.Handler {
	admin := New(Options{Node: node}).Admin(g)
	mux := http.NewServeMux()
	for _, path := range []string{"/metrics", "/healthz", "/readyz", "/debug/pprof/"} {
		mux.Handle(path, admin)
	}
	return mux
}
