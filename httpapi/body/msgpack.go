package body

import (
	"encoding/binary"
	"math"
	"strconv"
	"time"
	"unicode/utf8"
)

// This file reads msgpack (github.com/msgpack/msgpack/blob/master/spec.md). It uses no library, so that strings share
// the body's memory and lengths are checked before anything is allocated. Binaries are refused, and so are all
// extensions but the timestamp.

func (s *source) msgpackPeek() Token {
	if s.at >= len(s.body) {
		s.fail("it ends too early")
		return TokenBad
	}
	switch c := s.body[s.at]; {
	case c <= 0x7f, c >= 0xe0, c >= 0xca && c <= 0xd3:
		return TokenNumber
	case c <= 0x8f, c == 0xde, c == 0xdf:
		return TokenObject
	case c <= 0x9f, c == 0xdc, c == 0xdd:
		return TokenArray
	case c <= 0xbf, c >= 0xd9 && c <= 0xdb:
		return TokenText
	case c == 0xc0:
		return TokenNull
	case c == 0xc2, c == 0xc3:
		return TokenBool
	}
	if head, _ := timestampHead(s.body[s.at:]); head >= 0 {
		return tokenTimestamp
	}
	s.fail("binaries and extensions are not taken")
	return TokenBad
}

func (s *source) msgpackBlank() bool {
	t := s.msgpackPeek()
	if t != TokenText && t != TokenArray && t != TokenObject {
		return t == TokenNull
	}
	head, payload, elements := msgpackHead(s.body[s.at:])
	return head > 0 && payload == 0 && elements == 0
}

// head skips the head of the value that Peek saw. It returns the bytes of the value, and the number of values in it.
func (s *source) head() (payload string, elements int) {
	head, length, elements := msgpackHead(s.body[s.at:])
	left := len(s.body) - s.at - head
	if head == 0 || length > left || elements > left { // every element has a byte at least
		s.fail("it ends too early")
		return "", 0
	}
	s.at += head + length
	return s.body[s.at-length : s.at], elements
}

func (s *source) msgpackOpen() cursor {
	object := s.msgpackPeek() == TokenObject
	_, elements := s.head()
	if object {
		elements /= 2 // names and values
	}
	return cursor{left: elements, object: object}
}

func (s *source) msgpackKey() string {
	if s.msgpackPeek() != TokenText {
		s.fail("a field's name was expected")
		return ""
	}
	return s.msgpackText()
}

// entryKey reads a name that is data. In msgpack it may be a whole number, since PHP turns the key "1" into a number.
func (s *source) entryKey() string {
	if !s.msgpack || s.msgpackPeek() != TokenNumber {
		return s.key()
	}
	number, whole := s.msgpackInteger()
	if !whole {
		s.fail("a field's name was expected")
	}
	return strconv.FormatInt(number, 10)
}

func (s *source) msgpackText() string {
	text, _ := s.head()
	if !utf8.ValidString(text) {
		s.fail("a string is not UTF-8")
		return ""
	}
	return text
}

// msgpackInteger reads a number; a float may be a whole one.
func (s *source) msgpackInteger() (int64, bool) {
	c := s.body[s.at]
	digits, _ := s.head()
	var v uint64
	for i := range len(digits) {
		v = v<<8 | uint64(digits[i])
	}
	switch {
	case s.why != "":
		return 0, false
	case c <= 0x7f, c >= 0xe0:
		return int64(int8(c)), true
	case c == 0xca:
		return wholeFloat(float64(math.Float32frombits(uint32(v))), true)
	case c == 0xcb:
		return wholeFloat(math.Float64frombits(v), true)
	case c <= 0xcf:
		return int64(v), v <= math.MaxInt64
	}
	shift := 64 - 8*len(digits)
	return int64(v<<shift) >> shift, true
}

// msgpackTimestamp reads a timestamp of 32, 64 or 96 bits.
func (s *source) msgpackTimestamp() time.Time {
	const secondBits = 34 // of 64
	payload, _ := s.head()
	var seconds, nanos uint64
	switch b := []byte(payload); len(b) {
	case 4:
		seconds = uint64(binary.BigEndian.Uint32(b))
	case 8:
		both := binary.BigEndian.Uint64(b)
		seconds, nanos = both&(1<<secondBits-1), both>>secondBits
	case 12:
		seconds, nanos = binary.BigEndian.Uint64(b[4:]), uint64(binary.BigEndian.Uint32(b))
	}
	if nanos >= uint64(time.Second) {
		s.fail("a timestamp is malformed")
	}
	const farTooLate = 1 << 40 // package time overflows with much later times
	return time.Unix(int64(min(seconds, farTooLate)), int64(nanos)).UTC()
}

// timestampHead returns the lengths of a timestamp's head and payload. head is 0 if the head is incomplete, and
// negative for another kind of value.
func timestampHead[T string | []byte](b T) (head, payload int) {
	for i, start := range [...]string{"\xd6\xff", "\xd7\xff", "\xc7\x0c\xff"} {
		switch n := min(len(b), len(start)); {
		case string(b[:n]) != start[:n]:
		case n < len(start):
			return 0, 0
		default:
			return n, 4 * (i + 1)
		}
	}
	return -1, 0
}

// msgpackHead returns the lengths of a value's head and payload, and the number of values in it. head is 0 if the head
// is incomplete, and negative for binaries and unknown extensions.
func msgpackHead[T string | []byte](b T) (head, payload, elements int) {
	c := b[0]
	switch {
	case c <= 0x7f, c >= 0xe0, c == 0xc0, c == 0xc2, c == 0xc3:
		return 1, 0, 0
	case c <= 0x8f:
		return 1, 0, 2 * int(c&0x0f)
	case c <= 0x9f:
		return 1, 0, int(c & 0x0f)
	case c <= 0xbf:
		return 1, int(c & 0x1f), 0
	case c >= 0xcc && c <= 0xcf:
		return 1, 1 << (c - 0xcc), 0
	case c >= 0xd0 && c <= 0xd3:
		return 1, 1 << (c - 0xd0), 0
	case c == 0xca:
		return 1, 4, 0
	case c == 0xcb:
		return 1, 8, 0
	case c < 0xd9:
		head, payload = timestampHead(b)
		return head, payload, 0
	}
	size := [...]int{1, 2, 4, 2, 4, 2, 4}[c-0xd9] // of texts, arrays and maps
	if len(b) < 1+size {
		return 0, 0, 0
	}
	n := 0
	for i := range size {
		n = n<<8 | int(b[1+i])
	}
	switch {
	case c <= 0xdb:
		return 1 + size, n, 0
	case c <= 0xdd:
		return 1 + size, 0, n
	}
	return 1 + size, 0, 2 * n
}
