package wire

import (
	"fmt"
	"time"
)

const (
	// streamBytes is the buffer of a stream's answer: a few hundred answers come with one read.
	streamBytes = 256 << 10
	// chunkHead stands before a chunk that is sent; its size has a fixed width.
	chunkHead = "00000000\r\n"
)

// Stream posts a request whose body and answer go on side by side, and reads the answer's head. Then Chunk, Send and
// Receive take the place of Do, until the connection is closed.
func (c *Conn) Stream(path, media string) error {
	err := c.ready()
	if err == nil {
		c.out = append(append(append(c.out[:0], "POST "...), path...), c.host...)
		c.out = fmt.Appendf(c.out, "Content-Type: %s\r\nAccept: %s\r\nTransfer-Encoding: chunked\r\n\r\n", media, media)
		_, err = c.conn.Write(c.out)
	}
	if err != nil {
		return err
	}
	if len(c.in) < streamBytes {
		c.in = make([]byte, streamBytes)
	}
	c.end, c.stream = 0, chunked{}
	body, err := c.head(0)
	if err != nil {
		return err
	}
	c.end = copy(c.in, c.in[body:c.end])
	if a := &c.answer; a.Status != 200 || !a.chunked {
		return fmt.Errorf("%w: a stream answered %d: %q", ErrMalformed, a.Status, c.in[:c.end])
	}
	return nil
}

// Chunk returns the buffer to which the next chunk of a stream is appended.
func (c *Conn) Chunk() []byte { return append(c.out[:0], chunkHead...) }

// Send sends a chunk that Chunk began, unless it is empty.
func (c *Conn) Send(chunk []byte) error {
	c.out = chunk
	size := len(chunk) - len(chunkHead)
	if size == 0 {
		return nil
	}
	for i := len(chunkHead) - len("\r\n") - 1; i >= 0; i-- {
		c.out[i] = "0123456789abcdef"[size&15]
		size >>= 4
	}
	c.out = append(c.out, "\r\n"...)
	_, err := c.conn.Write(c.out)
	return err
}

// EndStream sends the end of the stream.
func (c *Conn) EndStream() error {
	_, err := c.conn.Write([]byte("0\r\n\r\n"))
	return err
}

// Receive waits for a part of a stream's answer, whole chunks or not, and appends it to data. ended reports whether the
// node ended the answer.
func (c *Conn) Receive(data []byte, now time.Time) (_ []byte, ended bool, err error) {
	if err := c.extend(now); err != nil {
		return data, false, err
	}
	if err := c.fill(); err != nil {
		return data, false, err
	}

	// Partial result: the bytes before a malformed line are in data already, so they must leave the buffer.
	data, taken, err := c.stream.join(data, c.in[:c.end])
	c.end = copy(c.in, c.in[taken:c.end])
	return data, c.stream.ended, err
}
