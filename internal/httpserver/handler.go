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
	closes := mayHaveTwoLengths(r, slot) || slot.Crowded()
	if closes {
		closeAfter(w)
	}

	if slot == nil || h.server == nil {
		h.next.ServeHTTP(w, r)
		return
	}

	x := &exchange{ResponseWriter: w, server: h.server, slot: slot, closes: closes}
	x.serve(h.next, r)
}

// closeAfter makes the connection close after this answer.
func closeAfter(w http.ResponseWriter) { w.Header().Set("Connection", "close") }
