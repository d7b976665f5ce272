package coder

import (
	"encoding/binary"
	"io"
	"slices"
)

// maxEmptyReads is the number of consecutive empty reads that counts as the end of a reader.
const maxEmptyReads = 100

// fill reads ahead into the empty buffer. It reports false at the end, and after a fault.
func (c *Coder) fill() bool {
	c.at, c.end = 0, 0
	for tries := 0; c.end == 0; tries++ {
		if c.err != nil || c.over != nil {
			return false
		}
		c.end, c.over = c.r.Read(c.buffer)
		if c.end == 0 && c.over == nil && tries == maxEmptyReads {
			c.over = io.ErrNoProgress
		}
	}
	return true
}

func (c *Coder) readByte(what string) byte {
	if c.at == c.end && !c.fill() {
		c.Fail(what + ": cut short")
		return 0
	}
	c.at++
	return c.buffer[c.at-1]
}

func (c *Coder) readBytes(what string, into []byte) {
	for len(into) > 0 {
		if c.at == c.end && !c.fill() {
			c.Fail(what + ": cut short")
			clear(into)
			return
		}
		n := copy(into, c.buffer[c.at:c.end])
		into, c.at = into[n:], c.at+n
	}
}

func (c *Coder) readNumber(what string, most uint64) uint64 {
	code := c.buffer[c.at:c.end]
	value, width := binary.Uvarint(code)
	if width > 0 {
		c.at += width
	} else { // the number continues beyond the buffer
		var split [binary.MaxVarintLen64]byte
		for code, width = split[:0], 0; width == 0 && len(code) < len(split); value, width = binary.Uvarint(code) {
			code = append(code, c.readByte(what))
		}
	}
	if width <= 0 || value > most || width > 1 && code[width-1] == 0 || c.err != nil {
		c.Fail(what)
		return 0
	}
	return value
}

// readText allocates as the bytes arrive, since a damaged length may be huge.
func (c *Coder) readText(what string, length int) []byte {
	if length <= c.end-c.at {
		c.at += length
		return c.buffer[c.at-length : c.at]
	}
	const piece = 4096
	for c.scratch = c.scratch[:0]; len(c.scratch) < length; {
		at := len(c.scratch)
		c.scratch = slices.Grow(c.scratch, min(piece, length-at))[:min(at+piece, length)]
		c.readBytes(what, c.scratch[at:])
		if c.err != nil {
			return nil
		}
	}
	return c.scratch
}
