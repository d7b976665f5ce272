package httpapi

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
)

// AdminHandler returns a handler for metrics, profiles and health. It does not serve the operators' routes.
//
// Deprecated: use Handler.Admin.
func AdminHandler(node Cluster, g prometheus.Gatherer) http.Handler {
	full := New(Options{Node: node}).Admin(g) // it also has the operators' routes, which the paths below leave out
	mux := http.NewServeMux()
	for _, path := range []string{"/metrics", "/healthz", "/readyz", "/debug/pprof/"} {
		mux.Handle(path, full)
	}
	return mux
}
