package archive

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"

	"github.com/hashicorp/raft"
	"github.com/klauspost/compress/zstd"

	"github.com/parterre/parterre/raftlog"
)

const (
	segmentMagic       = "PTARCHV1"
	segmentHeaderBytes = len(segmentMagic) + 8 + 8 + 2*sha256.Size
	entryHeaderBytes   = 8 + 1 + 4
	// maxSegmentBytes bounds the unpacked size. A segment is full at segmentBytes, not counting the entries' headers, and
	// its last entry may be a chart.
	maxSegmentBytes = 2*segmentBytes + raftlog.MaxLoneCommandBytes
)

// chain is the hash over all entries up to an index.
type chain [sha256.Size]byte

// after returns the chain after one more entry. All replicas compute the same value.
func (c chain) after(l *raft.Log) chain {
	h := sha256.New()
	h.Write(c[:])
	b := binary.BigEndian.AppendUint64(nil, l.Index)
	b = binary.BigEndian.AppendUint64(b, l.Term)
	h.Write(append(b, byte(l.Type)))
	h.Write(l.Data)
	return chain(h.Sum(nil))
}

// position is where the log of an archive ends.
type position struct {
	last   uint64
	millis int64 // log time
	chain  chain
}

// segment is a part of the log.
type segment struct {
	first  uint64
	before chain
	end    position
}

func (s *segment) name() string {
	return fmt.Sprintf("%020d-%020d-%013d-%x", s.end.last, s.first, s.end.millis, s.end.chain)
}

// path returns the segment's name in the store, given its partition's directory.
func (s *segment) path(dir string) string { return dir + "/log/" + s.name() }

// parseSegment parses a segment's name. The name does not contain the field before.
func parseSegment(name string) (*segment, error) {
	// A month has 650,000 names, for which fmt.Sscanf takes seconds. A field that fails to parse gives another name.
	s := &segment{}
	if fields := strings.Split(name, "-"); len(fields) == 4 {
		s.end.last, _ = strconv.ParseUint(fields[0], 10, 64)
		s.first, _ = strconv.ParseUint(fields[1], 10, 64)
		s.end.millis, _ = strconv.ParseInt(fields[2], 10, 64)
		sum, _ := hex.DecodeString(fields[3])
		copy(s.end.chain[:], sum)
	}

	if s.name() != name {
		return nil, fmt.Errorf("%w: %q is not a segment's name", ErrDamaged, name)
	}
	return s, nil
}

// ErrDamaged means that an object does not match its name.
var ErrDamaged = errors.New("archive: damaged")

var packer = sync.OnceValue(func() *zstd.Encoder {
	e, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1)) // valid options
	return e
})

var unpacker = sync.OnceValue(func() *zstd.Decoder {
	d, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxSegmentBytes)) // valid options
	return d
})

// pack makes the segment that follows a position.
func pack(after position, entries []*raft.Log) (*segment, []byte, error) {
	s := &segment{first: after.last + 1, before: after.chain, end: after}
	var plain []byte
	for _, l := range entries {
		millis, err := raftlog.LogTime(s.end.millis, l)
		if err != nil {
			return nil, nil, err
		}
		s.end = position{last: l.Index, millis: millis, chain: s.end.chain.after(l)}
		plain = binary.BigEndian.AppendUint64(plain, l.Term)
		plain = binary.BigEndian.AppendUint32(append(plain, byte(l.Type)), uint32(len(l.Data)))
		plain = append(plain, l.Data...)
	}
	return s, packer().EncodeAll(plain, s.header()), nil
}

func (s *segment) header() []byte {
	b := binary.BigEndian.AppendUint64([]byte(segmentMagic), s.first)
	b = binary.BigEndian.AppendUint64(b, s.end.last)
	b = append(b, s.before[:]...)
	return append(b, s.end.chain[:]...)
}

// unpack decodes the entries of the segment whose name was parsed into s, and sets s.before. It verifies the entries
// against the hash in the name.
func (s *segment) unpack(b []byte) ([]*raft.Log, error) {
	if len(b) < segmentHeaderBytes {
		return nil, fmt.Errorf("%w: segment %s has %d bytes", ErrDamaged, s.name(), len(b))
	}
	copy(s.before[:], b[segmentHeaderBytes-2*sha256.Size:])
	if !bytes.Equal(s.header(), b[:segmentHeaderBytes]) {
		return nil, fmt.Errorf("%w: segment %s has the header of another segment", ErrDamaged, s.name())
	}
	plain, err := unpacker().DecodeAll(b[segmentHeaderBytes:], nil)
	if err != nil {
		return nil, fmt.Errorf("%w: segment %s: %w", ErrDamaged, s.name(), err)
	}
	var entries []*raft.Log
	sum := s.before
	for index := s.first; len(plain) >= entryHeaderBytes; index++ {
		l := &raft.Log{Index: index, Term: binary.BigEndian.Uint64(plain), Type: raft.LogType(plain[8])}
		length := int64(binary.BigEndian.Uint32(plain[9:]))
		plain = plain[entryHeaderBytes:]
		if length > int64(len(plain)) {
			break
		}
		l.Data, plain = plain[:length:length], plain[length:]
		entries, sum = append(entries, l), sum.after(l)
	}
	if sum != s.end.chain || len(plain) > 0 || s.first+uint64(len(entries)) != s.end.last+1 {
		return nil, fmt.Errorf("%w: the entries of segment %s do not match its hash", ErrDamaged, s.name())
	}
	return entries, nil
}

func getSegment(ctx context.Context, from Store, dir string, s *segment) ([]*raft.Log, error) {
	r, err := getPlain(ctx, from, s.path(dir))
	if err != nil {
		return nil, err
	}
	defer r.Close()
	content, err := readSegment(r)
	if err != nil {
		return nil, err
	}
	return s.unpack(content)
}

// readSegment reads a segment's object. It cuts off an object that is too large for one, which unpack then refuses.
func readSegment(object io.Reader) ([]byte, error) {
	return io.ReadAll(io.LimitReader(object, 2*maxSegmentBytes))
}
