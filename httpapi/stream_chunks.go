package httpapi

import "sync/atomic"

// The reader of a stream (stream_read.go) receives bytes into buffers called chunks. It does not copy the operations'
// strings, so a chunk is reused only when no batch points into it. This file finds a chunk with room, and fills it.

const (
	minChunkBytes = 128 << 10
	// minReadBytes is the least room that one read should have.
	minReadBytes = 16 << 10
)

// chunk is a buffer of received bytes. The strings of the commands point into it (they alias it), so it cannot be
// reused while a batch has such commands.
type chunk struct {
	bytes  []byte       // received bytes
	parsed int          // bytes already read as operations
	users  atomic.Int32 // batches whose texts alias it
}

func (c *chunk) reset() {
	c.bytes = c.bytes[:0]
	c.parsed = 0
}

// hasRoom reports whether the chunk can take a full read, and the rest of an operation of the largest size.
func (c *chunk) hasRoom(maxOperationBytes int) bool {
	unparsed := len(c.bytes) - c.parsed
	room := cap(c.bytes) - len(c.bytes)
	return room >= max(minReadBytes, maxOperationBytes-unparsed)
}

// ensureChunk makes sure that the current chunk has room. If needed, it moves the unparsed bytes to another chunk. It
// returns false if all chunks are in use.
func (s *stream) ensureChunk() bool {
	current := s.chunk
	if current != nil {
		s.rewindIfUnused(current)
		if current.hasRoom(s.frames.Limit) {
			return true
		}
	}

	next := s.freeChunk()
	if next == nil {
		return false
	}

	next.reset()
	if current != nil {
		next.bytes = append(next.bytes, current.bytes[current.parsed:]...)
		current.bytes = current.bytes[:current.parsed]
	}
	s.chunk = next
	return true
}

// rewindIfUnused empties a chunk that is parsed to its end, and that no batch aliases. If no operation is in flight, it
// also frees the stream's other chunks.
func (s *stream) rewindIfUnused(c *chunk) {
	if c.parsed != len(c.bytes) || c.users.Load() != 0 {
		return
	}

	c.reset()
	if len(s.chunks) > 1 && s.inFlight.Load() == 0 {
		s.chunks = []*chunk{c}
	}
}

// freeChunk returns a chunk that nothing uses, or nil if the stream has all the chunks that it may have.
func (s *stream) freeChunk() *chunk {
	for _, c := range s.chunks {
		if c != s.chunk && c.users.Load() == 0 {
			return c
		}
	}

	if len(s.chunks) == maxStreamChunks {
		return nil
	}
	c := &chunk{bytes: make([]byte, 0, max(minChunkBytes, 2*s.frames.Limit))}
	s.chunks = append(s.chunks, c)
	return c
}

// fill reads the available bytes, and waits if there are none.
func (s *stream) fill() (int, error) {
	c := s.chunk
	n, err := s.request.Body.Read(c.bytes[len(c.bytes):cap(c.bytes)])
	c.bytes = c.bytes[:len(c.bytes)+n]
	return n, err
}
