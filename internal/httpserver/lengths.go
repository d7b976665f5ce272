package httpserver

import (
	"bytes"
	"net/http"
	"sync/atomic"
)

const (
	contentLength    = "content-length:"
	transferEncoding = "transfer-encoding:"
)

// lengths watches a connection's input for a header with both Content-Length and Transfer-Encoding. It takes any lines
// between two empty lines for a header, so it may find one in a body, but it misses none.
type lengths struct {
	start           [len(transferEncoding)]byte // of a line that began in earlier input
	started         int                         // bytes in start
	length, encoded bool                        // seen since the last empty line
	both            atomic.Bool                 // stays set for the rest of the connection
}

// watch takes the next input.
func (l *lengths) watch(input []byte) {
	for end := bytes.IndexByte(input, '\n'); end >= 0; end = bytes.IndexByte(input, '\n') {
		line := input[:end]
		input = input[end+1:]
		if l.started > 0 { // only the line's start matters, so a longer line is cut
			copied := copy(l.start[l.started:], line)
			line = l.start[:l.started+copied]
			l.started = 0
		}

		switch {
		case len(line) == 0 || string(line) == "\r":
			l.length = false
			l.encoded = false
		case hasName(line, contentLength):
			l.length = true
		case hasName(line, transferEncoding):
			l.encoded = true
		}
		if l.length && l.encoded {
			l.both.Store(true)
		}
	}

	l.started += copy(l.start[l.started:], input)
}

// hasName reports whether a line may begin with a name and its colon, in any case. It compares three bytes only.
func hasName(line []byte, name string) bool {
	const lower = 'a' - 'A'
	colon := len(name) - 1
	return len(line) > colon && line[colon] == ':' && line[0]|lower == name[0] && line[colon-1]|lower == name[colon-1]
}

// mayHaveTwoLengths reports whether a request may have come with both Transfer-Encoding and Content-Length. A proxy may
// have seen another end of it, so its connection must close (RFC 9112, 6.1). net/http silently removes Content-Length
// from a chunked request, and Transfer-Encoding from a request of HTTP/1.0. So all such requests count unless their
// input was watched. Watching costs instructions, so a port begins with it after the first such request. It cannot
// watch through TLS.
func mayHaveTwoLengths(r *http.Request, s *Slot) bool {
	switch {
	case r.ProtoMajor != 1 || len(r.TransferEncoding) == 0 && r.ProtoMinor > 0: // HTTP/2, or HTTP/1.1 without chunks
		return false
	case s == nil:
		return true
	case s.lengths == nil:
		s.port.watches.Store(!s.port.encrypted)
		return true
	}
	return s.lengths.both.Load()
}
