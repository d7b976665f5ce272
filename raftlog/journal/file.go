package journal

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"sort"
	"strconv"
	"strings"

	"github.com/parterre/parterre/internal/nofile"
	"github.com/parterre/parterre/raftlog/disk"
)

const (
	magic       = "PARTCHG1"
	headerBytes = 16
	frameBytes  = 24
	suffix      = ".changes"
	partSuffix  = ".part" // marks a file that is being fetched
	readBytes   = 64 << 10
	fileMode    = 0o640
)

var (
	castagnoli = crc32.MakeTable(crc32.Castagnoli)
	errDamaged = errors.New("journal: a frame is damaged or cut off")
)

// Entry holds the changes of one log entry. Without Changes it is a mark.
type Entry struct {
	Index     uint64
	NowMillis int64 // log time
	Changes   []byte
}

// AppendFrame appends an entry in the file format, which is the same on every replica.
func AppendFrame(b []byte, e Entry) []byte {
	start := len(b)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(e.Changes)))
	b = binary.LittleEndian.AppendUint32(b, 0)
	b = binary.LittleEndian.AppendUint64(b, e.Index)
	b = binary.LittleEndian.AppendUint64(b, uint64(e.NowMillis))
	b = append(b, e.Changes...)
	binary.LittleEndian.PutUint32(b[start+4:], crc32.Checksum(b[start+8:], castagnoli))
	return b
}

// seal encrypts an entry's changes, if it has any, for this node's files.
func seal(key *disk.Key, e Entry) Entry {
	if len(e.Changes) > 0 {
		e.Changes = key.Seal(e.Changes, binary.LittleEndian.AppendUint64(nil, e.Index))
	}
	return e
}

// unseal reverses seal.
func unseal(key *disk.Key, e Entry) (Entry, error) {
	if len(e.Changes) == 0 {
		return e, nil
	}
	var err error
	if e.Changes, err = key.Open(e.Changes, binary.LittleEndian.AppendUint64(nil, e.Index)); err != nil {
		err = fmt.Errorf("%w: %w", errDamaged, err)
	}
	return e, err
}

// frames reads frames one after the other.
type frames struct {
	from   *bufio.Reader
	offset int64 // offset of the next frame
	buffer bytes.Buffer
}

func newFrames(from io.Reader, offset int64) *frames {
	return &frames{from: bufio.NewReaderSize(from, readBytes), offset: offset}
}

// next reads a frame, whose payload is valid until the next call. It returns errDamaged for an incomplete or corrupt
// frame, and io.EOF at the end.
func (r *frames) next() (e Entry, err error) {
	head, err := r.from.Peek(frameBytes)
	switch {
	case errors.Is(err, io.EOF) && len(head) > 0:
		return e, errDamaged
	case err != nil:
		return e, err
	}
	length, sum := binary.LittleEndian.Uint32(head), binary.LittleEndian.Uint32(head[4:])
	e.Index, e.NowMillis = binary.LittleEndian.Uint64(head[8:]), int64(binary.LittleEndian.Uint64(head[16:]))
	crc := crc32.Checksum(head[8:], castagnoli)
	_, _ = r.from.Discard(frameBytes) // already buffered
	if e.Changes, err = r.payload(int64(length)); errors.Is(err, io.EOF) {
		return e, errDamaged
	} else if err != nil {
		return e, err
	}
	if crc32.Update(crc, castagnoli, e.Changes) != sum {
		return e, errDamaged
	}
	r.offset += frameBytes + int64(length)
	return e, nil
}

// payload reads the bytes of a frame, without a copy if they are buffered.
func (r *frames) payload(length int64) ([]byte, error) {
	if length <= int64(r.from.Buffered()) {
		payload, err := r.from.Peek(int(length))
		_, _ = r.from.Discard(len(payload))
		return payload[:length:length], err
	}
	r.buffer.Reset()
	// The buffer grows as bytes arrive, so a corrupt length cannot cause a large allocation.
	_, err := io.CopyN(&r.buffer, r.from, length)
	return r.buffer.Bytes(), err
}

// file is a part of the journal. Journal.mu guards its mutable fields.
type file struct {
	path      string
	base, end uint64 // everything after base and up to end is in it
	endMillis int64  // log time of its last frame
	bytes     int64  // offset of the end of its last frame
	spots     []spot
	recent    [8]spot  // the ends of the last writes, the newest first: followers continue there
	handle    *os.File // nil once it is full and durable
}

// spot is the offset of a frame in a file. All earlier frames belong to entries up to index.
type spot struct {
	index  uint64
	offset int64
}

// spotBytes is the minimum distance between two spots.
const spotBytes = 256 << 10

func pathOf(dir string, base uint64) string {
	return filepath.Join(dir, fmt.Sprintf("%016x%s", base, suffix))
}

// filesIn returns the sorted paths of the journal's files with the given suffix. It ignores foreign files.
func filesIn(dir, ending string) (paths []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}

	for _, entry := range entries {
		number, ends := strings.CutSuffix(entry.Name(), ending)
		if base, err := strconv.ParseUint(number, 16, 64); err == nil && ends && number == fmt.Sprintf("%016x", base) {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	return paths, nil
}

func baseOf(path string) (uint64, error) {
	base, err := strconv.ParseUint(strings.TrimSuffix(filepath.Base(path), suffix), 16, 64)
	if err != nil {
		return 0, fmt.Errorf("journal: %s is not a valid name for a journal file: %w", path, err)
	}
	return base, nil
}

// createFile makes an empty file.
func createFile(path string, partition uint32, base uint64) (*file, error) {
	handle, err := nofile.Retry(func() (*os.File, error) {
		return os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, fileMode)
	})
	if err != nil {
		return nil, err
	}
	header := binary.LittleEndian.AppendUint32([]byte(magic), partition)
	header = binary.LittleEndian.AppendUint32(header, 0)
	if _, err := handle.Write(header); err != nil {
		return nil, errors.Join(err, handle.Close())
	}
	return &file{path: path, base: base, end: base, bytes: headerBytes, handle: handle}, nil
}

// openFile opens an existing file. torn reports that the file has no footer and ends with an incomplete frame, which
// openFile truncates.
func openFile(path string, partition uint32) (f *file, torn bool, err error) {
	base, err := baseOf(path)
	if err != nil {
		return nil, false, err
	}
	handle, err := os.OpenFile(path, os.O_RDWR, fileMode)
	if err != nil {
		return nil, false, err
	}
	f = &file{path: path, base: base, end: base, handle: handle}
	if torn, err = f.load(partition); err != nil {
		return nil, false, errors.Join(err, handle.Close())
	}
	return f, torn, nil
}

// load reads the file's metadata from its footer, or else by scanning its frames.
func (f *file) load(partition uint32) (torn bool, err error) {
	info, err := f.handle.Stat()
	if err != nil {
		return false, err
	}
	header := make([]byte, headerBytes)
	_, err = f.handle.ReadAt(header, 0)
	switch {
	case errors.Is(err, io.EOF), err == nil && bytes.Equal(header, make([]byte, headerBytes)):
		made, err := createFile(f.path, partition, f.base) // the machine stopped right after creating it
		if err == nil {
			err = f.handle.Close()
			*f = *made
		}
		return true, err
	case err != nil:
		return false, err
	case string(header[:len(magic)]) != magic || binary.LittleEndian.Uint32(header[len(magic):]) != partition:
		return false, fmt.Errorf("journal: %s does not belong to partition %d, or was written by a newer version",
			f.path, partition)
	}
	if f.readFooter(info.Size()) {
		err, f.handle = f.handle.Close(), nil
		return false, err
	}
	return f.scan(info.Size())
}

// scan reads all frames and truncates the file after the last valid frame.
func (f *file) scan(size int64) (torn bool, err error) {
	f.bytes = headerBytes
	r := newFrames(io.NewSectionReader(f.handle, headerBytes, size-headerBytes), headerBytes)
	for err == nil {
		var e Entry
		if e, err = r.next(); err == nil && e.Index <= f.end {
			err = errDamaged // a truncated footer
		}
		if err == nil {
			f.add(e.Index, e.NowMillis, r.offset-f.bytes)
		}
	}
	if !errors.Is(err, io.EOF) && !errors.Is(err, errDamaged) {
		return false, err
	}
	if _, err := f.handle.Seek(f.bytes, io.SeekStart); err != nil {
		return false, err
	}
	return f.bytes < size, f.handle.Truncate(f.bytes)
}

// add notes that frames were written behind the last one.
func (f *file) add(end uint64, endMillis, bytes int64) {
	f.end, f.endMillis, f.bytes = end, endMillis, f.bytes+bytes
	copy(f.recent[1:], f.recent[:])
	f.recent[0] = spot{end, f.bytes}
	last := int64(0)
	if len(f.spots) > 0 {
		last = f.spots[len(f.spots)-1].offset
	}
	if f.bytes-last >= spotBytes {
		f.spots = append(f.spots, spot{end, f.bytes})
	}
}

// spotBefore returns the offset from which to read the entries after a position.
func (f *file) spotBefore(after uint64) int64 {
	for _, s := range f.recent {
		if s.offset > 0 && s.index <= after {
			return s.offset
		}
	}
	next := sort.Search(len(f.spots), func(i int) bool { return f.spots[i].index > after })
	if next == 0 {
		return headerBytes
	}
	return f.spots[next-1].offset
}

// seal makes a full file durable and then writes its footer: the spots, the index and time of the last frame, and the
// footer's offset.
func (f *file) seal() error {
	if err := f.handle.Sync(); err != nil {
		return err
	}
	var b []byte
	for _, s := range f.spots {
		b = binary.LittleEndian.AppendUint64(b, s.index)
		b = binary.LittleEndian.AppendUint64(b, uint64(s.offset))
	}
	b = binary.LittleEndian.AppendUint64(b, f.end)
	b = binary.LittleEndian.AppendUint64(b, uint64(f.endMillis))
	b = binary.LittleEndian.AppendUint64(b, uint64(f.bytes))
	if _, err := f.handle.WriteAt(AppendFrame(nil, Entry{Changes: b}), f.bytes); err != nil {
		return err
	}
	return errors.Join(f.handle.Sync(), f.handle.Close())
}

const footerEnd = 24 // bytes of a footer after its spots

// readFooter loads the footer and reports whether the file has one.
func (f *file) readFooter(size int64) bool {
	last := make([]byte, 8)
	if _, err := f.handle.ReadAt(last, size-8); err != nil {
		return false
	}
	start := int64(binary.LittleEndian.Uint64(last))
	if start < headerBytes || start > size-frameBytes-footerEnd {
		return false
	}
	e, err := newFrames(io.NewSectionReader(f.handle, start, size-start), start).next()
	if err != nil || e.Index != 0 || frameBytes+int64(len(e.Changes)) != size-start {
		return false
	}
	b := e.Changes
	for ; len(b) > footerEnd; b = b[16:] {
		f.spots = append(f.spots, spot{binary.LittleEndian.Uint64(b), int64(binary.LittleEndian.Uint64(b[8:]))})
	}
	f.end, f.endMillis, f.bytes = binary.LittleEndian.Uint64(b), int64(binary.LittleEndian.Uint64(b[8:])), start
	return true
}
