package nodes

import "sync"

// buffers is a pool of the buffers through which answers are copied.
type buffers struct {
	bytes int
	pool  sync.Pool
}

var (
	answerBuffers = buffers{bytes: 32 << 10}
	streamBuffers = buffers{bytes: 2 << 10} // a stream keeps its buffer for as long as its visitor stays
)

// Get implements httputil.BufferPool.
func (b *buffers) Get() []byte {
	if kept, found := b.pool.Get().(*[]byte); found {
		return *kept
	}
	return make([]byte, b.bytes)
}

// Put implements httputil.BufferPool.
func (b *buffers) Put(buffer []byte) { b.pool.Put(&buffer) }
