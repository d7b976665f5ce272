package httpserver

import "encoding/binary"

// These are from RFC 9113.
const (
	clientPreface    = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	frameHeaderBytes = 9

	frameHeaders = 0x1
	frameGoAway  = 0x7
)

// frameScanner finds the frames in one direction of an HTTP/2 connection.
type frameScanner struct {
	header  [frameHeaderBytes]byte
	filled  int // bytes of header
	payload int // bytes that come before the next header
}

// count takes the next bytes, and returns how many headers of a kind of frame they complete.
func (s *frameScanner) count(b []byte, kind byte) (found int) {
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
			break
		}

		s.filled = 0
		s.payload = int(binary.BigEndian.Uint32(s.header[:]) >> 8)
		if s.header[3] == kind {
			found++
		}
	}
	return found
}
