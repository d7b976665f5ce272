package httpapi

import (
	"net/http"

	"github.com/parterre/parterre/httpapi/seatmap"
)

// This file serves the seat map for browsers: its script, and a page that shows it. Both are embedded in the program.

// cacheForAll lets browsers and proxies cache public content that is addressed by its hash.
var cacheForAll = []string{"public, max-age=31536000, immutable"}

// getSeatMapScript handles GET /seatmap.js, which pages of any origin import. A request with the hash of another
// version gets this node's script too, but must not cache it under that address.
func (a *api) getSeatMapScript(r *request) {
	script := seatmap.Script()
	cache := cacheControl // the browser must revalidate
	if r.Request.URL.Query().Get("h") == script.Hash {
		cache = cacheForAll
	}
	r.sendFile(script, cache)
}

// getMapPage handles GET /map/{event}, a page with the seat map. Its script checks that the event exists, with the
// visitor's token.
func (a *api) getMapPage(r *request) {
	r.event() // refuses an invalid event key; the page itself is the same for all events
	h := r.Writer.Header()
	h.Set("Content-Security-Policy", seatmap.Policy)
	h.Set("Referrer-Policy", "no-referrer")
	r.sendFile(seatmap.Page, cacheControl)
}

// sendFile sends an embedded file, gzipped if the client accepts that, or 304 if the client has it.
func (r *request) sendFile(file *seatmap.File, cache []string) {
	if r.problem != nil {
		return
	}

	zipped := acceptsGzip(r.Request)
	body := file.Plain
	suffix := ""
	if zipped {
		body = file.Gzip
		suffix = ".gz"
	}

	r.Writer.Header().Set("X-Content-Type-Options", "nosniff")
	if r.notModified(`"`+file.Hash+suffix+`"`, cache) {
		return
	}

	if zipped {
		r.Writer.Header().Set("Content-Encoding", "gzip")
	}
	send(r.Context, http.StatusOK, file.Media, body)
}
