// Package testlog keeps what a part of the product logs in a test, and shows it if the test fails.
package testlog

import (
	"bytes"
	"log/slog"
	"sync"
	"testing"
)

// maxBytes bounds the retained tail of a log.
const maxBytes = 1 << 20

// New returns the logger of a part, such as "the nodes". Unlike t.Output, it may be used after the test has ended.
func New(t testing.TB, part string) *slog.Logger {
	l := new(tail)
	t.Cleanup(func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if t.Failed() {
			t.Logf("what %s logged:\n%s", part, l.buf.Bytes())
		}
	})
	return slog.New(slog.NewTextHandler(l, nil))
}

type tail struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

// Write keeps b, and forgets the older half when there is too much.
func (l *tail) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.buf.Len() > maxBytes {
		l.buf.Next(maxBytes / 2)
	}
	return l.buf.Write(b)
}
