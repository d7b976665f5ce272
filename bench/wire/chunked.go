package wire

import (
	"bytes"
	"fmt"
)

// chunked joins the chunks of a body as they come (RFC 9112, section 7.1). Extensions and trailers are dropped.
type chunked struct {
	left   int  // bytes left in the current chunk
	closes bool // the line end after a chunk is still to come
	last   bool // only trailers are still to come
	ended  bool
}

// join appends the body bytes in b to data, and returns how many bytes of b it consumed. The rest is an incomplete
// line.
func (k *chunked) join(data, b []byte) (joined []byte, taken int, err error) {
	for taken < len(b) && !k.ended {
		if k.left > 0 {
			n := min(k.left, len(b)-taken)
			data = append(data, b[taken:taken+n]...)
			taken, k.left = taken+n, k.left-n
			continue
		}
		end := bytes.IndexByte(b[taken:], '\n')
		if end < 0 {
			break
		}
		line := bytes.TrimSuffix(b[taken:taken+end], []byte("\r"))
		taken += end + 1
		if err := k.line(line); err != nil {
			return data, taken, err
		}
	}
	return data, taken, nil
}

// line takes a line that is not a part of the body.
func (k *chunked) line(line []byte) error {
	switch {
	case k.last:
		k.ended = len(line) == 0
	case k.closes:
		k.closes = false
		if len(line) > 0 {
			return fmt.Errorf("%w: a chunk longer than it says", ErrMalformed)
		}
	default:
		size, ok := hexadecimal(line)
		if !ok {
			return fmt.Errorf("%w: chunk size %q", ErrMalformed, line)
		}
		k.left, k.closes, k.last = size, size > 0, size == 0
	}
	return nil
}

// hexadecimal reads a chunk's size in front of its extensions.
func hexadecimal(line []byte) (int, bool) {
	n, digits := 0, 0
	for _, d := range line {
		switch {
		case '0' <= d && d <= '9':
			d -= '0'
		case 'a' <= d && d <= 'f':
			d -= 'a' - 10
		case 'A' <= d && d <= 'F':
			d -= 'A' - 10
		case d == ';' || d == ' ' || d == '\t':
			return n, digits > 0
		default:
			return 0, false
		}
		digits++
		if digits > 7 { // 256 MiB, far past any bound
			return 0, false
		}
		n = n<<4 | int(d)
	}
	return n, digits > 0
}
