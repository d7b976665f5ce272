package archive

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync"
)

// This file reads segments ahead of their use. A day's log has 21,600 small segments, so a reader that asked for one
// after the other would do little but wait for a far store.

const (
	// maxAhead is how many segments are requested at once.
	maxAhead = 32
	// maxAheadBytes bounds the bytes of those segments in memory. Each has an equal share, and the rest of a larger
	// segment stays in its connection until its turn.
	maxAheadBytes = 64 << 20
)

// opened is a segment whose first bytes are in memory, or the error of that.
type opened struct {
	content io.ReadCloser
	err     error
}

// readAhead opens segments in the background, and returns them in order. It belongs to one goroutine. Close it.
type readAhead struct {
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
	store   Store
	dir     string
	pending []chan opened
}

func newReadAhead(ctx context.Context, from Store, dir string) *readAhead {
	r := &readAhead{store: from, dir: dir}
	r.ctx, r.cancel = context.WithCancel(ctx)
	return r
}

// next returns the content of the first of the upcoming segments. Each call must pass the segments that follow the
// first of the call before.
func (r *readAhead) next(upcoming []*segment) ([]byte, error) {
	for len(r.pending) < min(len(upcoming), maxAhead) {
		name := upcoming[len(r.pending)].path(r.dir)
		result := make(chan opened, 1)
		r.pending = append(r.pending, result)
		fatalOnPanic.GoIn(&r.running, func() { result <- r.open(name) })
	}

	first := <-r.pending[0]
	r.pending = r.pending[1:]
	if first.err != nil {
		return nil, first.err
	}
	defer first.content.Close()
	return readSegment(first.content)
}

func (r *readAhead) open(name string) opened {
	object, err := getPlain(r.ctx, r.store, name)
	if err != nil {
		return opened{err: err}
	}

	head, err := io.ReadAll(io.LimitReader(object, maxAheadBytes/maxAhead))
	if err != nil {
		return opened{err: errors.Join(err, object.Close())}
	}
	return opened{content: buffered{io.MultiReader(bytes.NewReader(head), object), object}}
}

// close gives up the segments that were not used.
func (r *readAhead) close() {
	r.cancel()
	r.running.Wait()
	for _, result := range r.pending {
		if unused := <-result; unused.err == nil {
			_ = unused.content.Close()
		}
	}
}
