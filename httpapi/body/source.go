package body

import "strconv"

// Token is the kind of a value in a body.
type Token uint8

// The kinds of values.
const (
	TokenBad Token = iota // the body is malformed, or ends here
	TokenObject
	TokenArray
	TokenText
	TokenNumber
	TokenBool
	TokenNull
	tokenTimestamp // only msgpack has it, and only Moment takes it
)

// source yields the values of one body in order, in either format. Once the body is found malformed, Peek returns
// TokenBad for ever. It branches on the format and is no interface, because every value of every request passes here.
type source struct {
	body    string
	at      int
	why     string // why the body is malformed
	msgpack bool
}

// cursor is a position in an object or array.
type cursor struct {
	left   int // msgpack: elements to come
	object bool
	first  bool
}

// Peek returns the kind of the next value.
func (s *source) Peek() Token {
	if s.msgpack {
		return s.msgpackPeek()
	}
	return s.jsonPeek()
}

// Blank reports whether the next value is null, or an empty text, array or object. It does not read the value.
func (s *source) Blank() bool {
	if s.msgpack {
		return s.msgpackBlank()
	}
	return s.jsonBlank()
}

// open begins the object or array that Peek saw.
func (s *source) open() cursor {
	if s.msgpack {
		return s.msgpackOpen()
	}
	return s.jsonOpen()
}

// more reports whether another element follows.
func (s *source) more(c *cursor) bool {
	if s.msgpack {
		c.left--
		return c.left >= 0
	}
	return s.jsonMore(c)
}

// key reads the name of an object's element.
func (s *source) key() string {
	if s.msgpack {
		return s.msgpackKey()
	}
	return s.jsonKey()
}

// Text reads the string that Peek saw. The string shares the body's memory unless it has escapes.
func (s *source) Text() string {
	if s.msgpack {
		return s.msgpackText()
	}
	return s.jsonText()
}

// Integer reads the number that Peek saw, and reports whether it is a whole number of 64 bits.
func (s *source) Integer() (int64, bool) {
	if s.msgpack {
		return s.msgpackInteger()
	}
	return s.jsonInteger()
}

// literal reads the true, false or null that Peek saw, and reports whether it is true.
func (s *source) literal() bool {
	if s.msgpack {
		s.at++
		return s.body[s.at-1] == 0xc3
	}
	return s.jsonLiteral()
}

// End reports whether the body is well-formed and ends here. If more follows, the body is malformed.
func (s *source) End() bool {
	if !s.msgpack {
		s.space()
	}
	if s.at < len(s.body) {
		s.fail("more follows after its end")
	}
	return s.why == ""
}

// fail marks the body as malformed. The first reason counts.
func (s *source) fail(why string) {
	if s.why == "" {
		s.why = why + " (byte " + strconv.Itoa(s.at) + ")"
	}
	s.at = len(s.body)
}

// Malformed returns why the body is malformed, or "".
func (s *source) Malformed() string { return s.why }

// Mark returns the current offset. After Peek, the next value begins there.
func (s *source) Mark() int { return s.at }

// Rewind goes to a mark in a body that is well-formed so far.
func (s *source) Rewind(mark int) { s.at = mark }

// Since returns the bytes from a mark up to the current offset.
func (s *source) Since(mark int) string { return s.body[mark:s.at] }
