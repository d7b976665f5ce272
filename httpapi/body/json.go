package body

import (
	"math"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// This file reads JSON (RFC 8259). Beyond the grammar it refuses lone surrogates and bytes that are not UTF-8, which
// would turn two different labels into one.

func (s *source) space() {
	if s.at < len(s.body) && s.body[s.at] > ' ' {
		return
	}
	s.skipSpace()
}

func (s *source) skipSpace() {
	for s.at < len(s.body) {
		switch s.body[s.at] {
		case ' ', '\t', '\n', '\r':
			s.at++
		default:
			return
		}
	}
}

func (s *source) jsonPeek() Token {
	s.space()
	if s.at >= len(s.body) {
		s.fail("it ends too early")
		return TokenBad
	}
	switch c := s.body[s.at]; {
	case c == '{':
		return TokenObject
	case c == '[':
		return TokenArray
	case c == '"':
		return TokenText
	case c == '-' || c >= '0' && c <= '9':
		return TokenNumber
	case c == 't' || c == 'f':
		return TokenBool
	case c == 'n':
		return TokenNull
	}
	s.fail("a value was expected")
	return TokenBad
}

func (s *source) jsonBlank() bool {
	s.space()
	rest := s.body[s.at:]
	if len(rest) < 2 {
		return false
	}
	switch rest[0] {
	case '"':
		return rest[1] == '"'
	case '[', '{':
		inside := source{body: rest, at: 1}
		inside.space()
		return inside.at < len(rest) && (rest[inside.at] == ']' || rest[inside.at] == '}')
	}
	return rest[0] == 'n'
}

func (s *source) jsonOpen() cursor {
	object := s.body[s.at] == '{'
	s.at++
	return cursor{object: object, first: true}
}

func (s *source) jsonMore(c *cursor) bool {
	s.space()
	if s.at >= len(s.body) {
		s.fail("it ends too early")
		return false
	}
	closing := byte(']')
	if c.object {
		closing = '}'
	}
	switch got := s.body[s.at]; {
	case got == closing:
		s.at++
		return false
	case c.first:
		c.first = false
		return true
	case got == ',':
		s.at++
		return true
	}
	s.fail("a comma or an end was expected")
	return false
}

func (s *source) jsonKey() string {
	s.space()
	if s.at >= len(s.body) || s.body[s.at] != '"' {
		s.fail("a field's name was expected")
		return ""
	}
	name := s.jsonText()
	s.space()
	if s.at >= len(s.body) || s.body[s.at] != ':' {
		s.fail("a colon was expected")
		return ""
	}
	s.at++
	return name
}

// jsonText reads a string. A string without escapes, the usual case, shares the body's memory.
func (s *source) jsonText() string {
	s.at++
	start, ascii := s.at, true
	for s.at += plainLength(s.body[s.at:]); s.at < len(s.body); s.at++ {
		switch c := s.body[s.at]; {
		case c == '"':
			v := s.body[start:s.at]
			s.at++
			if !ascii && !utf8.ValidString(v) {
				s.fail("a string is not UTF-8")
			}
			return v
		case c == '\\':
			return s.escapedText(start)
		case c < 0x20:
			s.fail("a control character stands in a string")
			return ""
		case c >= utf8.RuneSelf:
			ascii = false
		}
	}
	s.fail("a string does not end")
	return ""
}

// escapedText reads the rest of a string that began at start and has its first backslash at s.at.
func (s *source) escapedText(start int) string {
	var b strings.Builder
	b.WriteString(s.body[start:s.at])
	for s.at < len(s.body) {
		c := s.body[s.at]
		s.at++
		switch {
		case c == '"':
			if v := b.String(); utf8.ValidString(v) {
				return v
			}
			s.fail("a string is not UTF-8")
			return ""
		case c < 0x20:
			s.fail("a control character stands in a string")
			return ""
		case c != '\\':
			b.WriteByte(c)
		default:
			r, ok := s.escape()
			if !ok {
				s.fail("a bad escape stands in a string")
				return ""
			}
			b.WriteRune(r)
		}
	}
	s.fail("a string does not end")
	return ""
}

// escape reads what follows a backslash.
func (s *source) escape() (rune, bool) {
	if s.at >= len(s.body) {
		return 0, false
	}
	c := s.body[s.at]
	s.at++
	switch c {
	case '"', '\\', '/':
		return rune(c), true
	case 'b':
		return '\b', true
	case 'f':
		return '\f', true
	case 'n':
		return '\n', true
	case 'r':
		return '\r', true
	case 't':
		return '\t', true
	case 'u':
		return s.unicodeEscape()
	}
	return 0, false
}

func (s *source) unicodeEscape() (rune, bool) {
	high, ok := s.fourHex()
	if !ok || !utf16.IsSurrogate(high) {
		return high, ok
	}
	if !strings.HasPrefix(s.body[s.at:], `\u`) {
		return 0, false
	}
	s.at += 2
	low, ok := s.fourHex()
	r := utf16.DecodeRune(high, low)
	return r, ok && r != utf8.RuneError
}

func (s *source) fourHex() (rune, bool) {
	if len(s.body)-s.at < 4 {
		return 0, false
	}
	v, err := strconv.ParseUint(s.body[s.at:s.at+4], 16, 32)
	s.at += 4
	return rune(v), err == nil
}

// jsonInteger reads a number. 1250.0 and 1.25e3 are whole, too: some programs write every number so.
func (s *source) jsonInteger() (int64, bool) {
	start, whole := s.at, true
	if s.body[s.at] == '-' {
		s.at++
	}
	digits := s.digits()
	if digits == 0 || digits > 1 && s.body[s.at-digits] == '0' {
		s.fail("a number is malformed")
		return 0, false
	}
	if s.at < len(s.body) && s.body[s.at] == '.' {
		s.at++
		whole = false
		if s.digits() == 0 {
			s.fail("a number is malformed")
			return 0, false
		}
	}
	if s.at < len(s.body) && (s.body[s.at] == 'e' || s.body[s.at] == 'E') {
		s.at++
		if s.at < len(s.body) && (s.body[s.at] == '+' || s.body[s.at] == '-') {
			s.at++
		}
		whole = false
		if s.digits() == 0 {
			s.fail("a number is malformed")
			return 0, false
		}
	}
	if !whole {
		v, err := strconv.ParseFloat(s.body[start:s.at], 64)
		return wholeFloat(v, err == nil)
	}
	v, err := strconv.ParseInt(s.body[start:s.at], 10, 64)
	return v, err == nil
}

// wholeFloat returns v as an integer, if it is a whole number in the range where a float64 is exact.
func wholeFloat(v float64, ok bool) (int64, bool) {
	if !ok || v != math.Trunc(v) || math.Abs(v) > 1<<53 {
		return 0, false
	}
	return int64(v), true
}

func (s *source) digits() int {
	start := s.at
	for s.at < len(s.body) && s.body[s.at] >= '0' && s.body[s.at] <= '9' {
		s.at++
	}
	return s.at - start
}

func (s *source) jsonLiteral() bool {
	for _, word := range [...]string{"true", "false", "null"} {
		if strings.HasPrefix(s.body[s.at:], word) {
			s.at += len(word)
			return word == "true"
		}
	}
	s.fail("a value was expected")
	return false
}
