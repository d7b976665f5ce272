package httpapi

import (
	"net/http"
	"net/http/pprof"
	"slices"

	"github.com/gin-gonic/gin"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/parterre/parterre/actors/ops"
)

// This file has the health checks for load balancers and supervisors, and the admin listener, which serves them beside
// metrics and profiles.

// Admin returns the handler of the admin listener: metrics, profiles, health and the operators' routes. It is meant for
// loopback or a protected network.
func (h *Handler) Admin(g prometheus.Gatherer) http.Handler {
	a := &api{node: h.api.node} // health needs only the node
	health := gin.New()
	methods := []string{http.MethodGet, http.MethodHead}
	// With the trait anyLoad, a route is never refused for overload.
	health.Match(methods, "/healthz", a.serve(&route{handle: a.healthz, traits: anyLoad}))
	health.Match(methods, "/readyz", a.serve(&route{handle: a.readyz, traits: anyLoad}))
	metrics := promhttp.HandlerFor(g, promhttp.HandlerOpts{EnableOpenMetrics: true, MaxRequestsInFlight: 4})

	mux := http.NewServeMux()
	mux.Handle("GET /metrics", metrics)
	mux.Handle("/v1/", h.api.engine(h.api.operatorRoutes(), nil)) // nil: no proxy is trusted
	mux.Handle("GET /healthz", health)
	mux.Handle("GET /readyz", health)
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)

	// refusePages refuses writes that a browser sends for a page of another site. Otherwise any web page that an
	// operator opens could change the cluster through this listener.
	e := gin.New()
	e.Any("/*path", a.refusePages, gin.WrapH(mux))
	return e
}

func (a *api) operatorRoutes() []route {
	return slices.DeleteFunc(a.routes(), func(t route) bool { return t.role != ops.Operator })
}

// healthz handles GET /healthz: it depends on nothing but the process.
func (a *api) healthz(r *request) {
	r.answer(http.StatusOK, func(w *writer) {
		w.BeginObject()
		w.Text("status", "ok")
		if a.nodeName != "" { // on the admin listener, the node's name and version are not set
			w.Text("node", a.nodeName)
			w.Text("version", a.version)
		}
		w.EndObject()
	})
}

// readyz handles GET /readyz. It answers 503 if a check fails that is not advisory, and otherwise 200. With ?verbose it
// lists the checks.
func (a *api) readyz(r *request) {
	checks := a.node.Checks()
	status := http.StatusOK
	word := "ready"
	for i := range checks {
		if !checks[i].OK && !checks[i].Advisory {
			status = http.StatusServiceUnavailable
			word = "unready"
		}
	}
	if status != http.StatusOK {
		r.Writer.Header().Set("Retry-After", "1")
	}

	_, verbose := r.GetQuery("verbose")
	r.answer(status, func(w *writer) {
		w.BeginObject()
		w.Text("status", word)
		if verbose {
			w.BeginArray("checks")
			for i := range checks {
				w.BeginObject()
				w.Text("check", checks[i].Name)
				w.Boolean("ok", checks[i].OK)
				w.Text("detail", checks[i].Detail)
				w.EndObject()
			}
			w.EndArray()
		}
		w.EndObject()
	})
}

// refuseAfterPause refuses a planner's or operator's change just after the node's process was frozen, for example with
// its virtual machine. The request may have waited all that time, while its sender gave up and made a newer change
// elsewhere. Some changes, such as a room's settings, have no idempotency key in the log, so the old request would undo
// the newer one.
func (a *api) refuseAfterPause(r *request) {
	if node, ok := a.node.(interface{ JustResumed() bool }); ok && node.JustResumed() {
		r.refuse(&problem{code: codeNoLeader, detail: "This node was just paused. Nothing was changed. Ask again."})
	}
}
