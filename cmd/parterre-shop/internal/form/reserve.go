package form

import (
	"net/http"
	"sync/atomic"
)

const (
	largeBytes    = 1 << 20   // a body above this size is counted
	reservedBytes = 128 << 20 // of all large bodies in the program: two of the largest
)

var reserved atomic.Int64

// Reserve counts a large body until release is called, since it stays in memory while its handler waits or works. It
// refuses the body unread if others have taken the room. A body of unknown length counts as its route's limit.
func Reserve(r *http.Request, b Body) (release func(), refused *Error) {
	bytes := r.ContentLength
	if bytes < 0 {
		bytes = b.Bytes
	}
	if bytes <= largeBytes || bytes > b.Bytes { // Read refuses the latter
		return func() {}, nil
	}
	release = func() { reserved.Add(-bytes) }
	if reserved.Add(bytes) > reservedBytes {
		release()
		return nil, &Error{Status: http.StatusServiceUnavailable}
	}
	return release, nil
}
