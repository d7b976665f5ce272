package chart

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/vmihailenco/msgpack/v5"
	"github.com/vmihailenco/msgpack/v5/msgpcode"
)

// maxDepth bounds how deep msgpack values nest. A chart needs 7.
const maxDepth = 32

// ParseMsgpack reads a document from msgpack, with the names of JSON, and validates it. The input is rewritten as JSON
// first, so that both formats have one set of rules and one way to name a field; MaxDocumentBytes bounds that JSON,
// too. Errors as Parse.
func ParseMsgpack(data []byte) (*Document, error) {
	if len(data) > MaxDocumentBytes {
		return nil, fmt.Errorf("%w: %d bytes, at most %d", ErrTooLarge, len(data), MaxDocumentBytes)
	}
	in := bytes.NewReader(data)
	t := &translator{dec: msgpack.NewDecoder(in)}
	err := t.value(maxDepth)
	switch {
	case errors.Is(err, ErrTooLarge):
		return nil, err
	case errors.Is(err, io.EOF):
		err = io.ErrUnexpectedEOF
	case err == nil && in.Len() != 0:
		err = errors.New("more bytes behind the document")
	}
	if err != nil {
		return nil, &Malformed{Offset: int64(len(data) - in.Len()), Reason: err.Error()}
	}
	return Parse(t.out)
}

// translator rewrites msgpack as JSON.
type translator struct {
	dec *msgpack.Decoder
	out []byte
}

// value translates one value that nests at most depth deep.
func (t *translator) value(depth int) error {
	if depth == 0 {
		return fmt.Errorf("values nest deeper than %d", maxDepth)
	}
	if len(t.out) > MaxDocumentBytes {
		return fmt.Errorf("%w: more than %d bytes as JSON", ErrTooLarge, MaxDocumentBytes)
	}
	code, err := t.dec.PeekCode()
	switch {
	case err != nil:
		return err
	case msgpcode.IsFixedArray(code) || code == msgpcode.Array16 || code == msgpcode.Array32:
		n, err := t.dec.DecodeArrayLen()
		if err != nil {
			return err
		}
		return t.elements("[]", n, depth)
	case msgpcode.IsFixedMap(code) || code == msgpcode.Map16 || code == msgpcode.Map32:
		n, err := t.dec.DecodeMapLen()
		if err != nil {
			return err
		}
		return t.elements("{}", n, depth)
	case msgpcode.IsBin(code) || msgpcode.IsExt(code):
		return fmt.Errorf("a chart has no values of type %#x", code)
	}
	return t.scalar()
}

// elements translates n elements of a list, or n fields of an object.
func (t *translator) elements(brackets string, n, depth int) error {
	t.out = append(t.out, brackets[0])
	for i := range n {
		if i > 0 {
			t.out = append(t.out, ',')
		}
		if brackets == "{}" {
			code, err := t.dec.PeekCode()
			if err != nil {
				return err
			}
			if !msgpcode.IsString(code) {
				return errors.New("want a text as a field's name")
			}
			if err := t.scalar(); err != nil {
				return err
			}
			t.out = append(t.out, ':')
		}
		if err := t.value(depth - 1); err != nil {
			return err
		}
	}
	t.out = append(t.out, brackets[1])
	return nil
}

// scalar translates a text, a number, true, false or null. JSON has no NaN and no infinity: those are an error.
func (t *translator) scalar() error {
	v, err := t.dec.DecodeInterfaceLoose()
	if err != nil {
		return err
	}
	if s, ok := v.(string); ok && !utf8.ValidString(s) {
		return errors.New("a text that is not UTF-8")
	}

	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	t.out = append(t.out, text...)
	return nil
}
