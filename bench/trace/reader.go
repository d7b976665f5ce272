package trace

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// Reader reads a trace. It is not safe for concurrent use.
type Reader struct {
	in      io.Reader
	header  Header
	charts  []Chart
	events  []Event
	trailer *Trailer

	kind    byte
	payload []byte // content of the current block
	block   decoder
	left    uint64 // records left in that block
	last    int64
	records int64
	end     error // the error that every further Next returns
}

// NewReader reads a trace's front: its header, and the charts and events that stand before the first record. in should
// be buffered.
func NewReader(in io.Reader) (*Reader, error) {
	r := &Reader{in: in}
	var front [len(magic)]byte
	if _, err := io.ReadFull(in, front[:]); err != nil || string(front[:]) != magic {
		return nil, ErrNotATrace
	}
	if err := r.next(); err != nil {
		return nil, err
	}
	if r.kind != kindHeader {
		return nil, fmt.Errorf("%w: no header", ErrDamaged)
	}
	if err := unmarshal(r.payload, &r.header); err != nil {
		return nil, err
	}
	r.end = r.advance()
	return r, nil
}

// Header returns the file's header.
func (r *Reader) Header() *Header { return &r.header }

// Charts returns the charts defined so far. A generated trace defines all of them at its front. For a recorded trace,
// see ReadFront.
func (r *Reader) Charts() []Chart { return r.charts }

// Events returns the events defined so far.
func (r *Reader) Events() []Event { return r.events }

// Trailer returns the file's trailer, or nil until Next has returned io.EOF or ReadFront has found it.
func (r *Reader) Trailer() *Trailer { return r.trailer }

// Next reads the next record into rec, reusing its slices, so the steady path does not allocate. It returns io.EOF
// after the last record of a complete file. Other errors are ErrTruncated, ErrDamaged or those of the underlying
// reader.
func (r *Reader) Next(rec *Record) error {
	if r.end != nil {
		return r.end
	}
	for r.left == 0 {
		r.end = r.advance()
		if r.end != nil {
			return r.end
		}
	}
	if !r.block.record(rec, r.last) || rec.Event >= uint32(len(r.events)) {
		r.end = fmt.Errorf("%w: record %d", ErrDamaged, r.records)
		return r.end
	}
	r.last = rec.AtMicros
	r.left--
	r.records++
	if r.left == 0 && len(r.block.b) > 0 {
		r.end = fmt.Errorf("%w: bytes after record %d", ErrDamaged, r.records)
		return r.end
	}
	return nil
}

// advance reads up to the next block of records. It returns io.EOF after the trailer.
func (r *Reader) advance() error {
	for {
		if err := r.next(); err != nil {
			return err
		}

		done, err := r.take()
		if err != nil {
			return err
		}
		if done {
			return nil
		}
	}
}

// take processes the current block, and reports whether records can be read now.
func (r *Reader) take() (done bool, err error) {
	switch r.kind {
	case kindChart:
		var c Chart
		if err := unmarshal(r.payload, &c); err != nil {
			return false, errors.Join(ErrDamaged, err)
		}
		if len(r.charts) == MaxEvents {
			return false, ErrDamaged
		}
		r.charts = append(r.charts, c)

	case kindEvent:
		var e Event
		if err := unmarshal(r.payload, &e); err != nil {
			return false, errors.Join(ErrDamaged, err)
		}
		if len(r.events) == MaxEvents || e.Chart >= uint32(len(r.charts)) {
			return false, ErrDamaged
		}
		r.events = append(r.events, e)

	case kindRecords:
		r.block = decoder{b: r.payload}
		base := int64(r.block.number(maxAtMicros))
		r.left = r.block.number(maxBlockBytes)
		if r.block.bad || r.left == 0 || base != r.last {
			return false, fmt.Errorf("%w: block after record %d", ErrDamaged, r.records)
		}
		return true, nil

	case kindTrailer:
		var t Trailer
		if err := unmarshal(r.payload, &t); err != nil || t.Records != r.records {
			return false, fmt.Errorf("%w: the trailer counts %d records, there are %d", ErrDamaged, t.Records, r.records)
		}
		r.trailer = &t
		return true, io.EOF

	default:
		return false, fmt.Errorf("%w: block of kind %q", ErrDamaged, r.kind)
	}
	return false, nil
}

// next reads one block and checks it.
func (r *Reader) next() error {
	var head [blockHeadBytes]byte
	if _, err := io.ReadFull(r.in, head[:]); err != nil {
		return cut(err)
	}
	length := binary.LittleEndian.Uint32(head[1:])
	r.kind = head[0]
	limit := uint32(maxJSONBytes)
	if r.kind == kindRecords {
		limit = maxBlockBytes
	}
	if length > limit {
		return fmt.Errorf("%w: a block of %d bytes", ErrDamaged, length)
	}
	if err := r.read(int(length)); err != nil {
		return cut(err)
	}
	if binary.LittleEndian.Uint32(head[5:]) != checksum(r.kind, r.payload) {
		return fmt.Errorf("%w: checksum of a block after record %d", ErrDamaged, r.records)
	}
	return nil
}

// trustedBytes is the largest block for which memory is allocated before its bytes have arrived.
const trustedBytes = 256 << 10

func (r *Reader) read(length int) error {
	if length <= trustedBytes {
		if cap(r.payload) < length {
			r.payload = make([]byte, max(length, 2*blockBytes))
		}
		r.payload = r.payload[:length]
		_, err := io.ReadFull(r.in, r.payload)
		return err
	}
	var b bytes.Buffer
	n, err := io.CopyN(&b, r.in, int64(length))
	if err == nil && n < int64(length) {
		err = io.ErrUnexpectedEOF
	}
	r.payload = b.Bytes()
	return err
}

// cut turns an early end of the file into ErrTruncated.
func cut(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return ErrTruncated
	}
	return err
}

func unmarshal(payload []byte, v any) error {
	if err := json.Unmarshal(payload, v); err != nil {
		return fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return nil
}

// ReadFront reads a whole file's header, charts, events and trailer without its records, for callers that must set them
// all up first. For a truncated file it returns those before the cut.
func ReadFront(in io.Reader) (*Reader, error) {
	r, err := NewReader(in)
	if err != nil {
		return nil, err
	}
	for err = r.end; err == nil && r.trailer == nil; {
		if err = r.next(); err != nil {
			break
		}
		switch r.kind {
		case kindRecords:
		case kindTrailer:
			r.trailer = &Trailer{}
			err = unmarshal(r.payload, r.trailer)
		default:
			_, err = r.take()
		}
	}
	if errors.Is(err, io.EOF) || errors.Is(err, ErrTruncated) {
		err = nil
	}
	return r, err
}
