package httpapi

import (
	"runtime"
	"sync"
	"weak"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/chart/layout"
)

// A layout is the form of a chart from which a browser draws the seat map. This file serves and caches layouts.

// cacheForBrowsers lets a browser cache content that is addressed by its hash. Proxies must not, since they cannot
// check permissions.
var cacheForBrowsers = []string{"private, max-age=31536000, immutable"}

// layouts caches the charts' layouts, by the hash of the chart's content. Each is computed on first use, and removed
// when the garbage collector frees its chart. The cache needs no other limit, since a chart is five times as large as
// its layout.
type layouts struct {
	byContent sync.Map // [32]byte to func() ([]byte, error)
}

// of returns a chart's packed layout. Concurrent callers share one computation.
func (l *layouts) of(stored *actors.StoredChart) ([]byte, error) {
	document := stored.Document // the cache must not keep the chart alive
	once := sync.OnceValues(func() ([]byte, error) { return layout.Pack(document) })
	known, loaded := l.byContent.LoadOrStore(stored.Content, once)

	if !loaded {
		// A strong pointer to l would lead to the node and so to the chart, and the cleanup would never run.
		cache := weak.Make(l)
		runtime.AddCleanup(stored, func(content any) {
			if l := cache.Value(); l != nil {
				l.byContent.Delete(content)
			}
		}, any(stored.Content))
	}

	pack := known.(func() ([]byte, error))
	return pack()
}

// getLayout handles GET /v1/charts/{chart}/layout.
func (a *api) getLayout(r *request) {
	const strong = false          // this node's copy of the chart will do
	hash := r.query("h").Get("h") // the layout's hash, if the client knows it
	stored := a.storedChart(r, strong)
	if stored == nil {
		return
	}

	packed, err := a.layouts.of(stored)
	if err != nil {
		attrs := append(r.failureAttrs(), "chart", stored.Name)
		r.refuse(a.failed(err, timeoutNoLeader, "a request failed", attrs...))
		return
	}

	// An address with the right hash always has the same content, so it may be cached for good.
	cache := cacheControl
	if hash == layout.Hash(stored.Content) {
		cache = cacheForBrowsers
	}
	a.sendPacked(r, stored.Name, layout.Hash(stored.Content), packed, cache)
}

// layoutOf returns the hash of a chart's layout, or "" if this node does not have the chart yet.
func (a *api) layoutOf(chart string) string {
	if stored, found := a.node.Chart(chart); found {
		return layout.Hash(stored.Content)
	}
	return ""
}
