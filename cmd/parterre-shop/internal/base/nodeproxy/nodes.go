// Package nodeproxy forwards browsers' requests from the shop to the cluster.
package nodeproxy

import (
	"log/slog"
	"net/http"
	"net/http/httputil"
	"sync"
	"sync/atomic"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/httpapi/client/silence"
)

// Nodes are the cluster's nodes.
type Nodes struct {
	Endpoints []string
	Network   http.RoundTripper // leads there
	Log       *slog.Logger

	next    atomic.Uint32
	streams atomic.Uint32 // counts the streams that were begun
	begin   sync.Once
	bases   []string // Endpoints, each with its scheme
	watch   *silence.Watch
}

// Proxy passes requests on to the nodes: see RoundTrip. ask may change the request, and adapt the response; adapt may
// be nil.
func (n *Nodes) Proxy(ask func(*httputil.ProxyRequest), adapt func(*http.Response) error) http.Handler {
	proxy := &httputil.ReverseProxy{
		Transport: telemetry.Cluster.Transport(n),
		Rewrite: func(r *httputil.ProxyRequest) {
			for _, name := range []string{"Origin", "Sec-Fetch-Site", "Cookie"} { // they were for the shop
				r.Out.Header.Del(name)
			}
			ask(r)
		},
		ModifyResponse: adapt,
		BufferPool:     &answerBuffers,
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			if r.Context().Err() == nil {
				n.Log.Warn("a node cannot be reached", "error", err)
			}
			w.WriteHeader(http.StatusBadGateway)
		},
	}
	streams := *proxy
	streams.BufferPool = &streamBuffers
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		clear(w.Header()) // the node has headers of its own
		if isStream(r) {
			streams.ServeHTTP(w, r)
		} else {
			proxy.ServeHTTP(w, r)
		}
	})
}

// buffers is a pool of the buffers through which answers are copied.
type buffers struct {
	bytes int
	pool  sync.Pool
}

var (
	answerBuffers = buffers{bytes: 32 << 10}
	streamBuffers = buffers{bytes: 2 << 10} // a stream keeps its buffer for as long as its visitor stays
)

// Get implements httputil.BufferPool.
func (b *buffers) Get() []byte {
	if kept, found := b.pool.Get().(*[]byte); found {
		return *kept
	}
	return make([]byte, b.bytes)
}

// Put implements httputil.BufferPool.
func (b *buffers) Put(buffer []byte) { b.pool.Put(&buffer) }
