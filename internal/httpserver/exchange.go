package httpserver

import (
	"io"
	"net"
	"net/http"
	"strings"
	"time"
)

const (
	// pieceBytes is how much of a body or answer must move to count as progress.
	pieceBytes = 32 << 10
	// bufferedBytes is how much of an answer net/http takes without writing to the connection.
	bufferedBytes = 2 << 10
)

// pace measures how long one direction of an exchange has waited for the client since its last progress. A client that
// sends or reads single bytes therefore counts as stalled.
type pace struct {
	calls  int           // reads or writes under way
	begun  time.Duration // when the first of them began
	waited time.Duration // in earlier calls
	moved  int           // bytes since the last progress
}

// begin records that a read or write begins.
func (p *pace) begin() {
	p.calls++
	if p.calls == 1 {
		p.begun = now()
	}
}

// end records that a read or write has ended, after it has moved so many bytes.
func (p *pace) end(bytes int) {
	p.calls--
	if p.calls == 0 {
		p.waited += now() - p.begun
	}

	p.moved += bytes
	if p.moved >= pieceBytes {
		p.moved = 0
		p.waited = 0
	}
}

// exchange is a request that net/http serves, and its handler's http.ResponseWriter. It notes when the handler waits
// for the client.
type exchange struct {
	http.ResponseWriter
	server  *Server
	slot    *Slot
	request http.Request // a copy, since net/http looks at the type of the original's body
	body    body
	memory  int64 // that an HTTP/2 stream takes; 0 = HTTP/1
	begun   bool  // the answer's header is final
	written int   // bytes of the answer

	// Guarded by slot.mu.
	index     int // in slot.exchanges
	in, out   pace
	bodyEnded bool        // the connection's read deadline is no longer this request's
	streams   bool        // it is a live stream
	idle      func() bool // see Streams
}

// serve calls the handler, unless the connection was cut meanwhile.
func (x *exchange) serve(handler http.Handler, r *http.Request) {
	x.request = *r
	if r.Body != http.NoBody {
		x.body = body{r.Body, x}
		x.request.Body = &x.body
	}

	s := x.slot
	if r.ProtoMajor == 2 {
		s.addUnseen(-1)
	}

	s.mu.Lock()
	isCut := s.isCut
	x.index = len(s.exchanges)
	s.exchanges = append(s.exchanges, x)
	s.mu.Unlock()
	defer x.end(r)

	if isCut {
		panic(http.ErrAbortHandler)
	}
	handler.ServeHTTP(x, &x.request)
}

// end records that the handler has returned.
func (x *exchange) end(r *http.Request) {
	r.MultipartForm = x.request.MultipartForm // net/http removes its files
	x.beginAnswer()
	x.countUntilSent()

	s := x.slot
	s.mu.Lock()
	s.waits()

	// HTTP/2 has several exchanges on one connection. The last of the list fills this one's place.
	last := len(s.exchanges) - 1
	s.exchanges[x.index] = s.exchanges[last]
	s.exchanges[x.index].index = x.index
	s.exchanges[last] = nil
	s.exchanges = s.exchanges[:last]

	x.bodyEnded = true
	x.renewWrite() // for the rest of the answer, which net/http has buffered
	s.mu.Unlock()
}

// state returns the exchange's state at a time, and for how long it has been waiting.
func (x *exchange) state(at time.Duration) (state, time.Duration) {
	switch {
	case x.out.calls > 0 && (!x.streams || at-x.out.begun >= minWait):
		// The client does not read. A stream's short write does not count, so that it stays a stream.
		return waiting, x.out.waited + at - x.out.begun
	case x.streams && (x.idle == nil || x.in.calls > 0 && x.idle()):
		// A stream that takes operations counts only while it waits for input and has none in flight.
		return streaming, 0
	case x.in.calls > 0 && !x.streams:
		// The rest of the body has not arrived.
		return waiting, x.in.waited + at - x.in.begun
	}
	return deciding, 0
}

// Streams marks the request of w as a live stream, whose client comes back if it is cut. A stream that takes operations
// passes idle, which reports whether none is being decided; other streams pass nil. A handler that flushes server-sent
// events need not call Streams.
func Streams(w http.ResponseWriter, idle func() bool) {
	for {
		switch own := w.(type) {
		case *exchange:
			own.stream(idle)
			return
		case interface{ Unwrap() http.ResponseWriter }:
			w = own.Unwrap()
		default:
			return
		}
	}
}

// Innermost returns net/http's own writer behind a handler's w. http.MaxBytesReader closes a connection only with that.
func Innermost(w http.ResponseWriter) http.ResponseWriter {
	if x, ok := w.(*exchange); ok {
		return x.ResponseWriter
	}
	return w
}

// stream marks the exchange as a live stream. Only the first call counts.
func (x *exchange) stream(idle func() bool) {
	x.slot.mu.Lock()
	defer x.slot.mu.Unlock()
	if !x.streams {
		x.streams = true
		x.idle = idle
		x.slot.waits()
	}
}

// Unwrap returns net/http's writer, for http.ResponseController.
func (x *exchange) Unwrap() http.ResponseWriter { return x.ResponseWriter }

// beginAnswer makes the answer close the connection if it must. That is decided as late as possible, since a body may
// turn out ambiguous, and a handler that is a proxy replaces all headers.
func (x *exchange) beginAnswer() {
	if x.begun {
		return
	}

	x.begun = true
	if x.slot.Crowded() || x.request.ProtoMajor == 1 && x.slot.framing.isAmbiguous(&x.request) {
		closeAfter(x)
	}
}

func (x *exchange) WriteHeader(status int) {
	if status >= http.StatusBadRequest && !x.begun {
		x.discardLongBody()
	}
	if status >= http.StatusOK {
		x.beginAnswer()
	}
	x.ResponseWriter.WriteHeader(status)
}

func (x *exchange) Write(b []byte) (written int, err error) {
	x.beginAnswer()
	x.written += len(b)
	if x.written <= bufferedBytes { // this cannot wait
		return x.ResponseWriter.Write(b)
	}

	// A long write is cut into pieces, so that a slow client's progress is seen.
	for {
		counted := x.beginWrite()
		n, err := x.ResponseWriter.Write(b[written:min(written+pieceBytes, len(b))])
		x.endWrite(n, counted)
		written += n
		if err != nil {
			return written, err
		}
		if written == len(b) {
			return written, nil
		}
	}
}

// Flush implements http.Flusher.
func (x *exchange) Flush() { _ = x.FlushError() }

// FlushError sends what is buffered, for http.ResponseController.
func (x *exchange) FlushError() error {
	if media := x.Header()["Content-Type"]; len(media) > 0 && strings.HasPrefix(media[0], "text/event-stream") {
		x.stream(nil)
	}

	x.beginAnswer()
	counted := x.beginWrite()
	defer x.endWrite(0, counted)
	return http.NewResponseController(x.ResponseWriter).Flush()
}

// beginWrite records that a write begins, and returns the memory that it has counted as waiting. The program limits
// its live streams itself, and writes to all of them at once.
func (x *exchange) beginWrite() (counted int64) {
	x.slot.mu.Lock()
	x.out.begin()
	x.renewWrite()
	if !x.streams {
		counted = x.memory
	}
	x.slot.mu.Unlock()

	x.slot.countWaiting(counted)
	return counted
}

func (x *exchange) endWrite(bytes int, counted int64) {
	x.slot.countWaiting(-counted)

	x.slot.mu.Lock()
	defer x.slot.mu.Unlock()
	x.out.end(bytes)
}

// renewWrite gives the client of a paced server the rest of the time for the answer's current piece.
func (x *exchange) renewWrite() {
	if x.server.paced {
		_ = x.slot.socket.SetWriteDeadline(time.Now().Add(x.server.http.WriteTimeout - x.out.waited))
	}
}

// body is the body of an exchange's request.
type body struct {
	io.ReadCloser
	x *exchange
}

func (b *body) Read(p []byte) (int, error) {
	if !b.mayWait() {
		return 0, ErrTooManyStreams
	}
	b.x.slot.countWaiting(b.x.memory)
	defer b.x.slot.countWaiting(-b.x.memory)

	b.begin()
	n, err := b.ReadCloser.Read(p)
	if isCut := b.end(n, err != nil); isCut {
		return 0, net.ErrClosed // the request must not be decided, even if its last bytes have just come
	}
	return n, err
}

// mayWait reports whether a read may begin. A live stream is not broken off for the sake of other streams.
func (b *body) mayWait() bool {
	x := b.x
	if x.slot.mayWait() {
		return true
	}

	x.slot.mu.Lock()
	defer x.slot.mu.Unlock()
	return x.streams
}

// Close waits for the client, too, since net/http reads the rest of the body.
func (b *body) Close() error {
	b.begin()
	defer b.end(0, true)
	return b.ReadCloser.Close()
}

// begin records that a read begins. On a paced server, it gives the client the rest of the time for the current piece.
func (b *body) begin() {
	x := b.x
	x.slot.mu.Lock()
	defer x.slot.mu.Unlock()

	x.in.begin()
	if x.server.paced && !x.bodyEnded {
		_ = x.slot.socket.SetReadDeadline(time.Now().Add(x.server.http.ReadTimeout - x.in.waited))
	}
}

// end records that a read has ended, and reports whether the port has cut the connection.
func (b *body) end(bytes int, ended bool) (isCut bool) {
	x := b.x
	x.slot.mu.Lock()
	defer x.slot.mu.Unlock()

	if ended {
		x.bodyEnded = true
		x.in.calls--
		x.in.waited = 0
	} else {
		x.in.end(bytes)
	}
	return x.slot.isCut
}
