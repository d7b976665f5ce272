package httpserver

import "encoding/binary"

// The parts of RFC 9113 that tell when a stream of HTTP/2 begins and ends.
const (
	clientPreface    = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	frameHeaderBytes = 9
	maxStreamID      = 1<<31 - 1

	frameData    = 0x0
	frameHeaders = 0x1
	frameReset   = 0x3
	frameGoAway  = 0x7

	flagEndStream = 0x1
)

// frame is the header of a frame.
type frame struct {
	kind, flags byte
	stream      uint32
}

// endsAnswer reports whether the frame is the last that the server sends on its stream.
func (f frame) endsAnswer() bool {
	hasEndFlag := (f.kind == frameData || f.kind == frameHeaders) && f.flags&flagEndStream != 0
	return hasEndFlag || f.kind == frameReset
}

// frameScanner finds the frames in one direction of a connection.
type frameScanner struct {
	header  [frameHeaderBytes]byte
	filled  int // bytes of header
	payload int // bytes that come before the next header
}

// scan takes the next bytes, and calls found for each header that they complete.
func (s *frameScanner) scan(b []byte, found func(frame)) {
	for len(b) > 0 {
		if s.payload > 0 {
			skipped := min(s.payload, len(b))
			s.payload -= skipped
			b = b[skipped:]
			continue
		}

		copied := copy(s.header[s.filled:], b)
		s.filled += copied
		b = b[copied:]
		if s.filled < frameHeaderBytes {
			return
		}

		s.filled = 0
		s.payload = int(binary.BigEndian.Uint32(s.header[:]) >> 8)
		found(frame{kind: s.header[3], flags: s.header[4], stream: binary.BigEndian.Uint32(s.header[5:]) & maxStreamID})
	}
}
