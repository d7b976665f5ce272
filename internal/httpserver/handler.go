package httpserver

import "net/http"

// handler comes before the program's handler for each request that net/http serves.
type handler struct {
	next   http.Handler
	server *Server // nil = the caller of New serves, without a limit on connections
}

type slotKey struct{}

// Inner returns the program's own handler behind a server's Handler. A Front calls that directly: it serves no request
// with two lengths, and each further frame may make a new goroutine's stack grow.
func Inner(h http.Handler) http.Handler {
	if own, ok := h.(*handler); ok {
		return own.next
	}
	return h
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	slot, _ := r.Context().Value(slotKey{}).(*Slot)
	closes := mayHaveTwoLengths(r) || slot.Crowded()
	if closes {
		closeAfter(w)
	}
	if slot == nil || h.server == nil {
		h.next.ServeHTTP(w, r)
		return
	}
	(&exchange{ResponseWriter: w, server: h.server, slot: slot, closes: closes}).serve(h.next, r)
}

// mayHaveTwoLengths reports whether a request may have come with both Transfer-Encoding and Content-Length. A proxy may
// have seen another end of it, so its connection must close (RFC 9112, 6.1). net/http silently removes Content-Length
// from a chunked request, and Transfer-Encoding from a request of HTTP/1.0, so all such requests count.
func mayHaveTwoLengths(r *http.Request) bool {
	return r.ProtoMajor == 1 && (len(r.TransferEncoding) > 0 || r.ProtoMinor == 0)
}

// closeAfter makes the connection close after this answer.
func closeAfter(w http.ResponseWriter) { w.Header().Set("Connection", "close") }
