package httpapi

import (
	"errors"
	"net/http"
	"strings"
	"time"
)

// This file sends server-sent events: an answer that stays open, and to which the node adds messages as things happen.

const mediaEvents = "text/event-stream"

// heartbeat is a message that clients ignore: an empty comment. It keeps proxies' connections open and detects dead
// clients.
var heartbeat = []byte(":\n\n")

// eventStream is an open-ended answer of server-sent events.
type eventStream struct {
	out     http.ResponseWriter
	control *http.ResponseController
	timeout time.Duration // for each write; a client that stalls this long is disconnected
}

// checkEventStream refuses clients that do not accept server-sent events, and all clients while the node drains
// (prepares to shut down).
func (a *api) checkEventStream(r *request) {
	if header := strings.Join(r.Request.Header["Accept"], ","); header != "" && acceptWeight(header, mediaEvents) == 0 {
		r.refuse(&problem{code: codeNotAcceptable, detail: "This is answered as text/event-stream."})
	}
	if a.isDraining() {
		r.refuse(&problem{code: codeDraining})
	}
}

// streamEvents begins the answer.
func (a *api) streamEvents(r *request) *eventStream {
	out := rawWriter(r.Context)
	e := &eventStream{out: out, control: http.NewResponseController(out), timeout: a.limits.StreamWrite}

	h := r.Writer.Header()
	h.Set("Content-Type", mediaEvents)
	h["Cache-Control"] = noStore
	h.Set("X-Accel-Buffering", "no") // proxies must not wait for the answer's end

	r.Writer.WriteHeader(http.StatusOK)
	r.Writer.WriteHeaderNow()
	return e
}

// write sends a text at once. Each write gets a new deadline, since the answer as a whole has none.
func (e *eventStream) write(text []byte) error {
	if err := e.control.SetWriteDeadline(time.Now().Add(e.timeout)); err != nil {
		return err
	}
	_, err := e.out.Write(text)
	return errors.Join(err, e.control.Flush())
}
