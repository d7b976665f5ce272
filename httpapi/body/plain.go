package body

import (
	"encoding/binary"
	"math/bits"
	"unsafe"
)

// plainLength returns the number of bytes at the start of text that need no care in a JSON string or a line of text:
// ASCII without controls, quotes and backslashes. It tests eight bytes at once (L. Lamport, "Multiple byte
// processing with full-word instructions", CACM 18(8), 1975).
func plainLength(text string) int {
	const (
		each  = 0x0101010101010101
		highs = 0x80 * each
	)
	b := unsafe.Slice(unsafe.StringData(text), len(text)) // read only
	at := 0
	for ; len(b)-at >= 8; at += 8 {
		// In a sum, the high bit is set in each byte that matches, and possibly in higher bytes.
		x := binary.LittleEndian.Uint64(b[at:])
		quote, backslash, del := x^('"'*each), x^('\\'*each), x^(0x7f*each)
		odd := (x - ' '*each) | (quote - each) | (backslash - each) | (del - each)
		odd = (odd &^ (x & highs)) | x
		if odd&highs != 0 {
			return at + bits.TrailingZeros64(odd&highs)/8
		}
	}
	for ; at < len(b); at++ {
		if c := b[at]; c < ' ' || c >= 0x7f || c == '"' || c == '\\' {
			break
		}
	}
	return at
}
