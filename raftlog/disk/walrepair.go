package disk

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
	"golang.org/x/sys/unix"
)

// repairWAL runs before raft-wal opens the directory, and repairs the crash damage that raft-wal does not handle:
//
//   - An append that fills a segment seals it, and a goroutine begins the next one. After a crash in between, raft-wal
//     opens the sealed segment as the newest one, and refuses every append from then on.
//   - The remains of a torn append stay after the last complete append. A later append may end exactly where one of
//     their frames begins. After the next crash that frame would count as an entry or a seal.
//   - The name of a segment that was made just before the crash may not be on the disk yet.
func repairWAL(dir string, meta types.MetaStore) error {
	state, err := meta.Load(dir)
	if err != nil {
		return err
	}
	if len(state.Segments) == 0 {
		return nil
	}
	newest := &state.Segments[len(state.Segments)-1]
	file, err := os.OpenFile(filepath.Join(dir, segment.FileName(*newest)), os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // raft-wal creates it
	}
	if err != nil {
		return err
	}
	written := writtenEnd(file) // before any read: the kernel's read-ahead would count as written
	end, err := findSoundEnd(file)
	if err == nil {
		err = clearBetween(file, end.offset, written)
	}
	if err = errors.Join(err, file.Close(), SyncDir(dir)); err != nil {
		return err
	}
	if end.indexStart == 0 {
		return nil
	}
	return beginSegment(meta, state, end)
}

// beginSegment records the newest segment as sealed and adds its successor. raft-wal creates the file.
func beginSegment(meta types.MetaStore, state types.PersistentState, end soundEnd) error {
	now := time.Now()
	sealed := &state.Segments[len(state.Segments)-1]
	sealed.SealTime, sealed.IndexStart, sealed.MaxIndex = now, end.indexStart, sealed.BaseIndex+end.entries-1
	next := types.SegmentInfo{
		ID: state.NextSegmentID, BaseIndex: sealed.MaxIndex + 1, MinIndex: sealed.MaxIndex + 1,
		Codec: sealed.Codec, SizeLimit: sealed.SizeLimit, CreateTime: now,
	}
	state.NextSegmentID++
	state.Segments = append(state.Segments, next)
	return meta.CommitState(state)
}

// soundEnd is the end of the last complete append.
type soundEnd struct {
	offset     int64
	entries    uint64 // number of entries in the segment up to that point
	indexStart uint64 // where the index of a sealed segment begins, else 0
}

// A segment is a 32-byte header followed by frames (raft-wal v0.4.0, segment/format.go). A frame has one byte for its
// kind, three zero bytes, four bytes of length, and its content, padded to a multiple of eight. An append ends with a
// commit frame, which has no content. Its length field holds the checksum of everything since the previous commit
// frame.
const (
	segmentHeaderBytes = 32
	frameHeaderBytes   = 8
)

const chunkBytes = 64 << 10 // unit of reading and clearing

// findSoundEnd scans a segment for the end of its last complete append. No valid append can follow a torn one. If a
// valid append follows a bad one, the bad append was complete once and is damaged.
func findSoundEnd(file *os.File) (sound soundEnd, err error) {
	r := bufio.NewReaderSize(io.NewSectionReader(file, 0, math.MaxInt64), chunkBytes)
	sum := crc32.New(crc32.MakeTable(crc32.Castagnoli))
	read, err := io.CopyN(sum, r, segmentHeaderBytes)
	now, torn := soundEnd{offset: read}, false
	for err == nil {
		var header [frameHeaderBytes]byte
		if _, err = io.ReadFull(r, header[:]); err != nil {
			break
		}
		value := binary.LittleEndian.Uint32(header[4:])
		now.offset += frameHeaderBytes
		switch header[0] {
		case segment.FrameCommit:
			if whole := value == sum.Sum32(); !whole {
				torn = true
			} else if torn {
				return sound, fmt.Errorf("%w: %s: an entry before offset %d", ErrLogDamaged, file.Name(), now.offset)
			} else {
				sound = now
			}
			sum.Reset()
			continue
		case segment.FrameEntry:
			now.entries++
		case segment.FrameIndex:
			now.indexStart = uint64(now.offset)
		default:
			return sound, nil
		}
		_, _ = sum.Write(header[:]) // writing to a hash never fails
		read, err = io.CopyN(sum, r, (int64(value)+frameHeaderBytes-1)/frameHeaderBytes*frameHeaderBytes)
		now.offset += read
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		err = nil
	}
	return sound, err
}

// writtenEnd asks the file system where the written part of the file ends. In a new segment that part is small.
func writtenEnd(file *os.File) int64 {
	end := int64(0)
	for {
		data, err := file.Seek(end, unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) {
			return end
		}
		if err == nil {
			end, err = file.Seek(data, unix.SEEK_HOLE)
		}
		if err != nil {
			return math.MaxInt64 // this file system cannot report it
		}
	}
}

// clearBetween zeroes the bytes between two offsets, as in a new segment.
func clearBetween(file *os.File, from, to int64) error {
	chunk, zeros := make([]byte, chunkBytes), make([]byte, chunkBytes)
	cleared, atEnd := false, false
	for ; from < to && !atEnd; from += chunkBytes {
		n, err := file.ReadAt(chunk, from)
		atEnd = errors.Is(err, io.EOF)
		if err != nil && !atEnd {
			return err
		}
		if bytes.Equal(chunk[:n], zeros[:n]) {
			continue
		}
		if _, err := file.WriteAt(zeros[:n], from); err != nil {
			return err
		}
		cleared = true
	}
	if cleared {
		return file.Sync()
	}
	return nil
}
