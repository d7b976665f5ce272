package waltrim

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"github.com/parterre/parterre/internal/nofile"
)

// WithIndex returns a metadata store that gives a segment in dir its index before it records the segment as sealed.
// A crash in between leaves a sealed newest segment, as after an append that filled it.
func WithIndex(dir string, meta types.MetaStore) types.MetaStore {
	return &indexer{MetaStore: meta, dir: dir, starts: map[uint64]uint64{}}
}

type indexer struct {
	types.MetaStore
	dir string
	// starts has the offsets of the written indexes, by segment. raft-wal learns them only when it is opened again.
	starts map[uint64]uint64
}

// CommitState stores the list of segments. raft-wal makes one call at a time.
func (x *indexer) CommitState(state types.PersistentState) error {
	state.Segments = slices.Clone(state.Segments)
	for i, s := range state.Segments {
		if s.SealTime.IsZero() || s.IndexStart != 0 {
			continue
		}
		if x.starts[s.ID] == 0 {
			start, err := appendIndex(filepath.Join(x.dir, segment.FileName(s)))
			if err != nil {
				return fmt.Errorf("writing the index of %s: %w", segment.FileName(s), err)
			}
			x.starts[s.ID] = start
		}
		state.Segments[i].IndexStart = x.starts[s.ID]
	}
	maps.DeleteFunc(x.starts, func(id, _ uint64) bool {
		return !slices.ContainsFunc(state.Segments, func(s types.SegmentInfo) bool { return s.ID == id })
	})
	return x.MetaStore.CommitState(state)
}

// The sizes of a segment's header and of a frame's header. walrepair.go of package disk describes the format.
const (
	segmentHeaderBytes = 32
	frameHeaderBytes   = 8
)

// appendIndex durably ends a segment with an index frame and a commit frame, and returns the offset of the index.
// The index has the offset of each entry's frame, in four bytes.
func appendIndex(path string) (start uint64, err error) {
	file, err := nofile.Retry(func() (*os.File, error) { return os.OpenFile(path, os.O_RDWR, 0) })
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()

	index, end, isSealed, err := readOffsets(file)
	if err != nil {
		return 0, err
	}
	if isSealed { // raft-wal has filled the segment, but could not begin the next one
		return uint64(end + frameHeaderBytes), nil
	}

	frames := appendFrameHeader(nil, segment.FrameIndex, uint32(len(index)))
	frames = append(frames, index...)
	frames = append(frames, make([]byte, padded(len(index))-len(index))...)
	frames = appendFrameHeader(frames, segment.FrameCommit, crc32.Checksum(frames, crc32.MakeTable(crc32.Castagnoli)))

	if _, err := file.WriteAt(frames, int64(end)); err != nil {
		return 0, err
	}
	return uint64(end + frameHeaderBytes), file.Sync()
}

// readOffsets returns the index of a segment's committed entries, and the offset after their last commit frame. If
// the segment has an index frame, it returns that frame's offset instead.
func readOffsets(file io.Reader) (index []byte, end int, isSealed bool, err error) {
	r := bufio.NewReaderSize(file, 64<<10)
	var offsets []byte
	for at, length := 0, segmentHeaderBytes; ; {
		var header []byte
		if _, err = r.Discard(length); err == nil {
			header, err = r.Peek(frameHeaderBytes)
		}
		at, length = at+length, frameHeaderBytes
		switch {
		case err != nil && !errors.Is(err, io.EOF):
			return nil, 0, false, err
		case err == nil && header[0] == segment.FrameEntry:
			offsets = binary.LittleEndian.AppendUint32(offsets, uint32(at))
			length += padded(int(binary.LittleEndian.Uint32(header[4:])))
		case err == nil && header[0] == segment.FrameCommit:
			index, end = offsets, at+frameHeaderBytes
		case err == nil && header[0] == segment.FrameIndex:
			return nil, at, true, nil
		case len(index) == 0:
			return nil, 0, false, errors.New("the segment has no entries")
		default:
			return index, end, false, nil
		}
	}
}

func appendFrameHeader(b []byte, kind uint8, value uint32) []byte {
	return binary.LittleEndian.AppendUint32(append(b, kind, 0, 0, 0), value)
}

// padded rounds the length of a frame's content up to a multiple of eight.
func padded(length int) int { return (length + frameHeaderBytes - 1) &^ (frameHeaderBytes - 1) }
