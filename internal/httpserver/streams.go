package httpserver

import (
	"errors"
	"io"
	"net/http"
	"runtime"

	"github.com/parterre/parterre/internal/guard"
)

// This file bounds the memory of HTTP/2's streams. A connection may have more streams than a node admits requests, so
// that the node's own limits refuse a request, with an answer. Those limits do not count a stream that waits for its
// client: for the body, or for room for the answer. So the port counts the memory of these streams.

const (
	// MaxStreams limits the streams of one connection. Java's client fails a request beyond it, and does not wait.
	MaxStreams = 65_536

	// streamBytes is about what a waiting stream takes, and fieldBytes what each header takes beside its text.
	streamBytes = 24 << 10
	fieldBytes  = 128
	// ownWaitingBytes is how much of a connection's waiting streams is not counted. So other clients' streams do not
	// affect a connection that has only a few.
	ownWaitingBytes = 1 << 20
	// Beyond maxWaitingBytes on a port, no further stream may wait for its body. Beyond maxStalledBytes, the connection
	// with the most waiting streams is closed, since its client does not read the refusals either.
	maxWaitingBytes = 128 << 20
	maxStalledBytes = 256 << 20

	// windowBytes is how much of a body a client may send before the handler reads.
	windowBytes = 1 << 20
	// maxDiscardedBytes limits a body that is read only so that it can be refused.
	maxDiscardedBytes = 32 << 20
)

// ErrTooManyStreams is the error of reading a body while too many HTTP/2 streams wait for their clients.
var ErrTooManyStreams = errors.New("too many HTTP/2 streams wait for their clients")

// memoryOf estimates the memory of a request's stream. It returns 0 for HTTP/1, which has one request a connection.
func memoryOf(r *http.Request) int64 {
	if r.ProtoMajor == 1 {
		return 0
	}

	bytes := streamBytes + len(r.RequestURI) + len(r.Host) + len(r.Trailer)*fieldBytes
	for name, values := range r.Header {
		for _, value := range values {
			bytes += fieldBytes + len(name) + len(value)
		}
	}
	return int64(bytes)
}

// countWaiting adds the memory of a stream that begins to wait, or subtracts that of a stream whose wait has ended.
func (s *Slot) countWaiting(bytes int64) {
	if bytes == 0 {
		return
	}

	s.mu.Lock()
	s.waitingBytes += bytes
	s.recount()
	s.mu.Unlock()

	if bytes > 0 && s.port.waitingBytes.Load() > maxStalledBytes {
		s.port.cutMostWaiting()
	}
}

// recount brings the port's count up to date. The streams of a cut connection are about to end. The caller holds mu.
func (s *Slot) recount() {
	counted := max(s.waitingBytes-ownWaitingBytes, 0)
	if s.isCut {
		counted = 0
	}
	s.port.waitingBytes.Add(counted - s.countedBytes.Swap(counted))
}

// mayWait reports whether another of the connection's streams may wait for its body.
func (s *Slot) mayWait() bool {
	return s.countedBytes.Load() == 0 || s.port.waitingBytes.Load() <= maxWaitingBytes
}

// yield lets the handlers of a connection with many waiting streams begin, before further requests are read. A stream
// is counted only by its handler, and Go would let thousands of them wait for a processor.
func (s *Slot) yield() {
	if s.countedBytes.Load() > 0 {
		runtime.Gosched()
	}
}

// cutMostWaiting closes the connection whose waiting streams take the most memory, if the port is beyond its limit.
func (p *port) cutMostWaiting() {
	victim := p.markMostWaiting()
	if victim == nil {
		return
	}

	p.cut.Inc()
	p.log.Warn("an HTTP/2 connection was closed, since too many of its requests waited for their client",
		"client", victim.RemoteAddr().String())
	_ = victim.Close()
}

// markMostWaiting marks that connection as cut, and returns it or nil. Under the port's lock, the streams that pass the
// limit at the same time choose only one connection.
func (p *port) markMostWaiting() *socket {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.waitingBytes.Load() <= maxStalledBytes {
		return nil
	}

	var victim *Slot
	most := int64(0)
	for s := range p.all {
		if counted := s.countedBytes.Load(); counted > most {
			victim = s
			most = counted
		}
	}
	if victim == nil {
		return nil
	}

	victim.mu.Lock()
	defer victim.mu.Unlock()
	victim.isCut = true
	victim.recount()
	return victim.socket
}

// discardLongBody reads the rest of a body that exceeds its stream's window, before the request is refused. Java 17
// ignores an answer until it has sent the whole body, and would wait for room in the window without end.
func (x *exchange) discardLongBody() {
	r := &x.request
	if r.ProtoMajor == 2 && r.ContentLength > windowBytes && r.ContentLength <= maxDiscardedBytes {
		_, _ = io.Copy(io.Discard, &x.body) // the refusal is sent in any case
	}
}

// countUntilSent counts a stream as waiting from its handler's end until net/http has sent the rest of the answer.
func (x *exchange) countUntilSent() {
	//lint:ignore SA1019 a request's context ends with its handler, and only this tells when its stream is closed
	notifier, ok := x.ResponseWriter.(http.CloseNotifier)
	if !ok || x.memory == 0 {
		return
	}

	closed := notifier.CloseNotify()
	slot := x.slot
	memory := x.memory
	slot.countWaiting(memory)
	guard.Task(x.server.log, "awaiting the end of a stream").Go(func() {
		<-closed
		slot.countWaiting(-memory)
	})
}
