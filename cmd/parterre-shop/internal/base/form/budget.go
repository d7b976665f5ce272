package form

import (
	"io"
	"net/http"
	"sync"
)

// freeBytes of each body are not counted, so usual forms always pass. The number of connections bounds their memory.
const freeBytes = 1 << 20

// Budget bounds the memory of the large bodies of a program's shops. Room for two of the largest bodies is divided
// evenly among the shops, and no shop can take another's part. A shop whose part is smaller than the largest body may
// borrow the difference from a common reserve, which has room for two more. So one shop alone never stops another.
//
// Nothing waits for room: half-read bodies would wait for each other.
type Budget struct {
	ownBytes, maxBytes int64 // of each shop: without and with borrowing

	mu           sync.Mutex // also guards the shares and their bodies
	reserveBytes int64      // that are left
}

// NewBudget returns the budget of so many shops.
func NewBudget(maxBytes int64, shops int) *Budget {
	own := 2 * maxBytes / int64(shops)
	return &Budget{ownBytes: own, maxBytes: max(own, maxBytes), reserveBytes: 2 * maxBytes}
}

// Share is one shop's part of a Budget.
type Share struct {
	budget    *Budget
	usedBytes int64
}

// NewShare returns the share of one of the budget's shops.
func (b *Budget) NewShare() *Share { return &Share{budget: b} }

// Read works like the function Read, and counts the body's bytes as they arrive. They stay in memory while the handler
// works, so they count until release is called, which a refusal needs, too. A body gets 503 when it runs out of room,
// or unread if it announces more than is free.
func (s *Share) Read(w http.ResponseWriter, r *http.Request, b Body) (release func(), refused *Error) {
	body := &countedBody{ReadCloser: r.Body, share: s}
	if r.ContentLength <= b.Bytes && !s.hasRoom(r.ContentLength-freeBytes) { // Read refuses a longer body
		return body.release, errNoRoom
	}
	r.Body = body
	refused = Read(w, r, b)
	if r.Body == body { // net/http looks at its own body to learn whether the rest is worth reading
		r.Body = body.ReadCloser
	}
	if body.isRefused { // a parser may report this as a malformed body
		refused = errNoRoom
	}
	return body.release, refused
}

var errNoRoom = &Error{Status: http.StatusServiceUnavailable}

func (s *Share) hasRoom(bytes int64) bool {
	s.budget.mu.Lock()
	defer s.budget.mu.Unlock()
	return bytes <= s.roomLocked()
}

// roomLocked returns how many more bytes the shop can have now.
func (s *Share) roomLocked() int64 {
	b := s.budget
	return min(b.maxBytes-s.usedBytes, max(0, b.ownBytes-s.usedBytes)+b.reserveBytes)
}

// borrowedLocked returns how many bytes the shop has from the reserve.
func (s *Share) borrowedLocked() int64 { return max(0, s.usedBytes-s.budget.ownBytes) }

// countedBody counts the bytes that are read from it against a share.
type countedBody struct {
	io.ReadCloser
	share                      *Share
	arrivedBytes, countedBytes int64
	isRefused                  bool
}

func (c *countedBody) Read(into []byte) (int, error) {
	n, err := c.ReadCloser.Read(into)
	c.arrivedBytes += int64(n)
	if c.arrivedBytes > freeBytes {
		c.countAs(c.arrivedBytes - freeBytes)
	}
	if c.isRefused {
		return 0, errNoRoom
	}
	return n, err
}

func (c *countedBody) release() { c.countAs(0) }

// countAs changes the body's count. A body that does not fit is refused, and gives its room back in the same step. So
// of several bodies that compete, at least one arrives.
func (c *countedBody) countAs(bytes int64) {
	s := c.share
	s.budget.mu.Lock()
	defer s.budget.mu.Unlock()
	if c.isRefused || bytes-c.countedBytes > s.roomLocked() {
		c.isRefused = true
		bytes = 0
	}
	s.budget.reserveBytes += s.borrowedLocked()
	s.usedBytes += bytes - c.countedBytes
	s.budget.reserveBytes -= s.borrowedLocked()
	c.countedBytes = bytes
}
